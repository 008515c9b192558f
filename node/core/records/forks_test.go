package records_test

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/nodetest"
)

var forkKinds = []string{"note", "order"}

// Every query returns exactly the entries that the digest covers, whatever the order in which entries
// and evidence arrive. The same holds after a restart, on a node that joins later, and in a successor.
func TestQueriesReturnWhatTheDigestCovers(t *testing.T) {
	t.Parallel()
	doc := ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "mallory", "trudy"))
	g := ledgertest.Genesis(t, doc)

	for seed := range uint64(ledgertest.Number(t, "PYVNODE_HISTORIES", 4)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 3))
			disk := storetest.NewMemory()
			early := openReader(t, disk, g)
			feed := early.Arrivals()

			arrival := storetest.NewArrival(early.Store(), random, forkedHistory(t, g, random))
			var before []*ledger.Entry
			for step := 0; arrival.Step(t); step++ {
				now := covered(t, early)
				checkFeed(t, feed, before, now)
				if step%16 == 0 {
					checkQueries(t, early, now)
				}
				before = now
			}
			checkQueries(t, early, before)

			var file bytes.Buffer
			_, err := early.ExportEntries(t.Context(), &file, nil)
			nodetest.Must(t, err)
			late := openReader(t, storetest.NewMemory(), g)
			_, err = intake.NewImporter(late.Store()).ImportEntries(t.Context(), &file, nil)
			nodetest.Must(t, err)
			checkQueries(t, late, before)

			next := doc
			next.Predecessor = &ledger.Predecessor{Network: g.Network(), Digest: late.Holding().Digest}
			successor := openReader(t, storetest.NewMemory(), ledgertest.Genesis(t, next))
			successor.Link(predecessor{late.Store()})
			checkQueries(t, successor, before)

			byArrival := records.Listing{Order: records.ByArrival}
			order := listed(t, early, byArrival)
			nodetest.Must(t, early.Store().Close())
			wantSame(t, "arrival order after a restart", listed(t, openReader(t, disk, g), byArrival), order)
		})
	}
}

// A sole party's entries are final without cosigners, so its fork must not empty its auditor's lists.
func TestSolePartyCannotHideRecordsByForking(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice"))
	n := ledgertest.NewNetwork(t, g)
	for i := range 4 {
		n.PutDraft("alice", ledgertest.Draft(t, g, forkKinds[i%2], i))
	}
	auditor := openReader(t, storetest.NewMemory(), g)
	ingest(t, auditor, n.Entries...)

	fork(t, auditor, n.Entries[0], ledgertest.Sign(t, g, "alice", &ledger.Log{Origin: ledgertest.Origin("alice")}, 99))
	checkQueries(t, auditor, n.Entries)
}

func TestPagingSkipsNothingWhenABranchArrives(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	n := ledgertest.NewNetwork(t, g)
	for range 6 {
		n.Put("alice")
	}
	r := openReader(t, storetest.NewMemory(), g)
	ingest(t, r, n.Entries...)
	_, next, err := r.Page(t.Context(), records.Paged{Kind: "vote", Rows: 2})
	nodetest.Must(t, err)

	other := ledgertest.Sign(t, g, "bob", &ledger.Log{Origin: ledgertest.Origin("bob")}, 99)
	branch := n.Put("bob")
	fork(t, r, branch, other)
	ingest(t, r, branch, n.Put("alice", "bob"))

	rest := paged(t, r, records.Paged{Kind: "vote", Rows: 2, After: next})
	wantSame(t, "the remaining pages", sorted(rest), sorted(append(hashes(n.Entries[:4]), branch.Hash)))
}

func TestBackedBranchComesFirst(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol", "dave", "mallory")))
	n := ledgertest.NewNetwork(t, g)
	n.Put("alice")
	backed := n.PutDraft("mallory", ledgertest.Draft(t, g, "vote", 99), "alice")
	for _, party := range []string{"alice", "bob", "carol"} {
		n.Put(party, "mallory")
	}

	// The losing entry has the same header and place, is lower, and arrives first.
	losing := ledgertest.Sign(t, g, "mallory", &ledger.Log{Origin: ledgertest.Origin("mallory")}, 99)
	r := openReader(t, storetest.NewMemory(), g)
	ingest(t, r, losing, ledgertest.Sign(t, g, "dave", &ledger.Log{Origin: ledgertest.Origin("dave")}, 98, losing.Citation()))
	fork(t, r, losing, backed)
	ingest(t, r, n.Entries...)

	found, err := r.Find(t.Context(), records.Reference{Place: &store.Ref{Origin: backed.Header.Origin}}, "")
	if err != nil || len(found) != 2 || found[0].Hash != backed.Hash {
		t.Errorf("Find returns %d entries and %v; want two, the backed one first", len(found), err)
	}
	if e, err := (records.Distinct{Reader: r}).Named(t.Context(), "vote", backed.Header.RecordUUID); err != nil || e.Hash != backed.Hash {
		t.Errorf("an original client does not get the backed entry: %v", err)
	}
}

