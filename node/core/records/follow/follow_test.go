package follow

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/handovertest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/base/explain"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
)

func sourceOf(s *store.Store) *Source {
	return &Source{Reader: records.NewReader(s, nil), Live: livecount.New(s, ledger.Origin{}), Chain: handover.NewChain(s.Genesis())}
}

// newSource returns a node that has received the entries, and the evidence of any forks among them.
func newSource(t *testing.T, g *ledger.Genesis, entries ...*ledger.Entry) *Source {
	t.Helper()
	s, _, err := store.Open(t.Context(), storetest.NewMemory(), g, store.Options{})
	nodetest.Must(t, err)
	t.Cleanup(func() { nodetest.Must(t, s.Close()) })
	for a := storetest.NewArrival(s, rand.New(rand.NewPCG(1, 1)), entries); a.Step(t); {
	}
	return sourceOf(s)
}

// follower applies events as an application would.
type follower struct {
	Query
	headers map[string]string // of the records that it believes, by place
	events  []client.EventType
	behind  bool
}

func newFollower(confirmed bool) *follower {
	return &follower{Query: Query{Confirmed: &confirmed, Limit: 3}, headers: map[string]string{}}
}

// step reads one page without waiting.
func (f *follower) step(t *testing.T, s *Source) (more bool, err error) {
	t.Helper()
	_, err = s.Live.Update(t.Context(), ledgertest.Start)
	nodetest.Must(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	page, err := s.Next(ctx, f.Query)
	if err != nil {
		return false, err
	}

	for _, e := range page.Events {
		f.events = append(f.events, e.Type)
		switch e.Type {
		case client.EventRecord:
			if f.headers[e.Ref] != "" {
				t.Errorf("%s comes twice without a retraction", e.Ref)
			}
			f.headers[e.Ref] = e.Header
		case client.EventRetract:
			for seq := range uint64(200) {
				delete(f.headers, fmt.Sprintf("%.12s/%s/%d", e.Network, e.Origin, e.Seq+seq))
			}
		}
	}
	f.Cursor = page.Cursor
	f.behind = page.Behind
	return page.More, nil
}

// catchUp reads all pages, and requires that it ends with an error of this reason, or with none.
func (f *follower) catchUp(t *testing.T, s *Source, reason string) {
	t.Helper()
	var err error
	for more := true; more; {
		more, err = f.step(t, s)
	}
	if (err == nil) != (reason == "") || (err != nil && explain.Error(err).Reason != reason) {
		t.Fatalf("got the error %v, want the reason %q", err, reason)
	}
}

func (f *follower) want(t *testing.T, entries ...*ledger.Entry) {
	t.Helper()
	want := map[string]string{}
	for _, e := range entries {
		h := &e.Header
		want[records.PlaceRef(h.Network, store.Ref{Origin: h.Origin, Seq: h.Seq})] = h.RecordUUID.String()
	}
	if !maps.Equal(f.headers, want) {
		t.Errorf("with confirmed = %v, the follower has\n%v\nwant\n%v", *f.Confirmed, f.headers, want)
	}
}

// Three nodes receive forked logs in different orders, and followers take each page from any of them.
func TestFollowerMissesNothingAcrossNodesAndForks(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	doc := ledgertest.Cosigned(ledgertest.Doc("alice", "bob"))
	doc.Members = ledgertest.Doc("alice", "bob", "mallory", "trudy").Members
	g := ledgertest.Genesis(t, doc)

	var disputed, retracted bool
	for seed := range uint64(12) {
		r := rand.New(rand.NewPCG(seed, 0))
		entries := ledgertest.Forks(t, g, r, 100)
		nodes := []*Source{newSource(t, g), newSource(t, g), newSource(t, g)}
		var arrivals []*storetest.Arrival
		for _, s := range nodes {
			arrivals = append(arrivals, storetest.NewArrival(s.Reader.Store(), r, entries))
		}

		careful, hasty := newFollower(true), newFollower(false)
		for len(arrivals) > 0 {
			if i := r.IntN(len(arrivals)); !arrivals[i].Step(t) {
				arrivals = slices.Delete(arrivals, i, i+1)
			}
			_, err := []*follower{careful, hasty}[r.IntN(2)].step(t, nodes[r.IntN(len(nodes))])
			if err != nil && explain.Error(err).Reason != "cursor-diverged" { // that node lacks the evidence so far
				t.Fatalf("seed %d: %v", seed, err)
			}
		}
		careful.catchUp(t, nodes[0], "")
		hasty.catchUp(t, nodes[1], "")

		var confirmed, undisputed []*ledger.Entry
		for _, e := range entries {
			forked := nodes[0].Reader.Store().Disputed(store.Ref{Origin: e.Header.Origin, Seq: e.Header.Seq})
			if nodes[0].Live.Standing(e.Header.Origin, e.Header.Seq, e.Hash).Confirmed {
				confirmed = append(confirmed, e)
				disputed = disputed || forked
			} else if !forked {
				undisputed = append(undisputed, e)
			}
		}
		careful.want(t, confirmed...)
		hasty.want(t, slices.Concat(confirmed, undisputed)...)
		if slices.Contains(careful.events, client.EventRetract) || !slices.Contains(careful.events, client.EventFork) {
			t.Errorf("seed %d: a follower of confirmed records got %v", seed, careful.events)
		}
		retracted = retracted || slices.Contains(hasty.events, client.EventRetract)
	}
	if !disputed || !retracted {
		t.Errorf("the seeds cover too little: a disputed confirmed entry: %v, a retraction: %v", disputed, retracted)
	}
}

func TestTwoFinalHistoriesStopTheFollower(t *testing.T) {
	t.Parallel()
	for _, doc := range []ledger.GenesisDoc{ledgertest.Doc("alice"), ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol"))} {
		g := ledgertest.Genesis(t, doc)
		history := func(n int, backer string) []*ledger.Entry {
			logs := ledgertest.NewNetwork(t, g)
			logs.PutDraft("alice", ledgertest.Draft(t, g, "note", n))
			if g.Quorum > 0 {
				logs.Put(backer, "alice")
			}
			return logs.Entries
		}
		one, other := history(101, "bob"), history(102, "carol")

		f := newFollower(false)
		f.catchUp(t, newSource(t, g, one...), "")
		f.catchUp(t, newSource(t, g, other...), "cursor-diverged")
		f.catchUp(t, newSource(t, g, slices.Concat(one, other)...), "alarm")
	}
}

func TestChangeOfParties(t *testing.T) {
	t.Parallel()
	doc := ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol"))
	g := ledgertest.Genesis(t, doc)
	old := ledgertest.NewNetwork(t, g)
	early := old.Put("alice")
	unbacked := old.Put("carol")
	terms := handovertest.Terms(t, g, "alice", doc)
	for i, action := range []handover.Action{handover.ActionPropose, handover.ActionApprove, handover.ActionSeal, handover.ActionSeal} {
		signers := []string{"alice", "bob"}
		old.PutDraft(signers[i%2], handovertest.Draft(t, g, signers[i%2], action, terms), signers[1-i%2])
	}
	final := newSource(t, g, old.Entries...).Reader.Store()
	late := old.Put("carol")
	unswitched := newSource(t, g, old.Entries...)

	successor := func(held *store.Store, signers ...string) (*Source, *ledger.Entry) {
		chain := handovertest.Extend(t, handover.NewChain(g), doc, final.Held().Digest, signers...)
		first := ledgertest.NewNetwork(t, chain.Last()).Put("bob")
		s := newSource(t, chain.Last(), first)
		s.Chain = chain
		s.Reader.Link(handovertest.Archive{Links: chain, Final: held})
		return s, first
	}
	switched, fresh := successor(final, "alice", "bob")
	lacking, _ := successor(nil, "alice", "bob")

	careful := newFollower(true)
	careful.catchUp(t, lacking, "earlier-missing")
	careful.catchUp(t, unswitched, "")
	careful.want(t, early)
	careful.catchUp(t, lacking, "earlier-missing")
	careful.catchUp(t, switched, "")
	careful.want(t, early, unbacked)
	careful.catchUp(t, unswitched, "")
	if !careful.behind || careful.events[len(careful.events)-1] != client.EventNetwork {
		t.Errorf("at a node that has not switched, behind = %v after the events %v", careful.behind, careful.events)
	}

	hasty := newFollower(false)
	hasty.catchUp(t, unswitched, "")
	hasty.want(t, early, unbacked, late)
	hasty.catchUp(t, switched, "")
	hasty.want(t, early, unbacked, fresh)

	uncertified, fresh := successor(final)
	f := newFollower(false)
	f.catchUp(t, uncertified, "uncertified-successor")
	f.Cursor = uncertified.Chain.Last().Network().String()
	f.catchUp(t, uncertified, "")
	f.want(t, early, unbacked, fresh)
}

func TestBadCursors(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice"))
	s := newSource(t, g, ledgertest.NewNetwork(t, g).Put("alice"))
	f := newFollower(true)
	f.catchUp(t, s, "")
	good := f.Cursor
	f.catchUp(t, newSource(t, ledgertest.Genesis(t, ledgertest.Doc("bob"))), "bad-cursor")

	bad := []Query{
		{Cursor: good, Kinds: []string{"note"}},
		{Cursor: good, Confirmed: new(false)},
		{Cursor: strings.Repeat("A", MaxCursor+1)},
		{Cursor: strings.Repeat("0", 64)},
	}
	for i := 1; i < len(good); i++ {
		bad = append(bad, Query{Cursor: good[:i]}, Query{Cursor: good[:i] + string(good[i]^1) + good[i+1:]})
	}
	for _, f.Query = range bad {
		f.catchUp(t, s, "bad-cursor")
	}
}

func TestLargestCursorFits(t *testing.T) {
	t.Parallel()
	c := cursor{cursorHeader{Version: cursorVersion}, map[ledger.Origin]position{}}
	for i := range maxLogs {
		o := ledger.Origin{byte(i), byte(i >> 8)}
		c.logs[o] = position{Origin: o, Passed: ledger.MaxSeq}
	}
	if parsed, err := parseCursor(c.String()); err != nil || !maps.Equal(parsed.logs, c.logs) {
		t.Errorf("the cursor does not survive its encoding: %v", err)
	}
}

func TestNextWaitsForASelectedRecord(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := ledgertest.Genesis(t, ledgertest.Doc("alice"))
		s, logs := newSource(t, g), ledgertest.NewNetwork(t, g)
		go func() {
			for n, kind := range []string{"other", "note"} {
				synctest.Wait()
				if _, err := s.Reader.Store().Ingest(context.Background(), logs.PutDraft("alice", ledgertest.Draft(t, g, kind, n))); err != nil {
					t.Error(err)
				}
			}
		}()

		page, err := s.Next(t.Context(), Query{Kinds: []string{"note"}})
		if err != nil || len(page.Events) != 1 || page.Events[0].Seq != 1 {
			t.Errorf("got %+v, %v; want the note", page, err)
		}
	})
}
