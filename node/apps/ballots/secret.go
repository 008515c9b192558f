package ballots

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/problem"
)

// DraftSealed makes a ballot secret: votes are encrypted, and only their homomorphic sum is ever
// decrypted. In JSON it is an object, or true for the defaults.
type DraftSealed struct {
	Trustees  []string `json:"trustees,omitempty"`  // parties, peer IDs, or "this" for this node; default: all cosigners, or the only party
	Threshold int      `json:"threshold,omitempty"` // trustees needed to decrypt; default: the quorum, and more than half
}

// UnmarshalJSON implements [json.Unmarshaler].
func (s *DraftSealed) UnmarshalJSON(text []byte) error {
	if string(text) == "true" {
		return nil
	}
	type plain DraftSealed
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.DisallowUnknownFields()
	return dec.Decode((*plain)(s))
}

// withTrustees fills in a secret draft's default trustees and threshold.
func (d *BallotDraft) withTrustees(rules *ledger.Rules) *BallotDraft {
	if d.Meeting != nil {
		filled := *d
		filled.Meeting = d.Meeting.withTrustees(rules)
		return &filled
	}
	if d.Sealed == nil {
		return d
	}
	named, filled := *d.Sealed, *d
	if filled.Sealed = &named; len(named.Trustees) == 0 {
		trustees := rules.Cosigners
		if OneParty(rules) {
			trustees = rules.Named()
		}
		for _, c := range trustees {
			named.Trustees = append(named.Trustees, c.String())
		}
	}
	if named.Threshold == 0 {
		named.Threshold = len(named.Trustees)/2 + 1
		if len(d.Sealed.Trustees) == 0 {
			named.Threshold = max(named.Threshold, rules.Quorum)
		}
	}
	return &filled
}

// trustees parses the list of trustees. It returns nil for an open ballot.
func (s *DraftSealed) trustees(own ledger.Origin, parties ledger.Parties) (*election.Sealed, error) {
	if s == nil {
		return nil, nil
	}
	if len(s.Trustees) == 0 {
		return nil, fmt.Errorf("a secret ballot takes at least %d trustees, the parties that share its key. Name them: this network has no cosigners",
			sealed.MinTrustees)
	}
	out := &election.Sealed{Threshold: s.Threshold}
	for _, text := range s.Trustees {
		if text == "this" {
			out.Trustees = append(out.Trustees, own)
			continue
		}
		o, err := parties.Parse(text)
		if err != nil {
			return nil, fmt.Errorf("trustee %q is neither a party of this network nor the peer ID of a node", record.Shorten(text))
		}
		out.Trustees = append(out.Trustees, o)
	}
	return out, nil
}

// draftSealed is the inverse of [DraftSealed.trustees].
func draftSealed(s *election.Sealed) *DraftSealed {
	if s == nil {
		return nil
	}
	d := &DraftSealed{Threshold: s.Threshold}
	for _, o := range s.Trustees {
		d.Trustees = append(d.Trustees, o.String())
	}
	return d
}

// SealedStatus is the progress of a secret ballot's trustees.
type SealedStatus struct {
	Threshold int                 `json:"threshold"` // the number of trustees needed to decrypt the tally
	Trustees  []TrusteeStatus     `json:"trustees"`
	Key       ceremony.Stage      `json:"key"`
	Count     ceremony.CountStage `json:"count,omitempty"` // set once there is a tally to decrypt
	// Officers is set if the awaited step needs a decision by officers. Otherwise the nodes take it
	// automatically.
	Officers bool `json:"officers,omitempty"`
	// Election is the hash of the document that votes are encrypted to. It is zero until the key is
	// generated.
	Election ledger.Hash `json:"election,omitzero"`
	// Destroyed is set if this node destroyed its key share after the count.
	Destroyed bool `json:"destroyed,omitempty"`
	// Void is set for an item that is never decrypted, because it was stopped or is invalid.
	Void bool `json:"void,omitempty"`
}

// TrusteeStatus is the progress of one trustee.
type TrusteeStatus struct {
	Origin   ledger.Origin `json:"origin"`
	Own      bool          `json:"own,omitempty"`
	Awaited  bool          `json:"awaited,omitempty"`  // key generation or decryption is waiting for it
	Guilty   bool          `json:"guilty,omitempty"`   // it caused the failure
	Lost     bool          `json:"lost,omitempty"`     // it no longer holds its key share
	Unproved bool          `json:"unproved,omitempty"` // the totals are unproved, and it has published no proof
	Problem  string        `json:"problem,omitempty"`  // why one of its messages was rejected
}

