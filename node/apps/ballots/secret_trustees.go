package ballots

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// asTrustee returns this node's 1-based trustee number, or a refusal if it is not a trustee.
func (s *ballotState) asTrustee() (number int, err error) {
	if s.Sealed == nil {
		return 0, problem.Refuse(problem.ClassFailure, "not-secret", "", "the ballot is not secret, so it has no trustees")
	}
	if number = s.Trustee(s.own); number == 0 {
		return 0, problem.Refuse(problem.ClassDenied, "not-a-trustee", "do it on the node of a trustee; see who they are",
			"this node, %s, is not a trustee of the ballot", s.parties.Of(s.own)).Try(problem.ShowBallot, nameOf(s.Definition).Short())
	}
	return number, nil
}

// secret returns this node's trustee secret for a ballot, or nil if it has none.
func (o *OfficeReader) secret(ballot record.ContentID) (*trustee.Secret, error) {
	if o.readSecret == nil {
		return nil, nil
	}
	secret, err := o.readSecret(ballot)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return secret, err
}

// noSecret returns the refusal for a trustee that has accepted but no longer has its secret.
func (s *ballotState) noSecret() error {
	return problem.Refuse(problem.ClassFailure, "no-secret", "give it the copy that was saved",
		"this node accepted the role of trustee in the ballot, and does not have its secret any more").Try(problem.RestoreTrustee, nameOf(s.Definition).Short())
}

// accept plans that this node becomes a trustee. Its secret is saved after the request is
// authorised, and before the offer is written.
func (o *Office) accept(ctx context.Context, p *recordPlan, s *ballotState) error {
	number, err := s.asTrustee()
	if err != nil {
		return err
	}
	if err := o.refuseSoleTrustee(s.Definition); err != nil {
		return err
	}
	if s.Item != nil {
		if err := o.refuseItemKey(ctx, s.Definition); err != nil {
			return err
		}
	}
	key, err := o.tallies.Key(ctx, s.ID)
	if err != nil {
		return err
	}
	secret, err := o.secret(s.ID)
	switch {
	case err != nil:
		return err
	case key.Stage == ceremony.Failed:
		return o.refuseKeyless(s, key)
	case key.Stage != ceremony.AwaitsOffers || !slices.Contains(key.Waits, number):
		if secret == nil && o.secrets != nil {
			return s.noSecret()
		}
		return problem.Refuse(problem.ClassFailure, "already", "its node does the rest; see how far the others are", "this node accepted the role of trustee in the ballot already").
			Try(problem.ShowBallot, p.Ballot.Short())
	}
	if secret == nil {
		secret = trustee.New(o.reader.Genesis().Network(), s.ID, number)
		secret.Item = s.Item != nil
		p.admitted = func(ctx context.Context) error {
			if o.secrets == nil {
				return errors.ErrUnsupported
			}
			return o.secrets.Keep(ctx, secret)
		}
	}
	offer, err := secret.Offer(s.Ceremony(secret.Network))
	if err != nil {
		return err
	}
	p.payload, p.Drawn = offer.Payload(s.ID), []string{"cert", "commit"}
	p.cites(s.own, s.at)
	p.warnOfOlderRules(s.Definition)
	if s.SoleTrustee() {
		p.warns(SoleTrusteeWarning)
		return nil
	}
	p.changes("this node is a trustee of the ballot: any %d of its %d trustees together can open the count, and fewer can open nothing", s.Sealed.Threshold, len(s.Sealed.Trustees))
	p.changes("it does the rest by itself: it makes the ballot's key with the others, and opens the count with them after the close")
	p.changes("it keeps a secret for that, and destroys it after the count")
	p.next("see how far the other trustees are", problem.ShowBallot)
	return nil
}

