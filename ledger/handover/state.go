package handover

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// Entry is a handover record at its position in a log.
type Entry struct {
	*Record
	ledger.Citation
	Disputed bool
}

// AppendEntry appends e if it is a well-formed handover record.
func AppendEntry(entries []Entry, e *ledger.Entry, disputed bool) []Entry {
	if e.Header.Kind != Kind {
		return entries
	}
	parsed, err := record.Parse(e.Record)
	if err != nil {
		return entries
	}
	decoded, err := Decode(parsed.Payload())
	if err != nil {
		return entries
	}
	return append(entries, Entry{Record: decoded, Citation: e.Citation(), Disputed: disputed})
}

// InPast reports whether entry x is in the causal past of entry of.
type InPast func(x, of Entry) (bool, error)

// State is the progress of a network's handover according to one ledger. It is immutable.
type State struct {
	Genesis   *ledger.Genesis
	Quorum    int
	Proposals []*Proposal // oldest first
	// Signings lists the successors that signers have signed, oldest first.
	Signings []Signing

	sealed map[ledger.Origin]bool
	signed map[ledger.Origin]bool
}

// Proposal is a proposed handover.
type Proposal struct {
	ID       ledger.Hash
	Terms    *Terms
	Proposed *ledger.Genesis // the successor, with the placeholder
	// Approvals and Seals have at most one undisputed entry of each signer, besides disputed ones.
	// The first approval is the proposal itself.
	Approvals, Seals []Entry

	withdrawals []Entry
}

// Signing is a signer's signature of a successor.
type Signing struct {
	Entry
	Of        *Proposal
	Successor *ledger.Genesis
}

// NewState evaluates the handover records of a ledger. It ignores repetitions, and records that are
// not in a signer's log or lack that signer's signature.
func NewState(g *ledger.Genesis, entries []Entry) *State {
	s := &State{Genesis: g, sealed: map[ledger.Origin]bool{}, signed: map[ledger.Origin]bool{}}
	_, s.Quorum = Signers(g)
	entries = slices.DeleteFunc(slices.Clone(entries), func(e Entry) bool {
		return !IsSigner(g, e.Origin) || (e.Action != ActionSign && !e.Sig.Verify(e.Origin, g.Network(), e.Action, e.Proposal))
	})
	slices.SortFunc(entries, func(a, b Entry) int { return cmp.Or(cmp.Compare(a.Height, b.Height), a.Hash.Compare(b.Hash)) })
	for _, e := range entries {
		if e.Action == ActionPropose && s.Proposal(e.Proposal) == nil {
			s.addProposal(e)
		}
	}
	for _, e := range entries {
		if e.Action == ActionSeal {
			s.sealed[e.Origin] = true
		}
		if p := s.Proposal(e.Proposal); p != nil {
			s.add(p, e)
		}
	}
	return s
}

func (s *State) addProposal(e Entry) {
	t, err := ParseTerms(s.Genesis, e.Terms)
	if err != nil || t.Proposer != e.Origin {
		return
	}
	if proposed, err := t.Successor(Placeholder); err == nil {
		s.Proposals = append(s.Proposals, &Proposal{ID: e.Proposal, Terms: t, Proposed: proposed, Approvals: []Entry{e}})
	}
}

func (s *State) add(p *Proposal, e Entry) {
	switch e.Action {
	case ActionApprove:
		p.Approvals = appendOnce(p.Approvals, e)
	case ActionSeal:
		p.Seals = appendOnce(p.Seals, e)
	case ActionWithdraw:
		if e.Origin == p.Terms.Proposer {
			p.withdrawals = appendOnce(p.withdrawals, e)
		}
	case ActionSign:
		next, err := p.Terms.Successor(e.Digest)
		if err == nil && e.Sig.Verify(e.Origin, s.Genesis.Network(), ActionSign, next.Network()) {
			s.Signings, s.signed[e.Origin] = append(s.Signings, Signing{e, p, next}), true
		}
	}
}

// appendOnce appends e unless it repeats an undisputed entry. Disputed entries may be on different
// branches, so none stands for another.
func appendOnce(all []Entry, e Entry) []Entry {
	if slices.ContainsFunc(all, func(had Entry) bool { return had.Origin == e.Origin && !had.Disputed }) {
		return all
	}
	return append(all, e)
}

