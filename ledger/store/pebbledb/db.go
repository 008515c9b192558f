package pebbledb

import (
	"context"
	"errors"
	"iter"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	ds "github.com/ipfs/go-datastore"
	"github.com/ipfs/go-datastore/query"
	pebbleds "github.com/ipfs/go-ds-pebble"

	"pyvnode/ledger/store/raw"
)

// DB is an open database. It implements [pyvnode/ledger/store.Datastore] and
// [pyvnode/ledger/store.Stopper], whose contracts apply. Reads report corruption as a
// [*raw.DamageError]. Once Close has begun, calls and running scans return [ErrClosed].
//
// It is an interface to keep the library's types out of this package's API. Go would otherwise compile
// the library's generic code again in every package that mentions a database.
type DB interface {
	ds.Batching

	// Scan is [raw.Reader.Scan].
	Scan(ctx context.Context, lower, upper string) iter.Seq2[raw.Pair, error]
	// ScanBackward is like Scan, in descending order.
	ScanBackward(ctx context.Context, lower, upper string) iter.Seq2[raw.Pair, error]
	// Damage returns the damage skipped by a read-only open, as [*LogDamageError] and
	// [*durable.DamageError] values. It is empty for a writable database.
	Damage() []error
	// CheckTables verifies the checksum of every block in every live sstable, and yields the name and
	// error of each file that fails. For files that are not part of the database, see
	// [DB.Leftovers].
	CheckTables(ctx context.Context) iter.Seq2[string, error]
	// Leftovers returns the names of partially written files, such as those left by a full disk. They
	// are not part of the ledger and are removed when the database is next opened for writing.
	Leftovers() ([]string, error)
	// Stats returns the database's statistics, which are zero once it is closed.
	Stats() Stats
	// Snapshot returns a snapshot of the database. Compactions retain its data until it is closed.
	Snapshot() Snapshot
	// CacheDir returns the path of the database's [CacheDir]. It is empty for a staging database or a
	// simulated file system.
	CacheDir() string

	// Update calls fill with an empty batch, and commits the batch atomically unless fill fails.
	Update(fill func(Batch) error) error
	// Flush writes the memtable to an sstable.
	Flush() error

	// Stopped returns a channel that is closed when a write has failed, even in the background.
	Stopped() <-chan struct{}
	// Failure returns the cause of that failure, or nil.
	Failure() error
	// TakeDamagedFile returns the path of a file in which a read has met corruption since the last
	// call, or "".
	TakeDamagedFile() string
}

// database implements [DB].
type database struct {
	// Every use of db and adapter must be between usage.enter and usage.leave.
	db      *pebble.DB
	adapter *pebbleds.Datastore
	usage   *usage

	cache  *pebble.Cache
	guard  *guard
	path   string
	damage []error
	write  *pebble.WriteOptions

	cachePath string
}

// Damage implements [DB].
func (p *database) Damage() []error { return p.damage }

// CacheDir implements [DB].
func (p *database) CacheDir() string { return p.cachePath }

// TakeDamagedFile implements [DB].
func (p *database) TakeDamagedFile() string {
	if path := p.guard.corruption.Swap(nil); path != nil {
		return *path
	}
	return ""
}

// Stopped implements [DB].
func (p *database) Stopped() <-chan struct{} { return p.guard.stopped }

// Failure implements [DB].
func (p *database) Failure() error { return p.guard.failure() }

// Stats holds database statistics. Sizes are in bytes; counters start at zero when the database
// is opened.
type Stats struct {
	Size              uint64 // the size of all files
	WALSize           uint64 // the size of the write-ahead log, which Size includes
	Compactions       uint64 // completed compactions
	CompactionDebt    uint64 // estimated bytes awaiting compaction
	ReadAmplification int    // worst-case number of tables consulted per read
	CacheSize         uint64 // the size of the block cache
	CacheHits         uint64
	CacheMisses       uint64
}

