// Package recounttest compares this program's count with that of the Python verifier, which was
// written from docs/design/spec alone.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Export] turns a generated history into an entry file, and [Verifier.Compare] has both programs
// count it. The Go side, in report.go, uses the same store and counters as a node.
package recounttest

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
)

// Observers names parties that only cite. An export drops the disputed entries that nobody cites, so
// a network whose forks are to be counted must let these parties write.
var Observers = []string{"observer 1", "observer 2", "observer 3", "observer 4"}

// Draft returns a record with the given payload. The same number always gives the same bytes.
func Draft(tb testing.TB, g *ledger.Genesis, kind string, payload *record.Dict, number int) *ledger.Draft {
	tb.Helper()
	random := ledgertest.NewRand(uint64(number))
	r, err := record.New(payload, time.Date(2026, 12, 18, 12, 0, number, 0, time.UTC), random)
	must(tb, err)
	must(tb, record.Minter{Strength: 1, Workers: 1, Rand: random}.Mint(tb.Context(), r))
	packed, err := r.Normal()
	must(tb, err)

	checker := ledger.Checker{Genesis: g}
	d, err := checker.Draft(kind, packed)
	must(tb, err)
	return d
}

// Export returns the entry file of a store that has received the entries of the named parties. If the
// store rejects an entry, for example as a fork, its party revokes its key from there on. The
// revocation stands in for every kind of evidence, because a count reads only the position of a
// freeze.
func Export(tb testing.TB, g *ledger.Genesis, parties []string, entries []*ledger.Entry) []byte {
	tb.Helper()
	ctx := tb.Context()
	s := newStore(tb, g)
	defer func() { must(tb, s.Close()) }()

	for _, e := range entries {
		if ingest(tb, s, e) == nil {
			continue
		}
		i := slices.IndexFunc(parties, func(name string) bool { return ledgertest.Origin(name) == e.Header.Origin })
		revocation, err := proof.Revoke(g, ledgertest.Key(parties[i]), e.Header.Seq)
		must(tb, err)
		_, err = s.AddEvidence(ctx, revocation)
		must(tb, err)
		must(tb, ingest(tb, s, e))
	}
	observe(tb, s, entries)

	var file bytes.Buffer
	w, err := ledger.NewEntryFileWriter(&file, g)
	must(tb, err)
	for _, evidence := range s.Evidence() {
		must(tb, w.WriteEvidence(evidence.Bytes()))
	}
	for e, err := range s.Chain(ctx) {
		must(tb, err)
		must(tb, w.Write(e))
	}
	must(tb, w.Close())
	return file.Bytes()
}

// observe has the observers cite the newest disputed branches. Each cites one branch of every log.
func observe(tb testing.TB, s *store.Store, entries []*ledger.Entry) {
	tb.Helper()
	followed := map[ledger.Hash]bool{}
	branches := map[ledger.Origin]int{}
	cited := map[int][]ledger.Citation{} // by observer
	for _, e := range slices.Backward(entries) {
		followed[e.Header.Prev] = true
		if !followed[e.Hash] && isDisputed(s, e) {
			observer := branches[e.Header.Origin]
			cited[observer] = append(cited[observer], e.Citation())
			branches[e.Header.Origin]++
		}
	}

	g := s.Genesis()
	for i, name := range Observers {
		log := ledger.Log{Origin: ledgertest.Origin(name)}
		if len(cited[i]) > 0 && g.MayWrite(log.Origin) {
			e, err := log.Sign(g, ledgertest.Key(name), ledgertest.Draft(tb, g, "note", i), cited[i], 0, nil)
			must(tb, err)
			must(tb, ingest(tb, s, e))
		}
	}
}

// load imports one network of an entry file into a new store, and also returns its entries.
func load(tb testing.TB, file *ledger.EntryFileReader) (*store.Store, []*ledger.Entry) {
	tb.Helper()
	s := newStore(tb, file.Genesis())
	var entries []*ledger.Entry
	for {
		kind, item, err := file.Next()
		if errors.Is(err, io.EOF) {
			return s, entries
		}
		must(tb, err)

		if kind == ledger.EvidenceItem {
			evidence, err := proof.ParseEvidence(bytes.Clone(item))
			must(tb, err)
			_, err = s.AddEvidence(tb.Context(), evidence)
			must(tb, err)
			continue
		}
		e, err := ledger.DecodeEntry(bytes.Clone(item))
		must(tb, err)
		must(tb, ingest(tb, s, e))
		entries = append(entries, e)
	}
}

func newStore(tb testing.TB, g *ledger.Genesis) *store.Store {
	tb.Helper()
	s, _, err := store.Open(tb.Context(), storetest.NewMemory(), g, store.Options{})
	must(tb, err)
	return s
}

func ingest(tb testing.TB, s *store.Store, e *ledger.Entry) error {
	add := s.Ingest
	if isDisputed(s, e) {
		add = s.IngestDisputed
	}
	_, err := add(tb.Context(), e)
	return err
}

func isDisputed(s *store.Store, e *ledger.Entry) bool {
	return s.Disputed(store.Ref{Origin: e.Header.Origin, Seq: e.Header.Seq})
}

func must(tb testing.TB, err error) {
	if err != nil {
		tb.Helper()
		tb.Fatal(err)
	}
}
