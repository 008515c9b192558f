package datadir

import (
	"os"

	"golang.org/x/sys/unix"
)

// fileIDOf trusts only Apple's own file systems. They do not reuse inode numbers, so the time of birth,
// which programs can change here, is not needed.
func fileIDOf(f *os.File) fileID {
	fd := int(f.Fd())
	var system unix.Statfs_t
	var stat unix.Stat_t
	if unix.Fstatfs(fd, &system) != nil || unix.Fstat(fd, &stat) != nil {
		return fileID{}
	}
	if name := unix.ByteSliceToString(system.Fstypename[:]); name != "apfs" && name != "hfs" {
		return fileID{}
	}
	return fileID{Inode: stat.Ino}
}
