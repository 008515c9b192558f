package ballots

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/recount"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Recounted is a [recount.Ballot] with its warnings and labelled totals.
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
	// Signed means that a signed result, or a signed summary of its meeting, covers Digest.
	Signed bool `json:"-"`
	// Tally is the whole count. It is nil for a meeting, and if the ballot was skipped.
	Tally *Tally `json:"-"`
}

// DescribeRecount adds warnings and labelled totals to recounted ballots. r must read the same ledger.
// verified lists the slow checks that passed in the recount, which are not repeated.
func DescribeRecount(ctx context.Context, r *records.Reader, counted []recount.Ballot, verified []ledger.Hash, p problem.Progress) ([]Recounted, error) {
	offices := map[ledger.Hash]*OfficeReader{r.Genesis().Network(): NewOfficeReader(r, nil)}
	for e := range r.History(ctx) {
		offices[e.Genesis().Network()] = earlierOffice(e)
	}
	for _, o := range offices {
		livetally.TrustProofs(o.tallies, verified)
	}

	all := []Recounted{}
	for _, b := range counted {
		o := offices[b.Network]
		if o == nil {
			return nil, fmt.Errorf("describe %q: the ledger of network %s is not available", b.Title, b.Network.Short())
		}

		one := Recounted{
			BallotName: nameOf(b.Definition),
			Network:    b.Network,
			Phase:      b.Phase,
			Skipped:    b.Skipped,
			Digest:     b.Digest,
			Agreeing:   b.Agreeing,
			Signed:     b.Signed,
			Failures:   append([]string{}, b.Failures...),
			Warnings:   []string{},
			Decryption: b.Decryption,
		}
		switch err := o.describeRecount(ctx, &one, b.SignedAt, p); {
		case err == nil:
		case !isRefusal(err):
			return nil, fmt.Errorf("describe %q: %w", b.Title, err)
		case len(one.Failures) == 0:
			one.Failures = append(one.Failures, "it cannot be counted: "+err.Error())
		}
		all = append(all, one)
	}
	return all, nil
}

// isRefusal reports whether err is about the ledger's content rather than about reading it.
func isRefusal(err error) bool {
	return errors.As(err, new(*problem.RefusedError)) ||
		errors.As(err, new(*election.UnknownBallotError)) ||
		errors.Is(err, election.ErrTwoVerdicts)
}

// describeRecount adds the totals to c, and the warnings of its status, its result and its counts as
// of the given entries.
func (o *OfficeReader) describeRecount(ctx context.Context, c *Recounted, signedAt []ledger.Hash, p problem.Progress) error {
	s, err := o.Status(ctx, BallotQuestion{Ballot: c.ID.String()}, p)
	if err != nil {
		return err
	}
	c.warn(s.Warnings)

	tally := func(at string) (*Tally, error) {
		t, err := o.Tally(ctx, TallyQuestion{BallotQuestion: BallotQuestion{Ballot: c.ID.String(), At: at}}, p)
		if err == nil {
			c.warn(t.Warnings)
			c.warn(t.Beside)
		}
		return t, err
	}

	if !c.IsMeeting && !c.Digest.IsZero() {
		t, err := tally("")
		if err != nil {
			return err
		}
		if t.Digest != c.Digest { // never show totals that the recount did not compute
			return fmt.Errorf("the tally gives the result %s, but the recount gives %s", t.Digest.Beside(c.Digest), c.Digest.Beside(t.Digest))
		}
		c.Tally = t
		c.Totals = totalsOf(t)
		c.Unverified = whyUnverified(t)
	}

	for _, at := range signedAt {
		if _, err := tally(at.String()); err != nil {
			return err
		}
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
