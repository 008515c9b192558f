package datadir

import (
	"os"

	"golang.org/x/sys/windows"
)

// fileIDOf returns a file's ID on NTFS, and the zero ID on other file systems. The NTFS file index
// includes a counter that changes when the index is reused.
func fileIDOf(f *os.File) fileID {
	handle := windows.Handle(f.Fd())
	var system [windows.MAX_PATH + 1]uint16
	err := windows.GetVolumeInformationByHandle(handle, nil, 0, nil, nil, nil, &system[0], uint32(len(system)))
	if err != nil || windows.UTF16ToString(system[:]) != "NTFS" {
		return fileID{}
	}

	var info windows.ByHandleFileInformation
	if windows.GetFileInformationByHandle(handle, &info) != nil {
		return fileID{}
	}
	return fileID{Inode: uint64(info.FileIndexHigh)<<32 | uint64(info.FileIndexLow)}
}
