package durable

import "golang.org/x/sys/unix"

func diskSpace(dir string) (free, all uint64, err error) {
	var stat unix.Statfs_t
	if err := unix.Statfs(dir, &stat); err != nil {
		return 0, 0, err
	}

	unit := uint64(stat.Frsize) // Bsize is only the preferred size of a transfer
	return unit * uint64(stat.Bavail), unit * uint64(stat.Blocks), nil
}
