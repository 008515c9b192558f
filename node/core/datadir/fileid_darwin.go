package datadir

import (
	"os"

	"golang.org/x/sys/unix"
)

// fileIDOf returns a file's ID on Apple's own file systems, and the zero ID on others. Apple's file
// systems do not reuse inode numbers, so the ID omits the creation time, which programs can change on
// macOS.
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
