package books

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"pyvnode/node/base/problem"
)

// Recounted is a book that was computed afresh from its records. The only totals that a book signs are
// the opening balances after a change of parties, so those are compared.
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

// Recount computes the official books of all networks. A book that was continued appears once.
func Recount(ctx context.Context, b Books, p problem.Progress) ([]Recounted, error) {
	listed, err := b.List(ctx, ListBooks{Earlier: true}, p)
	if err != nil {
		return nil, err
	}

	all := []Recounted{}
	for _, l := range listed {
		if !l.Official {
			continue
		}
		one := Recounted{BookName: l.BookName, Transactions: l.Transactions, Failures: []string{}}
		if err := one.compute(ctx, b, p); err != nil {
			return nil, fmt.Errorf("recount %q: %w", l.Title, err)
		}
		all = append(all, one)
	}
	return all, nil
}

func (r *Recounted) compute(ctx context.Context, b Books, p problem.Progress) error {
	q := BookQuestion{Book: r.ID.String()}
	part, err := b.Balance(ctx, q, p)
	if err != nil {
		return err
	}
	r.Balance = part
	r.Held = part.Held
	if r.Check, err = b.Check(ctx, q, p); err != nil {
		return err
	}

	for part.Forward != nil && part.Forward.Joined {
		r.Agreeing++
		if part, err = b.Balance(ctx, BookQuestion{Book: part.Forward.Book.String(), Unjoined: true}, p); err != nil {
			return err
		}
	}
	switch f := part.Forward; {
	case f == nil:
	case slices.Contains(f.Differences, noEarlierLedger):
		r.Skipped = noEarlierLedger
	case len(f.mismatches()) == 0:
		r.Agreeing++
	default:
		r.Failures = append(r.Failures, "it does not continue the earlier book: "+strings.Join(f.mismatches(), "; "))
	}
	return nil
}
