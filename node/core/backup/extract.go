package backup

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"

	"pyvnode/ledger/durable"
)

// wants reports whether a path is to be extracted, or contains one that is.
func (r *restorer) wants(name string) bool {
	return r.only == "" || within(name, r.only) || within(r.only, name)
}

// extractInto creates dir, and extracts the stores into it.
func (r *restorer) extractInto(ctx context.Context, dir string) (err error) {
	if err := durable.MkdirAll(dir); err != nil {
		return err
	}
	if r.root, err = os.OpenRoot(dir); err != nil {
		return err
	}
	if err := errors.Join(r.extractStores(ctx), r.root.Close()); err != nil {
		return err
	}
	return syncDirs(dir)
}

// syncDirs makes the names of all files below root durable.
func syncDirs(root string) error {
	return filepath.WalkDir(root, func(dir string, e fs.DirEntry, err error) error {
		if err != nil || !e.IsDir() {
			return err
		}
		return durable.SyncDir(dir)
	})
}

// extractStores verifies, decrypts and writes the stores. They are untrusted: anyone who knows a
// recipient's public key can create them.
func (r *restorer) extractStores(ctx context.Context) error {
	var locked []string // stores that the key does not open
	opened := false
	for _, c := range r.m.Stores {
		if isRetired(c.Name) || !r.wants(c.Name) || (c.secret() && r.NoSecrets) {
			continue
		}
		s, ok := r.Describe(c.Name)
		if !ok || s.Name != c.Name || !fs.ValidPath(c.Name) {
			return r.foreign(c.Name)
		}

		for _, it := range c.Items {
			switch err := r.extractItem(ctx, &s, &it); {
			case (errors.Is(err, errWrongKey) || errors.Is(err, errNoNodeKey)) && r.Salvage:
				locked = append(locked, c.Name)
			case errors.Is(err, errWrongKey):
				return fmt.Errorf("%s: %w", c.Name, err)
			case err != nil:
				return err
			default:
				opened = opened || s.Secret
			}
		}
	}
	if len(locked) > 0 && !opened {
		return errWrongKey
	}
	for _, name := range locked {
		r.warn("%s is left out or incomplete: it needs an older key or passphrase", name)
	}
	if err := r.extractNodeKeys(); err != nil {
		return err
	}
	return r.extractOldSecrets(ctx)
}

// extractNodeKeys gives the node the keys that open its backups.
func (r *restorer) extractNodeKeys() error {
	if r.m.NodeKeys == nil || r.NoSecrets || !r.wants(KeysFile) {
		return nil
	}
	if err := r.keys.loadNodeKeys(); err != nil {
		return err
	}
	return r.create(KeysFile, time.Time{}, bytes.NewReader(r.keys.node.text()))
}

// isRetired reports whether a store of an older backup has no meaning any more. Up to release 0.9.0,
// "holds" marked the ballots that wait after an outage, as all now do.
func isRetired(name string) bool { return path.Dir(name) == "holds" }

func (r *restorer) foreign(name string) error {
	return damaged(r.dir, fmt.Sprintf("%q in it does not belong to a backup", name))
}

func (r *restorer) extractItem(ctx context.Context, s *Source, it *Item) error {
	name := path.Join(s.Name, it.Name)
	// An altered manifest must not plant a plain file as a secret, or turn a secret into a public file.
	if it.secret() != s.Secret && !s.FormerlySecret {
		return r.foreign(name)
	}
	// Only a store with its own snapshots has named items, and their names must stay inside it.
	if it.Name != "" && (s.Snapshot == nil || !fs.ValidPath(it.Name)) {
		return r.foreign(name)
	}
	if !r.wants(name) {
		return nil
	}

	in := &itemReader{ctx: ctx, catalog: r.Catalog, key: it.Key, pieces: it.Pieces}
	defer in.close()
	if err := in.next(); err != nil { // try the key before creating a file
		return err
	}
	if !s.Dir || it.Name != "" {
		return r.create(name, time.Time{}, in)
	}
	if r.root != nil {
		if err := r.root.MkdirAll(filepath.FromSlash(name), 0o700); err != nil {
			return err
		}
	}
	return r.untar(in, func(h *tar.Header, content io.Reader) error {
		return r.create(path.Join(name, h.Name), h.ModTime, content)
	})
}

// extractOldSecrets extracts the single archive of secrets that old formats had. If the generation
// also has newer secrets, the archive supplies only the stores whose backup failed.
func (r *restorer) extractOldSecrets(ctx context.Context) error {
	in := &itemReader{ctx: ctx, catalog: r.Catalog, key: oldSecrets, pieces: r.m.of(oldSecrets)}
	if len(in.pieces) == 0 || r.NoSecrets {
		return nil
	}
	defer in.close()

	hasNewerSecrets := slices.ContainsFunc(r.m.Stores, func(c Copy) bool { return c.secret() })
	return r.untar(in, func(h *tar.Header, content io.Reader) error {
		s, _ := r.Describe(h.Name)
		if !s.Secret && !s.FormerlySecret {
			r.warn("%q is left out: it is not part of a backup", h.Name)
			return nil
		}
		superseded := hasNewerSecrets && !r.m.failed(s.Name) && !r.m.failed(h.Name)
		if superseded || r.m.has(s.Name, h.Name) {
			return nil
		}
		return r.create(h.Name, h.ModTime, content)
	})
}

// has reports whether the copy of a store supplies the file with the given path.
func (m *Manifest) has(store, name string) bool {
	c := m.Store(store)
	return c != nil && (m.failed(store) || slices.ContainsFunc(c.Items, func(it Item) bool { return path.Join(store, it.Name) == name }))
}

func (r *restorer) untar(in io.Reader, each func(*tar.Header, io.Reader) error) error {
	archive := tar.NewReader(in)
	for {
		h, err := archive.Next()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		case !isOrdinary(h):
			return r.foreign(h.Name)
		}
		if err := each(h, archive); err != nil {
			return err
		}
	}
}

func (r *restorer) create(name string, modTime time.Time, content io.Reader) error {
	if r.root == nil || !r.wants(name) {
		_, err := io.Copy(io.Discard, content)
		return err
	}
	return extract(r.root, name, modTime, content)
}

// itemReader reads the verified and decrypted pieces of an item, with one file open at a time.
type itemReader struct {
	ctx     context.Context
	catalog *Catalog
	key     string
	// pieces lists the files that have not been opened yet.
	pieces []File
	file   *os.File
	plain  io.Reader
}

// next opens the next piece, or returns [io.EOF].
func (in *itemReader) next() (err error) {
	in.close()
	if len(in.pieces) == 0 {
		return io.EOF
	}
	piece := in.pieces[0]
	if err := piece.check(in.ctx, in.catalog.dir); err != nil {
		return err
	}
	if in.file, err = os.Open(filepath.Join(in.catalog.dir, piece.Name)); err != nil {
		return err
	}

	in.pieces = in.pieces[1:]
	in.plain = in.file
	if in.key != "" {
		in.plain, err = in.catalog.keys.decrypt(in.file, in.file.Name(), in.key)
	}
	return err
}

func (in *itemReader) Read(p []byte) (int, error) {
	if in.plain == nil {
		if err := in.next(); err != nil {
			return 0, err
		}
	}
	n, err := (&reader{in.ctx, in.plain}).Read(p)
	if errors.Is(err, io.EOF) {
		in.close()
		return n, nil
	}
	return n, err
}

func (in *itemReader) close() {
	_ = in.file.Close() // read-only, and possibly nil
	in.plain = nil
}
