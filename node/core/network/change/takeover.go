package change

import (
	"fmt"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/livehandover"
	"pyvnode/node/base/problem"
)

// Each signer signs once, so a signature of a successor that cannot reach the quorum is wasted, and can
// block the change for good. This file decides whom the signers can still follow (R7). The automatic
// steps, takeovers and the status all use it.

// followers returns the signers that have signed the same successor as leader, or still could.
func (p *Party) followers(s *livehandover.State, leader ledger.Origin) []ledger.Origin {
	var signatures map[ledger.Origin]handover.Signature
	if signing, signed := signingOf(s, leader); signed {
		signatures = s.Signatures(signing.Successor)
	} else if !p.canGatherSeals(s) {
		return nil
	}

	signers, _ := handover.Signers(p.genesis)
	return slices.DeleteFunc(slices.Clone(signers), func(o ledger.Origin) bool {
		_, follows := signatures[o]
		return !follows && (s.HasSigned(o) || p.frozen(o))
	})
}

// canLead reports whether the successor of a signer can still get a quorum of signatures.
func (p *Party) canLead(s *livehandover.State, leader ledger.Origin) bool {
	return len(p.followers(s, leader)) >= s.Quorum
}

// canGatherSeals reports whether some proposal has a quorum of seals, or can still get one.
func (p *Party) canGatherSeals(s *livehandover.State) bool {
	signers, _ := handover.Signers(p.genesis)
	unsealed := slices.DeleteFunc(slices.Clone(signers), func(o ledger.Origin) bool { return s.HasSealed(o) || p.frozen(o) })
	return slices.ContainsFunc(s.Proposals, func(of *handover.Proposal) bool {
		return len(handover.Undisputed(of.Seals))+len(unsealed) >= s.Quorum
	})
}

