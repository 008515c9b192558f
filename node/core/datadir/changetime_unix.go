//go:build unix

package datadir

import (
	"os"

	"golang.org/x/sys/unix"
)

// changeTime returns a file's ctime in Unix nanoseconds, or 0 if that is unknown. Unlike the time of
// modification, no copying tool can preserve it.
func changeTime(f *os.File) int64 {
	var stat unix.Stat_t
	if unix.Fstat(int(f.Fd()), &stat) != nil {
		return 0
	}
	return stat.Ctim.Nano()
}
