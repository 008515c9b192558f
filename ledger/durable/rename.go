package durable

import (
	"os"
	"time"

	"pyvnode/ledger/oserror"
)

const (
	inUsePatience = 5 * time.Second
	maxInUsePause = 250 * time.Millisecond
)

// Rename is [os.Rename] with the retries of [RetryInUse]. It does not sync the directory.
func Rename(from, to string) error {
	return RetryInUse(func() error { return os.Rename(from, to) })
}

// RetryInUse repeats a file operation for up to five seconds while another program has the file open.
// On Windows, virus scanners and indexers briefly open every new file. Elsewhere, it calls op once.
func RetryInUse(op func() error) error { return retry(op, oserror.IsFileInUse) }

func retry(op func() error, transient func(error) bool) error {
	start := time.Now()
	for pause := time.Millisecond; ; pause = min(2*pause, maxInUsePause) {
		err := op()
		if err == nil || !transient(err) || time.Since(start) >= inUsePatience {
			return err
		}
		time.Sleep(pause)
	}
}
