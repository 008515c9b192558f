//go:build !windows

package oserror

import "syscall"

const (
	readOnly          = syscall.EROFS
	familyUnsupported = syscall.EAFNOSUPPORT
)

var (
	addressInUse = []error{syscall.EADDRINUSE}
	diskFull     = []error{syscall.ENOSPC, syscall.EDQUOT}
	exhausted    = []error{syscall.EMFILE, syscall.ENOMEM}
	fileInUse    []error
	deviceFault  = []error{syscall.EIO}
	cannotOpen   = []error{syscall.EACCES, syscall.EPERM, syscall.EMFILE, syscall.ENFILE}
)