// sealedStatus returns the progress of a ballot's trustees, or nil for an open ballot. r is the
// result to decrypt, as of the close or another entry; it may be nil.
//
// Until there is a sum to decrypt, the status describes key generation, and then decryption. For
// example, all three trustees of a ballot are awaited once its close is confirmed, and none once the
// totals are decrypted. Nobody is awaited while the close is unconfirmed, or for a void item.
func (o *OfficeReader) sealedStatus(ctx context.Context, s *ballotState, r *election.Result) (*SealedStatus, error) {
	if s.Sealed == nil {
		return nil, nil
	}
	key, err := o.tallies.Key(ctx, s.ID)
	if err != nil {
		return nil, err
	}
	st := &SealedStatus{Threshold: s.Sealed.Threshold, Key: key.Stage, Officers: key.Stage == ceremony.AwaitsOffers}
	if key.Stage == ceremony.Made {
		st.Election = key.Election.Hash()
	}

	step := ceremonyStep{key.Waits, key.Guilty, key.Problems}
	if r != nil && r.Domain != (election.Place{}) {
		own, _ := o.secret(s.ID) // addOwn reports damage
		c, err := trustee.CountOf(ctx, o.tallies, r, r.Close != nil && s.worth == Final, own)
		if err != nil {
			return nil, err
		}
		if c != nil {
			step = st.setDecryption(c, r.Close != nil && s.worth == Provisional)
		}
	}

	if err := o.addTrustees(ctx, st, s, key, step); err != nil {
		return nil, err
	}
	if r != nil && r.Sealed != nil {
		for i := range st.Trustees {
			st.Trustees[i].Unproved = slices.Contains(r.Sealed.Unproved, st.Trustees[i].Origin)
		}
	}
	return st, nil
}

// addTrustees adds the progress of each trustee in the current step.
func (o *OfficeReader) addTrustees(ctx context.Context, st *SealedStatus, s *ballotState, key *ceremony.KeyState, step ceremonyStep) error {
	lost, err := o.reportedLost(ctx, s.Definition)
	if err != nil {
		return err
	}
	for i, t := range s.Sealed.Trustees {
		one := step.statusOf(i + 1)
		one.Origin = t
		one.Own = t == s.own
		one.Lost = lost[t]
		if one.Own {
			if err := o.addOwn(s, &one, i+1, key); err != nil {
				return err
			}
		}

		ownShareGone := one.Own && one.Lost && one.Problem == ""
		if ownShareGone && s.shareIsSpent(st.Void) {
			one.Lost = false
			st.Destroyed = true
		}
		st.Trustees = append(st.Trustees, one)
	}
	return nil
}

// ceremonyStep is the current step of key generation or decryption. It names trustees by their
// 1-based numbers.
type ceremonyStep struct {
	waits    []int
	guilty   []int
	problems []ceremony.Problem
}

// statusOf returns the part of a trustee's status that follows from the step.
func (step ceremonyStep) statusOf(number int) TrusteeStatus {
	t := TrusteeStatus{Awaited: slices.Contains(step.waits, number), Guilty: slices.Contains(step.guilty, number)}
	for _, p := range step.problems {
		if p.Trustee == number {
			t.Problem = p.Why.Error()
		}
	}
	return t
}

// setDecryption records the stage of the decryption, and returns its current step.
func (s *SealedStatus) setDecryption(c *trustee.Count, closeUnconfirmed bool) ceremonyStep {
	s.Count = c.Opening.Stage
	s.Void = c.Void
	s.Officers = s.Count == ceremony.AwaitsSum && !c.ByNodes()
	step := ceremonyStep{c.Opening.Waits, c.Opening.Guilty, c.Opening.Problems}

	awaitsCosigners := s.Count == ceremony.AwaitsSum && closeUnconfirmed
	if awaitsCosigners || c.Void {
		s.Officers = false
		step.waits = nil
	}
	return step
}

// shareIsSpent reports whether a trustee's node destroys its key share on purpose, because the closed
// ballot is decrypted or void.
func (s *ballotState) shareIsSpent(void bool) bool {
	return s.closed != nil && (s.closed.Known() || void)
}

