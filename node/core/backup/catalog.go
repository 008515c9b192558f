package backup

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"pyvnode/ledger"
	"pyvnode/node/base/problem"
)

// damagedSuffix ends the name of an unreadable manifest that was set aside.
const damagedSuffix = ".damaged"

// Catalog describes the generations in a backup directory.
type Catalog struct {
	Generations []*Manifest // newest first
	Warnings    []string

	dir        string
	names      []string      // of the backup files at the top of dir
	published  bool          // [ManifestFile] is intact
	unsaved    []*Manifest   // generations that lack a manifest of their own
	unreadable []string      // names of damaged manifests
	newestLost error         // the damage to a manifest that may be newer than all readable ones
	checked    map[File]bool // whether a file is intact
	later      []*Manifest   // the generations after the one that is being restored
	keys       *keyring
}

// Exists reports whether dir has any file of a backup.
func Exists(dir string) bool {
	all, _ := os.ReadDir(dir) // an unreadable backup counts as missing
	return slices.ContainsFunc(all, func(e fs.DirEntry) bool { return e.Name() == ManifestFile || ownName.MatchString(e.Name()) })
}

// List reads the manifests in dir. It returns an error unless there is at least one generation.
func List(dir string) (*Catalog, error) {
	c, err := scan(dir)
	switch {
	case err != nil:
		return nil, err
	case len(c.Generations) > 0:
		return c, nil
	case c.newestLost != nil:
		return nil, c.newestLost
	}
	return nil, problem.Refuse(problem.ClassNotFound, "no-backup", "name the directory that the backup was written to",
		"there is no backup in %s: it has no %s", dir, ManifestFile)
}

// ListWith is like [List], but lets the catalog decrypt the ledgers that a node's keys open.
func ListWith(dir string, keys NodeKeys) (*Catalog, error) {
	c, err := List(dir)
	if err == nil {
		c.keys.node = keys
	}
	return c, err
}

// CheckReadable returns an error if the catalog can decrypt the ledger of no generation.
func (c *Catalog) CheckReadable() error {
	if slices.ContainsFunc(c.Generations, func(m *Manifest) bool { return c.canRead(m.of(segment)[0].Key) }) {
		return nil
	}
	return errNoNodeKey
}

// canRead reports whether a file with the given key ID needs no key, or one of the node's that is known.
func (c *Catalog) canRead(key string) bool { return key == "" || c.keys.node.find(key) != nil }

func scan(dir string) (*Catalog, error) {
	c := &Catalog{dir: dir, Warnings: []string{}, checked: map[File]bool{}}
	c.keys = newKeyring(c)
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	lost := 0 // the highest number of an unreadable manifest
	for _, e := range entries {
		if !ownName.MatchString(e.Name()) || e.IsDir() {
			continue
		}
		number, part := splitName(e.Name())
		c.names = append(c.names, e.Name())
		if part != manifestPart {
			continue
		}
		m, err := c.load(e.Name())
		switch {
		case err != nil:
			return nil, err
		case m == nil:
			lost = max(lost, number)
		case m.fileName() == e.Name():
			c.Generations = append(c.Generations, m)
		}
	}
	current := len(c.Generations) > 0

	top, err := c.load(ManifestFile)
	if err != nil {
		return nil, err
	}
	if top != nil {
		c.published = true
		current = !top.hasOldFormat()
		c.adopt(top, "")
	} else if len(c.names) > 0 {
		// Files of a later generation may be all that is left of it.
		lost, _ = splitName(slices.Max(c.names))
		if current && c.newestLost == nil {
			c.newestLost = damaged(filepath.Join(dir, ManifestFile), "it is missing")
			c.warn("%v", c.newestLost)
		}
	}
	if slices.ContainsFunc(c.Generations, func(m *Manifest) bool { return m.Number >= lost }) {
		c.newestLost = nil
	}

	if !current {
		if err := c.adoptSubdirectories(entries, cmp.Or(top, &Manifest{Number: lost}).Number); err != nil {
			return nil, err
		}
	}
	slices.SortFunc(c.Generations, func(a, b *Manifest) int { return b.Number - a.Number })
	return c, nil
}

