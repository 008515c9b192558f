package books

import (
	"cmp"
	"fmt"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/node/base/text/paper"
)

// Shortfall is a period in which an account or a fund ended each day below zero; see
// [report.Shortfall].
type Shortfall struct {
	Kind  string     `json:"kind"`         // overdrawn, overspent or borrowed
	Of    string     `json:"of,omitempty"` // the account or the restricted fund
	Asset book.Asset `json:"asset"`
	// Amount is the largest amount that was missing on any day.
	Amount string    `json:"amount"`
	Since  book.Date `json:"since"`
	Until  book.Date `json:"until,omitempty"` // empty if it continues
	// Covered reports that an entry which was made afterwards covers the shortfall.
	Covered bool `json:"covered,omitempty"`
	// CoveredBy is the reference of the entry that covers the shortfall.
	CoveredBy string `json:"covered_by,omitempty"`
	// Verified reports that a reconciliation confirms the covering entry, so no warning is needed.
	Verified bool   `json:"verified,omitempty"`
	Text     string `json:"text"`
}

func (v *bookView) shortfalls(found []report.Shortfall) (all []Shortfall) {
	for _, s := range found {
		all = append(all, v.shortfall(s))
	}
	return all
}

func (v *bookView) shortfall(s report.Shortfall) Shortfall {
	out := Shortfall{
		Kind:     s.Kind,
		Of:       v.Label(s.Of),
		Asset:    s.Asset,
		Amount:   s.Asset.Text(s.Units),
		Since:    s.Since,
		Until:    s.Until,
		Covered:  s.Covered,
		Verified: s.Verified,
	}
	if s.Covered && s.CoveredBy >= 0 {
		out.CoveredBy = v.Body(s.CoveredBy).Ref
	}
	out.Text = describeShortfall(v.words, &out)
	return out
}

// shortfallsSince returns the shortfalls that an earlier state of the book did not have.
func (v *bookView) shortfallsSince(earlier *bookView) []Shortfall {
	now := slices.DeleteFunc(v.shortfalls(report.ReviewOf(v.Book).Shortfalls()), func(s Shortfall) bool { return s.Covered })
	if len(now) == 0 {
		return nil
	}

	// Compare only how shortfalls start, so that one which now ends does not count as new.
	start := func(s Shortfall) Shortfall {
		return Shortfall{Kind: s.Kind, Of: s.Of, Asset: s.Asset, Amount: s.Amount, Since: s.Since}
	}
	known := map[Shortfall]bool{}
	for _, s := range earlier.shortfalls(report.ReviewOf(earlier.Book).Shortfalls()) {
		known[start(s)] = true
	}
	return slices.DeleteFunc(now, func(s Shortfall) bool { return known[start(s)] })
}

func describeShortfall(w paper.Words, s *Shortfall) string {
	amount := paper.Money(w, s.Amount, s.Asset.Name())
	verb := "was"
	extent := fmt.Sprintf("by up to %s from %s to %s", amount, w.Day(s.Since), w.Day(s.Until))
	switch s.Until {
	case 0:
		verb = "is"
		extent = fmt.Sprintf("by up to %s, starting on %s", amount, w.Day(s.Since))
	case s.Since:
		extent = fmt.Sprintf("by %s on %s", amount, w.Day(s.Since))
	}

	var text string
	switch s.Kind {
	case report.Overdrawn:
		text = fmt.Sprintf("%s %s overdrawn %s", s.Of, verb, extent)
	case report.Overspent:
		text = fmt.Sprintf("the restricted fund %s %s overspent %s", s.Of, verb, extent)
	default:
		text = "restricted money was borrowed: unrestricted funds fell short " + extent
	}

	cover := "a later entry"
	if s.CoveredBy != "" {
		cover = "entry " + s.CoveredBy
	}
	switch {
	case s.Verified:
		return fmt.Sprintf("%s seemed short %s, until earlier income was entered (%s). The account that received it is reconciled",
			cmp.Or(s.Of, "unrestricted funds"), extent, cover)
	case s.Covered:
		return text + ". This was covered afterwards by " + cover + ", which was dated back to that time"
	}
	return text
}