// forkedHistory returns entries with forks, in which several parties publish the same records.
func forkedHistory(t *testing.T, g *ledger.Genesis, random *rand.Rand) []*ledger.Entry {
	const entries = 50
	numbers := map[string][]int{}
	return ledgertest.ForksOf(t, g, random, entries, func(party string, before []*ledger.Entry) *ledger.Draft {
		if numbers[party] == nil {
			numbers[party] = random.Perm(entries)
		}
		return ledgertest.Draft(t, g, forkKinds[random.IntN(2)], numbers[party][len(before)])
	})
}

// predecessor is a source with one earlier ledger.
type predecessor struct{ s *store.Store }

func (p predecessor) Chain() (*handover.Chain, error) { return handover.NewChain(p.s.Genesis()), nil }

func (p predecessor) Open(context.Context, *ledger.Predecessor) (*store.Store, string, error) {
	return p.s, "", nil
}

func openReader(t *testing.T, disk store.Datastore, g *ledger.Genesis) *records.Reader {
	s, _, err := store.Open(t.Context(), disk, g, store.Options{})
	nodetest.Must(t, err)
	t.Cleanup(func() { nodetest.Must(t, s.Close()) })
	return records.NewReader(s, nil)
}

func ingest(t *testing.T, r *records.Reader, entries ...*ledger.Entry) {
	t.Helper()
	_, err := r.Store().IngestDisputed(t.Context(), entries...)
	nodetest.Must(t, err)
}

func fork(t *testing.T, r *records.Reader, a, b *ledger.Entry) {
	t.Helper()
	evidence, err := proof.Fork(r.Genesis(), a, b)
	nodetest.Must(t, err)
	_, err = r.Store().AddEvidence(t.Context(), evidence)
	nodetest.Must(t, err)
}

// covered returns the entries that the digest covers, without using a catalog.
func covered(t *testing.T, r *records.Reader) (all []*ledger.Entry) {
	for e, err := range r.Store().Chain(t.Context()) {
		nodetest.Must(t, err)
		all = append(all, e)
	}
	return all
}

func where(entries []*ledger.Entry, keep func(*ledger.Header) bool) []*ledger.Entry {
	return slices.DeleteFunc(slices.Clone(entries), func(e *ledger.Entry) bool { return !keep(&e.Header) })
}

func hashes(entries []*ledger.Entry) (all []ledger.Hash) {
	for _, e := range entries {
		all = append(all, e.Hash)
	}
	return all
}

func rowHashes(rows []records.Listed) (all []ledger.Hash) {
	for _, row := range rows {
		all = append(all, row.Hash)
	}
	return all
}

func sorted(all []ledger.Hash) []ledger.Hash {
	return slices.SortedFunc(slices.Values(all), ledger.Hash.Compare)
}

func reversed[T any](all []T) []T {
	all = slices.Clone(all)
	slices.Reverse(all)
	return all
}

func wantSame[T comparable](t *testing.T, query string, got, want []T) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Fatalf("%s:\n got %.8v\nwant %.8v", query, got, want)
	}
}

func listed(t *testing.T, r *records.Reader, l records.Listing) (all []ledger.Hash) {
	for e, err := range r.List(t.Context(), l) {
		nodetest.Must(t, err)
		all = append(all, e.Hash)
	}
	return all
}

func paged(t *testing.T, r *records.Reader, p records.Paged) (all []ledger.Hash) {
	for {
		rows, next, err := r.Page(t.Context(), p)
		nodetest.Must(t, err)
		all = append(all, rowHashes(rows)...)
		if p.After = next; next == "" {
			return all
		}
	}
}

// checkFeed checks that the feed reports exactly the new entries.
func checkFeed(t *testing.T, feed *records.Arrivals, before, now []*ledger.Entry) {
	rows, _, err := feed.Next(t.Context(), 1000)
	nodetest.Must(t, err)
	old := hashes(before)
	added := slices.DeleteFunc(hashes(now), func(h ledger.Hash) bool { return slices.Contains(old, h) })
	wantSame(t, "the feed", sorted(rowHashes(rows)), sorted(added))
}