// decideCount plans an officer's approval to decrypt a tally: the one as of the close or, without
// the registrar, as of an entry on which officers agree.
func (o *Office) decideCount(ctx context.Context, p *recordPlan, s *ballotState, a *Act, progress problem.Progress) error {
	if _, err := s.asTrustee(); err != nil {
		return err
	}
	if s.SoleTrustee() && s.closed == nil {
		return problem.Refuse(problem.ClassFailure, "not-closed", "close it first", "the ballot is %s, and a sole trustee decrypts only after the close", s.phase()).
			Try(problem.CloseBallot, p.Ballot.Short())
	}
	if s.closed == nil && a.At == "" {
		beside, err := o.tallies.Beside(ctx, s.ID, nil)
		if err != nil {
			return err
		}
		return problem.Refuse(problem.ClassFailure, "not-closed", o.withoutRegistrar(beside.Results), "the ballot is %s: there is nothing to open yet", s.phase()).
			Try(problem.CountTrusteeAt, p.Ballot.Short(), agreedEntry(beside.Results))
	}
	r, worth, err := o.countAt(ctx, s, a.At, progress)
	if err != nil {
		return err
	}
	if s.SoleTrustee() && r.Close == nil {
		return problem.Refuse(problem.ClassFailure, "early-close", "name no entry", "a sole trustee decrypts only the totals of the close")
	}
	if err := cmp.Or(o.refuseEarlyResult(s, r), refuseWhileVoting(r, a.RegistrarLost), o.refuseVoid(ctx, r)); err != nil {
		return err
	}
	secret, err := o.secret(s.ID)
	if err != nil {
		return err
	}
	c, err := trustee.CountOf(ctx, o.tallies, r, worth == Final, secret)
	if err != nil {
		return err
	}
	if c == nil {
		return problem.Refuse(problem.ClassFailure, "not-open", "", "the ballot was never opened for voting, so there is nothing to count")
	}
	if secret == nil && o.secrets != nil && c.Opening.Stage != ceremony.Opened {
		return s.noSecret()
	}
	decided := r.Domain
	var counted *election.Place // the node cannot derive this entry itself
	if r.Close == nil {
		counted = &decided
	}
	if err := o.refuseSum(ctx, s, c, secret, counted); err != nil {
		return err
	}
	if secret != nil {
		p.written = func(ctx context.Context) error { return o.secrets.Decide(ctx, s.ID, counted) }
	}
	p.payload = livetally.SumPayload(s.ID, c.Sum, counted)
	p.cites(s.own, decided)
	p.warnOfExposure(c.Exposure, c.Votes)
	if s.SoleTrustee() {
		p.changes("this node decrypts the totals of %s, then destroys the key", problem.Plural(c.Votes, "vote", "votes"))
		p.next("see the result", problem.CountBallot)
		return nil
	}
	p.changes("this node is ready to open the count of %s", problem.Plural(c.Votes, "vote", "votes"))
	p.changes("once %d trustees are ready to open the same count, their nodes do so, for good; no second count of the ballot can ever be opened", s.Sealed.Threshold)
	if r.Closing == nil {
		p.warnOfRisk(WrongCount, "voting has not ended: once %d trustees name this count, the totals become public, nodes refuse all further votes, "+
			"and votes after this entry do not count. Go on only if the registrar is lost for good", s.Sealed.Threshold)
	}
	switch {
	case r.Close == nil:
		p.warnOfRisk(WrongCount, "the registrar did not close the ballot: if it still does, with other votes, the count that was opened stands")
	case worth == Provisional:
		p.riskSideEffect(WrongCount, sideEffect{
			reason: "not-final",
			harm:   "the close is not confirmed yet; if another one counts in the end, this is the wrong count, and nobody can open the right one",
			hint:   "wait until it is confirmed, or accept the risk",
		})
	}
	p.next("see whom the count waits for", problem.ShowBallot)
	return nil
}

// refuseWhileVoting refuses to decrypt a past in which voting had not ended. The only exception
// is for a registrar that is lost before it has announced the end.
func refuseWhileVoting(r *election.Result, registrarLost bool) error {
	if r.Closing != nil || r.Opened == nil || registrarLost {
		return nil
	}
	return problem.Refuse(problem.ClassFailure, "early-close", "wait for the close. If the registrar is lost for good, say so: that ends the voting",
		"people can still vote: the end of the ballot was not announced").Try(problem.GiveOption, "registrar-lost")
}

// refuseSum refuses to approve a sum if that is redundant, or if this trustee has partially
// decrypted a different one.
func (o *OfficeReader) refuseSum(ctx context.Context, s *ballotState, c *trustee.Count, secret *trustee.Secret, counted *election.Place) error {
	ballot := nameOf(s.Definition).Short()
	if c.Opening.Stage == ceremony.Opened {
		return problem.Refuse(problem.ClassFailure, "already", "see the result", "the count is open already").Try(problem.CountBallot, ballot)
	}
	said, err := o.tallies.Said(ctx, s.ID)
	if err != nil {
		return err
	}
	if secret == nil {
		secret = &trustee.Secret{Trustee: s.Trustee(s.own)}
	}
	if gave := secret.Gave(said); !gave.IsZero() && gave != c.Sum {
		return otherSum(gave)
	}
	if known := counted == nil || (secret.Counted != nil && *secret.Counted == *counted); known && secret.Named(said) == c.Sum {
		return problem.Refuse(problem.ClassFailure, "already", "see whom the count waits for", "this node said already that it would open this count").Try(problem.ShowBallot, ballot)
	}
	return nil
}

