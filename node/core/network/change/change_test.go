package change

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/handovertest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/core/health"
	"pyvnode/p2p/netstatus"
)

var addE = Plan{Add: []string{"e"}}

func TestChanges(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, signers, approvers string
		plan                     Plan
		want                     string // the keys of the successor's members
		cosigners, quorum        int
	}{
		{"grow from one", "a", "", addE, "a e", 2, 2},
		{"add", "a b c", "b", addE, "a b c e", 4, 3},
		{"remove", "a b c d", "b c", Plan{Remove: []string{"d"}}, "a b c", 3, 2},
		{"shrink to one", "a b", "b", Plan{Remove: []string{"a"}}, "b", 0, 0},
		{"rotate", "a b c", "b", Plan{Replace: []string{"a", "b"}}, "a' b' c", 3, 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newSim(t, c.signers)
			s.round()
			s.approve(Approval{Proposal: s.propose("a", c.plan)}, strings.Fields(c.approvers)...)
			next := s.complete()
			var want []ledger.Origin
			for name := range strings.FieldsSeq(c.want) {
				want = append(want, ledgertest.Origin(name))
			}
			if !slices.Equal(next.Members, want) || len(next.Cosigners) != c.cosigners || next.Quorum != c.quorum {
				t.Errorf("the successor has %s, and a quorum of %d of %d", next.Parties.List(next.Members), next.Quorum, len(next.Cosigners))
			}
			if changes := ruleChanges(s.genesis, next); len(changes) > 0 {
				t.Errorf("rules changed: %q", changes)
			}
		})
	}
}

// TestPartyLost stops or freezes the proposer, or another party, after each of its steps.
func TestPartyLost(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	for _, lost := range []string{"a", "b"} {
		for _, frozen := range []bool{false, true} {
			for turns := 0; turns < 10; turns += ledgertest.SeedStride {
				if turns%4 > 2 && lost == "b" { // the last turn of a round changes nothing for it
					continue
				}
				t.Run(fmt.Sprintf("%s frozen=%t after %d turns", lost, frozen, turns), func(t *testing.T) {
					s := newSim(t, "a b c d")
					s.round()
					s.approve(Approval{Proposal: s.propose("a", addE)}, "b", "c", "d")
					for i := range turns {
						s.nodes[i%4].turn()
					}
					if s.node(lost).down = true; frozen {
						s.freeze(s.node(lost))
					}
					if !s.run() {
						if lost != "a" {
							t.Fatal("the handover needs help although the proposer is present")
						}
						s.rescue()
					}
					s.complete()
				})
			}
		}
	}
}

// rescue acts as the administrators do when the proposer a is gone.
func (s *sim) rescue() {
	status, err := s.node("b").Status(s.t.Context())
	s.must(err)
	if status.State == Active {
		s.approve(Approval{Proposal: s.propose("b", Plan{Remove: []string{"a"}, Force: true}), Force: true}, "c", "d")
		return
	}
	if !status.Proposals[0].Stalled {
		s.t.Error("the status does not report the stall")
	}
	by := "d"
	if signed := slices.DeleteFunc(status.Proposals[0].SignedBy, func(name string) bool { return name == "a" }); len(signed) > 0 {
		by = signed[0]
	}
	for _, n := range s.up() {
		s.must(n.Finish(s.t.Context(), Finishing{By: by}))
	}
}

func TestTakeoverMustNameSigner(t *testing.T) {
	s := newSim(t, "a b c d")
	ctx, c := t.Context(), s.node("c")
	s.approve(Approval{Proposal: s.propose("a", addE)}, "b", "c")
	s.wantRefusal("not-sealed", c.Finish(ctx, Finishing{By: "c"}))
	s.round()
	s.wantRefusal("assembler-present", c.Finish(ctx, Finishing{By: "c"}))
	s.node("a").turn()
	s.node("b").turn()
	s.freeze(s.node("a"))
	s.spread()
	s.wantRefusal("already-signed", c.Finish(ctx, Finishing{By: "c"}))
	s.rescue()
	s.complete()
}