// Proposal returns the proposal with an ID, or nil.
func (s *State) Proposal(id ledger.Hash) *Proposal {
	if i := slices.IndexFunc(s.Proposals, func(p *Proposal) bool { return p.ID == id }); i >= 0 {
		return s.Proposals[i]
	}
	return nil
}

// HasSealed reports whether a signer has sealed any proposal, after which it must stay silent.
func (s *State) HasSealed(o ledger.Origin) bool { return s.sealed[o] }

// HasSigned reports whether a signer has signed any successor, after which it must sign no other.
func (s *State) HasSigned(o ledger.Origin) bool { return s.signed[o] }

// Withdrawn reports whether the proposer has withdrawn the proposal.
func (p *Proposal) Withdrawn() bool { return len(p.withdrawals) > 0 }

// Undisputed returns the signers of the undisputed entries.
func Undisputed(entries []Entry) (signers []ledger.Origin) {
	for _, e := range entries {
		if !e.Disputed {
			signers = append(signers, e.Origin)
		}
	}
	return signers
}

// PendingApproval returns a proposal that o has approved and that is not withdrawn, or nil.
func (s *State) PendingApproval(o ledger.Origin) *Proposal {
	for _, p := range slices.Backward(s.Proposals) {
		if !p.Withdrawn() && slices.Contains(Undisputed(p.Approvals), o) {
			return p
		}
	}
	return nil
}

// JustifiedSeal returns an undisputed, justified seal, or nil. A seal is justified if it is or
// follows the proposer's seal, whose past holds a quorum of approvals, disputed or not, and no
// withdrawal.
func (s *State) JustifiedSeal(inPast InPast) (*Entry, error) {
	for _, p := range s.Proposals {
		for _, first := range p.Seals {
			if first.Origin != p.Terms.Proposer {
				continue
			}
			approvers, err := signersInPast(p.Approvals, first, inPast)
			if err != nil {
				return nil, err
			}
			withdrawn, err := signersInPast(p.withdrawals, first, inPast)
			if err != nil {
				return nil, err
			}
			if approvers < s.Quorum || withdrawn > 0 {
				continue
			}
			if seal, err := p.undisputedSealFrom(first, inPast); seal != nil || err != nil {
				return seal, err
			}
		}
	}
	return nil, nil
}

// undisputedSealFrom returns an undisputed seal that is or follows first, or nil.
func (p *Proposal) undisputedSealFrom(first Entry, inPast InPast) (*Entry, error) {
	if !first.Disputed {
		return &first, nil
	}
	for _, seal := range p.Seals {
		if seal.Disputed {
			continue
		}
		if follows, err := inPast(first, seal); err != nil {
			return nil, err
		} else if follows {
			return &seal, nil
		}
	}
	return nil, nil
}

// signersInPast counts the signers that have one of the entries in the past of another.
func signersInPast(entries []Entry, of Entry, inPast InPast) (int, error) {
	signers := map[ledger.Origin]bool{}
	for _, e := range entries {
		ok, err := inPast(e, of)
		if err != nil {
			return 0, err
		}
		if ok {
			signers[e.Origin] = true
		}
	}
	return len(signers), nil
}

// Signatures returns the signatures of a successor.
func (s *State) Signatures(next *ledger.Genesis) map[ledger.Origin]Signature {
	all := map[ledger.Origin]Signature{}
	for _, signing := range s.Signings {
		if signing.Successor.Network() == next.Network() {
			all[signing.Origin] = signing.Sig
		}
	}
	return all
}

// TermsInForce returns the terms under which next succeeds the network. s must be the state of the
// cut that next names. It is an error unless the cut holds a quorum of undisputed seals of a
// proposal of next.
func (s *State) TermsInForce(next *ledger.Genesis) (*Terms, error) {
	err := errors.New("the cut holds no proposal of this successor")
	if next.Predecessor == nil {
		return nil, err
	}
	for _, p := range s.Proposals {
		if g, bad := p.Terms.Successor(next.Predecessor.Digest); bad != nil || g.Network() != next.Network() {
			continue
		}
		seals := len(Undisputed(p.Seals))
		if seals >= s.Quorum {
			return p.Terms, nil
		}
		err = fmt.Errorf("the cut holds %d undisputed seals, but %d are required", seals, s.Quorum)
	}
	return nil, err
}
