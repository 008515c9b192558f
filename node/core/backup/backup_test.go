package backup

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"filippo.io/age"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/jsonlimit"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/base/explain"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// node is alice's, with some files besides the ledger.
func node(t *testing.T) Node {
	t.Helper()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob", "mallory", "trudy"))
	s, _, err := store.Open(t.Context(), storetest.NewMemory(), g, store.Options{Key: ledgertest.Key("alice")})
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	dir, own := t.TempDir(), ledgertest.Origin("alice")
	for name, text := range map[string]string{"settings": "open", "key": "secret of alice", "box/a": "secret letter", "box/b": "waste"} {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	n := Node{Store: s, Data: dir, Origin: &own, Describe: describe}
	for _, name := range []string{"settings", "key", "box", "log"} {
		source, _ := describe(name)
		source.Path = filepath.Join(dir, name)
		n.Sources = append(n.Sources, source)
	}
	return n
}

func describe(name string) (Source, bool) {
	switch {
	case name == "settings":
		return Source{Name: name, Optional: true}, true
	case name == "key":
		return Source{Name: name, Secret: true, Unshared: true}, true
	case name == "log":
		return Source{Name: name, Secret: true, Snapshot: AppendOnly}, true
	case within(name, "box") && name != "box/b":
		return Source{Name: "box", Secret: true, Dir: true}, true
	}
	return Source{}, false
}

// put stores records.
func put(t *testing.T, s *store.Store, from, to int) {
	t.Helper()
	for n := from; n < to; n++ {
		_, err := s.Append(t.Context(), ledgertest.Draft(t, s.Genesis(), "vote", n))
		must(t, err)
	}
}

// owner is the key of the backups for which a test names none.
var (
	owner, _ = NewIdentity()
	owners   = []age.Recipient{owner.Recipient()}
)

func write(t *testing.T, dir string, n Node, to ...age.Recipient) *Result {
	t.Helper()
	if to == nil {
		to = owners
	}
	m, err := Write(t.Context(), dir, n, Options{Recipients: to})
	must(t, err)
	return m
}

func restoring(keys ...age.Identity) RestoreOptions {
	if keys == nil {
		keys = []age.Identity{owner}
	}
	return RestoreOptions{Describe: describe, Unlock: func(bool) ([]age.Identity, error) { return keys, nil }}
}

// digest returns that of the ledger in a data directory.
func digest(t *testing.T, dir string) ledger.Hash {
	t.Helper()
	d, _, err := store.OpenDir(t.Context(), dir, store.DirOptions{Options: store.Options{ReadOnly: true}})
	must(t, err)
	defer func() { must(t, d.Close()) }()
	return d.Held().Digest
}

func files(t *testing.T, dir string) (names []string) {
	t.Helper()
	there, err := os.ReadDir(dir)
	must(t, err)
	for _, e := range there {
		names = append(names, e.Name())
	}
	return names
}

func key(t *testing.T) *age.X25519Identity {
	t.Helper()
	key, err := NewIdentity()
	must(t, err)
	return key
}

// TestLiars backs up while entries of liars come in any order, and evidence moves what is disputed, also
// while a backup is written. What is restored from all the segments is the same ledger.
func TestLiars(t *testing.T) {
	t.Parallel()
	for seed := uint64(0); seed < 6; seed += ledgertest.Stride {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			n, r, dir := node(t), rand.New(rand.NewPCG(seed, 1)), t.TempDir()
			a := storetest.NewArrival(n.Store, r, ledgertest.Forks(t, n.Store.Genesis(), r, 80))
			for more := true; more; {
				for range r.IntN(30) {
					more = a.Step(t)
				}
				w, err := newWriter(dir, n, Options{Recipients: owners, pieceSize: 3000})
				must(t, err)
				held := n.Store.Held()
				for range r.IntN(10) {
					a.Step(t)
				}
				must(t, w.write(t.Context(), held))
				restored, _, err := store.Open(t.Context(), storetest.NewMemory(), n.Store.Genesis(), store.Options{})
				must(t, err)
				for _, pieces := range segmentsOf(w.next.of(segment)) {
					_, err := (&restorer{Catalog: w.Catalog}).importSegment(t.Context(), restored, pieces, func(uint64) {})
					must(t, err)
				}
				if is := restored.Held().Digest; is != held.Digest {
					t.Fatalf("restored of %d files is %v, want %v", len(w.next.Files), is, held.Digest)
				}
				must(t, restored.Close())
			}
		})
	}
}

