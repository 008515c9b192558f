package ballots

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Recounted is a ballot or a meeting that was counted afresh and compared with its signed results.
type Recounted struct {
	BallotName
	Network ledger.Hash    `json:"network"`
	Phase   election.Phase `json:"status"`
	// Skipped says why there is no result to compare. It is empty if there is one.
	Skipped  string      `json:"skipped,omitempty"`
	Digest   ledger.Hash `json:"digest,omitzero"` // of the result document, or of a meeting's summary
	Agreeing int         `json:"agreeing"`        // signed results and summaries that match the recount
	Failures []string    `json:"failures"`
	Warnings []string    `json:"warnings"` // those of its status and tally
	// Decryption says whether the totals of a secret ballot are proved, unproved or contradicted.
	Decryption election.Decryption `json:"decryption,omitempty"`
	Totals     []QuestionTotals    `json:"totals,omitempty"`
	// Unverified says why the totals were taken on trust. It is empty if they were computed or proved.
	Unverified string `json:"unverified,omitempty"`
	// Tally is the whole count. It is nil for a meeting, and if the ballot was skipped.
	Tally *Tally `json:"-"`
}

// Recount counts the official ballots and meetings of all networks, oldest first. It uses nothing
// that a node has cached.
func Recount(ctx context.Context, r *records.Reader, p problem.Progress) ([]Recounted, error) {
	offices := []*Office{NewElections(r, ElectionOptions{})}
	for e := range records.History(ctx, r) {
		offices = append(offices, earlierOffice(e))
	}

	all := []Recounted{}
	for _, o := range slices.Backward(offices) {
		if err := o.countHeld(ctx, p); err != nil {
			return nil, err
		}
		held, err := o.tallies.Ballots(ctx)
		if err != nil {
			return nil, err
		}

		for _, b := range held {
			if b.Standing != livetally.Official || b.Newest != b.ID {
				continue
			}
			one := Recounted{
				BallotName: BallotName{ID: b.ID, Title: b.Title},
				Network:    o.reader.Genesis().Network(),
				Failures:   []string{},
				Warnings:   []string{},
			}
			if err := o.recount(ctx, &one, p); isRefusal(err) {
				one.Failures = append(one.Failures, "it cannot be counted: "+err.Error())
			} else if err != nil {
				return nil, fmt.Errorf("recount %q: %w", b.Title, err)
			}
			all = append(all, one)
		}
	}
	return all, nil
}

// isRefusal reports whether err is about the ledger's content rather than about reading it.
func isRefusal(err error) bool {
	return errors.As(err, new(*problem.RefusedError)) || errors.As(err, new(*election.UnknownBallotError))
}

func (o *Office) recount(ctx context.Context, c *Recounted, p problem.Progress) error {
	id := c.ID.String()
	s, err := o.Status(ctx, BallotQuestion{Ballot: id}, p)
	if err != nil {
		return err
	}
	c.BallotName = s.BallotName
	c.Phase = s.Phase
	c.warn(s.Warnings)
	c.Decryption = s.Decryption

	tally := func(at string) (ledger.Hash, error) {
		t, err := o.Tally(ctx, TallyQuestion{BallotQuestion: BallotQuestion{Ballot: id, At: at}}, p)
		if err != nil {
			return ledger.Hash{}, err
		}
		c.warn(t.Warnings)
		c.warn(t.Beside)
		if c.Decryption == "" || t.Decryption == election.DecryptionContradicted {
			c.Decryption = t.Decryption
		}
		if at == "" {
			c.Tally = t
			c.Totals = totalsOf(t)
			c.Unverified = whyUnverified(t)
		}
		return t.Digest, nil
	}
	summary := func(at string) (ledger.Hash, error) {
		made, err := o.Summary(ctx, BallotQuestion{Ballot: id, At: at}, p)
		if err != nil {
			return ledger.Hash{}, err
		}
		return made.Digest, nil
	}

	switch {
	case s.unopenedItem():
		c.Skipped = "this version of the item was not put to the vote"
	case s.Item.Void() && s.uncounted():
		c.Skipped = s.Item.Warning()
	case s.Phase != election.PhaseClosed:
		c.Skipped = "it is not closed"
	case s.IsMeeting:
		c.Digest, err = summary("")
	case s.Sealed != nil && s.Sealed.Hides():
		c.Skipped = "its totals are not decrypted"
	default:
		c.Digest, err = tally("")
	}
	if err != nil {
		return err
	}

	for _, stated := range s.Results {
		if stated.Counts && stated.Agrees {
			c.Agreeing++
		} else if stated.Counts {
			err = errors.Join(err, c.compare(s.Parties.Of(stated.Origin), "result", stated.Of, stated.Digest, tally))
		}
	}
	for _, signed := range o.tallies.Certifications(c.ID) {
		err = errors.Join(err, c.compare(s.Parties.Of(signed.Entry.Origin), "summary", signed.At, signed.Digest, summary))
	}
	if c.Decryption == election.DecryptionContradicted {
		c.Failures = append(c.Failures, "the trustees' proofs contradict its totals")
	}
	return err
}

// compare checks the digest that a party signed against a count as of the entry that the party named.
func (c *Recounted) compare(party, document string, at, signed ledger.Hash, count func(at string) (ledger.Hash, error)) error {
	digest, err := count(at.String())
	switch {
	case isRefusal(err):
		c.Failures = append(c.Failures, fmt.Sprintf("%s signed a %s that cannot be recounted: %v", party, document, err))
	case err != nil:
		return err
	case digest != signed:
		c.Failures = append(c.Failures, fmt.Sprintf("%s signed the %s %s, but the recount gives %s",
			party, document, signed.Beside(digest), digest.Beside(signed)))
	default:
		c.Agreeing++
	}
	return nil
}

func (c *Recounted) warn(warnings []string) {
	for _, text := range warnings {
		if !slices.Contains(c.Warnings, text) {
			c.Warnings = append(c.Warnings, text)
		}
	}
}
