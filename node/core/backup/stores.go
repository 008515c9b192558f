package backup

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"hash"
	"io"
	"maps"
	"math"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/node/base/problem"
)

var (
	errMissing    = errors.New("it is missing")
	errReplaced   = errors.New("it was replaced by a new one")
	errRolledBack = errors.New("it lacks data that the backup has: it is damaged, or an older copy")
)

// stores backs up every source, and keeps the copies of stores that have disappeared.
func (w *writer) stores(ctx context.Context) error {
	sources := slices.Clone(w.Sources)
	isSource := map[string]bool{}
	for _, s := range sources {
		isSource[s.Name] = true
	}
	for _, name := range w.last.storeNames() {
		if s, ok := w.Describe(name); ok && !isSource[s.Name] {
			// An empty path marks the store as missing.
			s.Path = ""
			sources = append(sources, s)
			isSource[s.Name] = true
		}
	}
	w.lastCopies = map[string]*Copy{}
	for i, c := range w.last.Stores {
		w.lastCopies[c.Name] = &w.last.Stores[i]
	}

	// Earlier networks' stores come first, so that a store that moved there is not reported as lost.
	slices.SortStableFunc(sources, func(a, b Source) int { return strings.Count(b.Name, "/") - strings.Count(a.Name, "/") })

	for _, s := range sources {
		if err := w.store(ctx, &s); err != nil {
			return err
		}
	}
	w.keepOldSecrets(ctx)
	w.listSavedOrigins()
	for _, name := range w.orphanedStores() {
		w.warn("%s is not in this generation, but the files of a lost manifest have a copy", name)
	}
	return nil
}

// listSavedOrigins records which of the node's keys are among the secrets.
func (w *writer) listSavedOrigins() {
	switch {
	case w.Origin != nil:
		w.next.SavedOrigins = []ledger.Origin{*w.Origin}
		if w.NextOrigin != nil {
			w.next.SavedOrigins = append(w.next.SavedOrigins, *w.NextOrigin)
		}
	case w.last.SavedOrigins == nil && w.last.Origin != nil && !w.last.Secrets().IsZero():
		// An older release wrote the last generation, and did not list the saved keys.
		w.next.SavedOrigins = []ledger.Origin{*w.last.Origin}
	default:
		w.next.SavedOrigins = w.last.SavedOrigins
	}
}

// storeNames returns the names of the stores that the node had, whether or not they were copied.
func (m *Manifest) storeNames() (names []string) {
	for _, c := range m.Stores {
		names = append(names, c.Name)
	}
	for _, f := range m.Failures {
		names = append(names, f.Store)
	}
	return names
}

// store backs up one store, or records its failure. It returns only errors of the backup's disk.
func (w *writer) store(ctx context.Context, s *Source) error {
	previous := w.previous(s.Name)
	began := w.Now().UTC()
	snap, err := s.snapshot(ctx)
	switch {
	case err != nil:
	case snap == nil && s.External && previous != nil && !w.accepts(s.Name):
		c, err := w.carryLastGood(ctx, s)
		if c != nil {
			w.warn("no %s was given, so the copy of %s is kept until you accept its loss", s.Name, FormatTime(c.Time))
			w.next.Stores = append(w.next.Stores, *c)
		}
		return err
	case snap == nil && s.Optional: // Users may remove this store.
		return nil
	case snap == nil && previous == nil && !w.last.failed(s.Name): // The last backup did not expect it either.
		return nil
	case snap == nil:
		err = errMissing
	case previous == nil || w.accepts(s.Name) || slices.Contains(w.Restored, s.Name):
	case snap.ID != previous.ID:
		err = errReplaced
	case snap.Extends != nil && !snap.Extends(previous.Version):
		err = errRolledBack
	}

	if err == nil {
		c := Copy{
			Name:      s.Name,
			Time:      began,
			ID:        snap.ID,
			KeyID:     snap.KeyID,
			Version:   snap.Version,
			Main:      snap.Main,
			Unchecked: snap.Unchecked != "",
		}
		if c.Unchecked {
			w.warn("%s was not fully checked: %s", s.Name, snap.Unchecked)
		}
		if s.External && s.Path != filepath.Join(w.Data, s.Name) {
			c.From, _ = filepath.Abs(s.Path) // only for the restore report
		}
		c.Items, err = w.items(ctx, s, snap, cmp.Or(previous, new(Copy)))
		if !errors.As(err, new(sourceError)) {
			w.next.Stores = append(w.next.Stores, c)
			w.noteMove(s.Name, snap)
			return err
		}
	}

	if s.Cache {
		w.warn("the cache %s is not backed up: %v", s.Name, err)
		return nil
	}
	if damage, ok := errors.AsType[*PartialDamage](err); ok {
		return w.keepUsableParts(ctx, s, damage)
	}
	return w.keepLastGood(ctx, s, err)
}

