package pebbledb

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
	pebbleds "github.com/ipfs/go-ds-pebble"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/store/raw"
)

// Options configure [Open]. The zero value is for normal use.
type Options struct {
	// ReadOnly opens the database without changing anything on disk. A write-ahead log left by a
	// crash is replayed in memory.
	ReadOnly bool
	// MustExist makes Open fail instead of creating a database.
	MustExist bool
	// Frugal saves memory by using smaller memtables, which are flushed sooner.
	Frugal bool
	// TableBytes, if not 0, limits the size of a memtable further.
	TableBytes uint64
	// ShortScans tunes the database for scans of a few rows at random places. Bloom filters do not
	// help a scan, so it reads a block of every overlapping sstable. ShortScans keeps the overlapping
	// sstables few and their blocks small.
	ShortScans bool
	// Staging is for filling a new database that is discarded unless it closes without error. It
	// skips the write-ahead log, so writes become durable only when the database is closed.
	Staging bool
	// CacheBytes is the minimum size of the block cache; 0 means 32 MiB. The cache also uses any
	// memtable budget that is free.
	CacheBytes int64
	// FS replaces the real file system in fault-injection tests.
	FS vfs.FS
	// Logger receives Pebble's own messages at debug level; nil discards them.
	Logger *slog.Logger
	// Locked means that the caller has locked the directory with [durable.LockDir].
	Locked bool

	noCompactions bool
}

// ErrNoDatabase is returned when a directory that should contain a database does not.
var ErrNoDatabase = errors.New("the database is gone; recover the ledger from an export or from other parties")

// DefaultCacheBytes is the default size of Pebble's block cache.
const DefaultCacheBytes = 32 << 20

// memTableBytes is the size at which a memtable, and its write-ahead log, is flushed to an sstable.
// There are at most two memtables.
const memTableBytes = 32 << 20

// memTableDiskFraction limits a memtable to this fraction of a small disk, so that the write-ahead
// logs and the sstables being written fit in a quarter of it.
const memTableDiskFraction = 16

// frugalTableBytes is the memtable size for bulk imports with little memory.
const frugalTableBytes = 16 << 20

// OpenMemory returns an empty database that has no files.
func OpenMemory(o Options) (DB, error) {
	o.FS = vfs.NewMem()
	o.Staging = true
	return Open("memory", o)
}

// Open opens or creates a Pebble database in a directory. For writing, it locks the directory
// against other processes. In read-only mode it changes nothing and skips damage where possible;
// see [DB.Damage]. Callers should handle [ErrNoDatabase], [*LogDamageError],
// [*durable.DamageError] and [*raw.DamageError].
func Open(path string, o Options) (DB, error) {
	if o.CacheBytes == 0 {
		o.CacheBytes = DefaultCacheBytes
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.FS == nil {
		o.FS = vfs.Default
	}
	g := newGuard(o.FS, o.ReadOnly, o.Locked || o.ReadOnly)
	damage, err := g.checkLogs(path)
	if err != nil {
		return nil, err
	}
	if !o.ReadOnly {
		o.CacheBytes += 2 * o.tableBytes(path) // Pebble charges its memtables to the cache
	}
	cache := pebble.NewCache(o.CacheBytes)
	db, err := g.open(path, o, cache)
	for err != nil {
		lost := g.diagnoseLog(path, err)
		if lost == nil {
			break
		}
		if damage = append(damage, lost); !o.ReadOnly {
			err = lost
			break
		}
		db, err = g.open(path, o, cache)
	}
	if err == nil && !o.ReadOnly {
		g.note, err = openAckFile(g.FS, path)
		if err != nil {
			err = errors.Join(err, db.Close())
		}
	}
	if err != nil {
		if g.failure() == nil { // otherwise Pebble may still be using it
			cache.Unref()
		}
		return nil, fmt.Errorf("open database %s: %w", path, openError(path, err))
	}
	d, err := pebbleds.NewDatastore(path, pebbleds.WithPebbleDB(db))
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}

	p := &database{
		db:      db,
		adapter: d,
		usage:   newUsage(),
		cache:   cache,
		guard:   g,
		path:    path,
		damage:  damage,
		write:   &pebble.WriteOptions{Sync: !o.Staging},
	}
	if o.FS == vfs.Default && !o.Staging {
		p.cachePath = filepath.Join(path, CacheDir)
	}
	return p, nil
}