func TestSignersConnectedThroughReader(t *testing.T) {
	s := newSim(t, "a b c", "reader")
	s.linked = func(a, b string) bool { return a == "reader" || b == "reader" }
	s.approve(Approval{Proposal: s.propose("a", addE)}, "b")
	s.complete()
}

func TestRivalsAndWithdrawal(t *testing.T) {
	s := newSim(t, "a b c d")
	ctx, linked := t.Context(), s.linked
	s.linked = func(_, _ string) bool { return false }
	first, second := s.propose("a", addE), s.propose("b", Plan{Remove: []string{"a"}})
	s.linked = linked
	s.spread()
	s.approve(Approval{Proposal: first}, "c")
	s.approve(Approval{Proposal: second}, "d")
	_, err := s.node("c").Approve(ctx, Approval{Proposal: second})
	s.wantRefusal("proposal-pending", err)
	_, err = s.node("c").Withdraw(ctx)
	s.wantRefusal("not-found", err)
	s.wantActive()

	_, err = s.node("a").Withdraw(ctx)
	s.must(err)
	s.spread()
	_, err = s.node("d").Approve(ctx, Approval{Proposal: first, Force: true})
	s.wantRefusal("withdrawn", err)
	s.approve(Approval{Proposal: second}, "c")
	s.node("b").turn()
	_, err = s.node("b").Withdraw(ctx)
	s.wantRefusal("sealed", err)
	if next := s.complete(); next.Names(ledgertest.Origin("a")) {
		t.Error("the withdrawn proposal won")
	}
}

// byzantineProposal has a propose and some others approve, and then takes a out of the turns.
func (s *sim) byzantineProposal(approvers ...string) *handover.Proposal {
	s.approve(Approval{Proposal: s.propose("a", addE)}, approvers...)
	state, err := s.node("a").state(s.t.Context())
	s.must(err)
	s.node("a").down = true
	return state.Proposals[0]
}

// tell copies a's ledger to other nodes.
func (s *sim) tell(to ...string) {
	for _, name := range to {
		s.copyLedger(s.node(name).store, s.node("a").store)
	}
}

