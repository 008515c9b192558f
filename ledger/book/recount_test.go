package book_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/recounttest"
)

// TestRecountBooks compares the Go and the Python count on random books. It reports the verdicts
// that no random book reaches, and requires the fixed cases to reach them.
func TestRecountBooks(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	v := recounttest.NewVerifier(t)
	for _, seed := range recounttest.Seeds(t, 40) {
		h := signedHistory(t, seed)
		var at []ledger.Hash
		if seed%4 == 0 {
			at = append(at, pick(h, h.items).Hash)
		}
		v.Compare(fmt.Sprint("books-", seed), h.signer.export(), at...)
	}
	t.Logf("the random books reach %v, but never %v", v.Reached(), unreached(v))

	compareRareCases(t, v)
	if missing := unreached(v); len(missing) > 0 {
		t.Errorf("no comparison reaches %v", missing)
	}
}

// TestRecountVectors checks the published books with both programs.
func TestRecountVectors(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	v := recounttest.NewVerifier(t)
	for name, generate := range map[string]func() []byte{
		"successors":    func() []byte { return signedHistory(t, 24).signer.export() },
		"sources":       func() []byte { return signedHistory(t, 13).signer.export() },
		"forks":         func() []byte { return signedHistory(t, 29).signer.export() },
		"forward":       func() []byte { return broughtForward(t, "none") },
		"forward-wrong": func() []byte { return broughtForward(t, "balance") },
	} {
		v.CheckVector(filepath.Join("testdata", "histories", name), generate)
	}
}

func unreached(v *recounttest.Verifier) (verdicts []string) {
	reached := v.Reached()
	for _, w := range book.Catalogue {
		if reached[w.Class][w.Reason] == 0 {
			verdicts = append(verdicts, string(w.Reason))
		}
	}
	return verdicts
}

// signedHistory returns a random history whose entries are real.
func signedHistory(t *testing.T, seed uint64) *history {
	t.Helper()
	s := &signer{
		tb:     t,
		drafts: map[record.ContentID]*ledger.Draft{},
		logs:   map[*item]*ledger.Log{},
	}
	h := begin(t, seed, &history{acting: numParties, signer: s})
	for len(h.items) < 160 {
		h.step()
	}
	return h
}

// signer makes the records and entries of a history.
type signer struct {
	tb      testing.TB
	genesis *ledger.Genesis
	drafts  map[record.ContentID]*ledger.Draft
	logs    map[*item]*ledger.Log // after each entry
	entries []*ledger.Entry
}

var partyNames = []string{writer: "writer", second: "second", trustee: "trustee", approver: "approver", stranger: "stranger"}

// found creates the network, in which the stranger and the observers may write too.
func (s *signer) found(doc ledger.GenesisDoc) {
	doc.Members = ledgertest.Doc(append(partyNames, recounttest.Observers...)...).Members
	s.genesis = ledgertest.Genesis(s.tb, doc)
}

func (s *signer) draft(kind string, payload *record.Dict) *ledger.Draft {
	d := recounttest.Draft(s.tb, s.genesis, kind, payload, len(s.drafts))
	s.drafts[d.Facts.ContentID] = d
	return d
}

func (s *signer) parse(d *ledger.Draft) *record.Record {
	r, err := record.Parse(d.Record)
	must(s.tb, err)
	return r
}

// sign makes an item's entry, and gives the item its hash.
func (s *signer) sign(who int, e *item) {
	d := s.drafts[e.event.Content]
	if d == nil {
		d = s.draft(ledger.KindWitness, new(record.Dict))
	}
	for earlier := e.prev; earlier != nil; earlier = earlier.prev {
		if e.event.Kind != "" && earlier.event.Content == e.event.Content {
			// The same record would make the rest of the log unsound, so repeat only its payload.
			d = s.draft(e.event.Kind, s.parse(d).Payload())
		}
	}

	log := &ledger.Log{Origin: e.Origin}
	if e.prev != nil {
		log = s.logs[e.prev].Clone()
	}
	entry, err := log.Sign(s.genesis, ledgertest.Key(partyNames[who]), d, e.Seen, int64(len(s.entries)), nil)
	must(s.tb, err)
	if !e.Valid {
		entry.Signature[0] ^= 1
		entry, err = ledger.DecodeEntry(entry.Append(nil))
		must(s.tb, err)
	}

	log.Advance(entry)
	s.logs[e] = log
	s.entries = append(s.entries, entry)
	e.Citation = entry.Citation()
}

func (s *signer) export() []byte { return recounttest.Export(s.tb, s.genesis, partyNames, s.entries) }
