package model

import (
	"slices"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
)

// This file signs the models' histories, gives them to real stores, and compares the real code's
// answers with the models'.

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// signed is a history of real entries, which continue the logs of a network.
type signed struct {
	*ledgertest.Network
	t      *testing.T
	bySlot [len(History{})]*ledger.Entry
}

func newSigned(t *testing.T, n *Network) *signed {
	doc := ledgertest.Doc()
	doc.Quorum = n.Quorum
	for _, p := range n.Parties {
		doc.Members = append(doc.Members, ledgertest.Origin(p.Name))
		if p.Cosigner {
			doc.Cosigners = append(doc.Cosigners, ledgertest.Origin(p.Name))
		}
	}
	return &signed{Network: ledgertest.NewNetwork(t, ledgertest.Genesis(t, doc)), t: t}
}

// draft returns a function that turns a payload into a draft of a kind.
func (s *signed) draft(kind string) func(*record.Dict, error) *ledger.Draft {
	return func(payload *record.Dict, err error) *ledger.Draft {
		must(s.t, err)
		d, err := livecount.Draft(s.t.Context(), s.Genesis, kind, payload, nil)
		must(s.t, err)
		return d
	}
}

func (s *signed) witness() *ledger.Draft { return s.draft(ledger.KindWitness)(new(record.Dict), nil) }

// sign signs the entries of h. content is called for all but witness entries.
func (s *signed) sign(n *Network, h *History, content func(Entry) *ledger.Draft) {
	var logs [len(h)]*ledger.Log
	for slot := range h.causally(h.Written()) {
		name, d := n.Author(slot).Name, s.witness()
		if logs[slot] = s.Log(name); h[slot].Prev >= 0 {
			logs[slot] = logs[h[slot].Prev].Clone()
		}
		if h[slot].Kind != Witness {
			d = content(h[slot])
		}
		var seen []ledger.Citation
		for cited := range n.Citations(h, slot).All() {
			seen = append(seen, s.bySlot[cited].Citation())
		}
		e, err := logs[slot].Sign(s.Genesis, ledgertest.Key(name), d, seen, 0, nil)
		must(s.t, err)
		logs[slot].Advance(e)
		s.bySlot[slot] = e
	}
}

func (s *signed) entries(h *History, domain Set) (all []*ledger.Entry) {
	for slot := range h.causally(domain) {
		all = append(all, s.bySlot[slot])
	}
	return all
}

// node is a real store with its count.
type node struct {
	*store.Store
	t    *testing.T
	live *livecount.Ledger
}

func (s *signed) newNode(name string) *node {
	st, _, err := store.Open(s.t.Context(), storetest.NewMemory(), s.Genesis, store.Options{Key: ledgertest.Key(name)})
	must(s.t, err)
	return &node{st, s.t, livecount.New(st, ledgertest.Origin(name))}
}

// receive stores entries, and the evidence of any fork among them.
func (n *node) receive(entries ...*ledger.Entry) {
	for _, e := range entries {
		_, err := n.IngestDisputed(n.t.Context(), e)
		if ev := storetest.Evidence(n.t, n.Store, err); ev != nil {
			_, err = n.AddEvidence(n.t.Context(), ev)
			must(n.t, err)
			_, err = n.IngestDisputed(n.t.Context(), e)
		}
		must(n.t, err)
	}
}

func (n *node) standing(e *ledger.Entry) livecount.EntryStatus {
	_, err := n.live.Update(n.t.Context(), time.Now())
	must(n.t, err)
	return n.live.Standing(e.Header.Origin, e.Header.Seq, e.Hash)
}

// shows reports whether readers of the node find an entry.
func (n *node) shows(e *ledger.Entry) bool {
	found, _ := store.EntriesAt(n.t.Context(), n.Store, store.Ref{Origin: e.Header.Origin, Seq: e.Header.Seq})
	return slices.ContainsFunc(found, func(f *store.Stored) bool { return f.Hash == e.Hash })
}