// keepUsableParts records the failure of a damaged file. It keeps the file's last good copy, and appends
// the usable content that is newer. If the operator has accepted the loss, it saves only the usable content.
func (w *writer) keepUsableParts(ctx context.Context, s *Source, damage *PartialDamage) error {
	good := w.lastGoodCopy(ctx, s.Name)
	var kept time.Time
	if good != nil {
		kept = good.Time
	}
	if !w.fail(s.Name, damage, kept) || good == nil {
		var before Item // lets an unchanged file share the pieces of the last generation
		if good != nil {
			before = good.Items[0]
		}
		it, err := w.item(ctx, s, before, writeBytes(damage.Since("")))
		w.next.Stores = append(w.next.Stores, Copy{Name: s.Name, Time: w.Now().UTC(), Version: damage.Version, Items: []Item{it}})
		return err
	}

	it := &good.Items[0]
	switch newer := damage.Since(good.Version); {
	case len(newer) == 0:
	case it.Key != w.keyFor(s).id: // All pieces of an item have the same key.
		w.warn("the newer content of %s is not backed up until you repair it, because its last good copy has another key", s.Name)
	default:
		added, err := w.item(ctx, s, Item{}, writeBytes(newer))
		if err != nil {
			return err
		}
		it.Pieces = slices.Concat(it.Pieces, added.Pieces)
		it.Length += added.Length
		it.Digest = ledger.Hash{} // The node cannot read the older pieces, so the repaired file is written afresh.
		good.Version = damage.Version
	}
	w.next.Stores = append(w.next.Stores, *good)
	return nil
}

// previous returns the last generation's copy of a store. It returns nil if there is none, or if that
// store has moved and is already backed up under its new name.
func (w *writer) previous(name string) *Copy {
	if slices.Contains(w.moved, name) {
		return nil
	}
	return w.lastCopies[name]
}

// noteMove records the old name of a store that was backed up whole under a new one.
func (w *writer) noteMove(name string, snap *Snapshot) {
	if snap.ID == "" || w.last.Store(name) != nil {
		return
	}
	for _, c := range w.last.Stores {
		if c.ID == snap.ID && snap.Extends(c.Version) {
			w.moved = append(w.moved, c.Name)
		}
	}
}

// keepLastGood records the failure of a store, and keeps its newest intact copy.
func (w *writer) keepLastGood(ctx context.Context, s *Source, cause error) (err error) {
	var c *Copy
	if w.previous(s.Name) != nil {
		if c, err = w.carryLastGood(ctx, s); err != nil {
			return err
		}
	}
	if c == nil {
		w.fail(s.Name, cause, time.Time{})
	} else if w.fail(s.Name, cause, c.Time) {
		w.next.Stores = append(w.next.Stores, *c)
	}
	return nil
}

// carryLastGood returns the newest intact copy of a store that the new generation can use, or nil. It
// encrypts a copy that an older release has left unencrypted.
func (w *writer) carryLastGood(ctx context.Context, s *Source) (*Copy, error) {
	c := w.lastGoodCopy(ctx, s.Name)
	if c == nil {
		return nil, nil
	}
	for i, it := range c.Items {
		if isNodeKey(it.Key) && !w.canRead(it.Key) {
			return nil, nil
		}
		if it.Key != "" {
			continue
		}

		plain := &itemReader{ctx: ctx, catalog: w.Catalog, pieces: it.Pieces}
		encrypted, err := w.item(ctx, s, Item{Name: it.Name}, func(out io.Writer) error {
			_, err := io.Copy(out, plain)
			return err
		})
		plain.close()
		if err != nil {
			return nil, err
		}
		c.Items[i] = encrypted
	}
	return c, nil
}

func (w *writer) accepts(name string) bool {
	return slices.ContainsFunc(w.AcceptLoss, func(dir string) bool { return within(name, path.Clean(dir)) })
}

// fail records a failure. It reports false if the operator has accepted the loss.
func (w *writer) fail(name string, cause error, kept time.Time) bool {
	if w.accepts(name) || slices.Contains(w.last.Accepted, name) {
		w.next.Accepted = append(w.next.Accepted, name)
		w.warn("the loss of %s was accepted: %s", name, problem.MessageOf(cause))
		return false
	}
	w.next.Failures = append(w.next.Failures, Failure{name, problem.MessageOf(cause), kept.Truncate(time.Second)})
	return true
}

// keepOldSecrets keeps an archive of an old format while it may have the only good copy of a store.
func (w *writer) keepOldSecrets(ctx context.Context) {
	old := w.last.of(oldSecrets)
	if len(old) == 0 || !w.intact(ctx, old...) {
		return
	}
	needed := false
	for i, f := range w.next.Failures {
		if s, _ := w.Describe(f.Store); s.Secret && f.Kept.IsZero() {
			w.next.Failures[i].Kept = old[0].Time
			needed = true
		}
	}
	if needed {
		w.next.Files = append(w.next.Files, old...)
	} else if !w.Purge {
		w.warn("an older release wrote the last secrets, so a store that has gone missing since was not noticed; generation %d keeps them", w.last.Number)
	}
}

