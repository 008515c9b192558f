package taxclaim

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/base/problem"
)

// standing says how much of a claimed gift still qualifies.
type standing struct {
	gift      *donors.Record // nil if it was cancelled
	units     int64
	fault     string // why none of it does; it completes the phrase "a donor"
	unchecked bool   // its donor is erased, or could be one of several
}

// describe adds the date and the donor to a gift's reference, as far as they are known.
func (s standing) describe(ref string) string {
	switch {
	case s.gift == nil:
		return ref
	case s.gift.Donor.Name == "":
		return fmt.Sprintf("%s (%v)", ref, s.gift.Date)
	}
	return fmt.Sprintf("%s (%s, %v)", ref, s.gift.Donor.Name, s.gift.Date)
}

// standings applies today's facts to all gifts. The time limit and the form of an address matter
// only when a claim is made, so they play no part.
func (b *claimBuilder) standings(gifts []donors.Record) map[giftKey]standing {
	donorFaults := map[*donors.Record]string{} // only for gifts whose donor is known
	for _, donor := range donors.GroupByDonor(gifts) {
		if donor.Unclear {
			continue
		}
		declarations := donor.Declarations()
		for _, g := range donor.Gifts {
			donorFaults[g] = b.declarationFault(declarations, g.Date)
			if b.Scheme.Rules == hmrcRules {
				donorFaults[g] = cmp.Or(donorFaults[g], individualFault(donor.Person.Name))
			}
		}
	}

	all := map[giftKey]standing{}
	for i := range gifts {
		g := &gifts[i]
		donorFault, known := donorFaults[g]
		for _, gift := range g.Amounts {
			now := standing{gift: g, units: gift.KeptUnits(), unchecked: !known}
			if fault := cmp.Or(b.moneyFault(g, &gift), donorFault); fault != "" {
				now = standing{gift: g, fault: fault}
			}
			all[giftKey{gift.Ref, gift.Asset}] = now
		}
	}
	return all
}

// reportOverclaims warns of claimed gifts that no longer qualify. Tax offices take the tax on those as
// an adjustment to the next claim, so recording it settles them.
func (b *claimBuilder) reportOverclaims(gifts []donors.Record) {
	standings := b.standings(gifts)
	var total book.Amount
	var details []string
	unchecked := 0

	for key, claimed := range b.history.gifts {
		if claimed.Units <= 0 || !strings.EqualFold(key.asset.Name(), b.Scheme.Currency) {
			continue
		}
		now := standings[key]
		if now.unchecked {
			unchecked++
		}
		over := claimed.Units - now.units
		if over <= 0 {
			continue
		}

		b.amounts[key] = -over
		total = book.Amount{Asset: key.asset, Units: total.Units + over}
		why := "refunded, cancelled or corrected"
		if now.fault != "" {
			why = "a donor " + now.fault
		}
		details = append(details, fmt.Sprintf("%s %s of gift %s was in claim %d, but no longer qualifies (%s): repay the tax on it",
			key.asset.Text(over), key.asset.Name(), now.describe(key.ref), claimed.Claim, why))
	}

	if total.Units > 0 && b.Scheme.Rules == hmrcRules {
		b.reportOverclaimedTax(total)
	}
	slices.Sort(details)
	b.Cautions = append(b.Cautions, details...)
	if unchecked > 0 {
		b.Cautions = append(b.Cautions, "the declaration for "+problem.Plural(unchecked, "claimed gift", "claimed gifts")+
			" was not checked again, because the donor is erased or shares a name with another")
	}
}

func (b *claimBuilder) reportOverclaimedTax(gifts book.Amount) {
	b.OverclaimedTax = books.BalanceOf(gifts.Asset, giftAidOn(gifts.Units))
	advice := fmt.Sprintf("enter %s %s as the amount previously overclaimed: it is the tax on gifts that no longer qualify",
		b.OverclaimedTax.Balance, gifts.Asset.Name())
	if gifts.Units > b.Total.Units {
		advice += ". That is more than this claim brings in, so ask HMRC how to repay it"
	}
	b.Cautions = append(b.Cautions, advice)
}
