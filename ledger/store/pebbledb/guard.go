package pebbledb

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/stack"
)

// errReadOnly is the result of every attempt of Pebble to change a file of a read-only database.
var errReadOnly = errors.New("the ledger is open for reading only")

// guard wraps Pebble's file system and intercepts disk errors.
//
// Pebble handles a failed write in one of three ways: it silently retries forever (flushes and
// compactions), panics while holding its locks (the write-ahead log), or calls its logger's Fatalf.
// guard prevents all three. It records the first failed file operation, notifies the store, and
// parks the calling goroutine forever, as it does any goroutine that attempts a later write. Pebble
// never sees the error, and because it holds no lock during such calls, reads keep working. The
// store makes no further calls that would wait for the parked goroutines. They end with the
// process, and the next start recovers from the state on disk.
type guard struct {
	vfs.FS
	readOnly bool
	locked   bool          // the caller already holds the database lock
	stopped  chan struct{} // closed on the first failure

	mu  sync.Mutex
	err error // the first failure

	corruption atomic.Pointer[string] // see [DB.TakeDamagedFile]
	badBlocks  badBlocks

	note   *ackFile         // nil unless open for writing
	cut    map[string]int64 // visible length by file name; see guard.limitLog
	hidden []string
	opened []string // write-ahead logs opened for reading, in order
}

func newGuard(files vfs.FS, readOnly, locked bool) *guard {
	return &guard{FS: files, readOnly: readOnly, locked: locked, stopped: make(chan struct{})}
}

// Unwrap implements [vfs.FS].
func (g *guard) Unwrap() vfs.FS { return g.FS }

// fail records the first failure. Later ones are dropped, since they are probably its consequences.
func (g *guard) fail(err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.err == nil {
		g.err = err
		close(g.stopped)
	}
}

// failure returns the first failure, or nil.
func (g *guard) failure() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.err
}

// do runs a Pebble call. It returns early if the file system fails, in which case the call may
// never finish.
func (g *guard) do(call func() error) error {
	if err := g.failure(); err != nil {
		return err
	}
	done := make(chan error, 1)
	go func() {
		defer func() {
			if p := recover(); p != nil {
				g.fail(fmt.Errorf("fatal database error: %v", p))
			}
		}()
		stack.Grow()
		done <- call()
	}()
	select {
	case err := <-done:
		return err
	case <-g.stopped:
		return g.failure()
	}
}

// park never returns.
func park() { select {} }

// change runs a file operation that writes. On or after a failure it parks the goroutine instead of
// returning.
func (g *guard) change(what, name string, call func() error) error {
	if g.readOnly {
		return fmt.Errorf("%s %s: %w", what, filepath.Base(name), errReadOnly)
	}
	if g.failure() != nil {
		park()
	}
	if err := call(); err != nil {
		if !errors.As(err, new(*fs.PathError)) { // a PathError already has this context
			err = fmt.Errorf("%s %s: %w", what, filepath.Base(name), err)
		}
		g.fail(err)
		park()
	}
	return nil
}

