package change

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
)

// Warnings returns the warnings for an administrator about the change of parties.
func (p *Party) Warnings(ctx context.Context) []health.Warning {
	all := append(p.chainWarnings(), p.progressWarnings(ctx)...)
	if c := p.o.Chain; !p.genesis.Names(p.own) {
		for i := range c.Links {
			if c.At(i).Names(p.own) && !c.At(i+1).Names(p.own) {
				hint := "the node keeps reading and checking the ledger"
				if p.genesis.Private {
					hint = "the node gets new records only if a party admits it as an observer"
				}
				return append(all, health.Warning{Reason: "party-removed", ToDo: problem.Do(problem.ShowChange),
					Message: fmt.Sprintf("this node's key is no longer a party of the network: %s was removed or got another key", c.At(i).Parties.Of(p.own)),
					Hint:    hint + ". To write again, ask a party for an invitation"})
			}
		}
	}
	return all
}

func (p *Party) chainWarnings() []health.Warning {
	p.mu.Lock()
	defer p.mu.Unlock()
	all := []health.Warning{}
	if p.foreign != nil {
		all = append(all, health.Warning{Reason: "foreign-signature", Grave: true, ToDo: problem.Do(problem.FollowChange),
			Message: fmt.Sprintf("a change of parties was signed with this node's key, but not by this node. The new parties are %s",
				p.foreign.Last().Parties.List(partiesOf(p.foreign.Last()))),
			Hint: "the key may be stolen. Phone the other parties, and follow the change only if it is right"})
	}
	var behind []string
	for id, l := range p.behind {
		if o, err := ledger.ParseOrigin(id.String()); err == nil && l.last.Sub(l.first) > followTime && time.Since(l.last) < behindTime {
			behind = append(behind, p.genesis.Parties.Of(o))
		}
	}
	if slices.Sort(behind); len(behind) > 0 {
		all = append(all, health.Warning{Reason: "left-behind", Message: "still in the network of the earlier parties: " + strings.Join(behind, ", "),
			Hint: "ask them to upgrade pyvnode, and to join this network if their node does not follow by itself", ToDo: problem.Do(problem.JoinNetwork)})
	}
	return all
}

func (p *Party) progressWarnings(ctx context.Context) (all []health.Warning) {
	s, err := p.state(ctx)
	if err != nil || p.o.Gate.ended.Load() {
		return nil
	}
	show, signer := problem.Do(problem.ShowChange), handover.IsSigner(p.genesis, p.own)
	if sealed := p.sealedProposal(s); sealed != nil {
		w := health.Warning{Reason: "changing-parties", Grave: true, ToDo: show,
			Message: "the network is changing its parties, and accepts no records until that is done", Hint: "wait: it usually takes less than a minute"}
		if signer {
			w.Hint = cmp.Or(p.advise(s, sealed).text, w.Hint)
		}
		return []health.Warning{w}
	}
	if !p.genesis.Names(p.own) {
		return nil
	}
	for _, proposal := range p.pending(s) {
		approvers, by := handover.Undisputed(proposal.Approvals), proposal.Terms.Proposer
		if p.frozen(by) {
			continue
		}

		w := health.Warning{
			Reason:  "change-pending",
			Message: "a change of parties is waiting",
			Hint:    "see what it is waiting for",
			ToDo:    show,
		}
		switch {
		case signer && !slices.Contains(approvers, p.own):
			w.Reason = "change-proposed"
			w.Message = p.genesis.Parties.Of(by) + " proposes to change the network's parties"
			w.Hint = "check the proposal by phone, and approve it if you agree"
		case by == p.own && len(approvers) >= s.Quorum:
			w.Reason = "change-waiting"
			w.Message = "your change of parties is approved, but has not begun"
		}
		w.Message += ". The change will cancel every vote and meeting that has not opened by then"
		all = append(all, w)
	}
	return all
}
