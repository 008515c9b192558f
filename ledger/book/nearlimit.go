package book

import "iter"

// NearLimitPayments yields the number and outflow of each payment that is above 90% of an approval
// threshold, but not above the threshold. They may be the parts of a payment that was split to evade
// approval.
func (v *Book) NearLimitPayments() iter.Seq2[int, Amount] {
	return func(yield func(int, Amount) bool) {
		for i := range v.journal {
			p := &v.journal[i]
			if p.reversed || p.Type != Payment {
				continue
			}
			for _, most := range v.def.Above {
				units := unitsOf(v.effect(p.Transaction).out, most.Asset)
				isNear := most.Units-most.Units/10 < units && units <= most.Units
				if isNear && !yield(i, Amount{most.Asset, units}) {
					return
				}
			}
		}
	}
}

// NearLimit totals the payments to one recipient that were just below the approval threshold.
type NearLimit struct {
	Recipient string
	Payments  int
	Amount    Amount
}

// NearLimit totals the [Book.NearLimitPayments] by recipient.
func (v *Book) NearLimit() (all []NearLimit) {
	type key struct {
		recipient string
		asset     Asset
	}
	positions := map[key]int{}
	for i, paid := range v.NearLimitPayments() {
		k := key{v.journal[i].Recipient, paid.Asset}
		if _, ok := positions[k]; !ok {
			positions[k] = len(all)
			all = append(all, NearLimit{Recipient: k.recipient, Amount: Amount{Asset: k.asset}})
		}
		total := &all[positions[k]]
		total.Payments++
		total.Amount.Units += paid.Units
	}
	return all
}
