package logindex

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/oserror"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/raw"
	"pyvnode/node/core/records"
)

const (
	cacheBytes = 2 << 20
	tableBytes = 4 << 20
	busyFactor = 4 // see [Layout.IsBusy]

	// maxOpens stops the rebuilding of an index that keeps failing.
	maxOpens = 3
)

// Layout describes one index.
type Layout struct {
	Name string // for the log, such as "index of keys"
	Dir  string // its subdirectory of a data directory
	// Version names the database within Dir. A new layout of rows needs a new name, and others are deleted.
	Version string
	// Rows adds the rows of an entry in the network g. Their prefixes must begin with a slash, but not with "/m/".
	Rows func(g *ledger.Genesis, e *ledger.Entry, rows *Rows) error
	// Derives is set if the caller stores rows of its own with [View.Write]. A scan of the ledger cannot replace
	// those, so the database is then kept in memory if it cannot be on the disk.
	Derives bool
	// IsBusy gives the database more memory, because each entry causes many reads and writes at random places.
	IsBusy bool
}

// Index opens its database on first use, and is safe for concurrent use.
type Index struct {
	layout Layout
	reader *records.Reader
	dir    string
	log    *slog.Logger

	busy      chan struct{} // a cancelable mutex for the fields below
	opensLeft int
	isClosed  bool
	inMemory  bool
	unlock    func() error     // nil unless dir is locked
	db        pebbledb.DB      // nil unless it is open
	indexed   map[logID]uint64 // the number of entries of each log that db covers
	disputed  map[string]*disputedRows
}

type logID struct {
	network ledger.Hash
	origin  ledger.Origin
}

// New returns an index of the ledger in a data directory, which r reads. If data is empty, the index has no
// files. Close the index before the ledger.
func New(layout Layout, r *records.Reader, data string, log *slog.Logger) *Index {
	x := &Index{
		layout:   layout,
		reader:   r,
		dir:      filepath.Join(data, layout.Dir),
		log:      log,
		busy:     make(chan struct{}, 1),
		indexed:  map[logID]uint64{},
		disputed: map[string]*disputedRows{},
	}
	isEarlier := store.HomeOf(data, r.Genesis().Network()) != data // an earlier network's directory must not change
	if data != "" && !isEarlier {
		x.opensLeft = maxOpens
	}
	return x
}

// Reader returns the reader of the indexed ledger.
func (x *Index) Reader() *records.Reader { return x.reader }

// Close saves and closes the index. A failure is only logged, because the next use repairs it.
func (x *Index) Close() {
	x.busy <- struct{}{}
	defer func() { <-x.busy }()

	x.opensLeft = 0
	x.isClosed = true
	err := x.closeDatabase()
	if x.unlock != nil {
		err = errors.Join(err, x.unlock())
		x.unlock = nil
	}
	if err != nil {
		x.log.Warn("cannot save the "+x.layout.Name, "error", err)
	}
}

// indexError is a failure of the index, as opposed to one of the ledger.
type indexError struct{ error }

var errOtherLedger = errors.New("it covers entries that are no longer in the ledger")

