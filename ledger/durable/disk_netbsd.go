package durable

import "golang.org/x/sys/unix"

func diskSpace(dir string) (free, all uint64, err error) {
	var stat unix.Statvfs_t
	if err := unix.Statvfs(dir, &stat); err != nil {
		return 0, 0, err
	}

	unit := uint64(stat.Bsize)
	return unit * uint64(stat.Bavail), unit * uint64(stat.Blocks), nil
}