// changeFile is like change, for operations that open a file for writing.
func (g *guard) changeFile(what, name string, open func() (vfs.File, error)) (vfs.File, error) {
	var f vfs.File
	err := g.change(what, name, func() (err error) {
		if f, err = open(); err == nil {
			err = chownToDir(g.FS, name)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return g.wrap(f, name), nil
}

// chownToDir transfers ownership of a file to its directory's owner, if files is the real file system.
func chownToDir(files vfs.FS, name string) error {
	if files != vfs.Default {
		return nil
	}
	return durable.Give(name, filepath.Dir(name))
}

func (g *guard) wrap(f vfs.File, name string) vfs.File {
	number, isLog := logNumber(name)
	return &guardedFile{File: f, g: g, name: name, isLog: isLog, log: number}
}

// Create implements [vfs.FS], as do the methods below.
func (g *guard) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	return g.changeFile("make", name, func() (vfs.File, error) { return g.FS.Create(name, category) })
}

func (g *guard) OpenReadWrite(name string, category vfs.DiskWriteCategory, opts ...vfs.OpenOption) (vfs.File, error) {
	return g.changeFile("open", name, func() (vfs.File, error) { return g.FS.OpenReadWrite(name, category, opts...) })
}

func (g *guard) ReuseForWrite(oldname, newname string, category vfs.DiskWriteCategory) (vfs.File, error) {
	return g.changeFile("make", newname, func() (vfs.File, error) { return g.FS.ReuseForWrite(oldname, newname, category) })
}

func (g *guard) Link(oldname, newname string) error {
	return g.change("make", newname, func() error { return g.FS.Link(oldname, newname) })
}

func (g *guard) Rename(oldname, newname string) error {
	return g.change("rename", oldname, func() error {
		return durable.RetryInUse(func() error { return g.FS.Rename(oldname, newname) })
	})
}

func (g *guard) MkdirAll(dir string, perm fs.FileMode) error {
	return g.change("make", dir, func() error { return g.FS.MkdirAll(dir, perm) })
}

func (g *guard) Remove(name string) (err error) {
	_ = g.change("remove", name, func() error {
		if err = g.FS.Remove(name); errors.Is(err, fs.ErrNotExist) {
			return nil // Pebble expects this error
		}
		return err
	})
	if g.readOnly {
		return errReadOnly
	}
	return err
}

func (g *guard) RemoveAll(name string) error {
	return g.change("remove", name, func() error { return g.FS.RemoveAll(name) })
}

func (g *guard) OpenDir(name string) (vfs.File, error) {
	f, err := g.FS.OpenDir(name)
	if err != nil {
		return nil, err
	}
	return g.wrap(f, name), nil
}

// Lock does nothing if the caller holds the database lock. The caller must be able to release that
// lock even when Pebble is stuck.
func (g *guard) Lock(name string) (io.Closer, error) {
	if g.locked {
		return io.NopCloser(nil), nil
	}
	if g.FS == vfs.Default {
		return durable.TryLock(name) // unlike Pebble's own lock, it sees this process's other locks
	}
	return g.FS.Lock(name)
}

// GetDiskUsage reports every error as unsupported, because Pebble would log other errors
// repeatedly.
func (g *guard) GetDiskUsage(path string) (vfs.DiskUsage, error) {
	usage, err := g.FS.GetDiskUsage(path)
	if err != nil {
		err = vfs.ErrUnsupported
	}
	return usage, err
}

// Open exposes only the intact prefix of a write-ahead log; see guard.limitLog. It lets reads of an
// sstable fail early; see [badBlocks].
func (g *guard) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	f, err := g.FS.Open(name, opts...)
	if err != nil {
		return nil, err
	}
	base := filepath.Base(name)
	if IsTable(base) {
		return &tableFile{File: f, name: base, bad: &g.badBlocks}, nil
	}
	if _, ok := logNumber(name); !ok {
		return f, nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.opened = append(g.opened, base)
	if size, ok := g.cut[base]; ok {
		return &prefixFile{File: f, left: size}, nil
	}
	return f, nil
}

func (g *guard) List(dir string) ([]string, error) {
	names, err := g.FS.List(dir)
	return slices.DeleteFunc(names, func(name string) bool { return slices.Contains(g.hidden, name) }), err
}

// guardedFile is a file whose writes go through the guard.
type guardedFile struct {
	vfs.File
	g       *guard
	name    string
	isLog   bool
	log     uint64 // the log's number
	written int64  // bytes; Pebble writes and syncs a log from one goroutine
}

func (f *guardedFile) Write(p []byte) (n int, err error) {
	err = f.g.change("write", f.name, func() (err error) {
		n, err = f.File.Write(p)
		return err
	})
	f.written += int64(n)
	return n, err
}

func (f *guardedFile) WriteAt(p []byte, at int64) (n int, err error) {
	err = f.g.change("write", f.name, func() (err error) {
		n, err = f.File.WriteAt(p, at)
		return err
	})
	return n, err
}

func (f *guardedFile) Sync() error     { return f.sync(f.File.Sync) }
func (f *guardedFile) SyncData() error { return f.sync(f.File.SyncData) }

func (f *guardedFile) sync(sync func() error) error {
	return f.g.change("sync", f.name, func() error {
		err := sync()
		if err == nil && f.isLog && f.g.note != nil {
			err = f.g.note.set(logMark{f.log, f.written})
		}
		return err
	})
}

func (f *guardedFile) SyncTo(length int64) (full bool, err error) {
	err = f.g.change("sync", f.name, func() (err error) {
		full, err = f.File.SyncTo(length)
		return err
	})
	return full, err
}

func (f *guardedFile) Close() error {
	if f.g.readOnly {
		return f.File.Close()
	}
	return f.g.change("close", f.name, f.File.Close)
}

// prefixFile exposes only a prefix of a file.
type prefixFile struct {
	vfs.File
	left int64
}

func (f *prefixFile) Read(p []byte) (int, error) {
	if f.left == 0 {
		return 0, io.EOF
	}
	n, err := f.File.Read(p[:min(int64(len(p)), f.left)])
	f.left -= int64(n)
	return n, err
}

// ReadAt is unsupported; Pebble reads write-ahead logs sequentially.
func (f *prefixFile) ReadAt([]byte, int64) (int, error) { return 0, errors.ErrUnsupported }
