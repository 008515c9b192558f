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
	"pyvnode/node/ballots/trustee"
	"pyvnode/node/problem"
)

// DraftSealed makes the votes of a ballot secret: they are encrypted, and only their sum is ever opened. As
// JSON it is an object, or true, which leaves all to the defaults.
type DraftSealed struct {
	Trustees  []string `json:"trustees,omitempty"`  // parties, peer IDs, or "this" for this node; all cosigners
	Threshold int      `json:"threshold,omitempty"` // how many of them open the count; the quorum, and more than half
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

// withTrustees returns a draft whose trustees are named, if its votes are secret: unless it says otherwise, all cosigners
// of the network.
func (d *BallotDraft) withTrustees(rules *ledger.Rules) *BallotDraft {
	if d.Sealed == nil {
		return d
	}
	named, filled := *d.Sealed, *d
	if filled.Sealed = &named; len(named.Trustees) == 0 {
		for _, c := range rules.Cosigners {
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

// trustees reads who keeps votes secret; nil if they are not.
func (s *DraftSealed) trustees(own ledger.Origin, parties ledger.Parties) (*election.Sealed, error) {
	if s == nil {
		return nil, nil
	}
	if n := len(s.Trustees); n < sealed.MinTrustees {
		return nil, fmt.Errorf("a secret ballot takes at least %d trustees, parties that keep its key together, and here %s. Unless they are named, they are the cosigners of the network",
			sealed.MinTrustees, map[bool]string{true: "there is one", false: "there are none"}[n == 1])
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

// SealedStatus says how far the trustees of a secret ballot are.
type SealedStatus struct {
	Threshold int                 `json:"threshold"` // how many of them open the count
	Trustees  []TrusteeStatus     `json:"trustees"`
	Key       ceremony.Stage      `json:"key"`
	Count     ceremony.CountStage `json:"count,omitempty"` // once there is something to open
	// Officers says that those who are awaited have to decide something. Otherwise their nodes do it.
	Officers bool `json:"officers,omitempty"`
	// Election is the hash of the document that votes are encrypted to; zero before the key is made.
	Election ledger.Hash `json:"election,omitzero"`
}

// TrusteeStatus says how far a trustee is.
type TrusteeStatus struct {
	Origin  ledger.Origin `json:"origin"`
	Own     bool          `json:"own,omitempty"`
	Awaited bool          `json:"awaited,omitempty"` // the key, or the count, waits for it
	Guilty  bool          `json:"guilty,omitempty"`  // of the failure
	Lost    bool          `json:"lost,omitempty"`    // it no longer holds its key share
	Problem string        `json:"problem,omitempty"` // what it said that does not count, in words
}

// sealedStatus says how far the trustees of a ballot are; nil if its votes are no secret. The result is that of its close, or
// of another past that is to be counted; nil if there is none.
func (o *office) sealedStatus(ctx context.Context, s *ballotState, r *election.Result) (*SealedStatus, error) {
	if s.Sealed == nil {
		return nil, nil
	}
	key, err := o.b.Key(ctx, s.ID)
	if err != nil {
		return nil, err
	}
	st := &SealedStatus{Threshold: s.Sealed.Threshold, Key: key.Stage, Officers: key.Stage == ceremony.AwaitsOffers}
	waits, guilty, problems := key.Waits, key.Guilty, key.Problems
	if key.Stage == ceremony.Made {
		st.Election = key.Election.Hash()
	}
	if r != nil && r.Domain != (election.Place{}) {
		c, err := trustee.CountOf(ctx, o.b, r, r.Close != nil && s.worth == Final)
		if err != nil {
			return nil, err
		}
		if c != nil {
			st.Count, waits, guilty, problems = c.Opening.Stage, c.Opening.Waits, c.Opening.Guilty, c.Opening.Problems
			st.Officers = st.Count == ceremony.AwaitsSum && !c.ByNodes()
			if st.Count == ceremony.AwaitsSum && r.Close != nil && s.worth == Provisional { // for others to confirm the close
				st.Officers, waits = false, nil
			}
		}
	}
	lost, err := o.reportedLost(ctx, s.Definition)
	if err != nil {
		return nil, err
	}
	for i, t := range s.Sealed.Trustees {
		one := TrusteeStatus{Origin: t, Own: t == s.own, Lost: lost[t], Awaited: slices.Contains(waits, i+1), Guilty: slices.Contains(guilty, i+1)}
		for _, p := range problems {
			if p.Trustee == i+1 {
				one.Problem = p.Why.Error()
			}
		}
		if one.Own {
			if err := o.addOwn(s, &one, i+1, key); err != nil {
				return nil, err
			}
		}
		st.Trustees = append(st.Trustees, one)
	}
	return st, nil
}

// addOwn adds what only this node knows of itself as a trustee: whether it has the secret of what it said.
func (o *office) addOwn(s *ballotState, t *TrusteeStatus, number int, key *ceremony.KeyState) error {
	accepted := key.Stage != ceremony.AwaitsOffers || !slices.Contains(key.Waits, number)
	if o.o.Secrets == nil || !accepted || key.Stage == ceremony.Failed {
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

// Awaited returns the trustees for whom the key or the count waits.
func (s *SealedStatus) Awaited() (all []ledger.Origin) {
	for _, t := range s.Trustees {
		if t.Awaited {
			all = append(all, t.Origin)
		}
	}
	return all
}

// Own returns which trustee this node is, from 1; 0 if it is none.
func (s *SealedStatus) Own() int {
	return slices.IndexFunc(s.Trustees, func(t TrusteeStatus) bool { return t.Own }) + 1
}

// Over reports whether nobody needs the trustees' secrets any more, in a ballot whose count is worth that much.
func (s *SealedStatus) Over(worth Finality) bool {
	return s.Key == ceremony.Failed || s.Count == ceremony.Opened && worth != Provisional
}

// TrusteeState says how far a trustee is, in one word.
type TrusteeState string

// How far a trustee is.
const (
	TrusteeAccepts  TrusteeState = "accepts"  // its officer has to accept
	TrusteeAccepted TrusteeState = "accepted" // and waits for others
	TrusteeMakes    TrusteeState = "makes"    // its node has to make its part of the key
	TrusteeHolds    TrusteeState = "holds"    // its part of the key
	TrusteeDecides  TrusteeState = "decides"  // its officer has to decide that the count is opened
	TrusteeOpens    TrusteeState = "opens"    // its node has to help to open the count
	TrusteeLost     TrusteeState = "lost"     // its secret is gone
	TrusteeGuilty   TrusteeState = "guilty"   // of the failure
)

// StateOf says how far a trustee is.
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

// what says in words what a trustee has to do, with a place for its name; empty if nothing.
func (t TrusteeState) what() string {
	return map[TrusteeState]string{
		TrusteeAccepts: "trustee %s, to accept",
		TrusteeMakes:   "the node of trustee %s, to make its part of the key",
		TrusteeDecides: "trustee %s, to decide that the count is opened",
		TrusteeOpens:   "the node of trustee %s, to help open the count",
	}[t]
}

// awaitTrustees adds the trustees for whom the key or the count waits.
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

// KeyDoubt says why voters are registered too early: as long as a secret ballot has no key, it may have to be defined anew.
// It is empty if they are not.
func (b *BallotStatus) KeyDoubt() string {
	if b.Sealed == nil || b.Sealed.Key == ceremony.Made {
		return ""
	}
	return keyDoubt
}

const keyDoubt = "the key of the ballot is not made yet: if that fails, the ballot has to be defined again, and all cards reprinted"

// warnOfTrustees says what people should look at among trustees.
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
		add("the trustees opened parts of different counts, and too few are left for any of them: the vote has to be held again")
	}
}

// openSealed plans the opening of a secret ballot, which names the key that its trustees made. All that they said is
// in its past.
func (o *office) openSealed(ctx context.Context, p *planned, s *ballotState, roll election.Open) (*record.Dict, error) {
	key, err := o.b.Key(ctx, s.ID)
	if err != nil {
		return nil, err
	}
	if loss, err := o.shareLoss(ctx, s.ID); err != nil {
		return nil, err
	} else if loss != nil {
		p.warns("%s", loss.Message(s.parties))
	}
	var last []election.Place
	for i, ready := range key.ReadyIDs {
		refs, err := o.r.Store().ByContent(ctx, election.KindBallot, ready)
		if err != nil {
			return nil, err
		}
		for _, ref := range refs {
			if ref.Origin != s.Sealed.Trustees[i] {
				continue
			}
			e, err := o.r.Store().Get(ctx, ref)
			if err != nil {
				return nil, err
			}
			last = append(last, election.Place{Origin: ref.Origin, Seq: ref.Seq, Hash: e.Hash})
		}
	}
	if last, err = o.b.Unled(ctx, last); err != nil {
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

// refuseWithoutKey refuses what needs the key of a secret ballot, as long as it is not made.
func (o *office) refuseWithoutKey(ctx context.Context, s *ballotState) error {
	key, err := o.b.Key(ctx, s.ID)
	if err == nil && key.Stage != ceremony.Made {
		err = o.refuseKeyless(s, key)
	}
	return err
}

// refuseKeyless says why there is no key yet, or never will be.
func (o *office) refuseKeyless(s *ballotState, key *ceremony.KeyState) error {
	parties := func(numbers []int) string {
		var all []ledger.Origin
		for _, n := range numbers {
			all = append(all, s.Sealed.Trustees[n-1])
		}
		return o.r.Genesis().Parties.List(all)
	}
	ballot := nameOf(s.Definition).Short()
	if key.Stage == ceremony.Failed {
		return problem.Refuse(problem.ClassFailure, "no-key", "define the ballot again, without them if necessary", "the ballot will never have a key, because of %s", parties(key.Guilty)).
			Try(problem.ShowBallot, ballot)
	}
	return problem.Refuse(problem.ClassFailure, "no-key", "their officers accept, and their nodes do the rest; see how far they are",
		"the key of the ballot is not made yet: it waits for %s", parties(key.Waits)).Try(problem.ShowBallot, ballot)
}
