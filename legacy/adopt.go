package legacy

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/google/uuid"

	"pyvnode/ledger/durable"
	"pyvnode/legacy/dataroot"
	"pyvnode/legacy/wire"
)

// ErrConflictingItem is returned when an [Adopter] finds different content at the destination. The
// existing content is kept.
var ErrConflictingItem = errors.New("a different one already exists and is kept")

// An Adopter imports an original server's site ID, keys, hosts and user files into an adapter
// directory. It never overwrites anything: its methods return false if an identical item exists and
// [ErrConflictingItem] if a different one does. Items reported as taken are durable. An Adopter is
// not safe for concurrent use.
//
// A server running on the directory sees new user files immediately and everything else after a
// restart. The host list must not be changed while it runs.
type Adopter struct {
	dir   string
	homes *homes
	home  *home // home of the most recent file's owner
}

// NewAdopter returns an Adopter for dir, creating the directory if necessary.
func NewAdopter(dir string) (*Adopter, error) {
	payload := filepath.Join(dir, payloadDir)
	if err := durable.MkdirAll(payload); err != nil {
		return nil, err
	}
	if err := durable.SyncDir(filepath.Dir(filepath.Clean(dir))); err != nil {
		return nil, err
	}
	return &Adopter{dir: dir, homes: &homes{dir: payload, limits: Limits{}.withDefaults(), open: map[string]*home{}}}, nil
}

// Close releases the open user directory.
func (a *Adopter) Close() {
	if a.home != nil {
		a.home.release()
		a.home = nil
	}
}

// SiteID imports the site ID, by which clients identify a server.
func (a *Adopter) SiteID(id uuid.UUID) (taken bool, err error) {
	s := &site{dir: a.dir}
	text, err := s.read(siteFile)
	if err != nil {
		return false, err
	}
	if text == nil {
		return true, s.write(siteFile, []byte(id.String()+"\n"))
	}
	if err := s.readID(); err != nil {
		return false, err
	}
	if s.id != id.String() {
		return false, fmt.Errorf("%w: %s; to import this one, stop the node, delete %s and import again", ErrConflictingItem, s.id, filepath.Join(a.dir, siteFile))
	}
	return false, nil
}

// Key imports a key pair. name is the base name of its files, without extension.
func (a *Adopter) Key(name string, k *wire.PrivateKey) (taken bool, err error) {
	if name == "" || strings.ContainsAny(name, `/\`) || !fs.ValidPath(name) || len(name) > maxPathPart {
		return false, fmt.Errorf("invalid key name %.64q", name)
	}
	names, err := keyNames(a.dir)
	if err != nil {
		return false, err
	}
	private := filepath.Join(a.dir, privateDir, name+privateExt)
	old, err := durable.ReadFile(private, wire.MaxKeyText)
	switch {
	case err == nil:
		if before, err := wire.ParsePrivateKey(string(old)); err != nil || before.ID() != k.ID() {
			return false, ErrConflictingItem
		}
		return false, nil
	case !errors.Is(err, fs.ErrNotExist):
		return false, err
	case len(names) >= dataroot.MaxKeys:
		return false, ErrTooManyKeys
	}
	for _, sub := range []string{privateDir, publicDir} {
		if err := durable.MkdirAll(filepath.Join(a.dir, sub)); err != nil {
			return false, err
		}
	}
	if err := durable.WriteFile(filepath.Join(a.dir, publicDir, name+publicExt), []byte(k.Public().Text()), 0o644); err != nil {
		return false, err
	}
	// Write the private key last: its presence marks the pair as imported.
	if err := durable.WriteFile(private, []byte(k.Text()), 0o600); err != nil {
		return false, err
	}
	return true, nil
}

// Host adds a replication host. It fails if the list is full.
func (a *Adopter) Host(host string) (taken bool, err error) {
	s := &site{dir: a.dir}
	if err := s.readHosts(); err != nil {
		return false, err
	}
	switch err := s.addHost(host); {
	case errors.Is(err, errDuplicateHost):
		return false, nil
	case err != nil:
		return false, err
	}
	return true, nil
}

// Fits returns an error if a file of the given size is too large to import. Call it before reading
// the file.
func (a *Adopter) Fits(size int64) error {
	if limit := a.homes.limits.FileSize; size > limit {
		return fmt.Errorf("file size of %d bytes exceeds the limit of %d", size, limit)
	}
	return nil
}

// File imports a user's file. name is slash-separated and relative to the user's directory.
func (a *Adopter) File(user, name string, content io.Reader) (taken bool, err error) {
	if err := checkFileName(name); err != nil {
		return false, err
	}
	if a.home == nil || a.home.name != UserDirectory(user) {
		a.Close()
		if a.home, err = a.homes.acquire(user); err != nil {
			return false, err
		}
	}
	u := a.home
	if info, err := u.root.Lstat(name); err == nil {
		if !info.Mode().IsRegular() {
			return false, ErrConflictingItem
		}
		old, err := u.root.Open(name)
		if err != nil {
			return false, err
		}
		defer func() { _ = old.Close() }()
		same, err := sameContent(old, content)
		if err == nil && !same {
			err = ErrConflictingItem
		}
		return false, err
	}
	parts := strings.Split(name, "/")
	for i := range parts[:len(parts)-1] {
		if err := u.mkdir(path.Join(parts[:i+1]...)); err != nil && !errors.Is(err, errExists) {
			return false, err
		}
	}
	p, err := u.create(name, false)
	if errors.Is(err, errNotDir) {
		err = ErrConflictingItem
	}
	if err != nil {
		return false, err
	}
	defer p.abort()
	buf := make([]byte, 64<<10)
	for {
		n, err := io.ReadFull(content, buf)
		if n > 0 {
			if err := p.writeAt(buf[:n], p.size); err != nil {
				return false, err
			}
		}
		if err == io.EOF || err == io.ErrUnexpectedEOF {
			break
		}
		if err != nil {
			return false, err
		}
	}
	return true, p.commit()
}

// checkFileName rejects names that clients could not refer to.
func checkFileName(name string) error {
	parts := strings.Split(name, "/")
	bad := !fs.ValidPath(name) || name == "." || len(name) > maxPath || !utf8.ValidString(name) || parts[0] == partDir ||
		strings.ContainsFunc(name, unicode.IsControl) ||
		slices.ContainsFunc(parts, func(part string) bool { return len(part) > maxPathPart })
	if bad {
		return fmt.Errorf("file name %.64q cannot be used by clients", name)
	}
	return nil
}

func sameContent(a, b io.Reader) (bool, error) {
	bufA, bufB := make([]byte, 64<<10), make([]byte, 64<<10)
	for {
		n, errA := io.ReadFull(a, bufA)
		m, errB := io.ReadFull(b, bufB)
		if !bytes.Equal(bufA[:n], bufB[:m]) {
			return false, nil
		}
		for _, err := range []error{errA, errB} {
			if err != nil && err != io.EOF && err != io.ErrUnexpectedEOF {
				return false, err
			}
		}
		if errA != nil || errB != nil {
			return true, nil // the chunks were equal, so both readers ended together
		}
	}
}

// Hosts returns the replication hosts stored in an adapter directory.
func Hosts(dir string) ([]string, error) {
	s := &site{dir: dir}
	err := s.readHosts()
	return s.hostList, err
}

// IsUnfinished reports whether a name in a user's directory belongs to an upload in progress.
func IsUnfinished(name string) bool { return name == partDir || strings.HasPrefix(name, partDir+"/") }
