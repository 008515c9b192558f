package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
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
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/problem/explain"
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
	s, _, err := store.Open(t.Context(), store.NewMemory(), g, store.Options{Key: ledgertest.Key("alice")})
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	dir, own := t.TempDir(), ledgertest.Origin("alice")
	for name, text := range map[string]string{"settings": "open", "key": "secret of alice", "box/a": "secret letter", "box/b": "waste"} {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	return Node{Store: s, Origin: &own, Open: []Part{{Name: "settings", Path: filepath.Join(dir, "settings")}},
		Secrets: []Part{{Name: "key", Path: filepath.Join(dir, "key")}, {Name: "box", Path: filepath.Join(dir, "box"), Only: []string{"a"}}, {Name: "none", Path: filepath.Join(dir, "none")}}}
}

// put stores records.
func put(t *testing.T, s *store.Store, from, to int) {
	t.Helper()
	for n := from; n < to; n++ {
		_, err := s.Append(t.Context(), ledgertest.Draft(t, s.Genesis(), "vote", n))
		must(t, err)
	}
}

func write(t *testing.T, dir string, n Node, to ...age.Recipient) *Manifest {
	t.Helper()
	m, err := Write(t.Context(), dir, n, Options{Recipients: to})
	must(t, err)
	return m
}

func restoring(keys ...age.Identity) RestoreOptions {
	return RestoreOptions{Open: []string{"settings"}, Secrets: []string{"key", "box", "none"}, Finish: func(string, *Manifest) error { return nil },
		Unlock: func(bool) ([]age.Identity, error) { return keys, nil }}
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
	key, err := age.GenerateX25519Identity()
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
				w, held := &writer{Node: n, dir: dir, Options: Options{Logger: slog.New(slog.DiscardHandler)}}, n.Store.Held()
				w.last, _ = Read(dir) // the first time there is none
				for range r.IntN(10) {
					a.Step(t)
				}
				must(t, w.write(t.Context(), held))
				restored, _, err := store.Open(t.Context(), store.NewMemory(), n.Store.Genesis(), store.Options{})
				must(t, err)
				for _, f := range w.next.of(segment) {
					_, err := importSegment(t.Context(), restored, &f, dir, func(uint64) {})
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

// TestGrows: each backup adds what is new, secrets are only there for who can read them, and all comes
// back.
func TestGrows(t *testing.T) {
	t.Parallel()
	n, dir, own := node(t), filepath.Join(t.TempDir(), "a", "b"), key(t)
	put(t, n.Store, 0, 3)
	write(t, dir, n)
	first := files(t, dir)
	if m := write(t, dir, n); !m.Secrets().IsZero() || !slices.Equal(files(t, dir), first) {
		t.Errorf("nothing is new, and there is %v, not %v; secrets of %v", files(t, dir), first, m.Secrets())
	}
	must(t, os.WriteFile(filepath.Join(dir, "of somebody else"), nil, 0o600))
	put(t, n.Store, 3, 5)
	m := write(t, dir, n, own.Recipient(), key(t).Recipient())
	want := []string{durable.LockFile, ManifestFile, "of somebody else", "pyvnode-000001-ledger.entries.zst", "pyvnode-000001-settings", "pyvnode-000003-ledger.entries.zst", "pyvnode-000003-secrets.tar.age"}
	if got := files(t, dir); !slices.Equal(got, want) || m.Entries != 5 {
		t.Errorf("there is %q with %d entries, want %q with 5", got, m.Entries, want)
	}
	for _, name := range files(t, dir) {
		raw, err := os.ReadFile(filepath.Join(dir, name))
		must(t, err)
		if bytes.Contains(raw, []byte("secret")) && name != ManifestFile {
			t.Errorf("there is a secret in %s", name)
		}
	}
	if m := write(t, dir, n); m.Secrets().IsZero() {
		t.Error("a backup for nobody lost the secrets of the one before")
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

// TestFlipped flips a bit in each file of a backup. It is not restored, and the file is named. The node
// mends it with its next backup.
func TestFlipped(t *testing.T) {
	t.Parallel()
	n, dir, own := node(t), t.TempDir(), key(t)
	put(t, n.Store, 0, 2)
	write(t, dir, n, own.Recipient())
	put(t, n.Store, 2, 4)
	m := write(t, dir, n, own.Recipient())
	flip := func(name string, at func(size int) int) (mend func()) {
		path := filepath.Join(dir, name)
		raw, err := os.ReadFile(path)
		must(t, err)
		flipped := bytes.Clone(raw)
		flipped[at(len(raw))] ^= 4
		must(t, os.WriteFile(path, flipped, 0o600))
		return func() { must(t, os.WriteFile(path, raw, 0o600)) }
	}
	middle := func(size int) int { return size / 2 }
	for _, f := range append(m.Files, File{Name: ManifestFile}) {
		for _, at := range []func(int) int{func(int) int { return 0 }, middle, func(size int) int { return size - 1 }} {
			mend, to := flip(f.Name, at), t.TempDir()
			_, err := Restore(t.Context(), dir, to, restoring(own))
			if p := explain.Error(err); p.Reason != "damaged-backup" || !strings.Contains(p.Message, f.Name) || len(files(t, to)) > 0 {
				t.Errorf("%s: %v, %v", f.Name, err, files(t, to))
			}
			mend()
		}
	}
	for _, f := range m.Files {
		flip(f.Name, middle)
	}
	if m = write(t, dir, n, own.Recipient()); len(m.of(segment)) != 1 {
		t.Errorf("the ledger was not written anew: %+v", m.Files)
	}
	_, err := Restore(t.Context(), dir, t.TempDir(), restoring(own))
	must(t, err)
	flip(ManifestFile, middle)
	if _, err := Write(t.Context(), dir, n, Options{}); explain.Error(err).Reason != "damaged-backup" {
		t.Errorf("going on after a damaged manifest: %v", err)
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
	oops := errors.New("no space left on device")
	full := n
	full.Secrets = append(slices.Clone(n.Secrets), Part{Name: "box", During: func(context.Context, func() error) error { return oops }})
	if _, err := Write(t.Context(), dir, full, Options{Recipients: []age.Recipient{own.Recipient()}}); !errors.Is(err, oops) {
		t.Fatal(err)
	}
	restores(good)
	if got := files(t, dir); len(got) != 5 {
		t.Errorf("what failed left %v", got)
	}
	// What a process leaves that is killed while it writes, and before the manifest.
	for _, name := range []string{"pyvnode-000002-ledger.entries.123.part", "pyvnode-000002-secrets.tar.age"} {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte("half"), 0o600))
	}
	restores(good)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Write(ended, dir, n, Options{}); !errors.Is(err, context.Canceled) {
		t.Errorf("interrupted: %v", err)
	}
	restores(good)
	m := write(t, dir, n, own.Recipient())
	if got := files(t, dir); len(got) != len(m.Files)+2 {
		t.Errorf("there is %v besides %v", got, m.Files)
	}
	restores(n.Store.Held().Digest)
}

// TestCompressedInParts covers content that is split among the compressors, and a disk that fills
// up while they work.
func TestCompressedInParts(t *testing.T) {
	t.Parallel()
	content := make([]byte, 40*window)
	_, err := rand.NewChaCha8([32]byte{}).Read(content)
	must(t, err)
	fill := compressed(func(out io.Writer) error {
		_, err := out.Write(content)
		return err
	})
	var out bytes.Buffer
	must(t, fill(&out))
	dir, f := t.TempDir(), File{Name: nameOf(1, segment+compressedSuffix)}
	must(t, os.WriteFile(filepath.Join(dir, f.Name), out.Bytes(), 0o600))
	must(t, f.read(dir, func(in io.Reader) error {
		got, err := io.ReadAll(in)
		if !bytes.Equal(got, content) {
			t.Errorf("read %d bytes that differ from the %d written", len(got), len(content))
		}
		return err
	}))
	for _, room := range []int{0, window, out.Len() - window} {
		if err := fill(&smallDisk{room}); !errors.Is(err, syscall.ENOSPC) {
			t.Errorf("with room for %d bytes: %v", room, err)
		}
	}
}

// smallDisk is a writer that fails once its room is used up.
type smallDisk struct{ room int }

func (d *smallDisk) Write(p []byte) (int, error) {
	if d.room -= len(p); d.room < 0 {
		return 0, syscall.ENOSPC
	}
	return len(p), nil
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
	refused(node(t), Options{}, "newer-backup")
	other, bob := n, ledgertest.Origin("bob")
	other.Origin = &bob
	refused(other, Options{}, "other-backup")
	unlock, err := durable.LockDir(dir, false)
	must(t, err)
	refused(n, Options{}, "locked")
	must(t, unlock())
	must(t, os.Remove(filepath.Join(dir, ManifestFile)))
	refused(n, Options{Expected: true}, "no-backup")
	write(t, dir, n)
}

// TestHostileArchive: whoever knows a recipient can make secrets. None leaves its place.
func TestHostileArchive(t *testing.T) {
	t.Parallel()
	own, dir := key(t), t.TempDir()
	file := filepath.Join(dir, "file")
	must(t, os.WriteFile(file, []byte("x"), 0o600))
	for _, name := range []string{"../key", "/key", "box/../../key", "other", "restored", ""} {
		var out bytes.Buffer
		must(t, encrypt(t.Context(), &out, []Part{{Name: name, Path: file}}, []age.Recipient{own.Recipient()}, slog.Default()))
		sealed, to := filepath.Join(dir, "sealed"), t.TempDir()
		must(t, os.WriteFile(sealed, out.Bytes(), 0o600))
		err := decrypt(t.Context(), sealed, to, []string{"key", "box"}, restoring(own).Unlock)
		if explain.Error(err).Reason != "damaged-backup" || len(files(t, to)) > 0 {
			t.Errorf("%q: %v, %v", name, err, files(t, to))
		}
	}
}