// TestGrows checks that each backup adds only what is new, and that all of it comes back.
func TestGrows(t *testing.T) {
	t.Parallel()
	n, dir, own := node(t), filepath.Join(t.TempDir(), "a", "b"), key(t)
	recipients := []age.Recipient{own.Recipient(), key(t).Recipient()}
	put(t, n.Store, 0, 3)
	write(t, dir, n, recipients...)
	write(t, dir, n, recipients...)
	must(t, os.WriteFile(filepath.Join(dir, "of somebody else"), nil, 0o600))
	put(t, n.Store, 3, 5)
	m := write(t, dir, n, recipients...)
	want := []string{durable.LockFile, ManifestFile, "of somebody else",
		"pyvnode-000001-ledger.entries.000001.zst.age", "pyvnode-000001-manifest.json.zst",
		"pyvnode-000001-store-box.tar.age", "pyvnode-000001-store-key.age", "pyvnode-000001-store-settings.age",
		"pyvnode-000002-manifest.json.zst", "pyvnode-000002-store-key.age",
		"pyvnode-000003-ledger.entries.000001.zst.age", "pyvnode-000003-manifest.json.zst", "pyvnode-000003-store-key.age"}
	if got := files(t, dir); !slices.Equal(got, want) || m.Entries != 5 {
		t.Errorf("there is %q with %d entries, want %q with 5", got, m.Entries, want)
	}

	to := t.TempDir()
	_, err := Restore(t.Context(), dir, to, restoring(key(t)))
	if p := explain.Error(err); p.Reason != "wrong-key" || len(files(t, to)) > 0 {
		t.Errorf("with the wrong key: %v, %v", err, files(t, to))
	}
	_, err = Restore(t.Context(), dir, to, restoring(own))
	must(t, err)
	for name, want := range map[string]string{"settings": "open", "key": "secret of alice", "box/a": "secret letter"} {
		if raw, err := os.ReadFile(filepath.Join(to, name)); err != nil || string(raw) != want {
			t.Errorf("%s: %q, %v", name, raw, err)
		}
	}
	if got := files(t, filepath.Join(to, "box")); len(got) != 1 {
		t.Errorf("in the box is %v", got)
	}
	before := files(t, to)
	if _, err = Restore(t.Context(), dir, to, restoring(own)); explain.Error(err).Reason != "not-empty" || !slices.Equal(before, files(t, to)) {
		t.Errorf("into a directory that is not empty: %v", err)
	}
}

// TestBadSignature: a bad signature is found although the hashes of later entries lead to it.
func TestBadSignature(t *testing.T) {
	t.Parallel()
	n, dir, to := node(t), t.TempDir(), t.TempDir()
	log := &ledger.Log{Origin: ledgertest.Origin("mallory")}
	var entries []*ledger.Entry
	for i := range 5 {
		e := ledgertest.Sign(t, n.Store.Genesis(), "mallory", log, i)
		if i == 2 {
			e.Signature[0] ^= 1
		}
		e, err := ledger.DecodeEntry(e.Append(nil)) // for the hash of what it is now
		must(t, err)
		log.Advance(e)
		entries = append(entries, e)
	}
	_, err := n.Store.IngestRange(t.Context(), entries)
	must(t, err)
	write(t, dir, n)
	_, err = Restore(t.Context(), dir, to, restoring())
	var bad *ledger.InvalidError
	if !errors.As(err, &bad) || bad.Seq != 2 || bad.Reason != ledger.ReasonSignature || len(files(t, to)) > 0 {
		t.Errorf("%v, and there is %v", err, files(t, to))
	}
}

// TestFails: a backup that fails or is killed at any moment leaves the last good one, and the next goes on.
func TestFails(t *testing.T) {
	t.Parallel()
	n, dir, own := node(t), t.TempDir(), key(t)
	put(t, n.Store, 0, 2)
	write(t, dir, n, own.Recipient())
	good := n.Store.Held().Digest
	put(t, n.Store, 2, 4)
	restores := func(want ledger.Hash) {
		t.Helper()
		to := t.TempDir()
		_, err := Restore(t.Context(), dir, to, restoring(own))
		must(t, err)
		if digest(t, to) != want {
			t.Error("another ledger was restored")
		}
	}
	before := files(t, dir)
	if _, err := Write(t.Context(), dir, n, Options{Recipients: owners, Least: math.MaxUint64}); !errors.As(err, new(*store.SpaceError)) {
		t.Fatalf("on a full disk: %v", err)
	}
	restores(good)
	if got := files(t, dir); !slices.Equal(got, before) {
		t.Errorf("what failed left %v", got)
	}
	// What a process leaves that is killed while it writes, and before the manifest.
	for _, name := range []string{"pyvnode-000002-ledger.entries.123.part", "pyvnode-000002-secrets.tar.age"} {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte("half"), 0o600))
	}
	restores(good)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Write(ended, dir, n, Options{Recipients: owners}); !errors.Is(err, context.Canceled) {
		t.Errorf("interrupted: %v", err)
	}
	restores(good)
	m := write(t, dir, n, own.Recipient())
	if got := files(t, dir); slices.Contains(got, "pyvnode-000002-secrets.tar.age") || m.Number != 2 {
		t.Errorf("there is %v besides %v", got, m.Files)
	}
	restores(n.Store.Held().Digest)
}