// tableBytes returns the size of a memtable. There are at most two.
func (o Options) tableBytes(path string) int64 {
	size := uint64(memTableBytes)
	if disk, err := o.FS.GetDiskUsage(path); err == nil && disk.TotalBytes > 0 {
		size = max(1<<20, min(size, disk.TotalBytes/memTableDiskFraction))
	}
	if o.Frugal {
		size = min(size, frugalTableBytes)
	}
	if o.TableBytes > 0 {
		size = min(size, o.TableBytes)
	}
	return int64(size)
}

// open opens Pebble on the guarded file system.
func (g *guard) open(path string, o Options, cache *pebble.Cache) (db *pebble.DB, err error) {
	opts := pebbleOptions()
	if o.ShortScans {
		opts.L0CompactionThreshold = 4
		for i := range opts.Levels {
			opts.Levels[i].BlockSize = 4 << 10
		}
	}
	opts.FS = g
	opts.MemTableSize = uint64(o.tableBytes(path))
	opts.ReadOnly = o.ReadOnly
	opts.DisableAutomaticCompactions = o.noCompactions
	opts.DisableWAL = o.Staging
	opts.ErrorIfNotExists = o.MustExist
	opts.Cache = cache
	opts.Logger = pebbleLogger{o.Logger, g}
	// By default Pebble exits the process when it finds a corrupt file. Here the error goes to the
	// reader instead, which can name the affected entry. A failed compaction stops all writes; see
	// guard.
	opts.EventListener = &pebble.EventListener{
		DataCorruption: func(info pebble.DataCorruptionInfo) {
			g.corruption.Store(&info.Path)
			g.badBlocks.add(info.Path, info.Details)
			// The error is logged as a string, because the error value would log its stack.
			o.Logger.Error("a database file is damaged", "file", info.Path, "error", readError(info.Path, info.Details).Error())
		},
		CompactionEnd: func(info pebble.CompactionInfo) {
			if info.Err != nil && !errors.Is(info.Err, pebble.ErrCancelledCompaction) {
				g.fail(fmt.Errorf("compaction: %w", info.Err))
			}
		},
	}
	// Pebble's default scheduler wakes ten times a second to see whether it may run more
	// compactions concurrently. Here the limit is always one.
	opts.Experimental.CompactionScheduler = compactionScheduler{pebble.NewConcurrencyLimitSchedulerWithNoPeriodicGrantingForTest(), g}
	g.opened = nil
	opened := make(chan *pebble.DB, 1)
	err = g.do(func() error {
		db, err := pebble.Open(path, opts)
		opened <- db
		return err
	})
	if err != nil {
		return nil, err
	}
	return <-opened, nil
}

// compactionScheduler is a compaction scheduler that stops after a failure. Pebble would otherwise
// retry the failed compaction in a tight loop.
type compactionScheduler struct {
	pebble.CompactionScheduler
	g *guard
}

// Register implements [pebble.CompactionScheduler].
func (m compactionScheduler) Register(goroutines int, db pebble.DBForCompaction) {
	m.CompactionScheduler.Register(goroutines, compactionDB{db, m.g})
}

type compactionDB struct {
	pebble.DBForCompaction
	g *guard
}

// GetAllowedWithoutPermission implements [pebble.DBForCompaction].
func (d compactionDB) GetAllowedWithoutPermission() int {
	if d.g.failure() != nil {
		return 0
	}
	return d.DBForCompaction.GetAllowedWithoutPermission()
}

