package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"filippo.io/age"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/problem"
	"pyvnode/node/records/intake"
)

// RestoreOptions configures [Restore].
type RestoreOptions struct {
	// Unlock returns the identities that decrypt the secrets: a passphrase or a recipient's key. If
	// it is nil, secrets are not restored.
	Unlock  func(passphrase bool) ([]age.Identity, error)
	Open    []string // names of [Node.Open]
	Secrets []string // names of [Node.Secrets]
	Ledger  store.DirOptions
	// EarlierData returns the directory of an earlier network within a data directory.
	EarlierData func(data string, network ledger.Hash) string
	// Finish is called with the complete directory before it is moved into place.
	Finish   func(dir string, m *Manifest) error
	Progress func(done, total uint64) // called as entries are imported; may be nil
}

// unfinished is the staging directory. It is inside the data directory, whose parent may not be
// writable.
const unfinished = "restore" + durable.Unfinished + "1"

// Restore creates a data directory from a backup. The directory must be empty or missing, and is
// left empty on error. If from has backups of several networks, it restores the newest.
func Restore(ctx context.Context, from, data string, o RestoreOptions) (*Manifest, error) {
	from = newestDir(from)
	m, err := Read(from)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, &problem.Problem{Class: problem.ClassNotFound, Reason: "no-backup", Message: fmt.Sprintf("there is no backup in %s: it has no %s", from, ManifestFile),
			Hint: "name the directory that the backup was written to"}
	}
	if err != nil {
		return nil, err
	}
	if err := durable.MkdirAll(data); err != nil {
		return nil, err
	}
	making := filepath.Join(data, unfinished)
	if err := os.RemoveAll(making); err != nil { // left by a killed restore
		return nil, err
	}
	there, err := os.ReadDir(data)
	if err != nil {
		return nil, err
	}
	there = slices.DeleteFunc(there, func(e fs.DirEntry) bool { return e.Name() == "lost+found" }) // as on a new disk
	if len(there) > 0 {
		return nil, &problem.Problem{Reason: "not-empty", Message: fmt.Sprintf("%s is not empty, and was left as it is: there is %s", data, there[0].Name()),
			Hint: "restore into a new directory", ToDo: problem.Do(problem.GiveOption, "data")}
	}
	if err := restore(ctx, m, from, making, &o); err != nil {
		return nil, errors.Join(err, os.RemoveAll(making))
	}
	if err := durable.GiveAll(making); err != nil { // to the data directory's owner
		return nil, errors.Join(err, os.RemoveAll(making))
	}
	return m, PutInPlace(making, data)
}

// restore fills the staging directory.
func restore(ctx context.Context, m *Manifest, from, to string, o *RestoreOptions) error {
	if err := durable.MkdirAll(to); err != nil {
		return err
	}
	for _, f := range m.Files {
		path, part := filepath.Join(from, f.Name), f.part()
		if part == segment {
			continue
		}
		err := f.check(ctx, from)
		switch {
		case err != nil:
		case part == secrets && o.Unlock != nil:
			err = decrypt(ctx, path, to, o.Secrets, o.Unlock)
		case part == secrets:
		case isEarlier(part) && o.EarlierData != nil:
			err = restoreEarlier(ctx, &f, from, to, o)
		case slices.Contains(o.Open, part):
			var raw []byte
			if raw, err = durable.ReadFile(path, maxOpen); err == nil {
				err = durable.WriteFile(filepath.Join(to, part), raw, 0o600)
			}
		default:
			err = damaged(filepath.Join(from, ManifestFile), fmt.Sprintf("%s does not belong to a backup", f.Name))
		}
		if err != nil {
			return err
		}
	}
	if err := m.restoreLedger(ctx, from, to, o); err != nil { // last, because it is slow
		return err
	}
	return o.Finish(to, m)
}

// restoreLedger imports the segments while it verifies their hashes, so that the other cores do not
// wait for that. A damaged file stops the import, and is reported instead of the import's error.
func (m *Manifest) restoreLedger(ctx context.Context, from, to string, o *RestoreOptions) error {
	importing, stop := context.WithCancel(ctx)
	defer stop()
	checked := make(chan error, 1)
	go func() {
		defer close(checked)
		for _, f := range m.of(segment) {
			if err := f.check(ctx, from); err != nil {
				checked <- err
				stop()
				return
			}
		}
	}()
	err := m.importLedger(importing, from, to, o)
	return cmp.Or(<-checked, err)
}

// importLedger imports all segments into a new ledger, validating them like entries from other
// nodes.
func (m *Manifest) importLedger(ctx context.Context, from, to string, o *RestoreOptions) (err error) {
	segments := m.of(segment)
	g, err := segments[0].genesis(from)
	if err != nil {
		return err
	}
	d, err := stageLedger(ctx, to, g, o.Ledger)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	var before uint64
	for _, s := range segments {
		taken, err := importSegment(ctx, d.Store, &s, from, func(done uint64) {
			if o.Progress != nil {
				o.Progress(before+done, m.Entries)
			}
		})
		if err != nil {
			return err
		}
		before += taken
	}
	if is := d.Watermark(d.Held()); is.Digest != m.Held.Digest {
		return damaged(filepath.Join(from, ManifestFile), fmt.Sprintf("the ledger that it names has the digest %v, but its files give %v", m.Held.Digest, is.Digest))
	}
	return nil
}

// stageLedger creates an empty ledger in the staging directory. Its entries are durable once it is
// closed, which is enough because a failed or killed restore discards the directory.
func stageLedger(ctx context.Context, dir string, g *ledger.Genesis, o store.DirOptions) (*store.Dir, error) {
	if err := store.CreateDir(ctx, dir, g); err != nil {
		return nil, err
	}
	o.Staging = true
	d, _, err := store.OpenDir(ctx, dir, o)
	return d, err
}

func importSegment(ctx context.Context, s *store.Store, f *File, dir string, progress func(done uint64)) (added uint64, err error) {
	err = f.read(dir, func(in io.Reader) error {
		sum, err := intake.RestoreEntries(ctx, s, in, func(p intake.ImportProgress) { progress(uint64(p.Entries)) })
		added = uint64(sum.New)
		return err
	})
	return added, err
}

// PutInPlace moves the contents of the staging directory up into data, replacing files of the same
// name. The genesis document moves last, because its presence marks a complete ledger.
func PutInPlace(making, data string) error {
	all, err := os.ReadDir(making)
	if err != nil {
		return err
	}
	up := func(name string) error {
		return errors.Join(os.RemoveAll(filepath.Join(data, name)), os.Rename(filepath.Join(making, name), filepath.Join(data, name)))
	}
	for _, e := range all {
		if e.Name() == store.GenesisFile {
			continue
		}
		if err := up(e.Name()); err != nil {
			return err
		}
	}
	if err := durable.SyncDir(data); err != nil {
		return err
	}
	if err := up(store.GenesisFile); err != nil {
		return err
	}
	return errors.Join(os.Remove(making), durable.SyncDir(data))
}
