package records_test

import (
	"context"
	"iter"
	"slices"
	"strings"
	"testing"

	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/handovertest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/raw"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
)

// entryCounter counts the ledger entries that are read, whether singly or in scans.
type entryCounter struct {
	*storetest.Memory
	entries int
}

func (d *entryCounter) note(key string) {
	if strings.HasPrefix(key, raw.PrefixEntry) {
		d.entries++
	}
}

func (d *entryCounter) Get(ctx context.Context, key ds.Key) ([]byte, error) {
	d.note(key.String())
	return d.Memory.Get(ctx, key)
}

func (d *entryCounter) Scan(ctx context.Context, lower, upper string) iter.Seq2[store.Pair, error] {
	return func(yield func(store.Pair, error) bool) {
		for pair, err := range d.Memory.Scan(ctx, lower, upper) {
			d.note(string(pair.Key))
			if !yield(pair, err) {
				return
			}
		}
	}
}

// withRareRecords returns a ledger with five records of the kind "rare" among many others. The cosigner
// carol goes offline early, and the member dave writes only once.
func withRareRecords(t *testing.T, doc ledger.GenesisDoc, others int) (*store.Store, *entryCounter) {
	g := ledgertest.Genesis(t, doc)
	n := ledgertest.NewNetwork(t, g)
	rare := func(party string, cite ...string) {
		n.PutDraft(party, ledgertest.Draft(t, g, "rare", len(n.Entries)), cite...)
	}
	busy := func() {
		for range others / 4 {
			n.Put("alice", "bob")
			n.Put("bob", "alice")
		}
	}

	rare("carol")
	rare("dave", "carol")
	n.Put("carol", "dave")
	n.Put("alice", "carol", "dave")
	n.Put("bob", "alice", "carol", "dave")
	busy()
	rare("bob", "alice")
	busy()
	rare("alice", "bob")
	n.Put("bob", "alice")
	rare("bob")

	memory := storetest.NewMemory()
	s, _, err := store.Open(t.Context(), memory, g, store.Options{})
	nodetest.Must(t, err)
	for some := range slices.Chunk(n.Entries, store.RangeEntries) {
		_, err = s.IngestRange(t.Context(), some)
		nodetest.Must(t, err)
	}
	nodetest.Must(t, s.VerifySignatures(t.Context(), nil))
	nodetest.Must(t, s.Close())

	counter := &entryCounter{Memory: memory}
	s, _, err = store.Open(t.Context(), counter, g, store.Options{ReadOnly: true, CachePath: t.TempDir()})
	nodetest.Must(t, err)
	t.Cleanup(func() { nodetest.Must(t, s.Close()) })
	return s, counter
}

// finalLedger is the [records.Source] of a network that has one predecessor.
type finalLedger struct {
	chain *handover.Chain
	s     *store.Store
}

func (f finalLedger) Chain() (*handover.Chain, error) { return f.chain, nil }

func (f finalLedger) Open(context.Context, *ledger.Predecessor) (*store.Store, string, error) {
	return f.s, "", nil
}

func rareStandings(t *testing.T, r *records.Reader) (all []records.Standing) {
	for e, err := range r.List(t.Context(), records.Listing{Kind: "rare"}) {
		nodetest.Must(t, err)
		all = append(all, *e.Standing)
	}
	return all
}

func TestStatesOfARareKindNeedFewEntries(t *testing.T) {
	t.Parallel()
	const others, mostRead = 4000, 200
	doc := ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol"))
	doc.Members = ledgertest.Doc("alice", "bob", "carol", "dave").Members
	s, counter := withRareRecords(t, doc, others)

	want := []records.Standing{
		{State: records.Confirmed, Backers: 3, Quorum: 2, Cosigners: 3},
		{State: records.Confirmed, Backers: 3, Quorum: 2, Cosigners: 3},
		{State: records.Confirmed, Backers: 2, Quorum: 2, Cosigners: 3},
		{State: records.Backed, Backers: 2, Quorum: 2, Cosigners: 3},
		{State: records.Recorded, Backers: 1, Quorum: 2, Cosigners: 3},
	}

	// A running node has counted everything. The other readers start from the count that it saves.
	live := livecount.New(s, ledger.Origin{})
	nodetest.Must(t, livecount.SaveFinal(t.Context(), live))
	running := records.NewReader(s, nil)
	running.VouchedBy(records.Counting(live))

	chain := handovertest.Extend(t, handover.NewChain(s.Genesis()), doc, s.Held().Digest)
	successor := nodetest.Opened(t, chain.Last(), store.Options{}).Reader
	successor.Link(finalLedger{chain, s})

	for name, r := range map[string]*records.Reader{
		"running node":    running,
		"stopped node":    records.NewReader(s, nil),
		"earlier network": successor,
	} {
		counter.entries = 0
		if got := rareStandings(t, r); !slices.Equal(got, want) {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
		t.Logf("%s: %d entries read", name, counter.entries)
		if counter.entries > mostRead {
			t.Errorf("%s: want at most %d entries read", name, mostRead)
		}
	}
}