// missingCutOf says why this node lacks the cut that a signer signed. It returns the zero value if the
// node has the cut, or the signer has not signed.
func (p *Party) missingCutOf(s *livehandover.State, signer ledger.Origin) missingCut {
	if signing, signed := signingOf(s, signer); !signed || p.cuts.has(signing.Digest) {
		return missingCut{}
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	return p.missing[signer]
}

// lostCut reports whether a signer has had time to supply the cut that it signed, and nobody serves it.
func (p *Party) lostCut(s *livehandover.State, signer ledger.Origin) bool {
	since := p.missingCutOf(s, signer).unserved
	return !since.IsZero() && time.Since(since) >= p.o.Grace
}

// canFinish reports whether the change completes if all signers follow leader.
func (p *Party) canFinish(s *livehandover.State, leader ledger.Origin) bool {
	return p.present(leader) && p.canLead(s, leader) && !p.lostCut(s, leader)
}

// takeOver records which signer this node follows from now on.
func (p *Party) takeOver(s *livehandover.State, f Finishing) error {
	by, err := findParty(p.genesis, f.By)
	if err != nil {
		return err
	}
	sealed := p.sealedProposal(s)
	if sealed == nil {
		return refuse("not-sealed", "if the proposer is gone, propose the change again", "no change is under way")
	}
	if err := p.checkTakeover(s, p.assembler(sealed), by, f.Force); err != nil {
		return err
	}
	return p.decide(func(d *decisions) { d.Assembler = by })
}

// checkTakeover returns a refusal unless one signer may take over from another.
func (p *Party) checkTakeover(s *livehandover.State, from, by ledger.Origin, force bool) error {
	names := p.genesis.Parties
	if !handover.IsSigner(p.genesis, by) || !p.present(by) {
		return usage("name a cosigner whose node is online", "%s cannot take over", names.Of(by))
	}

	var signed []ledger.Origin
	for _, signing := range firstSignings(s) {
		if p.canFinish(s, signing.Origin) {
			signed = append(signed, signing.Origin)
		}
	}
	// Do not count on the signature of the current assembler if it is absent. A takeover that has to
	// wait for that party gains nothing, and the party may have signed another cut already.
	followers := slices.DeleteFunc(p.followers(s, by), func(o ledger.Origin) bool { return o == from && !p.present(o) })

	switch {
	case slices.Contains(signed, by):
		return nil
	case len(signed) > 0:
		return refuse("already-signed", "a party signs only once, so that one must take over", "%s has already signed", names.Of(signed[0])).
			Try(problem.GiveOption, "by", names.Of(signed[0]))
	case p.lostCut(s, by):
		return refuse("cannot-finish", "see what can still be done", "%s has signed a final ledger that no node serves", names.Of(by)).
			Try(problem.ShowChange)
	case len(followers) < s.Quorum:
		return refuse("cannot-finish", "see what can still be done", "%s could get only %d of the %d signatures that the change needs",
			names.Of(by), len(followers), s.Quorum).Try(problem.ShowChange)
	case by != from && p.canFinish(s, from) && !force:
		return refuse("assembler-present", "wait for it: two parties that finish at once can stall the change",
			"%s is online and should finish the change", names.Of(from)).Try(problem.GiveOption, "force")
	}
	return nil
}

// advice tells the administrators how to complete a change that is under way.
type advice struct {
	text     string // empty if the administrators only need to wait
	takeOver string // the party to name for a takeover, if any
}

// advise returns the next step for a change that is under way.
func (p *Party) advise(s *livehandover.State, of *handover.Proposal) advice {
	assembler := p.assembler(of)
	names := p.genesis.Parties
	if p.canFinish(s, assembler) {
		return advice{text: p.describeDelay(s, of)}
	}

	cause := p.describeStall(s, assembler)
	signers, _ := handover.Signers(p.genesis)
	for _, by := range signers {
		if p.checkTakeover(s, assembler, by, false) == nil {
			return advice{
				text:     fmt.Sprintf("%s. If that does not change, every party that has not signed must name %s to take over", cause, names.Of(by)),
				takeOver: names.Of(by),
			}
		}
	}

	// An offline party may help once it returns: it can sign, or supply a missing cut or missing
	// entries.
	offline := slices.DeleteFunc(slices.Clone(partiesOf(p.genesis)), func(o ledger.Origin) bool { return p.present(o) || p.frozen(o) })
	if len(offline) > 0 && slices.ContainsFunc(signers, func(o ledger.Origin) bool { return p.canLead(s, o) }) {
		return advice{text: fmt.Sprintf("%s, and nobody can take over. %s", cause, p.askToReturn(offline))}
	}

	// Only the signer itself knows why it does not reproduce its cut.
	if assembler != p.own && p.lostCut(s, assembler) && p.canLead(s, assembler) {
		return advice{text: cause + ", and nobody can take over. Ask that party to run a current release, and to follow its own status"}
	}
	return advice{text: cause + ", and nobody can take over. The parties must found an uncertified successor network"}
}

// describeDelay says what keeps an assembler waiting although it can finish, or returns "".
func (p *Party) describeDelay(s *livehandover.State, of *handover.Proposal) string {
	assembler := p.assembler(of)
	if err := p.missingCutOf(s, assembler).err; err != nil {
		return "this node cannot store the final ledger, and keeps trying: " + problem.MessageOf(err)
	}

	followers := p.followers(s, assembler)
	offline := slices.DeleteFunc(slices.Clone(followers), func(o ledger.Origin) bool { return p.present(o) || s.HasSigned(o) })
	if len(followers)-len(offline) < s.Quorum {
		return "too few parties are online to sign. " + p.askToReturn(offline)
	}
	if assembler == of.Terms.Proposer {
		return ""
	}

	if err := p.o.Node.MaySign(); err != nil && !s.HasSigned(p.own) {
		return "this node cannot sign yet: " + problem.MessageOf(err)
	}
	others := slices.DeleteFunc(followers, func(o ledger.Origin) bool { return o == p.own || s.HasSigned(o) || !p.present(o) })
	if len(others) == 0 {
		return ""
	}
	names := p.genesis.Parties
	return fmt.Sprintf("%s must name %s to take over too. A node that refuses may need an upgrade", names.List(others), names.Of(assembler))
}

// describeStall says why an assembler cannot finish.
func (p *Party) describeStall(s *livehandover.State, assembler ledger.Origin) string {
	name := p.genesis.Parties.Of(assembler)
	switch {
	case p.frozen(assembler):
		return name + " has to finish the change, but its log is frozen"
	case !p.canLead(s, assembler):
		return name + " can no longer get enough signatures to finish the change"
	case !p.present(assembler):
		return name + " has to finish the change, but is offline"
	}
	return name + " has signed a final ledger that no node serves"
}

func (p *Party) askToReturn(offline []ledger.Origin) string {
	return fmt.Sprintf("Ask %s to come online, from a backup if necessary", p.genesis.Parties.List(offline))
}
