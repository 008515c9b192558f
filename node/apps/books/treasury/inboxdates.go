package treasury

import (
	"context"
	"fmt"
	"slices"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/model"
)

// DateChange offers to give an entry the date on which it cleared, in an earlier year.
type DateChange struct {
	ID string `json:"group"` // for [Decisions.Accept]
	books.MisdatedEntry
}

func dateChanges(c *books.BookCheck) (all []DateChange) {
	for _, e := range c.Misdated {
		all = append(all, DateChange{model.ShortHash(fmt.Sprint(e))[:8], e})
	}
	return all
}

func (in *Inbox) isDateChange(id string) bool {
	return slices.ContainsFunc(in.Dates, func(c DateChange) bool { return c.ID == id })
}

// acceptDates amends the date of each entry whose [DateChange] is accepted in d.
func (t *Treasury) acceptDates(ctx context.Context, d *Decisions, inbox *Inbox, out *Decided) error {
	for _, c := range inbox.Dates {
		if !slices.Contains(d.Accept, c.ID) {
			continue
		}
		amendment := &books.NewCorrection{Ref: c.Ref, Date: c.Cleared.String()}
		proposed, err := t.correct(ctx, inbox.BookName, books.BookAct{Correct: amendment})
		if err != nil {
			return fmt.Errorf("amending the date of entry %s: %w", c.Ref, err)
		}
		if !proposed {
			continue
		}

		out.Warnings = append(out.Warnings,
			"the new date of entry "+c.Ref+" needs an approval, and is proposed. Accept it again once it is approved")
		if err := t.Disclose(ctx, d.BookQuestion, nil); err != nil {
			return err
		}
	}
	return nil
}