// Stats implements [DB].
func (p *database) Stats() Stats {
	if p.usage.enter() != nil {
		return Stats{}
	}
	defer p.usage.leave()

	m := p.db.Metrics()
	wal := max(m.WAL.PhysicalSize, m.WAL.Size) // PhysicalSize omits the log that is being written
	return Stats{
		Size:              m.DiskSpaceUsage() - m.WAL.PhysicalSize + wal,
		WALSize:           wal,
		Compactions:       uint64(m.Compact.Count),
		CompactionDebt:    m.Compact.EstimatedDebt,
		ReadAmplification: m.ReadAmp(),
		CacheSize:         uint64(m.BlockCache.Size),
		CacheHits:         uint64(m.BlockCache.Hits),
		CacheMisses:       uint64(m.BlockCache.Misses),
	}
}

// Batch returns a batch whose buffer is reused. It raises Pebble's retention limit, which most
// batches of a busy ledger would exceed.
func (p *database) Batch(context.Context) (ds.Batch, error) {
	if err := p.usage.enter(); err != nil {
		return nil, err
	}
	defer p.usage.leave()
	return &pebbleBatch{p.db.NewBatch(pebble.WithMaxRetainedSizeBytes(maxRetained)), p}, nil
}

// maxRetained is the size in bytes of the largest batch buffer that is kept for reuse. It is twice
// the size at which the store ends a batch.
const maxRetained = 8 << 20

type pebbleBatch struct {
	b *pebble.Batch
	p *database
}

func (b *pebbleBatch) Put(_ context.Context, key ds.Key, value []byte) error {
	op := b.b.SetDeferred(len(key.String()), len(value)) // saves a copy of the key
	copy(op.Key, key.String())
	copy(op.Value, value)
	return op.Finish()
}

func (b *pebbleBatch) Delete(_ context.Context, key ds.Key) error {
	return b.b.Delete(key.Bytes(), nil)
}

// Commit commits and syncs the batch in a single guarded call, because each such call starts a
// goroutine.
func (b *pebbleBatch) Commit(context.Context) error {
	return b.p.change(func() error { return errors.Join(b.b.Commit(b.p.write), b.b.Close()) })
}

// Batch is the part of a write batch that [DB.Update] lets its caller fill. It copies its arguments.
type Batch interface {
	Set(key, value []byte) error
	Delete(key []byte) error
	// DeleteRange deletes the keys with lower ≤ key < upper.
	DeleteRange(lower, upper []byte) error
}

// updateBatch implements [Batch].
type updateBatch struct{ b *pebble.Batch }

func (u updateBatch) Set(key, value []byte) error { return u.b.Set(key, value, nil) }
func (u updateBatch) Delete(key []byte) error     { return u.b.Delete(key, nil) }
func (u updateBatch) DeleteRange(lower, upper []byte) error {
	return u.b.DeleteRange(lower, upper, nil)
}

// change runs a Pebble call that writes; see [guard.do].
func (p *database) change(call func() error) error {
	if err := p.usage.enter(); err != nil {
		return err
	}
	defer p.usage.leave()
	return p.guard.do(call)
}

// Update implements [DB].
func (p *database) Update(fill func(Batch) error) error {
	return p.change(func() error {
		b := p.db.NewBatch()
		if err := fill(updateBatch{b}); err != nil {
			return errors.Join(err, b.Close())
		}
		return b.Commit(p.write)
	})
}

// Flush implements [DB].
func (p *database) Flush() error { return p.change(p.db.Flush) }

// Sync implements [DB]. Writes are already durable, except in a staging database, so it only
// reports an earlier failure.
func (p *database) Sync(context.Context, ds.Key) error { return p.guard.failure() }

// Get implements [DB].
func (p *database) Get(ctx context.Context, key ds.Key) ([]byte, error) {
	if err := p.usage.enter(); err != nil {
		return nil, err
	}
	defer p.usage.leave()

	value, err := p.adapter.Get(ctx, key)
	if err == nil || errors.Is(err, ds.ErrNotFound) {
		return value, err
	}
	return nil, readError(key.String(), err)
}

