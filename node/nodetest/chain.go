package nodetest

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/handovertest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
)

// ChainParties are the cosigners of every network that [WriteChain] creates.
var ChainParties = []string{"alice", "bob", "carol"}

// Put adds test record number n to a party's log; see [ledgertest.Record].
type Put func(party, kind string, n int)

// WriteChain creates a data directory with a chain of networks and certified handovers between them.
// fill writes the records of each network, starting with number 0. The directory has no key.
func WriteChain(t testing.TB, dir string, networks int, fill func(network int, put Put)) *handover.Chain {
	t.Helper()
	doc := ledgertest.Cosigned(ledgertest.Doc(ChainParties...))
	chain := handover.NewChain(ledgertest.Genesis(t, doc))

	for i := range networks - 1 {
		g := chain.Last()
		w := newLedgerWriter(t, store.EarlierData(dir, g.Network()), g)
		fill(i, w.put)
		w.seal(handovertest.Terms(t, g, "alice", doc))
		chain = handovertest.Extend(t, chain, doc, w.close(), "alice", "bob")
		Must(t, os.WriteFile(filepath.Join(dir, handover.ChainFile), chain.Bytes(), 0o600))
	}

	w := newLedgerWriter(t, dir, chain.Last())
	fill(networks-1, w.put)
	w.close()
	return chain
}

// ledgerWriter fills one ledger in constant memory.
type ledgerWriter struct {
	t        testing.TB
	dir      *store.Dir
	pipeline *store.Pipeline
	logs     *ledgertest.Network
	last     string // the party that wrote last
}

func newLedgerWriter(t testing.TB, dir string, g *ledger.Genesis) *ledgerWriter {
	Must(t, store.CreateDir(t.Context(), dir, g))
	d, _, err := store.OpenDir(t.Context(), dir, store.DirOptions{Staging: true})
	Must(t, err)
	return &ledgerWriter{t: t, dir: d, pipeline: d.NewPipeline(t.Context(), 0, nil), logs: ledgertest.NewNetwork(t, g)}
}

func (w *ledgerWriter) put(party, kind string, n int) {
	w.add(party, ledgertest.Draft(w.t, w.logs.Genesis, kind, n))
}

// add appends an entry that follows all previous ones.
func (w *ledgerWriter) add(party string, d *ledger.Draft) {
	if party == w.last {
		w.logs.PutDraft(party, d)
	} else {
		w.logs.PutDraft(party, d, w.last)
	}
	w.last = party
	if len(w.logs.Entries) == store.RangeEntries {
		w.flush()
	}
}

// seal has alice and bob, a quorum, agree on the terms and seal their logs.
func (w *ledgerWriter) seal(terms *handover.Terms) {
	for i, action := range []handover.Action{handover.ActionPropose, handover.ActionApprove, handover.ActionSeal, handover.ActionSeal} {
		party := ChainParties[i%2]
		w.add(party, handovertest.Draft(w.t, w.logs.Genesis, party, action, terms))
	}
}

func (w *ledgerWriter) flush() {
	if len(w.logs.Entries) > 0 {
		Must(w.t, w.pipeline.AddVerified(w.logs.Entries))
		w.logs.Entries = nil
	}
}

// close returns the ledger's digest.
func (w *ledgerWriter) close() ledger.Hash {
	w.flush()
	_, err := w.pipeline.Close()
	digest := w.dir.Held().Digest
	Must(w.t, errors.Join(err, w.dir.Close()))
	return digest
}
