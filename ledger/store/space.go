package store

import (
	"fmt"
	"path/filepath"
	"sync"
	"time"

	"pyvnode/ledger/durable"
)

// Space describes the free space on a ledger's disk. Below Least the store rejects records and
// entries. The reserve is for the database's flushes and compactions: if the disk fills up
// completely, writes stop until the next start.
type Space struct {
	Free  uint64 `json:"free"`  // bytes
	Least uint64 `json:"least"` // minimum free bytes; 0 means no minimum
}

// Short reports whether free space is below the minimum.
func (s *Space) Short() bool { return s != nil && s.Free < s.Least }

// SpaceError reports that a write was rejected entirely because the disk is nearly full.
type SpaceError struct{ Space }

func (e *SpaceError) Error() string {
	return fmt.Sprintf("the disk is nearly full: %d MiB are free, and writes resume at %d MiB", e.Free>>20, e.Least>>20)
}

// While ampleSpace is free, a measurement stays valid for spaceValidity. No disk fills that fast.
const (
	ampleSpace    = 8 << 30
	spaceValidity = 100 * time.Millisecond
)

// diskFree returns a function that measures the free space for a data directory's ledger.
func diskFree(path string) func() (uint64, error) {
	var (
		mu       sync.Mutex
		last     uint64
		measured time.Time
	)
	return func() (uint64, error) {
		mu.Lock()
		defer mu.Unlock()

		if last >= ampleSpace && time.Since(measured) < spaceValidity {
			return last, nil
		}
		free, _, err := durable.Disk(filepath.Join(path, LedgerDir))
		last = free
		measured = time.Now()
		return free, err
	}
}

// Space measures the free disk space, or returns nil if it cannot. After a shortage the minimum is
// 10% higher (hysteresis), so that the store does not flap between accepting and rejecting writes.
func (s *Store) Space() *Space {
	if s.opts.Free == nil {
		return nil
	}
	free, err := s.opts.Free()
	if err != nil {
		return nil // a full disk will still fail the write
	}
	least, more := s.opts.MinFree, s.opts.MinFree+s.opts.MinFree/10
	was := s.short.Load()
	is := free < least || (was && free < more)
	if is {
		least = more
	}
	if is != was && s.short.CompareAndSwap(was, is) {
		if is {
			s.opts.Logger.Warn("the disk is nearly full; writes are paused until space is freed", "free", free, "least", least)
		} else {
			s.opts.Logger.Info("there is room on the disk again", "free", free)
		}
	}
	return &Space{Free: free, Least: least}
}

// checkSpace returns a [*SpaceError] while the disk is nearly full.
func (s *Store) checkSpace() error {
	if space := s.Space(); space.Short() {
		return &SpaceError{*space}
	}
	return nil
}

// Taking returns nil if the store accepts records and entries. Otherwise it returns [ErrFailed],
// which lasts until the store is reopened, or a [*SpaceError], which lasts until space is freed.
func (s *Store) Taking() error {
	if err := s.writeFailure(); err != nil {
		return err
	}
	return s.checkSpace()
}