func TestUnjustifiedSealIsIgnored(t *testing.T) {
	t.Parallel()
	for name, misbehave := range map[string]func(*sim){
		"too few approvals": func(s *sim) {
			s.node("a").act(handover.ActionSeal, s.byzantineProposal("b").Terms, ledger.Hash{})
		},
		"approvals not in its past": func(s *sim) {
			p := s.byzantineProposal("b")
			s.node("a").act(handover.ActionSeal, p.Terms, ledger.Hash{})
			s.approve(Approval{Proposal: p.ID.String()}, "c")
		},
		"withdrawn": func(s *sim) {
			p := s.byzantineProposal("b", "c")
			s.node("a").act(handover.ActionWithdraw, p.Terms, ledger.Hash{})
			s.node("a").act(handover.ActionSeal, p.Terms, ledger.Hash{})
		},
		"another signer's sig": func(s *sim) {
			p := s.byzantineProposal("b", "c")
			s.node("a").forge(handovertest.Record(s.t, s.genesis, "b", handover.ActionSeal, p.Terms, ledger.Hash{}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSim(t, "a b c d")
			misbehave(s)
			s.tell("b")
			s.wantActive()
		})
	}
}

// plant makes a Byzantine node sign and serve its ledger as the cut, without checking it.
func (n *simNode) plant(p *handover.Proposal) ledger.Hash {
	s, digest := n.sim, n.store.Held().Digest
	s.must(store.CreateDir(s.t.Context(), CutDir(n.dir, digest), s.genesis))
	cut, _, err := store.OpenDir(s.t.Context(), CutDir(n.dir, digest), store.DirOptions{Frugal: true})
	s.must(err)
	s.copyLedger(cut.Store, n.store)
	s.must(cut.Close())
	n.act(handover.ActionSign, p.Terms, digest)
	return digest
}

func TestInvalidCutIsNotSigned(t *testing.T) {
	t.Parallel()
	for _, disputed := range []bool{false, true} {
		t.Run(fmt.Sprint("disputed=", disputed), func(t *testing.T) {
			s := newSim(t, "a b c d")
			a, b, p := s.node("a"), s.node("b"), s.byzantineProposal("b", "c")
			a.down = false
			a.turn()
			b.turn()
			if disputed {
				s.node("c").turn()
				s.node("d").turn() // so that c's seal stays in the ledger
				s.freeze(s.node("c"))
				s.copyLedger(a.store, s.node("c").store)
			}
			s.copyLedger(a.store, b.store)
			digest := a.plant(p)
			b.turn()
			b.turn()
			if state, _ := b.state(t.Context()); len(state.Signings) != 1 || b.cuts.has(digest) {
				t.Errorf("b holds %d signatures, or has stored the cut", len(state.Signings))
			}
		})
	}
}

// TestProposerEquivocates has the proposer sign two valid cuts, and show each to other signers.
func TestProposerEquivocates(t *testing.T) {
	s := newSim(t, "a b c d")
	a, p := s.node("a"), s.byzantineProposal("b", "c")
	a.down = false
	s.round()
	a.sync()
	first := a.plant(p)
	s.linked = func(x, y string) bool { return x+y == "ba" }
	s.node("b").turn()
	second := a.plant(p)
	s.linked = func(_, _ string) bool { return true }
	s.tell("b", "c", "d")
	for range 3 {
		for _, n := range s.nodes[1:] {
			n.turn()
		}
	}
	a.down = true
	if next := s.complete(); first == second || next.Predecessor.Digest != first {
		t.Error("the signers did not keep to the first cut")
	}
}

// TestOnlyAssemblerIsFollowed has a signer copy the proposal, in order to sign a cut of its own.
func TestOnlyAssemblerIsFollowed(t *testing.T) {
	s := newSim(t, "a b c d")
	p := s.byzantineProposal("b", "c")
	b, d := s.node("b"), s.node("d")
	s.node("a").down = false
	s.round()
	copied := *p.Terms
	copied.Proposer = d.own
	d.act(handover.ActionPropose, &copied, ledger.Hash{})
	digest := d.plant(&handover.Proposal{Terms: &copied})
	var file bytes.Buffer
	s.must(d.ExportCut(t.Context(), digest, &file))
	_, err := b.cuts.add(t.Context(), &file, p, digest)
	s.must(err)
	b.turn()
	if state, _ := b.state(t.Context()); state.HasSigned(b.own) {
		t.Error("b signed the cut of a signer that is not the assembler")
	}
	d.down = true
	s.complete()
}

func TestBallotsAndLooseEnds(t *testing.T) {
	s := newSim(t, "a b c")
	ctx, a := t.Context(), s.node("a")
	s.ballots, s.loose = map[string]string{"b": "Board", "c": "Abandoned"}, []string{"no certificate"}
	s.approve(Approval{Proposal: s.propose("a", Plan{Remove: []string{"c"}})}, "b")
	status, err := a.Status(ctx)
	s.must(err)
	if p := status.Proposals[0]; len(p.Waiting) != 1 || !strings.Contains(p.Waiting[0], "Board") || !slices.Equal(p.LooseEnds, s.loose) {
		t.Errorf("waiting for %q, with the loose ends %q", p.Waiting, p.LooseEnds)
	}
	s.wantActive()
	delete(s.ballots, "b")
	s.wantActive()
	s.must(a.Finish(ctx, Finishing{}))
	s.node("b").down, s.node("c").down = true, true
	s.wantActive()
	s.node("b").down = false
	s.complete()
}

// TestWritesDuringSealing checks that each write either precedes the seal and is in the cut, or is
// refused with a retryable error.
func TestWritesDuringSealing(t *testing.T) {
	s := newSim(t, "a")
	a := s.node("a")
	s.propose("a", addE)
	started, accepted := make(chan struct{}), make(chan uint64)
	go func() {
		for n := uint64(0); ; n++ {
			err := a.put(s.note())
			if n == 0 {
				close(started)
			}
			if err != nil {
				if refused, ok := errors.AsType[*netstatus.NotReadyError](err); !ok || refused.State != netstatus.SigningSealed {
					t.Error(err)
				}
				accepted <- n
				return
			}
		}
	}()
	<-started
	err := a.step(t.Context())
	want := <-accepted
	s.must(err)
	s.must(a.cuts.read(t.Context(), s.complete().Predecessor.Digest, func(cut *store.Store) error {
		if got := cut.Count("note"); got != want {
			t.Errorf("%d records were accepted, and the cut holds %d", want, got)
		}
		return nil
	}))
}

func hasWarning(n *simNode, reason string) bool {
	return slices.ContainsFunc(n.Warnings(n.sim.t.Context()), func(w health.Warning) bool { return w.Reason == reason })
}

// TestForgottenSignature wipes a node after it has signed. It never signs again, and follows its own
// signature only if it was restored or its administrator agrees.
func TestForgottenSignature(t *testing.T) {
	t.Parallel()
	for _, restored := range []bool{false, true} {
		t.Run(fmt.Sprint("restored=", restored), func(t *testing.T) {
			s := newSim(t, "a b")
			a, b := s.node("a"), s.node("b")
			s.approve(Approval{Proposal: s.propose("a", addE)}, "b")
			s.round()
			s.round()
			a.turn()
			s.must(os.RemoveAll(b.dir))
			s.must(os.Mkdir(b.dir, 0o700))
			b.disk, b.restored = storetest.NewMemory(), restored
			b.turn()
			if hasWarning(b, "foreign-signature") == restored || (b.storedChain() != nil) != restored {
				t.Fatalf("the warnings are %v", b.Warnings(t.Context()))
			}
			if !restored {
				s.must(b.Finish(t.Context(), Finishing{Follow: true}))
			}
			s.complete()
		})
	}
}

func TestAdopt(t *testing.T) {
	s := newSim(t, "a b c")
	c, first, doc := s.node("c"), handover.NewChain(s.genesis), ledgertest.Cosigned(ledgertest.Doc("a", "b"))
	s.must(c.Adopt(handovertest.Extend(t, first, doc, ledger.Hash{1}, "a")))
	if c.storedChain() != nil {
		t.Fatal("the node follows an uncertified link")
	}
	two := handovertest.Extend(t, handovertest.Extend(t, first, doc, ledger.Hash{2}, "a", "b"), doc, ledger.Hash{3}, "a", "b")
	s.must(c.Adopt(handovertest.Extend(t, two, doc, ledger.Hash{4})))
	s.must(c.Adopt(handovertest.Extend(t, first, doc, ledger.Hash{5}, "a", "b")))
	saved, err := health.ReadContradictions(c.o.Data, s.genesis)
	s.must(err)
	if !bytes.Equal(c.storedChain().Bytes(), two.Bytes()) || len(saved) != 1 || !saved[0].Grave() {
		t.Errorf("the chain has %d links, and the evidence is %v", len(c.storedChain().Links), saved)
	}
	if c.put(s.note()) == nil {
		t.Error("the node writes in a network that has ended")
	}
}

func TestApproversSeeChangedRules(t *testing.T) {
	s := newSim(t, "a b c")
	doc := s.genesis.GenesisDoc
	doc.PrivateKinds, doc.Strength = []string{"book"}, 3
	terms := handovertest.Terms(t, s.genesis, "a", doc)
	s.node("a").act(handover.ActionPropose, terms, ledger.Hash{})
	s.spread()
	status, err := s.node("b").Status(t.Context())
	s.must(err)
	if rules := strings.Join(status.Proposals[0].Rules, "\n"); !strings.Contains(rules, `to ["book"]`) || !strings.Contains(rules, "strength changes from 0 to 3") {
		t.Errorf("the approver sees %q", rules)
	}
}
