package datadir

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"path/filepath"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/core/identity"
)

// newForkRig returns an empty node, which is a party or an observer, in a network with the party bob.
func newForkRig(t *testing.T, party bool) *rebuildRig {
	r := &rebuildRig{T: t, Options: Options{Data: filepath.Join(t.TempDir(), "data"), Frugal: true}}
	key, _, err := identity.Create(r.Data, rand.Reader)
	r.must(err)
	r.signer.Key = key

	doc := ledgertest.Doc("bob")
	if party {
		doc.Members = append(doc.Members, ledger.OriginOf(key))
	}
	r.genesis = ledgertest.Genesis(t, doc)
	r.must(store.CreateDir(t.Context(), r.Data, r.genesis))
	return r
}

// twoHistories signs two logs of four entries with one key. They share their first two entries.
func (r *rebuildRig) twoHistories(key ed25519.PrivateKey) (original, rewritten []*ledger.Entry) {
	var drafts []*ledger.Draft
	for n := range 6 {
		drafts = append(drafts, ledgertest.Draft(r.T, r.genesis, "vote", n))
	}

	sign := func(records ...int) (entries []*ledger.Entry) {
		log := &ledger.Log{Origin: ledger.OriginOf(key)}
		for _, n := range records {
			e, err := log.Sign(r.genesis, key, drafts[n], nil, 0, nil)
			r.must(err)
			log.Advance(e)
			entries = append(entries, e)
		}
		return entries
	}
	return sign(0, 1, 2, 3), sign(0, 1, 4, 5)
}

// rebuildFrom rebuilds with an entry file that has the given entries.
func (r *rebuildRig) rebuildFrom(entries []*ledger.Entry) *RebuildReport {
	var export bytes.Buffer
	f, err := ledger.NewEntryFileWriter(&export, r.genesis)
	r.must(err)
	for _, e := range entries {
		r.must(f.Write(e))
	}
	r.must(f.Close())

	r.nameBackup(&export)
	return r.rebuild()
}

// fetch stores entries as if a peer had sent them.
func (r *rebuildRig) fetch(entries []*ledger.Entry) {
	l, err := OpenForImport(r.Context(), r.Options)
	r.must(err)
	defer func() { r.must(l.Close()) }()

	_, err = l.Store().Ingest(r.Context(), entries...)
	r.must(err)
}

func (r *rebuildRig) expectEvidence(want int) {
	r.Helper()
	l, err := OpenForReading(r.Context(), r.Options)
	r.must(err)
	defer func() { r.must(l.Close()) }()

	if got := l.Evidence(); len(got) != want {
		r.Errorf("the evidence is %v, want %d pieces", got, want)
	}
}

func TestSavedEntriesAreComparedWithFetchedOnes(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		party      bool
		fetched    int // entries of the rewritten log
		evidence   int
		uncompared uint64
	}{
		"another entry in its place": {fetched: 4, evidence: 1},
		"another entry before it":    {fetched: 3, evidence: 1},
		"the hole stays":             {fetched: 2, uncompared: 1},
		"on a party":                 {party: true, fetched: 4},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newForkRig(t, c.party)
			original, rewritten := r.twoHistories(ledgertest.Key("bob"))
			r.rebuildFrom(original[3:])
			r.fetch(rewritten[:c.fetched])

			if uncompared, err := CompareSaved(t.Context(), r.Options); err != nil || uncompared != c.uncompared {
				t.Errorf("%d entries were not compared, want %d: %v", uncompared, c.uncompared, err)
			}
			r.expectEvidence(c.evidence)
		})
	}
}

func TestOnlyObserversProveForksWithOldCopies(t *testing.T) {
	t.Parallel()
	for party, evidence := range map[bool]int{false: 1, true: 0} {
		r := newForkRig(t, party)
		original, rewritten := r.twoHistories(ledgertest.Key("bob"))
		r.fetch(rewritten)
		r.rebuildFrom(rewritten)
		r.expectEvidence(0)

		if report := r.rebuildFrom(original[:3]); report.Entries != 0 {
			t.Errorf("the report is %+v", report)
		}
		r.expectEvidence(evidence)
	}
}

func TestRebuildProvesNoForkAfterALoss(t *testing.T) {
	t.Parallel()
	r := newForkRig(t, true)
	own, ownAgain := r.twoHistories(r.signer.Key)
	bobs, bobsAgain := r.twoHistories(ledgertest.Key("bob"))
	r.rebuildFrom([]*ledger.Entry{own[3], bobs[3]})
	if loss := r.acceptLoss(); loss == nil || loss.Saved != 2 {
		t.Fatalf("the loss is %+v", loss)
	}

	r.fetch(ownAgain)
	r.fetch(bobsAgain)
	r.backup = ""
	r.rebuild()
	r.withLedger(func(*Ledger) {})
	r.expectEvidence(0)
}
