package livetally

import (
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ballotindex"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
)

// TestChecked: after a restart no signature of a card is checked again that was right. What is
// remembered of a log counts for no other branch of it, and a damaged file for nothing.
func TestChecked(t *testing.T) {
	t.Parallel()
	doc := ledgertest.Doc("alice", "bob", "mallory", "trudy")
	doc.Cosigners, doc.Quorum = doc.Members, 3
	g := ledgertest.Genesis(t, doc)
	file, log := filepath.Join(t.TempDir(), "checked"), slog.New(slog.DiscardHandler)
	elections := func(seed uint64) *Elections {
		o := newOffice(t, g, rand.New(rand.NewPCG(seed, 9)))
		s, _, err := store.Open(t.Context(), storetest.NewMemory(), g, store.Options{})
		must(t, err)
		t.Cleanup(func() { must(t, s.Close()) })
		n := ledgertest.NewNetwork(t, g)
		for range 80 {
			party := []string{"alice", "bob", "mallory"}[o.r.IntN(3)]
			n.PutDraft(party, o.says(party, n.Entries), map[bool]string{true: "bob", false: "alice"}[party == "alice"])
		}
		_, err = s.Ingest(t.Context(), n.Entries...)
		must(t, err)
		e := New(s, livecount.New(s, ledgertest.Origin("bob")), ledgertest.Origin("bob"))
		e.Remember(OpenChecked(file, log))
		return e
	}
	e := elections(1)
	must(t, e.Update(t.Context()))
	e.checked.save(1)
	again := OpenChecked(file, log)
	must(t, again.keepHeld(t.Context(), e.store))
	if !reflect.DeepEqual(again.logs, e.checked.logs) {
		t.Errorf("%v is remembered, want %v", again.logs, e.checked.logs)
	}
	cards := 0
	for entry, err := range e.store.Added(t.Context(), nil, e.store.Held()) {
		must(t, err)
		event := ballotindex.EventOf(new(election.Decoder), entry.Entry, again.has(&entry))
		if event == nil || event.Statement == nil {
			continue
		}
		if cards++; !event.Signed() {
			t.Errorf("the signature in entry %d of %v is checked again", entry.Header.Seq, entry.Header.Origin)
		}
	}
	if cards == 0 {
		t.Error("no card voted")
	}
	if other := elections(2); other.checked.keepHeld(t.Context(), other.store) != nil || len(other.checked.logs) > 0 {
		t.Errorf("of logs with other entries %v is remembered", other.checked.logs)
	}
	raw, err := os.ReadFile(file)
	must(t, err)
	for i := 0; i < len(raw); i += 1 + len(raw)/50 {
		raw[i] ^= 4
		must(t, os.WriteFile(file, raw, 0o600))
		if damaged := OpenChecked(file, log); len(damaged.logs) > 0 {
			t.Errorf("with byte %d damaged %v is remembered", i, damaged.logs)
		}
		raw[i] ^= 4
	}
	if _, err := parseChecked(raw[:len(raw)-ledger.HashSize-1]); err == nil {
		t.Error("a file that is cut off is taken")
	}
}
