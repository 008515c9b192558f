package files

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/notary"
)

// The directories of files in a data directory. Each object is named after its file's ID.
const (
	Dir         = "files"
	OwnDir      = Dir + "/own"
	ReceivedDir = Dir + "/received"
	PartialDir  = Dir + "/partial" // uploads, and transfers that can be resumed
)

// uploadPattern matches the temporary files of uploads.
const uploadPattern = "upload-*"

// copyBuffer is the number of bytes that are read or written at once.
const copyBuffer = 256 << 10

var errErased = errors.New("the file was erased")

// holding is what the disk has of one file.
type holding struct {
	dir     string    // OwnDir or ReceivedDir; empty if neither has a file for the ID
	size    int64     // of the object
	partial int64     // bytes of an unfinished transfer
	damaged bool      // the object failed its last check
	checked time.Time // when that check was; zero if there was none
	marker  bool      // an [erasureMarker] has replaced the object
}

func (h holding) hasObject() bool { return h.size > 0 }
func (h holding) hasBytes() bool  { return h.size > 0 || h.partial > 0 }
func (h holding) hasMarker() bool { return h.marker }

// disk stores the objects of a data directory.
type disk struct {
	data string

	mu     sync.Mutex // also orders commit and erase, so that an object never replaces a marker
	checks map[ledger.Hash]check
}

// check is the outcome of hashing an object.
type check struct {
	at      time.Time
	damaged bool
}

func newDisk(data string) *disk { return &disk{data: data, checks: map[ledger.Hash]check{}} }

func (d *disk) path(dir string, id ledger.Hash) string {
	return filepath.Join(d.data, dir, id.String())
}

// stat returns the holding of one file.
func (d *disk) stat(id ledger.Hash) (holding, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.statLocked(id)
}

func (d *disk) statLocked(id ledger.Hash) (holding, error) {
	h := holding{damaged: d.checks[id].damaged, checked: d.checks[id].at}
	for _, dir := range []string{PartialDir, ReceivedDir, OwnDir} {
		info, err := os.Stat(d.path(dir, id))
		switch {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return holding{}, err
		case dir == PartialDir:
			h.partial = info.Size()
		case h.hasObject(): // a marker must not hide a copy in the other directory
		case isMarker(d.path(dir, id), info.Size()):
			h.dir = dir
			h.marker = true
		case info.Size() > 0 || !h.marker:
			h.dir = dir
			h.size = info.Size()
			h.marker = false
		}
	}
	return h, nil
}

// scan returns the holdings of all files.
func (d *disk) scan() (map[ledger.Hash]holding, error) {
	all := map[ledger.Hash]holding{}
	for _, dir := range []string{PartialDir, ReceivedDir, OwnDir} {
		entries, err := os.ReadDir(filepath.Join(d.data, dir))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("list the files: %w", err)
		}

		for _, entry := range entries {
			id, err := ledger.ParseHash(entry.Name())
			if err != nil {
				continue // an upload
			}
			if all[id], err = d.stat(id); err != nil {
				return nil, fmt.Errorf("list the files: %w", err)
			}
		}
	}
	return all, nil
}

// createUpload returns a temporary file, which the caller must commit or remove.
func (d *disk) createUpload() (*os.File, error) {
	dir := filepath.Join(d.data, PartialDir)
	if err := durable.MkdirAll(dir); err != nil {
		return nil, err
	}
	return os.CreateTemp(dir, uploadPattern)
}

// openPartial opens or creates the file of a transfer. It returns errErased if there is a marker.
func (d *disk) openPartial(id ledger.Hash) (*os.File, error) {
	d.mu.Lock()
	defer d.mu.Unlock()

	if err := d.checkNotErased(id); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(filepath.Join(d.data, PartialDir), 0o700); err != nil {
		return nil, err
	}
	return os.OpenFile(d.path(PartialDir, id), os.O_RDWR|os.O_CREATE, 0o600)
}

func (d *disk) checkNotErased(id ledger.Hash) error {
	h, err := d.statLocked(id)
	if err == nil && h.hasMarker() {
		return errErased
	}
	return err
}

// commit moves a verified, synced and closed temporary file into place, where it replaces any damaged
// copy. It returns errErased if there is a marker.
func (d *disk) commit(temporary, dir string, id ledger.Hash) error {
	d.mu.Lock()
	defer d.mu.Unlock()

	if err := d.checkNotErased(id); err != nil {
		return err
	}
	path := d.path(dir, id)
	if err := durable.MkdirAll(filepath.Dir(path)); err != nil {
		return err
	}
	if err := durable.Rename(temporary, path); err != nil {
		return err
	}
	delete(d.checks, id)
	return durable.SyncDir(filepath.Dir(path))
}

// removeUploads removes the uploads that a crash has interrupted. Nothing refers to them yet.
func (d *disk) removeUploads() error {
	paths, err := durable.Glob(d.data, PartialDir+"/"+uploadPattern)
	for _, path := range paths {
		err = errors.Join(err, os.Remove(path))
	}
	return err
}

// name returns the name in an object's header, or "" if that cannot be read.
func (d *disk) name(dir string, id ledger.Hash) string {
	f, err := os.Open(d.path(dir, id))
	if err != nil {
		return ""
	}
	defer func() { _ = f.Close() }()

	header, _ := notary.ReadHeader(f) // the check of the object reports damage
	return header.Name
}

// openVerified opens an object after checking all of it against its statement. The result is
// remembered, so that a damaged copy is no longer served, and is fetched again.
func (d *disk) openVerified(ctx context.Context, dir string, add *statement) (*os.File, notary.Header, error) {
	f, err := os.Open(d.path(dir, add.id))
	if err != nil {
		return nil, notary.Header{}, err
	}

	header, err := verifyObject(ctx, f, add)
	if ctx.Err() == nil {
		d.mu.Lock()
		d.checks[add.id] = check{at: time.Now(), damaged: err != nil}
		d.mu.Unlock()
	}
	if err != nil {
		return nil, notary.Header{}, errors.Join(err, f.Close())
	}
	return f, header, nil
}

func verifyObject(ctx context.Context, f *os.File, add *statement) (notary.Header, error) {
	sum := sha256.New()
	size, err := copyContext(ctx, sum, io.NewSectionReader(f, 0, add.Size+1))
	if err != nil {
		return notary.Header{}, err
	}
	return checkObject(f, add, size, ledger.Hash(sum.Sum(nil)))
}

// checkObject checks an object that has been hashed, and returns its header.
func checkObject(f *os.File, add *statement, size int64, sum ledger.Hash) (notary.Header, error) {
	header, err := notary.ReadHeader(f)
	if err != nil {
		return notary.Header{}, fmt.Errorf("%w: %w", notary.ErrMismatch, err)
	}
	return header, add.CheckObject(header, size, sum)
}

// copyContext is like [io.Copy], but stops when ctx is done.
func copyContext(ctx context.Context, to io.Writer, from io.Reader) (int64, error) {
	return io.CopyBuffer(to, contextReader{ctx, from}, make([]byte, copyBuffer))
}

type contextReader struct {
	ctx context.Context
	r   io.Reader
}

func (r contextReader) Read(p []byte) (int, error) {
	if err := context.Cause(r.ctx); err != nil {
		return 0, err
	}
	return r.r.Read(p)
}