// withUpdated locks and updates the index, and calls read. If the index turns out to be unusable, it
// discards it and starts again.
func (x *Index) withUpdated(ctx context.Context, read func() error) error {
	select {
	case x.busy <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	defer func() { <-x.busy }()

	for {
		err := x.open(ctx)
		if err == nil && x.db == nil && x.layout.Derives {
			err = x.openInMemory()
		}
		if err == nil {
			err = x.update(ctx)
		}
		if err == nil {
			err = read()
		}

		cause, unusable := errors.AsType[indexError](err)
		switch {
		case !unusable || x.inMemory:
			return err
		case ctx.Err() != nil:
			return ctx.Err()
		}
		x.discard(cause.error)
	}
}

// open opens the database, unless it is open or cannot be written.
func (x *Index) open(ctx context.Context) error {
	if x.db != nil || x.opensLeft == 0 || x.reader.Store().Space().Short() {
		return nil
	}
	path := filepath.Join(x.dir, x.layout.Version)
	if err := x.lockDir(path); err != nil {
		x.log.Warn("cannot use the "+x.layout.Name+", so the whole ledger is read instead", "error", err)
		x.opensLeft = 0
		return nil
	}

	// A crash loses the newest rows together with their marks, so no write-ahead log is needed.
	options := pebbledb.Options{Staging: true, ShortScans: true, CacheBytes: cacheBytes, TableBytes: tableBytes}
	if x.layout.IsBusy {
		options.CacheBytes *= busyFactor
		options.TableBytes *= busyFactor
	}
	db, err := pebbledb.Open(path, options)
	x.opensLeft--
	if err != nil {
		return indexError{err}
	}
	x.db = db

	for _, in := range x.reader.Ledgers(ctx) {
		// An interruption would leave the database open without its marks.
		if err := x.loadMarks(context.WithoutCancel(ctx), in.Store()); err != nil {
			return indexError{err}
		}
	}
	return nil
}

func (x *Index) openInMemory() (err error) {
	if x.isClosed {
		return errors.New("the " + x.layout.Name + " is closed")
	}
	x.inMemory = true
	x.db, err = pebbledb.OpenMemory(pebbledb.Options{ShortScans: true, CacheBytes: cacheBytes, TableBytes: tableBytes})
	return err
}

// lockDir creates the database's directory, locks the index against other commands, and deletes other versions.
func (x *Index) lockDir(database string) (err error) {
	if err := durable.MkdirAll(database); err != nil || x.unlock != nil {
		return err
	}
	if x.unlock, err = durable.LockDir(x.dir, false); err != nil {
		return err
	}

	entries, err := os.ReadDir(x.dir)
	for _, entry := range entries {
		if entry.IsDir() && entry.Name() != x.layout.Version {
			err = errors.Join(err, os.RemoveAll(filepath.Join(x.dir, entry.Name())))
		}
	}
	return err
}

// loadMarks reads the marks of one network, and checks that its ledger still has those entries.
func (x *Index) loadMarks(ctx context.Context, s *store.Store) error {
	network := s.Genesis().Network()
	prefix := markPrefix(network)
	for row, err := range x.db.Scan(ctx, prefix, raw.After(prefix)) {
		if err != nil {
			return err
		}
		m, err := parseMark(row.Value)
		if err != nil {
			return fmt.Errorf("row %q: %w", row.Key, err)
		}

		e, err := s.Get(ctx, store.Ref{Origin: m.Origin, Seq: m.Seq})
		if err != nil || e.Hash != m.Hash {
			return errOtherLedger
		}
		x.indexed[logID{network, m.Origin}] = m.Seq + 1
	}
	return nil
}

// discard stops using the database, and deletes it unless the disk is only full.
func (x *Index) discard(cause error) {
	// After a failed write, the database keeps its lock, and opening it again would look like damage.
	if oserror.IsDiskFull(cause) {
		x.log.Warn("the disk is full, so the "+x.layout.Name+" is not used until the next start", "error", cause)
		_ = x.closeDatabase() // it has failed already
		x.opensLeft = 0
		return
	}

	level := slog.LevelWarn
	if errors.Is(cause, errOtherLedger) { // usual after a restore or a change of parties
		level = slog.LevelInfo
	}
	if damage, ok := errors.AsType[*raw.DamageError](cause); ok { // its own message blames the ledger
		cause = fmt.Errorf("the index is damaged: %s", damage.Detail)
	}
	x.log.Log(context.Background(), level, "the "+x.layout.Name+" is discarded, and will be rebuilt", "cause", cause)

	_ = x.closeDatabase() // it has failed already
	if err := os.RemoveAll(filepath.Join(x.dir, x.layout.Version)); err != nil {
		x.log.Warn("cannot delete the "+x.layout.Name+", so the whole ledger is read instead", "error", err)
		x.opensLeft = 0
	}
}

func (x *Index) closeDatabase() error {
	db := x.db
	x.db = nil
	clear(x.indexed)
	if db == nil {
		return nil
	}
	return db.Close()
}
