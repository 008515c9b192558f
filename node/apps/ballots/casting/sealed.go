package casting

import (
	"crypto/ed25519"
	"crypto/rand"
	"fmt"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/node/apps/ballots/trustee"
)

// Key is a secret ballot's encryption key, with proof that it belongs to the trustees. Neither the
// registrar nor the node is trusted for this: with a key of their own they could read the vote.
type Key struct {
	Election *sealed.Election
	Ready    []*ledger.Entry // the trustees' confirmations, in trustee order
}

// answer adds the key to an answer.
func (k *Key) answer(a *Answer) {
	if k == nil {
		return
	}
	a.Election = string(k.Election.Document())
	for _, e := range k.Ready {
		a.Ready = append(a.Ready, e.Append(nil))
	}
}

// readKey verifies the encryption key in an answer: it must belong to this ballot and be confirmed
// by every trustee in the definition.
func readKey(a *Answer, b *ballot, checker *ledger.Checker) (*Key, error) {
	e, err := b.definition.Election(checker.Genesis.Network(), []byte(a.Election))
	if err != nil {
		return nil, fmt.Errorf("the encryption key: %w", err)
	}
	trustees := b.definition.Sealed.Trustees
	if len(a.Ready) != len(trustees) {
		return nil, fmt.Errorf("there are %d trustees, but it sent %d confirmations", len(trustees), len(a.Ready))
	}
	k := &Key{Election: e}
	for i, raw := range a.Ready {
		entry, err := readReady(raw, trustees[i], e, checker)
		if err != nil {
			return nil, fmt.Errorf("the confirmation of trustee %v: %w", trustees[i], err)
		}
		k.Ready = append(k.Ready, entry)
	}
	return k, nil
}

// readReady verifies the entry in which a trustee confirms the encryption key.
func readReady(raw []byte, trustee ledger.Origin, e *sealed.Election, checker *ledger.Checker) (*ledger.Entry, error) {
	entry, err := decodeEntry(checker, raw, election.KindBallot)
	if err != nil {
		return nil, err
	}
	ev, err := eventOf(entry)
	if err != nil {
		return nil, err
	}
	says, ok := ev.Trustee.(ceremony.Ready)
	switch {
	case entry.Header.Origin != trustee:
		err = fmt.Errorf("it is in the log of %v", entry.Header.Origin)
	case !ok:
		err = fmt.Errorf("its record confirms no key")
	case ev.Ballot != e.Ballot:
		err = fmt.Errorf("it belongs to ballot %v", ev.Ballot)
	case says.Election != e.Hash():
		err = fmt.Errorf("it confirms another key, or other questions")
	}
	return entry, err
}

// seal encrypts choices into a statement whose number is already set.
func (p *Paper) seal(s *election.Statement, card ed25519.PrivateKey, choices election.Choices) (*sealed.Opening, *Refusal) {
	chosen, err := p.Definition.Plain(choices)
	switch {
	case err != nil:
		return nil, refuse(RefusedBadChoice, "%v", err)
	case p.Key == nil:
		return nil, refuse(RefusedBeforeOpen, "the ballot is not open yet")
	}
	var opening *sealed.Opening
	if s.Sealed, opening, err = p.Key.Election.Encrypt(card, s.N, chosen, rand.Reader); err != nil {
		return nil, refuse(RefusedBadChoice, "%v", err)
	}
	return opening, nil
}

// Risk is a reason why the totals of a secret ballot can reveal a vote. Voters are warned of it.
type Risk string

// The risks.
const (
	RiskWeights   Risk = "weights"    // votes count by weight
	RiskFewVoters Risk = "few-voters" // the roll has fewer than [trustee.LeastVotes] voters
)

// Risks returns what to warn the voter of. An open ballot has no secret to risk.
func (p *Paper) Risks() (risks []Risk) {
	if p.Definition.Sealed == nil {
		return nil
	}
	if p.Definition.Weights {
		risks = append(risks, RiskWeights)
	}
	if p.Open && p.Voters < trustee.LeastVotes {
		risks = append(risks, RiskFewVoters)
	}
	return risks
}

// Tracker returns the code by which a voter finds their encrypted vote, or "" if the statement has
// no such vote.
func (p *Paper) Tracker(s *election.Statement, card election.CardKey) string {
	if s.Sealed == nil || p.Key == nil {
		return ""
	}
	tracker, err := p.Key.Election.Tracker(sealed.Point(card), s.Sealed)
	if err != nil {
		return "" // not a vote for this ballot
	}
	return tracker
}

// refuseForm refuses a plaintext vote in a secret ballot, and an encrypted vote in an open one.
func (b *ballot) refuseForm(s *election.Statement) *Refusal {
	switch secret := b.definition.Sealed != nil; {
	case s.Action != election.ActionCast || secret == (s.Sealed != nil):
		return nil
	case secret:
		return refuse(RefusedForm, "the ballot is secret, and the vote is not encrypted")
	default:
		return refuse(RefusedForm, "votes of this ballot are open, and this one is encrypted")
	}
}
