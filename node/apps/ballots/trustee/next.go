package trustee

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
)

// Seen is a node's view of the trustees' progress in a ballot.
type Seen struct {
	Key    *ceremony.KeyState
	Said   *ceremony.Held // all trustee messages
	Counts []Count        // the sums that could be decrypted
}

// Count is an encrypted sum and the progress of its decryption.
type Count struct {
	Sum       ledger.Hash
	Votes     int
	Confirmed bool // the close that defines the sum is confirmed
	Exposure  Exposure
	Opening   *ceremony.CountState

	Void bool // it belongs to an item that was stopped or is invalid, and is never decrypted

	// first is the trustee whose partial decryption the others wait for, or 0. If an item needs all its
	// trustees, the office must not be last: it could learn the result, withhold its share and
	// repeat the vote.
	first int
	sum   *sealed.Sum
	key   *sealed.Key
}

// CountOf returns the encrypted sum of a result. It returns nil unless the ballot is secret and has
// been opened for voting. own is this node's secret, or nil.
func CountOf(ctx context.Context, e *livetally.Elections, r *election.Result, confirmed bool, own *Secret) (*Count, error) {
	if r.Sealed == nil || r.Sealed.Opening == nil {
		return nil, nil
	}
	sum, err := r.Sealed.Sum()
	if err != nil {
		return nil, err
	}
	course, err := e.Course(ctx, r.Definition.ID)
	if err != nil {
		return nil, err
	}
	t := Turnout{
		Item:       r.Definition.Item != nil,
		Weighted:   r.Definition.Weights && !e.WeightsAccepted(r.Definition.ID),
		Votes:      VotesOf(r.Sealed),
		Roll:       len(r.Sealed.Voters),
		PlannedEnd: course.Plan.Closes,
	}
	if r.Closing != nil {
		if t.Closing, err = e.TimeOf(ctx, *r.Closing); err != nil {
			return nil, err
		}
	}
	if r.Close != nil && r.Definition.SoleTrustee() && e.Certainty(*r.Close) == livetally.OnePartysWord {
		confirmed = true // the close is durable, and nobody else could confirm it
	}
	c := &Count{Sum: sum.Hash(), Votes: sum.Votes, Confirmed: confirmed, Exposure: t.Exposure(), Opening: r.Sealed.Opening, sum: sum}
	c.key = r.Sealed.Key.Key
	c.Exposure.Restored = WaitsAfterRestore(r.Definition, own, e.Gaps(r.Definition.ID))
	if t.Item {
		err = c.addItem(ctx, e, r)
	}
	return c, err
}

// WaitsAfterRestore reports whether a sole trustee needs its officer's approval to decrypt, because its
// secret was restored or its data went back to an earlier state during the ballot. A trustee with
// partners learns from them what it has decrypted. own may be nil, and gaps are the ballot's notices
// of restores.
func WaitsAfterRestore(d *election.Definition, own *Secret, gaps map[ledger.Origin]election.Gap) bool {
	if !d.SoleTrustee() {
		return false
	}
	_, rolledBack := gaps[d.Sealed.Trustees[0]]
	return rolledBack || (own != nil && own.Restored)
}

// ByNodes reports whether trustees' nodes name the sum by themselves. Otherwise their officers decide.
func (c *Count) ByNodes() bool { return c.Confirmed && !c.Void && !c.Exposure.Any() }

// Awaits reports whether the sum is agreed, and it is a trustee's turn to publish its partial decryption.
func (c *Count) Awaits(trustee int) bool {
	waits := c.Opening.Waits
	sumAgreed := c.Opening.Stage == ceremony.AwaitsShares && c.Opening.Sum == c.Sum
	anotherGoesFirst := trustee != c.first && slices.Contains(waits, c.first)
	return !c.Void && sumAgreed && slices.Contains(waits, trustee) && !anotherGoesFirst
}

