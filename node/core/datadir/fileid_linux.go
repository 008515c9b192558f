package datadir

import (
	"os"
	"slices"

	"golang.org/x/sys/unix"
)

// zfsMagic is missing from package unix, because ZFS is not part of Linux.
const zfsMagic = 0x2fc12fc1

// stableFileSystems keep inode numbers across mounts. FAT and FUSE make them up, and with network file
// systems it depends on the server.
var stableFileSystems = []uint32{
	unix.EXT4_SUPER_MAGIC, // also ext2 and ext3
	unix.XFS_SUPER_MAGIC,
	unix.BTRFS_SUPER_MAGIC,
	unix.BCACHEFS_SUPER_MAGIC,
	unix.F2FS_SUPER_MAGIC,
	unix.TMPFS_MAGIC,
	unix.OVERLAYFS_SUPER_MAGIC,
	zfsMagic,
}

func fileIDOf(f *os.File) fileID {
	fd := int(f.Fd())
	var system unix.Statfs_t
	if unix.Fstatfs(fd, &system) != nil || !slices.Contains(stableFileSystems, uint32(system.Type)) {
		return fileID{}
	}
	var stat unix.Stat_t
	if unix.Fstat(fd, &stat) != nil {
		return fileID{}
	}

	id := fileID{Inode: stat.Ino}
	var extended unix.Statx_t // older kernels and some containers lack the call
	if unix.Statx(fd, "", unix.AT_EMPTY_PATH, unix.STATX_BTIME, &extended) == nil && extended.Mask&unix.STATX_BTIME != 0 {
		id.Born = extended.Btime.Sec*1e9 + int64(extended.Btime.Nsec)
	}
	return id
}
