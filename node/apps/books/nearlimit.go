package books

import (
	"fmt"

	"pyvnode/ledger/book"
)

// NearLimitGroup holds one month's payments to one recipient that are just below the approval threshold.
// It is an alias, because node/api must not grow.
type NearLimitGroup = struct {
	Refs  []string  `json:"refs"`
	Since book.Date `json:"since"` // the date of the first payment
	Until book.Date `json:"until"` // the date of the last
	Text  string    `json:"text"`
}

// checkNearLimit adds the payments that are just below the approval threshold to a check.
func (v *bookView) checkNearLimit(out *BookCheck) {
	for _, total := range v.NearLimit() {
		out.NearLimit = append(out.NearLimit, v.describeNearLimit(total))
	}

	type key struct {
		recipient, month string
		asset            book.Asset
	}
	positions := map[key]int{}
	units := map[key]int64{}
	for i, paid := range v.NearLimitPayments() {
		t := v.Body(i)
		k := key{t.Recipient, t.Date.Time().Format("2006-01"), paid.Asset}
		if _, ok := positions[k]; !ok {
			positions[k] = len(out.NearLimitGroups)
			out.NearLimitGroups = append(out.NearLimitGroups, NearLimitGroup{Since: t.Date})
		}
		units[k] += paid.Units

		g := &out.NearLimitGroups[positions[k]]
		g.Refs = append(g.Refs, t.Ref)
		g.Since = min(g.Since, t.Date)
		g.Until = max(g.Until, t.Date)
		g.Text = v.describeNearLimit(book.NearLimit{
			Recipient: t.Recipient,
			Payments:  len(g.Refs),
			Amount:    book.Amount{Asset: paid.Asset, Units: units[k]},
		})
	}
}

func (v *bookView) describeNearLimit(n book.NearLimit) string {
	to := "to unnamed recipients"
	if n.Recipient != "" {
		to = fmt.Sprintf("to %q", n.Recipient)
	}
	return fmt.Sprintf("%d payments, %s together, %s", n.Payments, v.money(n.Amount.Asset, n.Amount.Units), to)
}