// addOwn adds the state that only this trustee knows: whether it still has the secret matching its
// offer.
func (o *OfficeReader) addOwn(s *ballotState, t *TrusteeStatus, number int, key *ceremony.KeyState) error {
	accepted := key.Stage != ceremony.AwaitsOffers || !slices.Contains(key.Waits, number)
	if o.readSecret == nil || !accepted || key.Stage == ceremony.Failed {
		return nil
	}
	secret, err := o.secret(s.ID)
	t.Lost = secret == nil // the file is more recent than this node's own report
	switch {
	case errors.As(err, new(*durable.DamageError)):
		t.Problem = err.Error()
	case err != nil:
		return err
	case secret != nil && len(key.Offers) > 0:
		if err := secret.Fits(s.Ceremony(secret.Network), &key.Offers[number-1]); err != nil {
			t.Problem = err.Error()
		}
	}
	return nil
}

// Awaited returns the trustees that key generation or decryption is waiting for.
func (s *SealedStatus) Awaited() (all []ledger.Origin) {
	for _, t := range s.Trustees {
		if t.Awaited {
			all = append(all, t.Origin)
		}
	}
	return all
}

// Own returns this node's 1-based trustee number, or 0 if it is not a trustee.
func (s *SealedStatus) Own() int {
	return slices.IndexFunc(s.Trustees, func(t TrusteeStatus) bool { return t.Own }) + 1
}

// Over reports whether the trustees' secrets are no longer needed, given the finality of the count.
func (s *SealedStatus) Over(worth Finality) bool {
	decryptedForGood := s.Count == ceremony.Opened && worth != Provisional
	return s.Key == ceremony.Failed || s.Void || decryptedForGood
}

// TrusteeState summarises a trustee's progress.
type TrusteeState string

// The states of a trustee.
const (
	TrusteeAccepts  TrusteeState = "accepts"  // its officer has to accept
	TrusteeAccepted TrusteeState = "accepted" // it is waiting for the other trustees
	TrusteeMakes    TrusteeState = "makes"    // its node has to take part in distributed key generation
	TrusteeHolds    TrusteeState = "holds"    // it holds its key share
	TrusteeDecides  TrusteeState = "decides"  // its officer has to approve the decryption
	TrusteeOpens    TrusteeState = "opens"    // its node has to publish a partial decryption
	TrusteeLost     TrusteeState = "lost"     // its secret is gone
	TrusteeGuilty   TrusteeState = "guilty"   // it caused the failure
)

// StateOf returns a trustee's state.
func (s *SealedStatus) StateOf(t *TrusteeStatus) TrusteeState {
	making := s.Key != ceremony.Made
	switch {
	case t.Guilty:
		return TrusteeGuilty
	case t.Lost && s.Count != ceremony.Opened:
		return TrusteeLost
	case t.Awaited && s.Officers && making:
		return TrusteeAccepts
	case t.Awaited && s.Officers:
		return TrusteeDecides
	case t.Awaited && making:
		return TrusteeMakes
	case t.Awaited:
		return TrusteeOpens
	case making:
		return TrusteeAccepted
	}
	return TrusteeHolds
}

// what returns a format string, taking the trustee's name, that describes the pending action. It is
// empty if there is none.
func (t TrusteeState) what() string {
	return map[TrusteeState]string{
		TrusteeAccepts: "trustee %s, to accept",
		TrusteeMakes:   "the node of trustee %s, to make its part of the key",
		TrusteeDecides: "trustee %s, to decide that the count is opened",
		TrusteeOpens:   "the node of trustee %s, to help open the count",
	}[t]
}

// awaitTrustees adds the trustees that key generation or decryption is waiting for.
func (b *BallotStatus) awaitTrustees(since problem.Moment) {
	if b.Sealed == nil {
		return
	}
	for i := range b.Sealed.Trustees {
		t := &b.Sealed.Trustees[i]
		if what := b.Sealed.StateOf(t).what(); t.Awaited && what != "" {
			b.Awaited = append(b.Awaited, Awaited{What: fmt.Sprintf(what, b.Parties.Of(t.Origin)), From: t.Origin, Since: since})
		}
	}
}

// KeyDoubt returns a warning against registering voters before a secret ballot has its key, because
// the ballot may have to be redefined. It returns "" otherwise.
func (b *BallotStatus) KeyDoubt() string {
	if b.Sealed == nil || b.Sealed.Key == ceremony.Made {
		return ""
	}
	return keyDoubt
}

const keyDoubt = "the key of the ballot is not made yet: if that fails, the ballot has to be defined again, and all cards reprinted"