// checkQueries compares a reader's answers with the entries that it should have, in canonical order.
func checkQueries(t *testing.T, r *records.Reader, want []*ledger.Entry) {
	wantSame(t, "by chain", listed(t, r, records.Listing{}), hashes(want))
	wantSame(t, "pages of all kinds", paged(t, r, records.Paged{Rows: 1}), reversed(hashes(want)))
	wantSame(t, "by arrival", sorted(listed(t, r, records.Listing{Order: records.ByArrival})), sorted(hashes(want)))

	byTime := hashes(slices.SortedStableFunc(slices.Values(want), func(a, b *ledger.Entry) int {
		return cmp.Or(cmp.Compare(a.Header.RecordUUID.Time(), b.Header.RecordUUID.Time()), cmp.Compare(a.Header.Kind, b.Header.Kind))
	}))
	wantSame(t, "by time", listed(t, r, records.Listing{Order: records.ByTime}), byTime)
	wantSame(t, "pages by time", paged(t, r, records.Paged{Rows: 3, From: ledgertest.Start}), byTime)

	newest, _, err := r.Newest(t.Context(), 1000)
	nodetest.Must(t, err)
	wantSame(t, "newest", rowHashes(newest), reversed(hashes(want)))

	var inLogs []ledger.Hash
	first := r.Ledgers(t.Context())[0]
	for _, l := range first.Logs() {
		entries, err := first.Log(t.Context(), l.Origin, 0, ledger.MaxSeq)
		nodetest.Must(t, err)
		for e, err := range entries {
			nodetest.Must(t, err)
			inLogs = append(inLogs, e.Hash)
		}
	}
	wantSame(t, "logs", sorted(inLogs), sorted(hashes(want)))

	for _, kind := range forkKinds {
		checkKind(t, r, kind, where(want, func(h *ledger.Header) bool { return h.Kind == kind }))
	}
}

func checkKind(t *testing.T, r *records.Reader, kind string, want []*ledger.Entry) {
	ctx := t.Context()
	order := listed(t, r, records.Listing{Kind: kind, Order: records.ByArrival})
	wantSame(t, "one kind", sorted(order), sorted(hashes(want)))
	wantSame(t, "pages of one kind", paged(t, r, records.Paged{Kind: kind, Rows: 3}), reversed(order))

	count, err := records.Count(ctx, r, kind)
	nodetest.Must(t, err)
	lines, err := r.ExportLines(ctx, io.Discard, kind, nil)
	nodetest.Must(t, err)
	wantSame(t, "count and exported lines", []int{int(count), int(lines)}, []int{len(want), len(want)})

	var distinct []uuid.UUID
	for position, hash := range order {
		e := &store.Stored{Entry: want[slices.Index(hashes(want), hash)]}
		_, content, err := records.ContentOf(e)
		nodetest.Must(t, err)
		copies := where(want, func(h *ledger.Header) bool { return h.RecordUUID == e.Header.RecordUUID })

		for _, ref := range []records.Reference{{Header: &e.Header.RecordUUID}, {Content: &content}, {Place: new(e.Ref())}} {
			found, err := r.Find(ctx, ref, kind)
			nodetest.Must(t, err)
			hasIt := slices.ContainsFunc(found, func(f records.Found) bool { return f.Hash == hash && f.Position == uint64(position) })
			if !hasIt || (ref.Place == nil && len(found) != len(copies)) {
				t.Fatalf("%v: found %d of %d copies; at position %d: %v", e.Ref(), len(found), len(copies), position, hasIt)
			}
		}
		if !slices.Contains(distinct, e.Header.RecordUUID) {
			distinct = append(distinct, e.Header.RecordUUID)
		}
	}
	checkDistinct(t, records.Distinct{Reader: r}, kind, distinct)
}

// checkDistinct checks the answers to original clients.
func checkDistinct(t *testing.T, d records.Distinct, kind string, want []uuid.UUID) {
	ctx := t.Context()
	count, err := d.Count(ctx, kind)
	nodetest.Must(t, err)
	inSpan, err := d.CountIn(ctx, kind, store.TimeSpan{From: 1})
	nodetest.Must(t, err)
	wantSame(t, "distinct counts", []int{int(count), int(inSpan)}, []int{len(want), len(want)})

	latest, _, err := d.Latest(ctx, kind, store.TimeSpan{}, len(want))
	nodetest.Must(t, err)
	wantSame(t, "latest headers", latest, reversed(want))

	for i, header := range want {
		e, err := d.At(ctx, kind, uint64(i))
		nodetest.Must(t, err)
		number, err := d.Number(ctx, kind, header)
		if err != nil || e.Header.RecordUUID != header || number != uint64(i) {
			t.Fatalf("record %d is %v, and %v has the number %d: %v", i, e.Header.RecordUUID, header, number, err)
		}
	}
}