// decrypted reports whether the totals of this sum are public.
func (c *Count) decrypted() bool { return c.Opening.Stage == ceremony.Opened && c.Opening.Sum == c.Sum }

// TakesProof reports whether a trustee may add a proved share to a sum that is already decrypted, which
// exposes any wrong share. named is the sum that it named last. Unproved shares can be forged, so they
// alone are no reason to decrypt a sum.
func (c *Count) TakesProof(named ledger.Hash) bool {
	trustsSum := c.Confirmed || named == c.Sum
	return c.decrypted() && !c.Void && trustsSum
}

// Step is a trustee's next message. Count is set if the message concerns a sum.
type Step struct {
	Action election.Action // empty if nothing is due
	Count  *Count
}

// Next returns the step that a trustee's node takes automatically. It excludes the officer's
// decisions: accepting the role, and decrypting a sum that has an [Exposure] or no confirmed close.
func Next(seen *Seen, secret *Secret) Step {
	key, own := seen.Key, sentMessages{seen.Said.Records, secret.Trustee}
	switch key.Stage {
	case ceremony.AwaitsDeals:
		if slices.Contains(key.Waits, secret.Trustee) && !own.dealt(key.OfferIDs) {
			return Step{Action: election.ActionKeyDeal}
		}
	case ceremony.AwaitsReady:
		if slices.Contains(key.Waits, secret.Trustee) && !own.answered(key.DealIDs) {
			return Step{Action: election.ActionKeyReady}
		}
	case ceremony.Made:
		return own.opens(seen.Counts, secret, secret.Named(seen.Said))
	}
	return Step{}
}

// opens returns the trustee's next step in decryption.
func (own sentMessages) opens(counts []Count, secret *Secret, named ledger.Hash) Step {
	for i := range counts {
		c := &counts[i]
		if (c.Awaits(secret.Trustee) || c.TakesProof(named)) && own.mayGive(c.Sum, secret) {
			return Step{election.ActionCountShare, c}
		}
	}
	for i := range counts {
		c := &counts[i]
		boundToOtherSum := !secret.Sum.IsZero() && secret.Sum != c.Sum
		if !c.ByNodes() || boundToOtherSum {
			continue
		}
		awaitsTrustees := c.Opening.Stage == ceremony.AwaitsSum || c.Opening.Stage == ceremony.AwaitsShares
		if awaitsTrustees && !own.named() {
			return Step{election.ActionCountSum, c}
		}
	}
	return Step{}
}

// sentMessages are the messages in a trustee's own log, valid or not. A response to the same input
// is never repeated: if it was invalid, it would be invalid again.
type sentMessages struct {
	records []ceremony.Record
	trustee int
}

func (own sentMessages) any(is func(says ceremony.Statement) bool) bool {
	return slices.ContainsFunc(own.records, func(at ceremony.Record) bool { return at.Trustee == own.trustee && is(at.Says) })
}

func (own sentMessages) dealt(offers []record.ContentID) bool {
	return own.any(func(says ceremony.Statement) bool {
		d, ok := says.(ceremony.Deal)
		return ok && slices.Equal(d.Offers, offers)
	})
}

func (own sentMessages) answered(deals []record.ContentID) bool {
	return own.any(func(says ceremony.Statement) bool {
		switch says := says.(type) {
		case ceremony.Ready:
			return slices.Equal(says.Deals, deals)
		case ceremony.Complaint:
			return slices.Equal(says.Deals, deals)
		}
		return false
	})
}

// named reports whether the trustee has named any sum.
func (own sentMessages) named() bool {
	return own.any(func(says ceremony.Statement) bool {
		switch says.(type) {
		case ceremony.NamedSum, ceremony.Share:
			return true
		}
		return false
	})
}

