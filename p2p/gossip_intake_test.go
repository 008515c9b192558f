package p2p_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/ledgertest"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
)

// TestOutcome: what becomes of an entry does not depend on whether it comes by gossip or over a
// link.
func TestOutcome(t *testing.T) {
	t.Parallel()
	type outcome struct {
		Came    netstatus.EntryCounts // by the way in question
		Entries uint64
		Parked  int
		Frozen  int
		Signing netstatus.SigningState
	}
	ready := netstatus.SigningReady
	for _, c := range []struct {
		name string
		held func(one, other []*ledger.Entry) []*ledger.Entry // before, over another link
		sent func(one, other, own []*ledger.Entry) *ledger.Entry
		want outcome
	}{
		{"news", none, func(one, _, _ []*ledger.Entry) *ledger.Entry { return one[0] },
			outcome{Came: netstatus.EntryCounts{New: 1}, Entries: 1, Signing: ready}},
		{"held", two, func(one, _, _ []*ledger.Entry) *ledger.Entry { return one[1] },
			outcome{Came: netstatus.EntryCounts{Held: 1}, Entries: 2, Signing: ready}},
		{"beyond the end", two, func(one, _, _ []*ledger.Entry) *ledger.Entry { return one[3] },
			outcome{Entries: 2, Parked: 1, Signing: ready}},
		{"another first entry", two, func(_, other, _ []*ledger.Entry) *ledger.Entry { return other[0] },
			outcome{Frozen: 1, Signing: ready}},
		{"another last entry", two, func(_, other, _ []*ledger.Entry) *ledger.Entry { return other[1] },
			outcome{Entries: 1, Frozen: 1, Signing: ready}},
		{"the next on another branch", two, func(_, other, _ []*ledger.Entry) *ledger.Entry { return other[2] },
			outcome{Entries: 1, Frozen: 1, Signing: ready}},
		{"disputed", func(one, other []*ledger.Entry) []*ledger.Entry { return []*ledger.Entry{one[0], one[1], other[1]} },
			func(one, _, _ []*ledger.Entry) *ledger.Entry { return one[2] },
			outcome{Entries: 1, Frozen: 1, Signing: ready}},
		{"its own, and not here", none, func(_, _, own []*ledger.Entry) *ledger.Entry { return own[2] },
			outcome{Parked: 1, Signing: netstatus.SigningBehind}},
	} {
		for _, way := range []string{"gossip", "link"} {
			t.Run(c.name+" by "+way, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					h, sim := simulated(t, 0)
					history := func(origin string, from int) []*ledger.Entry {
						n := ledgertest.NewNetwork(t, h.genesis)
						for i := range 4 {
							n.PutDraft(origin, ledgertest.Draft(t, h.genesis, "vote", from+i))
						}
						return n.Entries
					}
					one, other, own := history("carol", 0), history("carol", 100), history("alice", 200)
					a := h.simAttacker(t, sim, "mallory")
					_, f := a.open(t, p2p.LinkProtocolID)
					over := func(e *ledger.Entry) {
						must(t, f.Send(p2p.FramePush, e.Append([]byte{1})))
						time.Sleep(time.Second)
					}
					publish := a.gossips(t, "entries")
					for _, e := range c.held(one, other) {
						over(e)
					}
					before := h.victim.Overview().Received
					came := func() netstatus.EntryCounts {
						r := h.victim.Overview().Received
						if way == "gossip" {
							return r.Gossip
						}
						return netstatus.EntryCounts{New: r.Links.New - before.Links.New, Held: r.Links.Held - before.Links.Held}
					}
					if e := c.sent(one, other, own); way == "gossip" {
						publish(p2p.Run(e))
					} else {
						over(e)
					}
					time.Sleep(time.Second)
					synctest.Wait()
					s := h.victim.Overview()
					if got := (outcome{came(), s.Entries, s.Parked, s.Frozen, s.Signing}); got != c.want {
						t.Errorf("it ended as %+v instead of %+v", got, c.want)
					}
				})
			})
		}
	}
}

func none(_, _ []*ledger.Entry) []*ledger.Entry { return nil }

func two(one, _ []*ledger.Entry) []*ledger.Entry { return one[:2] }

// The sender does not serve sync, so the node has only what it took from gossip.
func TestBusyPartyMayExceedTheRateLimit(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	const entries = 200 // 8 MB, well over an origin's burst
	for sender, wantAll := range map[string]bool{"mallory": true, "bob": false} {
		t.Run("sent by "+sender, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h, sim := simulated(t, 0)
				publish := h.simAttacker(t, sim, sender).gossips(t, "entries")
				for i := range entries {
					payload := ledgertest.Texts("text", fmt.Sprint(i, strings.Repeat("x", 40_000)))
					draft, err := livecount.Draft(t.Context(), h.genesis, "note", payload, nil)
					must(t, err)
					publish(p2p.Run(h.mallory.PutDraft("mallory", draft)))
				}
				time.Sleep(time.Minute)

				if got := h.victim.Overview().Entries; (got == entries) != wantAll || got == 0 {
					t.Errorf("the node stored %d of mallory's %d entries", got, entries)
				}
			})
		})
	}
}