// warnOfTrustees adds the trustees' problems that need attention.
func (b *BallotStatus) warnOfTrustees(add func(format string, args ...any)) {
	if b.Sealed == nil {
		return
	}
	var guilty []ledger.Origin
	for i := range b.Sealed.Trustees {
		t := &b.Sealed.Trustees[i]
		if t.Guilty {
			guilty = append(guilty, t.Origin)
		}
		if t.Problem != "" {
			add("trustee %s: %s", b.Parties.Of(t.Origin), t.Problem)
		}
	}
	if loss := b.Sealed.loss(b.BallotName); loss != nil {
		add("%s", loss.Message(b.Parties))
	}
	switch {
	case b.Sealed.Key == ceremony.Failed:
		add("the ballot will never have a key, because of %s: define it again, without them if necessary", b.Parties.List(guilty))
	case len(guilty) > 0:
		add("%s opened parts of two counts of the ballot, from which others may learn how single people voted", b.Parties.List(guilty))
	}
	if b.Sealed.Count == ceremony.Stuck {
		add("trustees signed two histories or opened parts of different counts, and too few are left to open one: " +
			"the vote has to be held again")
	}
}

// openSealed plans the opening of a secret ballot. The record names the generated key and has all
// key generation messages in its causal past.
func (o *OfficeReader) openSealed(ctx context.Context, p *recordPlan, s *ballotState, roll election.Open) (*record.Dict, error) {
	key, err := o.tallies.Key(ctx, s.ID)
	if err != nil {
		return nil, err
	}
	switch loss, err := o.shareLoss(ctx, s.ID); {
	case err != nil:
		return nil, err
	case loss != nil && loss.TooFew():
		return nil, problem.Refuse(problem.ClassFailure, "no-key", "restore the key first, or amend the ballot, which gives it a new key",
			"%s", loss.Message(s.parties)).Try(problem.AmendBallot, p.Ballot.Short())
	case loss != nil:
		p.warns("%s", loss.Message(s.parties))
	}
	var last []election.Place
	for i, ready := range key.ReadyIDs {
		refs, err := o.reader.Store().ByContent(ctx, election.KindBallot, ready)
		if err != nil {
			return nil, err
		}
		for _, ref := range refs {
			if ref.Origin != s.Sealed.Trustees[i] {
				continue
			}
			e, err := o.reader.Store().Get(ctx, ref)
			if err != nil {
				return nil, err
			}
			last = append(last, election.Place{Origin: ref.Origin, Seq: ref.Seq, Hash: e.Hash})
		}
	}
	if last, err = o.tallies.Unled(ctx, last); err != nil {
		return nil, err
	}
	if len(last) > ledger.MaxSeen {
		return nil, problem.Refuse(problem.ClassFailure, "early-open", "register the voters, or wait a minute, and open it then",
			"the key was made just now, and this node's log has to name more trustees than one entry can: %d", len(last))
	}
	for _, at := range last {
		p.cites(s.own, at)
	}
	named := &election.OpenKey{Ready: key.ReadyIDs, Election: key.Election.Hash()}
	return named.Payload(s.ID, roll)
}

// refuseWithoutKey returns a refusal until the secret ballot's key has been generated.
func (o *OfficeReader) refuseWithoutKey(ctx context.Context, s *ballotState) error {
	key, err := o.tallies.Key(ctx, s.ID)
	if err == nil && key.Stage != ceremony.Made {
		err = o.refuseKeyless(s, key)
	}
	return err
}

// refuseKeyless explains why key generation is incomplete or has failed.
func (o *OfficeReader) refuseKeyless(s *ballotState, key *ceremony.KeyState) error {
	parties := func(numbers []int) string {
		var all []ledger.Origin
		for _, n := range numbers {
			all = append(all, s.Sealed.Trustees[n-1])
		}
		return o.reader.Genesis().Parties.List(all)
	}
	ballot := nameOf(s.Definition).Short()
	if key.Stage == ceremony.Failed {
		return problem.Refuse(problem.ClassFailure, "no-key", "define the ballot again, without them if necessary", "the ballot will never have a key, because of %s", parties(key.Guilty)).
			Try(problem.ShowBallot, ballot)
	}
	return problem.Refuse(problem.ClassFailure, "no-key", "their officers accept, and their nodes do the rest; see how far they are",
		"the key of the ballot is not made yet: it waits for %s", parties(key.Waits)).Try(problem.ShowBallot, ballot)
}