// Has implements [DB].
func (p *database) Has(ctx context.Context, key ds.Key) (bool, error) {
	return ds.GetBackedHas(ctx, p, key)
}

// GetSize implements [DB].
func (p *database) GetSize(ctx context.Context, key ds.Key) (int, error) {
	return ds.GetBackedSize(ctx, p, key)
}

// Query implements [DB]. The adapter ends running queries when it is closed.
func (p *database) Query(ctx context.Context, q query.Query) (query.Results, error) {
	if err := p.usage.enter(); err != nil {
		return nil, err
	}
	defer p.usage.leave()
	return p.adapter.Query(ctx, q)
}

// Put implements [DB].
func (p *database) Put(_ context.Context, key ds.Key, value []byte) error {
	return p.change(func() error { return p.db.Set(key.Bytes(), value, p.write) })
}

// Delete implements [DB].
func (p *database) Delete(_ context.Context, key ds.Key) error {
	return p.change(func() error { return p.db.Delete(key.Bytes(), p.write) })
}

// Close waits for the calls in progress, and then flushes and closes the database. After a failure it
// leaves the database untouched and returns the failure.
func (p *database) Close() error {
	switch err := p.usage.close(); {
	case errors.Is(err, ErrClosed):
		return p.guard.failure()
	case err != nil:
		p.guard.fail(err) // Pebble stays open for the reader, but can no longer change a file
	}

	if err := p.guard.do(p.adapter.Close); p.guard.failure() != nil {
		return err // Pebble may still be using the cache
	}
	p.cache.Unref()
	if p.guard.note != nil {
		return p.guard.note.f.Close()
	}
	return nil
}

// Scan implements [DB].
func (p *database) Scan(ctx context.Context, lower, upper string) iter.Seq2[raw.Pair, error] {
	return scanPebble(ctx, p.db, p.usage, lower, upper, false)
}

// ScanBackward implements [DB].
func (p *database) ScanBackward(ctx context.Context, lower, upper string) iter.Seq2[raw.Pair, error] {
	return scanPebble(ctx, p.db, p.usage, lower, upper, true)
}

// closable is the [usage] of a database or of a snapshot.
type closable interface {
	enter() error
	leave()
	isClosed() bool
}

func scanPebble(ctx context.Context, r pebble.Reader, use closable, lower, upper string, backward bool) iter.Seq2[raw.Pair, error] {
	return func(yield func(raw.Pair, error) bool) {
		if err := use.enter(); err != nil {
			yield(raw.Pair{}, err)
			return
		}
		defer use.leave()

		it, err := r.NewIterWithContext(ctx, &pebble.IterOptions{LowerBound: []byte(lower), UpperBound: []byte(upper)})
		if err != nil {
			yield(raw.Pair{}, readError(lower, err))
			return
		}
		defer func() { _ = it.Close() }() // its errors have been yielded

		first, next := it.First, it.Next
		if backward {
			first, next = it.Last, it.Prev
		}
		for ok := first(); ok; ok = next() {
			if err := ctx.Err(); err != nil {
				yield(raw.Pair{}, err)
				return
			}
			value, err := it.ValueAndErr()
			if err != nil {
				yield(raw.Pair{}, readError(lower, err))
				return
			}
			if !yield(raw.Pair{Key: it.Key(), Value: value}, nil) {
				return
			}
			if use.isClosed() {
				yield(raw.Pair{}, ErrClosed)
				return
			}
		}
		if err := it.Error(); err != nil {
			yield(raw.Pair{}, readError(lower, err))
		}
	}
}

// readError converts Pebble's corruption errors to [*raw.DamageError].
func readError(key string, err error) error {
	if !pebble.IsCorruptionError(err) {
		return err
	}
	detail, _, _ := strings.Cut(err.Error(), "\n") // the other lines are Pebble internals
	return &raw.DamageError{Key: key, Detail: detail}
}