// items copies the content of a store.
func (w *writer) items(ctx context.Context, s *Source, snap *Snapshot, previous *Copy) (items []Item, err error) {
	before := map[string]Item{}
	for _, it := range previous.Items {
		before[it.Name] = it
	}
	if snap.Files == nil {
		it, err := w.wholeItem(ctx, s, before[""])
		if err == nil && snap.Length != 0 && it.Length != snap.Length {
			err = sourceError{errChanged}
		}
		return []Item{it}, err
	}

	for _, name := range slices.Sorted(maps.Keys(snap.Files)) {
		it, had := before[name]
		it.Name = name
		content, failure := snap.Files[name]()
		switch {
		case failure == nil && content != nil:
			it, err = w.item(ctx, s, it, writeBytes(content))
			if err != nil {
				return nil, err
			}
			items = append(items, it)
		case had && len(it.Pieces) > 0 && w.intact(ctx, it.Pieces...):
			if w.fail(path.Join(s.Name, name), cmp.Or(failure, errMissing), it.Pieces[0].Time) {
				items = append(items, it)
			}
		case had || failure != nil:
			w.fail(path.Join(s.Name, name), cmp.Or(failure, errMissing), time.Time{})
		}
	}
	return items, nil
}

// wholeItem copies a file, or a directory as one archive.
func (w *writer) wholeItem(ctx context.Context, s *Source, before Item) (Item, error) {
	if s.Dir {
		return w.item(ctx, s, before, func(out io.Writer) error {
			return w.archiveDir(ctx, out, s.Path, func(name string) bool {
				owner, _ := w.Describe(path.Join(s.Name, name))
				return owner.Name != s.Name
			})
		})
	}

	f, err := os.Open(s.Path)
	if err != nil {
		return Item{}, sourceError{err}
	}
	defer func() { _ = f.Close() }()
	return w.item(ctx, s, before, func(out io.Writer) error {
		_, err := io.Copy(out, &reader{ctx, io.NewSectionReader(f, 0, math.MaxInt64)})
		return err
	})
}

// item stores the bytes that the function content writes. If they begin with the content of the
// previous item, the new item shares that item's pieces, and only the rest is written.
func (w *writer) item(ctx context.Context, s *Source, it Item, content func(io.Writer) error) (Item, error) {
	fresh := Item{Name: it.Name}
	part := storePrefix + strings.ReplaceAll(path.Join(s.Name, it.Name), "/", "-")
	if s.Dir && it.Name == "" {
		part += ".tar"
	}
	part += ".age"
	key := w.keyFor(s)
	fresh.Key = key.id
	if _, valid := splitName(nameOf(1, part)); valid != part {
		return it, sourceError{errors.New("it has an unexpected name")}
	}

	if len(it.Pieces) == 0 || it.Key != fresh.Key || s.Unshared || !w.intact(ctx, it.Pieces...) {
		it = fresh
	} else {
		probe := w.newTail(&it, io.Discard)
		switch err := probe.copy(content); {
		case errors.Is(err, errChanged):
			it = fresh
		case err != nil:
			return it, sourceError{err}
		case probe.length == it.Length:
			return it, nil
		}
	}

	var rest *tail
	write := func(out io.Writer) error {
		rest = w.newTail(&it, out)
		return rest.copy(content)
	}
	piece, err := w.add(ctx, part, key.encrypted(write))
	if err != nil {
		return it, err
	}
	it.Length = rest.length
	it.Digest = rest.digest()
	it.Pieces = append(slices.Clip(it.Pieces), piece)
	return it, nil
}

// keyFor returns the key that encrypts a store in the new generation.
func (w *writer) keyFor(s *Source) *encryption {
	if s.Secret {
		return w.ownerKey
	}
	return w.nodeKey
}

var errChanged = errors.New("it changed while it was being read; try again")

// tail is a writer that compares the start of a stream with an item, and passes on the rest.
type tail struct {
	start  *Item
	out    io.Writer
	mac    hash.Hash
	length int64
}

func (w *writer) newTail(start *Item, out io.Writer) *tail {
	return &tail{start: start, out: out, mac: w.newDigest()}
}

// newDigest returns the hash for [Item.Digest].
func (w *writer) newDigest() hash.Hash {
	return hmac.New(sha256.New, append([]byte("pyvnode/backup/digest/1\n"), w.DigestKey...))
}

func (t *tail) digest() ledger.Hash { return ledger.Hash(t.mac.Sum(nil)) }

// copy runs content. It returns errChanged unless the output begins with the item.
func (t *tail) copy(content func(io.Writer) error) error {
	err := content(t)
	if err == nil && t.length < t.start.Length {
		return errChanged
	}
	return err
}

func (t *tail) Write(p []byte) (int, error) {
	shared := min(int64(len(p)), max(0, t.start.Length-t.length))
	t.mac.Write(p[:shared])
	if shared > 0 && t.length+shared == t.start.Length && t.digest() != t.start.Digest {
		return 0, errChanged
	}

	t.mac.Write(p[shared:])
	t.length += int64(len(p))
	n, err := t.out.Write(p[shared:])
	return int(shared) + n, err
}
