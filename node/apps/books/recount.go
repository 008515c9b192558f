package books

import (
	"context"
	"fmt"

	"pyvnode/ledger/recount"
	"pyvnode/node/base/problem"
)

// Recounted is a [recount.Book] with its findings.
type Recounted struct {
	BookName
	Transactions int          `json:"transactions"`
	Held         []HeldAmount `json:"held"`
	Agreeing     int          `json:"agreeing"`          // openings that match the earlier book
	Skipped      string       `json:"skipped,omitempty"` // why an opening was not compared
	Failures     []string     `json:"failures"`
	Check        *BookCheck   `json:"check"`
	Balance      *BookBalance `json:"-"`
}

// DescribeRecount adds the findings of "book check" to recounted books. b must read the same ledger.
func DescribeRecount(ctx context.Context, b Books, counted []recount.Book, p problem.Progress) (all []Recounted, err error) {
	all = []Recounted{}
	for _, c := range counted {
		one := Recounted{
			BookName:     BookName{ID: c.ID, Title: c.Title, Writer: c.Writer},
			Transactions: c.Transactions,
			Held:         heldOf(c.Held),
			Agreeing:     c.Agreeing,
			Skipped:      c.Skipped,
			Failures:     append([]string{}, c.Failures...),
		}

		q := BookQuestion{Book: c.ID.String()}
		if one.Balance, err = b.Balance(ctx, q, p); err != nil {
			return nil, fmt.Errorf("list the balances of %q: %w", c.Title, err)
		}
		if one.Check, err = b.Check(ctx, q, p); err != nil {
			return nil, fmt.Errorf("check %q: %w", c.Title, err)
		}
		all = append(all, one)
	}
	return all, nil
}