// TestOthers: a backup is not replaced by a ledger that lacks something of it.
func TestOthers(t *testing.T) {
	t.Parallel()
	n, dir := node(t), t.TempDir()
	put(t, n.Store, 0, 2)
	write(t, dir, n)
	refused := func(n Node, o Options, reason string) {
		t.Helper()
		if _, err := Write(t.Context(), dir, n, o); explain.Error(err).Reason != reason {
			t.Errorf("%v, want %s", err, reason)
		}
	}
	refused(node(t), Options{Recipients: owners}, "newer-backup")
	other, bob := n, ledgertest.Origin("bob")
	other.Origin = &bob
	refused(other, Options{Recipients: owners}, "other-backup")
	unlock, err := durable.LockDir(dir, false)
	must(t, err)
	impatient, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Write(impatient, dir, n, Options{Recipients: owners}); !errors.Is(err, durable.ErrLocked) {
		t.Errorf("beside another backup: %v", err)
	}
	must(t, unlock())
	_, err = Write(t.Context(), dir, node(t), Options{Recipients: owners, AcceptLoss: []string{"ledger"}})
	must(t, err)
	must(t, os.RemoveAll(dir))
	refused(n, Options{Recipients: owners, Expected: true}, "no-backup")
	write(t, dir, n)
}

func TestLockErrorsAreSentences(t *testing.T) {
	t.Parallel()
	readOnly := &os.PathError{Op: "open", Path: "disk/LOCK", Err: syscall.EROFS}

	for want, cause := range map[string]error{
		"disk: the backup is in use by another process":                 durable.ErrLocked,
		"cannot lock the backup: open disk/LOCK: read-only file system": readOnly,
	} {
		if err := lockError("disk", cause); err.Error() != want || !errors.Is(err, cause) {
			t.Errorf("got %q, want %q", err, want)
		}
	}
}

func TestRestoreRejectsAlteredManifests(t *testing.T) {
	t.Parallel()
	own := key(t)
	for name, alter := range map[string]func(*Manifest){
		"unknown store":    func(m *Manifest) { m.Store("key").Name = "restored" },
		"escaping store":   func(m *Manifest) { m.Store("box").Name = "box/../../key" },
		"escaping item":    func(m *Manifest) { m.Store("box").Items[0].Name = "../restored" },
		"escaping file":    func(m *Manifest) { m.Files[0].Name = "../" + m.Files[0].Name },
		"repeated file":    func(m *Manifest) { m.Files = append(m.Files, m.Files[0]) },
		"plain secret":     func(m *Manifest) { m.Store("settings").Name = "log" },
		"published secret": func(m *Manifest) { m.Stores = []Copy{{Name: "settings", Items: m.Store("key").Items}} },
	} {
		dir, to := t.TempDir(), t.TempDir()
		m := write(t, dir, node(t), own.Recipient()).Manifest
		must(t, os.Remove(filepath.Join(dir, m.fileName())))
		alter(m)
		var text bytes.Buffer
		must(t, m.encode(&text))
		must(t, os.WriteFile(filepath.Join(dir, ManifestFile), text.Bytes(), 0o600))

		_, err := Restore(t.Context(), dir, to, restoring(own))
		if reason(err) != "damaged-backup" || len(files(t, to)) > 0 {
			t.Errorf("%s: %v, %v", name, err, files(t, to))
		}
	}
}

func TestArchivesCannotEscape(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"../key", "/key", "box/../key", ""} {
		if isOrdinary(&tar.Header{Typeflag: tar.TypeReg, Name: name}) {
			t.Errorf("%q is accepted", name)
		}
	}
}

func TestManifestIsDecodedInBoundedMemory(t *testing.T) {
	t.Parallel()
	text := `{"stores":[` + strings.Repeat("{},", 3<<20) + `{}],"sum":"` + ledger.Hash{}.String() + sumTrailer
	if _, err := parseManifest(withSum([]byte(text))); !errors.Is(err, jsonlimit.ErrTooLarge) {
		t.Errorf("got %v, want %v", err, jsonlimit.ErrTooLarge)
	}
}

func FuzzManifest(f *testing.F) {
	var text bytes.Buffer
	seed := Manifest{Number: 1, Held: new(store.Watermark), Files: []File{{Name: nameOf(1, segment)}}}
	if err := seed.encode(&text); err != nil {
		f.Fatal(err)
	}
	f.Add(bytes.TrimSpace(text.Bytes()))
	f.Fuzz(func(t *testing.T, text []byte) {
		m, err := parseManifest(withSum(text))
		if err != nil {
			return
		}
		for _, f := range m.AllFiles() {
			if !filepath.IsLocal(f.Name) {
				t.Errorf("%q is outside the backup", f.Name)
			}
		}
	})
}

func TestFileThatShrinksAfterItsCheckFails(t *testing.T) {
	t.Parallel()
	n := node(t)
	n.Sources[0].Snapshot = func(_ context.Context, path string) (*Snapshot, error) {
		return &Snapshot{Length: int64(len("open"))}, os.Truncate(path, 2)
	}

	r, err := Write(t.Context(), t.TempDir(), n, Options{Recipients: owners})
	if err == nil || r == nil || r.Store("settings") != nil {
		t.Errorf("the backup returns %v", err)
	}
}