// otherSum returns the refusal for a trustee that has partially decrypted another sum.
func otherSum(gave ledger.Hash) error {
	return problem.Refuse(problem.ClassFailure, "other-sum", "two counts that differ by one vote would show that vote; if too few trustees are left for one count, hold the vote again",
		"this node has opened its part of another count of the ballot, %s, and opens no second one", gave.Short())
}

// mayDecide is a cheap check of whether this node's officer might have a decision to make as a
// trustee.
func (o *OfficeReader) mayDecide(ctx context.Context, b *livetally.Ballot) (bool, error) {
	own, _ := o.reader.Own()
	if b.Standing != livetally.Official || (b.Phase != election.PhaseClosed && b.ItemOf != nil) {
		return false, nil
	}
	def, err := o.tallies.Definition(ctx, b.ID)
	if err == nil && b.IsMeeting {
		return o.owesConsent(def, b.Phase), nil
	}
	if b.Phase != election.PhaseDefined && b.Phase != election.PhaseClosed {
		return false, err
	}
	if err != nil || def.Trustee(own) == 0 {
		return false, err
	}
	if b.Phase == election.PhaseDefined {
		return true, nil
	}
	secret, err := o.secret(b.ID)
	return secret != nil && secret.Sum.IsZero(), err
}

// decides returns the decision pending for this node's officer as a trustee, or "".
func (s *SealedStatus) decides() election.Action {
	if s.Own() == 0 {
		return ""
	}
	switch s.StateOf(&s.Trustees[s.Own()-1]) {
	case TrusteeAccepts:
		return election.ActionKeyOffer
	case TrusteeDecides:
		return election.ActionCountSum
	}
	return ""
}

// checkKey warns against registering voters before key generation is complete, and refuses if it
// has failed.
func (o *OfficeReader) checkKey(ctx context.Context, p *recordPlan, s *ballotState) error {
	if s.Sealed == nil {
		return nil
	}
	key, err := o.tallies.Key(ctx, s.ID)
	switch {
	case err != nil:
		return err
	case key.Stage == ceremony.Failed:
		return o.refuseKeyless(s, key)
	case key.Stage != ceremony.Made:
		p.warns(keyDoubt)
	}
	return nil
}

// ShareElsewhere returns this trustee's partial decryption as the payload of a "ballot" record. The
// payload identifies the trustee, so any party can write it. This lets a trustee contribute even if
// its own log is frozen.
func ShareElsewhere(ctx context.Context, r *records.Reader, secrets *trustee.Secrets, ballot string, p problem.Progress) (*record.Dict, error) {
	o := newOfficeReader(r, ElectionOptions{Secrets: secrets})
	if err := o.countHeld(ctx, p); err != nil {
		return nil, err
	}
	s, err := o.loadState(ctx, ballot, p)
	if err != nil {
		return nil, err
	}
	if _, err := s.asTrustee(); err != nil {
		return nil, err
	}
	secret, err := o.secret(s.ID)
	if err != nil {
		return nil, err
	}
	if secret == nil {
		return nil, s.noSecret()
	}
	result := s.closed
	if result == nil && secret.Counted != nil {
		if result, err = o.tallies.CountAt(ctx, s.ID, *secret.Counted, p.Counting); err != nil {
			return nil, err
		}
	}
	var c *trustee.Count
	if result != nil {
		if c, err = trustee.CountOf(ctx, o.tallies, result, s.worth == Final, secret); err != nil {
			return nil, err
		}
	}
	said, err := o.tallies.Said(ctx, s.ID)
	if err != nil {
		return nil, err
	}
	awaited := c != nil && !c.Void && c.Opening.Stage == ceremony.AwaitsShares && c.Opening.Sum == c.Sum
	proves := c != nil && result.Sealed.Decryption() == election.DecryptionUnproved && c.TakesProof(secret.Named(said))
	if !awaited && !proves {
		return nil, problem.Refuse(problem.ClassFailure, "too-early", "see how far the count is", "no count is waiting for the trustees: it is already open, or too few of them are ready to open it").
			Try(problem.ShowBallot, nameOf(s.Definition).Short())
	}
	if gave := secret.Gave(said); !gave.IsZero() && gave != c.Sum {
		return nil, otherSum(gave)
	}
	if secret, err = secrets.Give(ctx, s.ID, c.Sum); err != nil {
		return nil, err
	}
	key, err := o.tallies.Key(ctx, s.ID)
	if err != nil {
		return nil, err
	}
	says, err := secret.Say(trustee.Step{Action: election.ActionCountShare, Count: c}, s.Ceremony(secret.Network), key)
	if err != nil {
		return nil, err
	}
	return says.Payload(s.ID), nil
}
