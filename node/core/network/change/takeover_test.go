package change

import (
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
)

// sealAll has a propose a change, and all running nodes approve and seal it.
func (s *sim) sealAll() {
	id := s.propose("a", addE)
	for _, n := range s.up()[1:] {
		s.approve(Approval{Proposal: id}, n.name)
	}
	s.round()
}

// loseCut makes the proposer sign its cut, and lose its disk before anybody has fetched that. It
// returns the cut's digest.
func (s *sim) loseCut() ledger.Hash {
	a := s.node("a")
	a.turn()
	state, err := a.state(s.t.Context())
	s.must(err)
	signing := state.Signings[0]

	entry, err := a.store.Get(s.t.Context(), store.Ref{Origin: a.own, Seq: signing.Seq})
	s.must(err)
	_, err = s.node("b").store.Ingest(s.t.Context(), entry.Entry)
	s.must(err)
	a.loseDisk()
	return signing.Digest
}

// hideEntryAtProposer gives only a an entry of d, which is offline.
func (s *sim) hideEntryAtProposer() {
	d := s.node("d")
	s.must(d.put(s.note()))
	s.copyLedger(s.node("a").store, d.store)
}

// wantAdvice checks the next step that every running node shows.
func (s *sim) wantAdvice(takeOver, words string) {
	s.t.Helper()
	for _, n := range s.up() {
		status, err := n.Status(s.t.Context())
		s.must(err)
		p := status.Proposals[0]
		if !p.Stalled || p.TakeOver != takeOver || !strings.Contains(p.Next, words) || status.Warnings[0].Hint != p.Next {
			s.t.Errorf("%s suggests %q, and says %q; want %q and %q", n.name, p.TakeOver, p.Next, takeOver, words)
		}
	}
}

// wantNext checks the next step that one node shows.
func (n *simNode) wantNext(words string) {
	t := n.sim.t
	t.Helper()
	status, err := n.Status(t.Context())
	n.sim.must(err)
	if next := status.Proposals[0].Next; !strings.Contains(next, words) {
		t.Errorf("%s says %q, want %q", n.name, next, words)
	}
}

func TestRestoredProposerReproducesItsCut(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*testing.T) (*sim, ledger.Hash){
		"two parties": func(t *testing.T) (*sim, ledger.Hash) {
			s := newSim(t, "a b")
			s.sealAll()
			return s, s.loseCut()
		},
		"the proposer restarts after its wait": func(t *testing.T) (*sim, ledger.Hash) {
			s := newSim(t, "a b")
			s.sealAll()
			digest := s.loseCut()
			s.node("b").turn()
			s.node("b").wantNext("follow its own status")

			s.node("a").turn()
			s.node("a").restored = false
			return s, digest
		},
		"a party seals after the cut": func(t *testing.T) (*sim, ledger.Hash) {
			s := newSim(t, "a b c")
			s.node("c").down = true
			s.sealAll()
			digest := s.loseCut()
			s.node("c").down = false
			s.node("c").turn()
			return s, digest
		},
		"a log is frozen": func(t *testing.T) (*sim, ledger.Hash) {
			s := newSim(t, "a b c")
			s.round()
			s.node("a").turn()
			s.freeze(s.node("c"))
			s.sealAll()
			return s, s.loseCut()
		},
		"the signature has no frontier": func(t *testing.T) (*sim, ledger.Hash) {
			s := newSim(t, "a b")
			s.sealAll()
			a := s.node("a")
			a.sync()
			state, err := a.state(t.Context())
			s.must(err)
			of := state.Proposals[0]
			bare := handover.Record{Action: handover.ActionSign, Proposal: of.ID, Digest: a.store.Held().Digest}
			next, err := of.Terms.Successor(bare.Digest)
			s.must(err)
			s.must(a.write(t.Context(), bare, next.Network()))
			return s, s.loseCut()
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, signed := prepare(t)
			if next := s.complete(); next.Predecessor.Digest != signed {
				t.Error("the successor names another cut than the proposer had signed")
			}
		})
	}
}

func TestTakeoverOnceNobodyServesTheCut(t *testing.T) {
	s := newSim(t, "a b c d f")
	s.node("d").down = true
	s.sealAll()
	s.hideEntryAtProposer()
	lost := s.loseCut()

	b := s.node("b")
	s.wantRefusal("already-signed", b.Finish(t.Context(), Finishing{By: "b", Force: true})) // it has not asked for the cut yet
	s.round()
	s.wantAdvice("b", "no node serves")
	s.wantRefusal("cannot-finish", b.Finish(t.Context(), Finishing{By: "a"}))

	for _, n := range s.up() {
		s.must(n.Finish(t.Context(), Finishing{By: "b"}))
	}
	b.wantNext("must name b to take over too")
	if next := s.complete(); next.Predecessor.Digest == lost {
		t.Error("the successor names the lost cut")
	}
}

func TestTakeoverWithoutQuorumIsRefused(t *testing.T) {
	s := newSim(t, "a b")
	s.sealAll()
	s.node("a").down = true
	s.wantAdvice("", "Ask a to come online")
	s.wantRefusal("cannot-finish", s.node("b").Finish(t.Context(), Finishing{By: "b", Force: true}))

	s.node("a").down = false
	s.complete()
}

func TestSplitSealsNeedUncertifiedSuccessor(t *testing.T) {
	s := newSim(t, "a b c d")
	s.approve(Approval{Proposal: s.propose("a", addE)}, "b", "c")
	s.approve(Approval{Proposal: s.propose("d", Plan{Remove: []string{"a"}}), Force: true}, "b", "c")

	linked := s.linked
	s.linked = func(x, y string) bool { return (x < "c") == (y < "c") }
	s.round()
	s.round()
	s.linked = linked
	s.round()

	s.wantAdvice("", "uncertified successor")
	s.wantRefusal("cannot-finish", s.node("b").Finish(t.Context(), Finishing{By: "b", Force: true}))
}
