package datadir

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/needtest"
	"pyvnode/ledger/store"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/p2p/netstatus"
)

// copyRig is the data directory of alice, and a copy of it that lacks her last entry.
type copyRig struct {
	*testing.T
	genesis        *ledger.Genesis
	data, snapshot string
	entries        int
}

func newCopyRig(t *testing.T, members ...string) *copyRig {
	r := &copyRig{
		T:        t,
		genesis:  ledgertest.Genesis(t, ledgertest.Doc(members...)),
		data:     filepath.Join(t.TempDir(), "data"),
		snapshot: filepath.Join(t.TempDir(), "snapshot"),
	}
	r.must(store.CreateDir(t.Context(), r.data, r.genesis))
	r.sign()
	if saved, _ := readFingerprint(r.data); saved.File.Inode == 0 {
		needtest.Skip(t, "a temporary directory on a file system with stable file IDs")
	}

	r.must(os.CopyFS(r.snapshot, os.DirFS(r.data)))
	r.sign()
	return r
}

func (r *copyRig) must(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

// sign opens the ledger, appends an entry and closes it.
func (r *copyRig) sign() {
	l, err := OpenForSigning(r.Context(), Options{Data: r.data}, r.genesis, Signer{Key: ledgertest.Key("alice")})
	r.must(err)
	r.entries++
	_, err = l.Store().Append(r.Context(), ledgertest.Draft(r.T, r.genesis, "vote", r.entries))
	r.must(err)
	r.must(l.Close())
}

// overwrite writes the snapshot's version of a file into the existing one.
func (r *copyRig) overwrite(name string) {
	raw, err := os.ReadFile(filepath.Join(r.snapshot, name))
	r.must(err)
	r.must(os.WriteFile(filepath.Join(r.data, name), raw, 0o600))
}

func (r *copyRig) putBack(dir string) {
	r.must(os.RemoveAll(filepath.Join(r.data, dir)))
	r.must(os.CopyFS(filepath.Join(r.data, dir), os.DirFS(filepath.Join(r.snapshot, dir))))
}

func TestOnlyCopiesPause(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*copyRig)
		want   string
	}{
		"restarted": {func(*copyRig) {}, ""},
		"renamed": {func(r *copyRig) {
			r.must(os.Rename(r.data, r.data+"-new"))
			r.data += "-new"
		}, ""},
		"given other permissions": {func(r *copyRig) { r.must(os.Chmod(filepath.Join(r.data, FingerprintFile), 0o640)) }, ""},
		"upgraded":                {func(r *copyRig) { r.must(os.Remove(filepath.Join(r.data, FingerprintFile))) }, ""},
		"without stable file IDs": {func(r *copyRig) {
			saved, _ := readFingerprint(r.data)
			saved.File = fileID{}
			raw, err := json.Marshal(saved)
			r.must(err)
			r.must(os.WriteFile(filepath.Join(r.data, FingerprintFile), raw, 0o600))
		}, ""},

		"copied":      {func(r *copyRig) { r.data = r.snapshot }, netstatus.PauseCopied},
		"put back":    {func(r *copyRig) { r.putBack(".") }, netstatus.PauseCopied},
		"overwritten": {func(r *copyRig) { r.overwrite(FingerprintFile) }, netstatus.PauseCopied},
		"only the ledger put back": {func(r *copyRig) {
			r.putBack(store.LedgerDir)
			r.overwrite(store.WatermarkFile)
		}, netstatus.PauseCopied},
		"damaged": {func(r *copyRig) { r.must(os.Truncate(filepath.Join(r.data, FingerprintFile), 3)) }, netstatus.PauseCopied},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newCopyRig(t, "alice", "bob")
			c.change(r)
			for range 2 { // the pause must outlast the new fingerprint
				r.sign()
				if got := Pause(r.data); got != c.want {
					t.Fatalf("the pause is %q, want %q", got, c.want)
				}
			}

			r.must(health.UpdateRestoreState(r.data, func(s *health.RestoreState) { s.SetPause("") }))
			r.sign()
			if got := Pause(r.data); got != "" {
				t.Errorf("the pause %q has returned", got)
			}
		})
	}
}

func TestCopyOfSolePartyPausesOnlyWithPeers(t *testing.T) {
	t.Parallel()
	auditor := ledgertest.Origin("auditor").PeerID().String()
	for file, want := range map[string]string{
		"unrelated.json":       "",
		SharedFile:             netstatus.PauseCopied,
		RememberedFile:         netstatus.PauseCopied,
		settings.BootstrapFile: netstatus.PauseCopied,
	} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			r := newCopyRig(t, "alice")
			r.data = r.snapshot
			r.must(os.WriteFile(filepath.Join(r.data, file), []byte(`{"peers": [{"ID": "`+auditor+`"}]}`), 0o600))
			r.sign()
			if got := Pause(r.data); got != want {
				t.Errorf("the pause is %q, want %q", got, want)
			}
		})
	}
}

// After a crash, nothing renews the fingerprint, so it must follow the log while the node runs.
func TestFingerprintIsRenewedBeforeTheNodeStops(t *testing.T) {
	t.Parallel()
	r := newCopyRig(t, "alice", "bob")
	l, err := OpenForSigning(t.Context(), Options{Data: r.data}, r.genesis, Signer{Key: ledgertest.Key("alice")})
	r.must(err)
	defer func() { r.must(l.Close()) }()
	before, _ := readFingerprint(r.data)

	_, err = l.Store().Append(t.Context(), ledgertest.Draft(t, r.genesis, "vote", r.entries+1))
	r.must(err)

	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		if after, _ := readFingerprint(r.data); after.Entries > before.Entries && after.File.differs(before.File) {
			return
		}
	}
	t.Error("the fingerprint was not renewed")
}
