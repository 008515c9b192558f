package keyindex

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/document"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/handovertest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/core/records"
)

// The keys are in order. Some are prefixes of others.
var stateKeys = []string{"A", "A/1", "A1", "é"}

// randomUpdate returns a record that deletes or changes a key, and that usually replaces some of its records.
func randomUpdate(t *testing.T, g *ledger.Genesis, r *rand.Rand, before []*ledger.Entry) *ledger.Draft {
	key := stateKeys[r.IntN(len(stateKeys))]
	var replaces []record.ContentID
	for _, e := range before[max(0, len(before)-12):] {
		if KeyOf(e.Header.Kind, e.Header.RecordUUID) == NewKey("order", key) && r.IntN(4) > 0 {
			replaces = append(replaces, contentOf(t, e).ID)
		}
	}
	update, err := document.NewUpdate(key, replaces)
	must(t, err)

	publishesKey := r.IntN(5) != 0
	payload, err := document.Payload("order", []byte([]string{"null", "1", "2", "3"}[r.IntN(4)]))
	must(t, err)
	if publishesKey {
		update.AddTo(payload)
	}
	header, err := document.Header("order", key, ledgertest.Start.Add(time.Duration(len(before))*time.Second))
	must(t, err)
	d, err := livecount.DraftAs(t.Context(), g, header, "order", payload, nil, 1)
	must(t, err)
	return d
}

func contentOf(t *testing.T, e *ledger.Entry) document.Content {
	c, err := document.Parse(e.Header.Kind, e.Record)
	must(t, err)
	return c
}

// counts reports whether a filter selects an entry of one of r's ledgers.
func counts(t *testing.T, r, in *records.Reader, e *ledger.Entry, f Filter) bool {
	if e.Header.Kind != "order" || (f.Party != "" && f.Party != e.Header.Origin.String()) {
		return false
	}
	for earlier := range r.History(t.Context()) {
		if earlier.Reader == in && earlier.Certified() {
			return true
		}
	}
	standings, err := in.Standings(t.Context(), []records.Place{records.PlaceOf(e)})
	must(t, err)
	c, err := store.CatalogOf(t.Context(), in.Store())
	must(t, err)
	mayBeConfirmed := in == r && !c.IsDisputed(store.Ref{Origin: e.Header.Origin, Seq: e.Header.Seq})
	return standings[0].State == records.Confirmed || (f.Unconfirmed && mayBeConfirmed)
}

// stateByTheRule applies the documented rule to the whole chain.
func stateByTheRule(t *testing.T, r *records.Reader, f Filter) (rows []string) {
	type version struct {
		party ledger.Origin
		document.Content
	}
	current, published := map[Key][]version{}, map[string]bool{}

	for _, in := range r.Ledgers(t.Context()) {
		c, err := store.CatalogOf(t.Context(), in.Store())
		must(t, err)
		for e, err := range c.Chain(t.Context()) {
			must(t, err)
			if !counts(t, r, in, e, f) {
				continue
			}

			v := version{e.Header.Origin, contentOf(t, e)}
			key := KeyOf(e.Header.Kind, e.Header.RecordUUID)
			isReplaced := func(old version) bool { return old.party == v.party || slices.Contains(v.Replaces(), old.ID.String()) }
			current[key] = append(slices.DeleteFunc(current[key], isReplaced), v)
			published[v.Key()] = true
		}
	}

	for _, key := range stateKeys {
		versions := current[NewKey("order", key)]
		if !published[key] || (len(versions) == 1 && string(versions[0].JSON) == "null") {
			continue
		}
		row := key
		for _, v := range versions {
			row += " " + v.ID.String()[:8]
		}
		rows = append(rows, row)
	}
	return rows
}

// listState returns all keys, which it reads in pages of two.
func listState(t *testing.T, x *Index, f Filter) (rows []string) {
	for q := (StateQuery{Filter: f, Kind: "order", Limit: 2}); ; {
		page, err := x.State(t.Context(), q)
		must(t, err)
		for _, k := range page.Keys {
			row := k.Key
			for _, v := range k.Current {
				row += " " + v.ID.String()[:8]
			}
			rows = append(rows, row)
		}
		if q.After = page.Last; q.After == "" {
			return rows
		}
	}
}

// history is a random chain of networks.
type history struct {
	handovertest.Archive
	entries []*ledger.Entry // of the last network, with partitions and forks
}

