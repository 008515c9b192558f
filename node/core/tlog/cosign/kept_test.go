package cosign

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
)

func TestSavedCoverage(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("alice", "bob")))
	s, _, err := store.Open(t.Context(), storetest.NewMemory(), g, store.Options{})
	must(err)
	defer func() { must(s.Close()) }()

	network := ledgertest.NewNetwork(t, g)
	first := network.Put("alice")
	second := network.Put("alice")
	_, err = s.IngestRange(t.Context(), network.Entries)
	must(err)

	alice := ledgertest.Origin("alice")
	file := filepath.Join(t.TempDir(), "checkpoints.json")
	save := func(c proof.Checkpoint, cosigners ...string) {
		signed, err := proof.SignCheckpoint(g, ledgertest.Key("alice"), c)
		must(err)
		for _, name := range cosigners {
			signed, err = signed.Cosign(g, ledgertest.Origin(name), ledgertest.Key(name), ledgertest.Start)
			must(err)
		}
		raw, err := json.Marshal(keptFile{Checkpoints: [][]byte{signed.Note}})
		must(err)
		must(os.WriteFile(file, raw, 0o600))
	}
	expect := func(situation string, seq uint64, want bool) {
		t.Helper()
		if got := SavedCoverage(s, file)(t.Context(), store.Ref{Origin: alice, Seq: seq}); got != want {
			t.Errorf("%s: covered is %v, want %v", situation, got, want)
		}
	}

	expectCosigned := func(want uint64) {
		t.Helper()
		if got := CosignedByOthers(t.Context(), s, file, alice); got != want {
			t.Errorf("others have cosigned %d entries, want %d", got, want)
		}
	}

	expect("no file", 0, false)
	must(os.WriteFile(file, []byte("{"), 0o600))
	expect("a damaged file", 0, false)

	root, err := s.Root(t.Context(), alice, 1)
	must(err)
	save(proof.Checkpoint{Origin: alice, Size: 1, Root: second.Hash}, "alice", "bob")
	expect("a wrong root", 0, false)
	save(proof.Checkpoint{Origin: alice, Size: 1, Root: root}, "alice")
	expect("no quorum", 0, false)
	expectCosigned(0)
	save(proof.Checkpoint{Origin: alice, Size: 1, Root: root}, "alice", "bob")
	expect("a quorum", first.Header.Seq, true)
	expect("a later entry", second.Header.Seq, false)
	expectCosigned(1)

	fork, err := proof.Fork(g, network.Put("bob"), ledgertest.NewNetwork(t, g).Put("bob"))
	must(err)
	_, err = s.AddEvidence(t.Context(), fork)
	must(err)
	expect("a cosigner has forked", 0, false)
}