// checkLogs looks for corruption that Pebble would mistake for the end of the newest write-ahead
// log, and exposes only that log's intact prefix. Otherwise Pebble would try flipping every bit of
// a torn chunk, which takes seconds.
func (g *guard) checkLogs(path string) (damage []error, err error) {
	mark, err := readMark(g.FS, path)
	if errors.As(err, new(*durable.DamageError)) && g.readOnly {
		damage, err = append(damage, err), nil
	}
	if err != nil {
		return nil, err
	}
	newest, end, err := checkNewestLog(g.FS, path, mark)
	if errors.Is(err, fs.ErrNotExist) {
		return damage, nil // no database yet; Pebble reports that if one is required
	}
	if newest != "" {
		g.limitLog(newest, end)
	}
	if errors.As(err, new(*LogDamageError)) && g.readOnly {
		damage, err = append(damage, err), nil
	}
	return damage, err
}

// limitLog limits Pebble's view of a write-ahead log to its first size bytes.
func (g *guard) limitLog(log string, size int64) {
	if g.cut == nil {
		g.cut = map[string]int64{}
	}
	g.cut[log] = size
}

// diagnoseLog describes the damage in the write-ahead log that Pebble failed to replay, or returns
// nil if err has another cause. It then hides the rest of that log and all later logs, so that a
// retry yields an earlier, consistent state of the ledger.
func (g *guard) diagnoseLog(path string, err error) *LogDamageError {
	if !pebble.IsCorruptionError(err) || len(g.opened) == 0 {
		return nil
	}
	log := g.opened[len(g.opened)-1]     // Pebble opens them in order
	if _, before := g.cut[log]; before { // already cut to its intact prefix, as the newest log always is
		return nil
	}
	file := g.PathJoin(path, log)
	end, _, err := readLogFile(g.FS, file)
	if err != nil {
		return nil
	}
	all, err := writeLogs(g.FS, path)
	if err != nil {
		return nil
	}
	g.limitLog(log, end)
	g.hidden = all[slices.Index(all, log)+1:]
	return &LogDamageError{Path: file, Offset: end}
}

// openError distinguishes corruption from I/O errors and from a missing database.
func openError(path string, err error) error {
	var errno syscall.Errno
	switch {
	case errors.Is(err, pebble.ErrDBDoesNotExist):
		return ErrNoDatabase
	case errors.As(err, new(*LogDamageError)), errors.As(err, new(*durable.DamageError)):
		return err
	case errors.As(err, &errno) && !errors.Is(errno, os.ErrNotExist):
		return err
	}
	return &raw.DamageError{Key: path, Detail: err.Error()}
}

// diskFormat is the format of the files that Pebble writes. Pebble migrates a database to this format
// on opening it, and there is no way back. So it is pinned: a new version of the library must not make
// a ledger unreadable for the previous release of pyvnode.
const diskFormat = pebble.FormatValueSeparation

func pebbleOptions() *pebble.Options {
	opts := &pebble.Options{
		FormatMajorVersion: diskFormat,
		MemTableSize:       memTableBytes,
		MaxOpenFiles:       512,
		LBaseMaxBytes:      256 << 20,
		// Four times Pebble's default. The memtables are half the size that is best for ingestion,
		// which saves 64 MiB of memory, and the higher threshold keeps compactions just as rare.
		L0CompactionThreshold: 16,
		L0StopWritesThreshold: 24,
	}
	for i := range opts.Levels {
		opts.Levels[i].BlockSize = 16 << 10 // about a dozen entries; halves scan cost compared with 4 KiB
		opts.Levels[i].FilterPolicy = bloom.FilterPolicy(10)
		opts.Levels[i].Compression = func() *sstable.CompressionProfile { return sstable.FastestCompression }
	}
	return opts
}

// pebbleLogger forwards Pebble's messages. A fatal message means that the database cannot safely
// continue, and is handled like any other failure; see guard.
type pebbleLogger struct {
	*slog.Logger
	g *guard
}

func (l pebbleLogger) Infof(format string, args ...any)  { l.Debug(fmt.Sprintf(format, args...)) }
func (l pebbleLogger) Errorf(format string, args ...any) { l.Debug(fmt.Sprintf(format, args...)) }
func (l pebbleLogger) Fatalf(format string, args ...any) {
	l.g.fail(fmt.Errorf("fatal database error: "+format, args...))
	park()
}
