package treasury

import (
	"testing"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
)

func TestMatchRefund(t *testing.T) {
	t.Parallel()
	var (
		refund = bank.Line{Who: "Ann Lee", Units: -500, Kind: bank.KindRefund}
		withID = bank.Line{Who: "Ann Lee", Units: -500, Kind: bank.KindRefund, Related: "ch_1"}
		worded = bank.Line{Who: "Ann Lee", Units: -500} // only a word in its text suggests a refund

		found    = wantedDecision{answer: AsRefund, settles: "gift", by: ByMatch}
		notFound = wantedDecision{answer: AsRefund, why: "that it gives back was not found"}
	)
	assumed := func(warning string) wantedDecision {
		return wantedDecision{answer: AsRefund, settles: "gift", by: ByMatch, warning: warning}
	}
	giveID := func(e *entry, id string) { e.id = newTestLine("", bank.Line{ID: id}).providerID() }
	addGift := func(c *classifier) *entry {
		e := newTestEntry("older", "Ann Lee", 500, 20)
		c.originals.all = append([]*entry{e}, c.originals.all...)
		return e
	}
	split := []entryPart{{"gift", "General", 200}, {"gift+2", "Zakat", 300}}

	// The book has a gift of 500 from Ann Lee, from ten days before the line.
	for name, test := range map[string]struct {
		account  string
		line     bank.Line
		setUp    func(c *classifier, l *line, gift *entry)
		want     wantedDecision
		refunded int64 // the gift's refunded amount afterwards
	}{
		"the name and the amount identify the gift": {line: refund, want: found, refunded: 500},
		"the provider's ID identifies the gift under any name": {
			line: withID, want: found, refunded: 500,
			setUp: func(_ *classifier, _ *line, gift *entry) {
				giveID(gift, "ch_1")
				gift.details.Who = "Ben Ito"
			},
		},
		"gifts with one ID, donor and fund are interchangeable": {
			line: withID, want: wantedDecision{answer: AsRefund, settles: "older", by: ByMatch},
			setUp: func(c *classifier, _ *line, gift *entry) {
				giveID(gift, "ch_1")
				giveID(addGift(c), "ch_1")
			},
		},
		"gifts with one ID in two funds are not interchangeable": {
			line: withID, want: wantedDecision{answer: AsRefund, settles: "older", by: ByMatch, warning: "several entries"},
			setUp: func(c *classifier, _ *line, gift *entry) {
				giveID(gift, "ch_1")
				giveID(addGift(c), "ch_1")
				gift.fund = "Zakat"
			},
		},
		"a gift with another ID needs a person": {
			line:  withID,
			setUp: func(_ *classifier, _ *line, gift *entry) { giveID(gift, "ch_2") },
			want:  wantedDecision{answer: AsRefund, settles: "gift", by: ByMatch, doubt: DoubtSettles, why: "unknown ID"},
		},
		"the latest of several gifts is assumed": {
			line: refund, want: assumed("several entries"), refunded: 500,
			setUp: func(c *classifier, _ *line, _ *entry) { addGift(c) },
		},
		"a provider's partial refund of the only gift is certain": {
			line: refund, want: found, refunded: 500,
			setUp: func(_ *classifier, _ *line, gift *entry) { gift.units = 900 },
		},
		"a partial refund by its wording is assumed": {
			line: worded, want: assumed("only its name and a word"), refunded: 500,
			setUp: func(_ *classifier, _ *line, gift *entry) { gift.units = 900 },
		},
		"an old gift may be a coincidence": {
			line: worded, want: assumed("only its name and a word"), refunded: 500,
			setUp: func(_ *classifier, _ *line, gift *entry) { gift.date = lineDay.AddDays(-refundDays - 1) },
		},
		"a rejected match is not made again by name": {
			line: refund, want: notFound,
			setUp: func(_ *classifier, l *line, _ *entry) { l.Distinct = true },
		},
		"a gift is not refunded beyond its amount": {
			line: refund, want: notFound, refunded: 1,
			setUp: func(_ *classifier, _ *line, gift *entry) { gift.refunded = 1 },
		},
		"a much later gift is not refunded": {
			line: refund, want: notFound,
			setUp: func(_ *classifier, _ *line, gift *entry) { gift.date = lineDay.AddDays(bankfeed.DaysApart + 1) },
		},
		"a gift to a retired fund is not refunded": {
			line: refund, want: notFound,
			setUp: func(_ *classifier, _ *line, gift *entry) { gift.fund = "Roof" },
		},
		"a card has no refunds": {account: "Card", line: refund, want: notFound},
		"money in without a payment may be income": {
			line: bank.Line{Who: "Ann Lee", Units: 500, Kind: bank.KindRefund},
			want: wantedDecision{answer: "income, " + refundsAccount, why: "no matching payment"},
		},
		"a running total is not refunded twice": {
			line: refund, want: wantedDecision{why: "running total"}, refunded: 100,
			setUp: func(_ *classifier, l *line, gift *entry) {
				gift.from = newTestLine("same row", bank.Line{Line: l.Line.Line})
				gift.units = 900
				gift.refunded = 100
			},
		},
		"a split gift is refunded in its parts": {
			line: refund, refunded: 500,
			setUp: func(_ *classifier, _ *line, gift *entry) { gift.parts = split },
			want:  wantedDecision{answer: "refund, General", settles: "gift", doubt: DoubtSettles, why: "confirm its parts"},
		},
		"a refund follows a gift that waits": {
			line: refund, refunded: 500,
			setUp: func(_ *classifier, _ *line, gift *entry) {
				gift.from = newTestLine("gift", bank.Line{Line: 2})
				gift.from.waits = true
			},
			want: wantedDecision{answer: AsRefund, settles: "gift", by: ByMatch, doubt: DoubtFollows, why: followsLine},
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newTestClassifier(t, test.account, false)
			l := newTestLine("line", test.line)
			gift := newTestEntry("gift", "Ann Lee", 500, 10)
			c.originals.all = []*entry{gift}
			if test.setUp != nil {
				test.setUp(c, l, gift)
			}

			d := decision{outcome: outcome{Answer: Answer{What: AsRefund, Who: l.Who}}}
			c.matchRefund(l, &d)
			test.want.check(t, d)
			if gift.refunded != test.refunded {
				t.Errorf("%d of the gift is refunded, want %d", gift.refunded, test.refunded)
			}
		})
	}
}
