package durable

import "golang.org/x/sys/unix"

func diskSpace(dir string) (free, all uint64, err error) {
	var stat unix.Statfs_t
	if err := unix.Statfs(dir, &stat); err != nil {
		return 0, 0, err
	}

	unit := uint64(stat.F_bsize)
	return unit * uint64(stat.F_bavail), unit * uint64(stat.F_blocks), nil
}
