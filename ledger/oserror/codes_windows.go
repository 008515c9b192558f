package oserror

import "golang.org/x/sys/windows"

const (
	readOnly          = windows.ERROR_WRITE_PROTECT
	familyUnsupported = windows.WSAEAFNOSUPPORT
)

var (
	// Windows has no privileged ports. It denies access to a port that another program holds
	// exclusively or has reserved.
	addressInUse = []error{windows.WSAEADDRINUSE, windows.WSAEACCES}
	diskFull     = []error{windows.ERROR_DISK_FULL, windows.ERROR_HANDLE_DISK_FULL, windows.ERROR_DISK_QUOTA_EXCEEDED}
	exhausted    = []error{windows.ERROR_TOO_MANY_OPEN_FILES, windows.ERROR_NOT_ENOUGH_MEMORY}
	deviceFault  = []error{windows.ERROR_CRC, windows.ERROR_IO_DEVICE}
	cannotOpen   = []error{windows.ERROR_ACCESS_DENIED, windows.ERROR_TOO_MANY_OPEN_FILES}
	// Access is denied if the open file is the target of a rename, or lies in a renamed directory.
	fileInUse = []error{windows.ERROR_SHARING_VIOLATION, windows.ERROR_LOCK_VIOLATION, windows.ERROR_ACCESS_DENIED}
)