// randomHistory returns a network that has no predecessor, or follows a handover, or a lost quorum.
func randomHistory(t *testing.T, r *rand.Rand) *history {
	doc := ledgertest.Cosigned(ledgertest.Doc("alice", "bob"))
	doc.Members = ledgertest.Doc("alice", "bob", "mallory", "carol").Members
	first := ledgertest.Genesis(t, doc)
	doc.Members = ledgertest.Doc("alice", "bob", "mallory", "trudy").Members

	h := new(history)
	old := ledgertest.NewNetwork(t, first)
	if r.IntN(3) == 0 {
		h.Links = handover.NewChain(ledgertest.Genesis(t, doc))
	} else {
		h.Archive = endNetwork(t, r, old, doc)
	}

	g := h.Links.Last()
	h.entries = ledgertest.ForksOf(t, g, r, 80, func(_ string, before []*ledger.Entry) *ledger.Draft {
		return randomUpdate(t, g, r, slices.Concat(old.Entries, before))
	})
	return h
}

// endNetwork fills a network with records, and gives it a successor, which its parties may have signed.
func endNetwork(t *testing.T, r *rand.Rand, old *ledgertest.Network, next ledger.GenesisDoc) handovertest.Archive {
	g := old.Genesis
	parties := []string{"alice", "bob", "mallory", "carol"}
	for range 24 {
		order := r.Perm(len(parties))
		old.PutDraft(parties[order[0]], randomUpdate(t, g, r, old.Entries), parties[order[1]])
	}

	var signers []string
	if r.IntN(2) == 0 {
		signers = parties[:2]
		terms := handovertest.Terms(t, g, "alice", next)
		for i, action := range []handover.Action{handover.ActionPropose, handover.ActionApprove, handover.ActionSeal, handover.ActionSeal} {
			old.PutDraft(signers[i%2], handovertest.Draft(t, g, signers[i%2], action, terms), signers[1-i%2])
		}
	}
	final := openStore(t, g, store.Options{}, old.Entries...)
	return handovertest.Archive{Links: handovertest.Extend(t, handover.NewChain(g), next, final.Held().Digest, signers...), Final: final}
}

// replay delivers a history's entries in a random order to a node with an empty ledger, and calls check now and
// then. data keeps its index.
func (h *history) replay(t *testing.T, r *rand.Rand, data string, check func(indexes ...*Index)) {
	s := openStore(t, h.Links.Last(), store.Options{})
	reader := records.NewReader(s, new(ledgertest.Origin("alice")))
	reader.Link(h.Archive)
	onDisk, inMemory := New(reader, data, slog.New(slog.DiscardHandler)), New(reader, "", slog.New(slog.DiscardHandler))
	defer onDisk.Close()
	defer inMemory.Close()

	for arrival := storetest.NewArrival(s, r, h.entries); arrival.Step(t); {
		if r.IntN(25) == 0 {
			check(onDisk, inMemory)
		}
	}
	check(onDisk, inMemory)
}

func TestStateFollowsTheRule(t *testing.T) {
	t.Parallel()
	filters := []Filter{{}, {Unconfirmed: true}, {Party: ledgertest.Origin("mallory").String()}}
	isConflict := func(row string) bool { return strings.Count(row, " ") > 1 }

	hasConflict := false
	for seed := range ledgertest.Number(t, "PYVNODE_HISTORIES", 10) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			rowsByDigest := map[ledger.Hash][]string{}
			check := func(indexes ...*Index) {
				reader := indexes[0].Reader()
				for _, f := range filters {
					want := stateByTheRule(t, reader, f)
					for i, x := range indexes {
						if got := listState(t, x, f); !slices.Equal(got, want) {
							t.Fatalf("index %d with %+v: got %q, want %q", i, f, got, want)
						}
					}
				}

				rows, digest := listState(t, indexes[0], Filter{}), reader.Store().Held().Digest
				if before, ok := rowsByDigest[digest]; ok && !slices.Equal(rows, before) {
					t.Fatalf("one digest has the rows %q and %q", before, rows)
				}
				rowsByDigest[digest] = rows
				hasConflict = hasConflict || slices.ContainsFunc(rows, isConflict)
			}

			r := rand.New(rand.NewPCG(uint64(seed), 165))
			h, data := randomHistory(t, r), t.TempDir()
			h.replay(t, r, data, check)
			h.replay(t, r, data, check) // As after a restore, the index is ahead of the ledger.
		})
	}
	if !hasConflict {
		t.Error("no history has a confirmed conflict")
	}
}

func TestHistoryOfALongKeyIsPaged(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	checkIndexed(t, openIndex(t, openStore(t, g, store.Options{}, fill(t, g, 0, 300)...), t.TempDir()))
}
