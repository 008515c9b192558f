package files

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/notary"
)

// The directories of files in a data directory. Each object is named after its file's ID.
const (
	Dir         = "files"
	OwnDir      = Dir + "/own"
	ReceivedDir = Dir + "/received"
	KeptDir     = Dir + "/kept"    // see [disk.keep]
	PartialDir  = Dir + "/partial" // uploads, and transfers that can be resumed
)

// uploadPattern matches the temporary files of uploads.
const uploadPattern = "upload-*"

var errErased = errors.New("the file was erased")

// holding is what the disk has of one file.
type holding struct {
	dir     string // OwnDir, ReceivedDir or PacksDir; empty if none has anything for the ID
	frame   place  // of the object, in PacksDir
	size    int64  // of the object
	partial int64  // bytes of an unfinished transfer
	damaged bool   // the object failed its last check
	marker  bool   // an [erasureMarker] has replaced the object
	paths   int    // the number of directories that have something for the ID
}

func (h holding) hasObject() bool { return h.size > 0 }
func (h holding) hasBytes() bool  { return h.size > 0 || h.partial > 0 }
func (h holding) hasMarker() bool { return h.marker }

// fingerprint returns a text that changes with the holding. It is empty if the disk has nothing.
func (h holding) fingerprint() string {
	if h.paths == 0 {
		return ""
	}
	return fmt.Sprintln(h.dir, h.frame.Pack, h.frame.Offset, h.size, h.partial, h.damaged, h.marker, h.paths)
}

// disk stores the objects of a data directory.
type disk struct {
	data string

	mu      sync.Mutex // also orders commit and erase, so that an object never replaces a marker
	damaged map[ledger.Hash]bool
	others  map[string][]string // see [disk.otherNames]
}

func newDisk(data string) *disk {
	return &disk{data: data, damaged: map[ledger.Hash]bool{}, others: map[string][]string{}}
}

func (d *disk) path(dir string, id ledger.Hash) string {
	return filepath.Join(d.data, dir, id.String())
}

// stat returns the holding of one file, without the packs.
func (d *disk) stat(id ledger.Hash) (holding, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.statLocked(id)
}

func (d *disk) statLocked(id ledger.Hash) (holding, error) {
	h := holding{damaged: d.damaged[id]}
	for _, dir := range []string{PartialDir, ReceivedDir, OwnDir} {
		info, err := os.Stat(d.path(dir, id))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return holding{}, err
		}

		h.paths++
		switch {
		case dir == PartialDir:
			h.partial = info.Size()
		case isMarker(d.path(dir, id), info.Size()):
			h.dir = cmp.Or(h.dir, dir)
			h.marker = true
		case !h.hasObject(): // a marker must not hide a copy in the other directory
			h.dir = dir
			h.size = info.Size()
		}
	}
	return h, nil
}

// list calls each with the IDs of all objects, markers and transfers, some at a time.
func (d *disk) list(each func([]ledger.Hash) error) error {
	for _, dir := range []string{PartialDir, ReceivedDir, OwnDir} {
		err := readNames(filepath.Join(d.data, dir), func(names []string) error {
			var ids []ledger.Hash
			for _, name := range names {
				if id, err := ledger.ParseHash(name); err == nil { // otherwise it is an upload or a leftover
					ids = append(ids, id)
				}
			}
			return each(ids)
		})
		if err != nil {
			return fmt.Errorf("list the files: %w", err)
		}
	}
	return nil
}

// readNames calls each with the names in a directory, some at a time. A missing directory has none.
func readNames(dir string, each func([]string) error) error {
	f, err := os.Open(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()

	for {
		names, err := f.Readdirnames(batchSize)
		if err == io.EOF {
			return nil
		}
		if err == nil {
			err = each(names)
		}
		if err != nil {
			return err
		}
	}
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
	delete(d.damaged, id)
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

// object is an open object, which the caller must close.
type object struct {
	*io.SectionReader
	io.Closer
}

// open opens the object of a holding.
func (d *disk) open(id ledger.Hash, h holding) (*object, error) {
	if h.dir == PacksDir {
		f, err := os.Open(filepath.Join(d.data, PacksDir, h.frame.Pack))
		if err != nil {
			return nil, err
		}
		return &object{h.frame.Object(f), f}, nil
	}

	f, err := os.Open(d.path(h.dir, id))
	if err != nil {
		return nil, err
	}
	return &object{io.NewSectionReader(f, 0, h.size), f}, nil
}

// header returns the header of an object, or the zero value if that cannot be read.
func (d *disk) header(it item) notary.Header {
	f, err := d.open(it.id, it.holding)
	if err != nil {
		return notary.Header{}
	}
	defer func() { _ = f.Close() }()

	header, _ := notary.ReadHeader(f) // the check of the object reports damage
	return header
}

// openVerified opens an object after checking all of it against its statement. The result is
// remembered, so that a damaged copy is no longer served, and is fetched again.
func (d *disk) openVerified(ctx context.Context, it item) (*object, notary.Header, error) {
	f, err := d.open(it.id, it.holding)
	if err != nil {
		return nil, notary.Header{}, err
	}

	header, err := verifyObject(ctx, f, it.add)
	if ctx.Err() == nil {
		d.noteCheck(it.id, err != nil)
	}
	if err != nil {
		return nil, notary.Header{}, errors.Join(err, f.Close())
	}
	return f, header, nil
}

func (d *disk) noteCheck(id ledger.Hash, isDamaged bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if isDamaged {
		d.damaged[id] = true
	} else {
		delete(d.damaged, id)
	}
}

func verifyObject(ctx context.Context, f io.ReaderAt, add *statement) (notary.Header, error) {
	sum := sha256.New()
	size, err := copyContext(ctx, sum, io.NewSectionReader(f, 0, add.Size+1))
	if err != nil {
		return notary.Header{}, err
	}
	return checkObject(f, add, size, ledger.Hash(sum.Sum(nil)))
}

// checkObject checks an object that has been hashed, and returns its header.
func checkObject(f io.ReaderAt, add *statement, size int64, sum ledger.Hash) (notary.Header, error) {
	header, err := notary.ReadHeader(f)
	if err != nil {
		return notary.Header{}, fmt.Errorf("%w: %w", notary.ErrMismatch, err)
	}
	return header, add.CheckObject(header, size, sum)
}

// copyContext is like [io.Copy], but stops when ctx is done.
func copyContext(ctx context.Context, to io.Writer, from io.Reader) (int64, error) {
	return io.Copy(to, contextReader{ctx, from})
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
