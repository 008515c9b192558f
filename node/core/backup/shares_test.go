package backup

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"
)

var ballot = strings.Repeat("ab", 32)

func withShare(n Node) Node {
	n.Shares = Shares{Store: "shares", Live: []LiveShare{{Ballot: ballot, Content: []byte("the seed"), Opened: true}}}
	return n
}

// restoredShares returns the key shares that a restore reads.
func restoredShares(t *testing.T, dir string, o RestoreOptions) string {
	t.Helper()
	r, err := Verify(t.Context(), dir, o)
	must(t, err)
	return string(bytes.Join(r.KeyShares, nil))
}

func TestKeyShareStaysUntilItIsDestroyedOnPurpose(t *testing.T) {
	t.Parallel()
	n, dir := node(t), t.TempDir()
	first := write(t, dir, n)
	write(t, dir, withShare(n))
	if bytes.Contains(readable(t, dir), []byte("the seed")) {
		t.Error("the share is not encrypted")
	}

	// The node has lost it.
	_, err := Write(t.Context(), dir, n, Options{Recipients: owners, KeepAll: true})
	must(t, err)
	oldest := restoring()
	oldest.Generation = first.Number
	if restoredShares(t, dir, oldest) != "the seed" {
		t.Error("an older generation is restored without the share")
	}
	_, err = Write(t.Context(), dir, n, Options{Recipients: owners, Purge: true})
	must(t, err)
	if restoredShares(t, dir, restoring()) != "the seed" {
		t.Fatal("the backup dropped a share that the node merely lacks")
	}

	// A generation with a damaged ledger may lack the count.
	n.Shares.Destroyed = []string{ballot}
	damaged := n
	damaged.Unopened.Err = errors.New("damaged")
	_, err = Write(t.Context(), dir, damaged, Options{Recipients: owners})
	wantReason(t, err, "backup-incomplete")
	if restoredShares(t, dir, restoring()) != "the seed" {
		t.Fatal("the backup has neither the count nor the share")
	}

	write(t, dir, n)
	if slices.Contains(files(t, dir), ShareFile(ballot)) || restoredShares(t, dir, restoring()) != "" {
		t.Error("the destroyed share is still in the backup")
	}
}

func TestDamagedKeyShareFailsARestoreUntilTheNextBackup(t *testing.T) {
	t.Parallel()
	n, dir := withShare(node(t)), t.TempDir()
	write(t, dir, n)
	setFile(t, dir, ShareFile(ballot), "damage")
	_, err := Verify(t.Context(), dir, restoring())
	wantReason(t, err, "damaged-backup")

	write(t, dir, n)
	if restoredShares(t, dir, restoring()) != "the seed" {
		t.Error("the share was not repaired")
	}
}

func TestDownloadHasItsKeySharesInASecondFile(t *testing.T) {
	t.Parallel()
	made, brought := t.TempDir(), t.TempDir()
	_, err := Write(t.Context(), made, withShare(node(t)), Options{Passphrase: "four words", WorkFactor: 2})
	must(t, err)
	var first, second bytes.Buffer
	must(t, Pack(t.Context(), made, &first))
	must(t, RemoveDownloaded(made))
	must(t, PackShares(t.Context(), made, &second))

	o := RestoreOptions{Describe: describe, Unlock: UnlockWith("four words")}
	must(t, Unpack(t.Context(), bytes.NewReader(first.Bytes()), brought))
	_, err = Verify(t.Context(), brought, o)
	wantReason(t, err, "no-key-share")
	salvaging := o
	salvaging.Salvage = true
	if restoredShares(t, brought, salvaging) != "" {
		t.Error("the first file has the share")
	}

	if !IsPackedShares(second.Bytes()) || IsPackedShares(first.Bytes()) {
		t.Error("the two files are not told apart")
	}
	if share, err := OpenPackedShare(second.Bytes(), ballot, "four words"); string(share) != "the seed" {
		t.Errorf("the second file alone gives %q, %v", share, err)
	}
	_, err = OpenPackedShare(second.Bytes(), ballot, "")
	wantReason(t, err, "wrong-key")
	_, err = OpenPackedShare(second.Bytes(), "another", "four words")
	wantReason(t, err, "no-key-share")

	wantReason(t, UnpackShares(t.Context(), &first, brought), "damaged-backup")
	must(t, UnpackShares(t.Context(), &second, brought))
	if restoredShares(t, brought, o) != "the seed" {
		t.Error("the second file lacks the share")
	}
}

func TestLostKeyShareWithThePreviousPassphraseFailsTheBackup(t *testing.T) {
	t.Parallel()
	n, dir := withShare(node(t)), t.TempDir()
	_, err := Write(t.Context(), dir, n, Options{Passphrase: "first", WorkFactor: 2})
	must(t, err)

	n.Shares.Live = nil
	o := Options{Passphrase: "second", WorkFactor: 2, New: true}
	_, err = Write(t.Context(), dir, n, o)
	wantReason(t, err, "backup-incomplete")
	second := RestoreOptions{Describe: describe, Unlock: UnlockWith("second")}
	if _, err := Verify(t.Context(), dir, second); !strings.Contains(err.Error(), "another passphrase") {
		t.Errorf("the restore returns %v", err)
	}

	o.AcceptLoss = []string{n.Shares.Store}
	_, err = Write(t.Context(), dir, n, o)
	must(t, err)
	if restoredShares(t, dir, second) != "" {
		t.Error("the share that was given up is still there")
	}
}
