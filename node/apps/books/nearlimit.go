package books

import (
	"fmt"

	"pyvnode/ledger/book"
)

// NearLimitGroup holds one month's payments to one recipient that are just below the approval threshold.
// Private recipients count as one.
type NearLimitGroup struct {
	Refs  []string  `json:"refs"`
	Since book.Date `json:"since"` // the date of the first payment
	Until book.Date `json:"until"` // the date of the last
	Text  string    `json:"text"`
}

// checkNearLimit adds the payments that are just below the approval threshold to a check.
func (v *bookView) checkNearLimit(out *BookCheck) {
	for _, total := range v.NearLimit() {
		out.NearLimit = append(out.NearLimit, v.describeNearLimit(total.Payments, total.Amount, describeRecipient(total.Recipient)))
	}

	type key struct {
		recipient, month string
		asset            book.Asset
	}
	positions := map[key]int{}
	units := map[key]int64{}
	for i, paid := range v.NearLimitPayments() {
		t := v.Body(i)
		recipient := describeRecipient(t.Recipient)
		if IsPrivateID(t.Recipient) { // each payment has its own ID, so the ledger cannot tell these payees apart
			recipient = "private recipients"
		}
		k := key{recipient, t.Date.Time().Format("2006-01"), paid.Asset}
		if _, ok := positions[k]; !ok {
			positions[k] = len(out.NearLimitGroups)
			out.NearLimitGroups = append(out.NearLimitGroups, NearLimitGroup{Since: t.Date})
		}
		units[k] += paid.Units

		g := &out.NearLimitGroups[positions[k]]
		g.Refs = append(g.Refs, t.Ref)
		g.Since = min(g.Since, t.Date)
		g.Until = max(g.Until, t.Date)
		g.Text = v.describeNearLimit(len(g.Refs), book.Amount{Asset: paid.Asset, Units: units[k]}, recipient)
	}
}

func (v *bookView) describeNearLimit(payments int, total book.Amount, recipient string) string {
	money := v.money(total.Asset, total.Units)
	if payments == 1 {
		return fmt.Sprintf("1 payment of %s to %s", money, recipient)
	}
	return fmt.Sprintf("%d payments, %s together, to %s", payments, money, recipient)
}

func describeRecipient(name string) string {
	if name == "" {
		return "unnamed recipients"
	}
	return fmt.Sprintf("%q", name)
}