// mayGive reports whether the trustee may publish a partial decryption of sum: it must not have
// published a proved one, or one of another sum. An attempt that was interrupted before the write can
// be repeated.
func (own sentMessages) mayGive(sum ledger.Hash, secret *Secret) bool {
	return (secret.Sum.IsZero() || secret.Sum == sum) && !own.any(func(says ceremony.Statement) bool {
		share, ok := says.(ceremony.Share)
		return ok && (share.Sum != sum || (share.Trustee == own.trustee && share.HasProof()))
	})
}

// Gave returns the sum that the trustee has partially decrypted according to its secret or its log,
// or zero.
func (s *Secret) Gave(held *ceremony.Held) ledger.Hash {
	if !s.Sum.IsZero() {
		return s.Sum
	}
	for _, at := range held.Records {
		if share, ok := at.Says.(ceremony.Share); ok && at.Trustee == s.Trustee {
			return share.Sum
		}
	}
	return ledger.Hash{}
}

// Named returns the sum that a trustee named last; zero if it named none.
func (s *Secret) Named(held *ceremony.Held) (sum ledger.Hash) {
	var last uint64
	for _, at := range held.Records {
		if says, ok := at.Says.(ceremony.NamedSum); ok && at.Trustee == s.Trustee && at.Seq >= last {
			sum, last = says.Sum, at.Seq
		}
	}
	return sum
}

// ErrOtherSecret reports that a secret does not match its trustee's offer.
var ErrOtherSecret = errors.New("the secret kept here is not the one from which this trustee's offer was made")

// Offer makes the offer of a trustee.
func (s *Secret) Offer(in *ceremony.Ballot) (ceremony.Offer, error) {
	t, err := sealed.NewTrustee(in.Ceremony, s.Trustee, s.Seed)
	if err != nil {
		return ceremony.Offer{}, err
	}
	o, err := t.Offer(rand.Reader)
	if err != nil {
		return ceremony.Offer{}, err
	}
	return ceremony.Offer{Offer: *o}, nil
}

// Fits returns [ErrOtherSecret] unless an offer was made from the secret.
func (s *Secret) Fits(in *ceremony.Ballot, offered *sealed.Offer) error {
	own, err := s.Offer(in)
	if err == nil && (own.Certificate.Message != offered.Certificate.Message || own.Commit != offered.Commit) {
		err = ErrOtherSecret
	}
	return err
}

// Say builds the message for a step. Before a partial decryption, the sum must be recorded with
// [Secrets.Give].
func (s *Secret) Say(step Step, in *ceremony.Ballot, key *ceremony.KeyState) (ceremony.Statement, error) {
	if step.Action == election.ActionCountSum {
		return ceremony.NamedSum{Sum: step.Count.Sum}, nil
	}
	if err := s.Fits(in, &key.Offers[s.Trustee-1]); err != nil {
		return nil, err
	}
	t, err := sealed.NewTrustee(in.Ceremony, s.Trustee, s.Seed)
	if err != nil {
		return nil, err
	}
	switch step.Action {
	case election.ActionKeyDeal:
		d, err := t.Deal(key.Offers, rand.Reader)
		if err != nil {
			return nil, err
		}
		return ceremony.Deal{Offers: key.OfferIDs, Deal: *d}, nil
	case election.ActionKeyReady:
		part, complaint, err := t.Ready(key.Offers, key.Deals, rand.Reader)
		if err != nil {
			return nil, err
		}
		if complaint != nil {
			return ceremony.Complaint{Deals: key.DealIDs, Complaint: *complaint}, nil
		}
		return ceremony.Ready{Deals: key.DealIDs, Key: *part, Election: key.Election.Hash()}, nil
	case election.ActionCountShare:
		if s.Sum != step.Count.Sum {
			return nil, &OtherSumError{s.Sum, step.Count.Sum}
		}
		share, err := t.Share(key.Offers, key.Deals, step.Count.sum, rand.Reader)
		if err != nil {
			return nil, err
		}
		return ceremony.Share{Sum: step.Count.Sum, Share: *share}, nil
	}
	return nil, errors.New("unknown trustee action " + string(step.Action))
}