// load reads a manifest. It returns nil if that is missing or damaged.
func (c *Catalog) load(name string) (*Manifest, error) {
	m, err := readManifest(c.dir, name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err == nil || errors.Is(err, errNewer) || errors.Is(err, fs.ErrPermission):
		return m, err
	}
	c.warn("%v", err)
	c.unreadable = append(c.unreadable, name)
	c.newestLost = err
	return nil, nil
}

// adopt adds the generation that the [ManifestFile] in a subdirectory describes, unless it is known.
func (c *Catalog) adopt(m *Manifest, sub string) {
	if slices.ContainsFunc(c.Generations, func(known *Manifest) bool { return known.Number == m.Number }) {
		return
	}
	if m.hasOldFormat() {
		m.convertOldFiles(sub)
	}
	c.Generations = append(c.Generations, m)
	c.unsaved = append(c.unsaved, m)
}

// convertOldFiles converts a manifest of an old format, which lists unencrypted stores among the files,
// and may be in a subdirectory.
func (m *Manifest) convertOldFiles(sub string) {
	files := m.Files
	m.Files = nil
	for _, f := range files {
		f.Name = path.Join(sub, f.Name)
		if part := f.part(); part == segment || part == oldSecrets || f.isEarlier() {
			m.Files = append(m.Files, f)
		} else {
			m.Stores = append(m.Stores, Copy{Name: part, Time: m.Time, Items: []Item{{Length: f.Size, Pieces: []File{f}}}})
		}
	}
}

// adoptSubdirectories adds the backups of later networks, which format 2 kept in subdirectories. They
// are numbered in the order of their networks, after the given number.
func (c *Catalog) adoptSubdirectories(entries []fs.DirEntry, after int) error {
	for _, e := range entries {
		if _, err := hex.DecodeString(e.Name()); err != nil || !e.IsDir() || len(e.Name()) != len(ledger.Hash{}.Short()) {
			continue
		}
		m, err := c.load(path.Join(e.Name(), ManifestFile))
		if err != nil {
			return err
		}
		if m != nil && m.hasOldFormat() && m.Held.Network.Short() == e.Name() {
			m.Number = after + m.Predecessors
			c.adopt(m, e.Name())
		}
	}
	return nil
}

// nextNumber returns a number that no generation or file has.
func (c *Catalog) nextNumber() int {
	highest := 0
	for _, name := range c.names {
		number, _ := splitName(name)
		highest = max(highest, number)
	}
	for _, m := range c.Generations {
		highest = max(highest, m.Number)
	}
	return highest + 1
}

func (c *Catalog) warn(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(c.Warnings, text) {
		c.Warnings = append(c.Warnings, text)
	}
}

// intact reports whether all files match their hashes, and warns of the first that does not.
func (c *Catalog) intact(ctx context.Context, files ...File) bool {
	for _, f := range files {
		if _, known := c.checked[f]; !known {
			err := f.check(ctx, c.dir)
			c.checked[f] = err == nil
			if err != nil {
				c.warn("%v; the generations that share this file are incomplete", err)
			}
		}
		if !c.checked[f] {
			return false
		}
	}
	return true
}

// lastGoodFiles returns the newest intact and readable files with a part name.
func (c *Catalog) lastGoodFiles(ctx context.Context, part string) []File {
	for _, m := range c.Generations {
		if files := m.of(part); len(files) > 0 && c.canRead(files[0].Key) && c.intact(ctx, files...) {
			return files
		}
	}
	return nil
}

// lastGoodCopy returns the newest intact copy of a store, or nil. Damaged files other than the
// main one are left out.
func (c *Catalog) lastGoodCopy(ctx context.Context, name string) *Copy {
	for _, m := range c.Generations {
		found := m.Store(name)
		if found == nil {
			continue
		}
		good := *found
		good.Items = slices.DeleteFunc(slices.Clone(good.Items), func(it Item) bool {
			return it.Name != good.Main && !c.intact(ctx, it.Pieces...)
		})
		if c.intact(ctx, good.files()...) {
			return &good
		}
	}
	return nil
}
