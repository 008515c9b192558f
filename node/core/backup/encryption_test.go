package backup

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
)

// readable returns everything that can be read from a backup directory without a key.
func readable(t *testing.T, dir string) []byte {
	t.Helper()
	var all []byte
	for _, name := range files(t, dir) {
		raw, err := os.ReadFile(filepath.Join(dir, name))
		must(t, err)
		plain, err := decompress(bytes.NewReader(raw))
		must(t, err)
		expanded, _ := io.ReadAll(plain) // most files are not compressed
		all = slices.Concat(all, []byte(name), raw, expanded)
	}
	return all
}

// wantUnreadable fails if a backup directory shows any part of a node that is not an ID.
func wantUnreadable(t *testing.T, dir string, n Node) {
	t.Helper()
	all := readable(t, dir)
	for _, text := range []string{"pyvnode-entries-", `"name": "` + n.Store.Genesis().Name, `"genesis"`, "secret of alice", "the logo", n.Data} {
		if bytes.Contains(all, []byte(text)) {
			t.Errorf("the backup shows %q", text)
		}
	}
}

func TestNothingIsReadableWithoutTheOwnersKey(t *testing.T) {
	t.Parallel()
	n, dir := node(t), t.TempDir()
	put(t, n.Store, 0, 3)
	setFile(t, n.Data, "settings", "the logo")
	n.Destinations = []string{filepath.Join(n.Data, "disk")}
	write(t, dir, n)
	wantUnreadable(t, dir, n)

	o := restoring(key(t))
	o.NoSecrets = true
	_, err := Verify(t.Context(), dir, o)
	wantReason(t, err, "wrong-key")

	o = restoring()
	o.NoSecrets = true
	to := t.TempDir()
	r, err := Restore(t.Context(), dir, to, o)
	must(t, err)
	if r.Name != n.Store.Genesis().Name || !slices.Equal(r.Destinations, n.Destinations) {
		t.Errorf("the restored details are %q and %q", r.Name, r.Destinations)
	}
	if got := files(t, to); slices.Contains(got, "key") || slices.Contains(got, KeysFile) || !slices.Contains(got, "settings") {
		t.Errorf("a restore without secrets has %q", got)
	}
}

func TestBackupWithoutRecipientWritesNothing(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "backup")
	if _, err := Write(t.Context(), dir, node(t), Options{}); !errors.Is(err, ErrNoRecipient) || durable.Exists(dir) {
		t.Errorf("got %v, and the directory exists: %v", err, durable.Exists(dir))
	}
}

func TestOtherPassphraseIsRefused(t *testing.T) {
	t.Parallel()
	n, dir := node(t), t.TempDir()
	_, err := Write(t.Context(), dir, n, Options{Passphrase: "first", WorkFactor: 2})
	must(t, err)
	write(t, dir, n) // an automatic backup in between
	before := files(t, dir)

	_, err = Write(t.Context(), dir, n, Options{Passphrase: "frist", WorkFactor: 2})
	wantReason(t, err, "wrong-key")
	if !slices.Equal(files(t, dir), before) {
		t.Errorf("the refused backup left %q", files(t, dir))
	}
}

func TestNodeThatLostItsKeysStillWritesWholeBackups(t *testing.T) {
	t.Parallel()
	for name, lose := range map[string]func(path string) error{
		"missing": os.Remove,
		"damaged": func(path string) error {
			raw, err := os.ReadFile(path)
			raw[len(raw)-5] ^= 1
			return errors.Join(err, os.WriteFile(path, raw, 0o600))
		},
	} {
		n, dir := node(t), t.TempDir()
		put(t, n.Store, 0, 2)
		first := write(t, dir, n)
		must(t, lose(filepath.Join(n.Data, KeysFile)))

		put(t, n.Store, 2, 3)
		for range keepLatest + 1 {
			write(t, dir, n)
		}
		if r := wantRestored(t, dir, restoring(), "settings", "open"); r.Entries != 3 {
			t.Errorf("%s: %d entries were restored", name, r.Entries)
		}
		older := restoring()
		older.Generation = first.Number
		wantRestored(t, dir, older, "settings", "open")
	}
}

func TestNewSigningKeyGetsANewBackupKey(t *testing.T) {
	t.Parallel()
	n := node(t)
	first := write(t, t.TempDir(), n)
	n.Origin = new(ledgertest.Origin("bob"))
	dir := t.TempDir()
	second := write(t, dir, n)
	if first.Files[0].Key == second.Files[0].Key {
		t.Error("the key was not replaced")
	}

	to := t.TempDir()
	_, err := Restore(t.Context(), dir, to, restoring())
	must(t, err)
	keys, err := ReadNodeKeys(to)
	must(t, err)
	if !keys.open(first.Files[0], second.Files[0]) {
		t.Error("the restored node lacks a key")
	}

	text, err := os.ReadFile(filepath.Join(to, KeysFile))
	must(t, err)
	if identities, err := age.ParseIdentities(bytes.NewReader(text)); len(identities) != 2 {
		t.Errorf("age reads %d keys: %v", len(identities), err)
	}
}

func TestOlderDirectoryIsEncryptedAfresh(t *testing.T) {
	t.Parallel()
	n, dir := node(t), t.TempDir()
	put(t, n.Store, 0, 3)
	g := ledgertest.Genesis(t, ledgertest.Doc("alice"))
	old, _, err := store.Open(t.Context(), storetest.NewMemory(), g, store.Options{Key: ledgertest.Key("alice")})
	must(t, err)
	t.Cleanup(func() { must(t, old.Close()) })
	put(t, old, 0, 2)

	// Only the backup has the earlier ledger, the dropped entries and the settings.
	w := writePlain(t, dir, n)
	addPlain(t, w, earlierPart(g.Network()), old)
	addPlain(t, w, droppedPart(g.Network()), old)
	logo, err := w.add(t.Context(), storePrefix+"settings", writeBytes([]byte("the logo")))
	must(t, err)
	w.next.Stores = []Copy{{Name: "settings", Items: []Item{{Pieces: []File{logo}}}}}
	must(t, w.publish())
	n.Predecessors = []ledger.Hash{g.Network()}
	n.Sources[0].External = true
	must(t, os.Remove(n.Sources[0].Path))

	o := Options{Recipients: owners, Purge: true, AcceptLoss: []string{store.EarlierDir}}
	_, err = Write(t.Context(), dir, n, o)
	must(t, err)
	wantUnreadable(t, dir, n)

	to := t.TempDir()
	r, err := Restore(t.Context(), dir, to, restoring())
	must(t, err)
	if digest(t, store.EarlierData(to, g.Network())) != old.Held().Digest || r.TotalEntries() != 5 {
		t.Errorf("the earlier ledger was lost: %d entries", r.TotalEntries())
	}
	if len(files(t, filepath.Join(to, DroppedDir))) != 1 {
		t.Error("the dropped entries were lost")
	}
	wantRestored(t, dir, restoring(), "settings", "the logo")
}

func TestDamageToOnePieceLosesOnlyThatPiece(t *testing.T) {
	t.Parallel()
	const entries = 40
	n, dir := node(t), t.TempDir()
	put(t, n.Store, 0, entries)
	written, err := Write(t.Context(), dir, n, Options{Recipients: owners, pieceSize: 3000})
	must(t, err)
	pieces := written.of(segment)
	if len(pieces) < 5 {
		t.Fatalf("there are only %d pieces", len(pieces))
	}
	setFile(t, dir, pieces[2].Name, "damage")

	keys, err := ReadNodeKeys(n.Data)
	must(t, err)
	c, err := ListWith(dir, keys)
	must(t, err)
	found := uint64(0)
	count := func(*ledger.Entry) (bool, error) {
		found++
		return true, nil
	}
	g := n.Store.Genesis()
	_ = c.Ledgers(g.Network()).Others[0].Entries(t.Context(), g, count, nil) // it reports the damage
	if want := entries - pieces[2].Entries; found != want {
		t.Errorf("a rebuild finds %d entries, want %d", found, want)
	}

	o := restoring()
	_, err = Verify(t.Context(), dir, o)
	wantReason(t, err, "damaged-backup")
	o.Salvage = true
	r := wantRestored(t, dir, o, "key", "secret of alice")
	if r.Entries != countEntries(pieces[:2]) || !r.LedgerTime().IsZero() || !strings.Contains(r.Warnings[1], "only its first") {
		t.Errorf("the salvage has %d entries as of %v, and warns %q", r.Entries, r.LedgerTime(), r.Warnings)
	}
}

func TestAnotherNodeCannotReadTheLedger(t *testing.T) {
	t.Parallel()
	dir, other := t.TempDir(), node(t)
	write(t, dir, node(t))
	write(t, t.TempDir(), other)
	keys, err := ReadNodeKeys(other.Data)
	must(t, err)
	c, err := ListWith(dir, keys)
	must(t, err)
	wantReason(t, c.CheckReadable(), "wrong-key")
}
