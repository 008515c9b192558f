package classify

import (
	"testing"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
)

func TestMatchRefund(t *testing.T) {
	t.Parallel()
	var (
		refund = bank.Line{Who: "Ann Lee", Units: -500, Kind: bank.KindRefund}
		withID = bank.Line{Who: "Ann Lee", Units: -500, Kind: bank.KindRefund, Related: "ch_1"}
		worded = bank.Line{Who: "Ann Lee", Units: -500} // only a word in its text suggests a refund

		found    = wantedDecision{answer: model.AsRefund, settles: "gift", by: model.ByMatch}
		notFound = wantedDecision{answer: model.AsRefund, why: "that it gives back was not found"}
	)
	assumed := func(warning string) wantedDecision {
		return wantedDecision{answer: model.AsRefund, settles: "gift", by: model.ByMatch, warning: warning}
	}
	giveID := func(e *model.Entry, id string) { e.ID = newTestLine("", bank.Line{ID: id}).ProviderID() }
	addGift := func(c *Classifier) *model.Entry {
		e := newTestEntry("older", "Ann Lee", 500, 20)
		addOldestEntry(c, e)
		return e
	}
	split := []model.EntryPart{{Ref: "gift", Fund: "General", Units: 200}, {Ref: "gift+2", Fund: "Zakat", Units: 300}}

	// The book has a gift of 500 from Ann Lee, from ten days before the line.
	for name, test := range map[string]struct {
		account  string
		line     bank.Line
		setUp    func(c *Classifier, l *model.Line, gift *model.Entry)
		want     wantedDecision
		refunded int64 // the gift's refunded amount afterwards
	}{
		"the name and the amount identify the gift": {line: refund, want: found, refunded: 500},
		"the provider's ID identifies the gift under any name": {
			line: withID, want: found, refunded: 500,
			setUp: func(_ *Classifier, _ *model.Line, gift *model.Entry) {
				giveID(gift, "ch_1")
				gift.Details.Who = "Ben Ito"
			},
		},
		"gifts with one ID, donor and fund are interchangeable": {
			line: withID, want: wantedDecision{answer: model.AsRefund, settles: "older", by: model.ByMatch},
			setUp: func(c *Classifier, _ *model.Line, gift *model.Entry) {
				giveID(gift, "ch_1")
				giveID(addGift(c), "ch_1")
			},
		},
		"gifts with one ID in two funds are not interchangeable": {
			line: withID, want: wantedDecision{answer: model.AsRefund, settles: "older", by: model.ByMatch, warning: "several entries"},
			setUp: func(c *Classifier, _ *model.Line, gift *model.Entry) {
				giveID(gift, "ch_1")
				giveID(addGift(c), "ch_1")
				gift.Fund = "Zakat"
			},
		},
		"a gift with another ID needs a person": {
			line:  withID,
			setUp: func(_ *Classifier, _ *model.Line, gift *model.Entry) { giveID(gift, "ch_2") },
			want:  wantedDecision{answer: model.AsRefund, settles: "gift", by: model.ByMatch, doubt: model.DoubtSettles, why: "unknown ID"},
		},
		"the latest of several gifts is assumed": {
			line: refund, want: assumed("several entries"), refunded: 500,
			setUp: func(c *Classifier, _ *model.Line, _ *model.Entry) { addGift(c) },
		},
		"a provider's partial refund of the only gift is certain": {
			line: refund, want: found, refunded: 500,
			setUp: func(_ *Classifier, _ *model.Line, gift *model.Entry) { gift.Units = 900 },
		},
		"a partial refund by its wording is assumed": {
			line: worded, want: assumed("only its name and a word"), refunded: 500,
			setUp: func(_ *Classifier, _ *model.Line, gift *model.Entry) { gift.Units = 900 },
		},
		"an old gift may be a coincidence": {
			line: worded, want: assumed("only its name and a word"), refunded: 500,
			setUp: func(_ *Classifier, _ *model.Line, gift *model.Entry) {
				gift.Date = lineDay.AddDays(-model.RefundDays - 1)
			},
		},
		"a rejected match is not made again by name": {
			line: refund, want: notFound,
			setUp: func(_ *Classifier, l *model.Line, _ *model.Entry) { l.Distinct = true },
		},
		"a gift is not refunded beyond its amount": {
			line: refund, want: notFound, refunded: 1,
			setUp: func(_ *Classifier, _ *model.Line, gift *model.Entry) { gift.Refunded = 1 },
		},
		"a much later gift is not refunded": {
			line: refund, want: notFound,
			setUp: func(_ *Classifier, _ *model.Line, gift *model.Entry) {
				gift.Date = lineDay.AddDays(bankfeed.DaysApart + 1)
			},
		},
		"a gift to a retired fund is not refunded": {
			line: refund, want: notFound,
			setUp: func(_ *Classifier, _ *model.Line, gift *model.Entry) { gift.Fund = "Roof" },
		},
		"a card has no refunds": {account: "Card", line: refund, want: notFound},
		"money in without a payment may be income": {
			line: bank.Line{Who: "Ann Lee", Units: 500, Kind: bank.KindRefund},
			want: wantedDecision{answer: "income, " + model.RefundsAccount, why: "no matching payment"},
		},
		"a running total is not refunded twice": {
			line: refund, want: wantedDecision{why: "running total"}, refunded: 100,
			setUp: func(_ *Classifier, l *model.Line, gift *model.Entry) {
				gift.From = newTestLine("same row", bank.Line{Line: l.Line.Line})
				gift.Units = 900
				gift.Refunded = 100
			},
		},
		"a split gift is refunded in its parts": {
			line: refund, refunded: 500,
			setUp: func(_ *Classifier, _ *model.Line, gift *model.Entry) { gift.Parts = split },
			want:  wantedDecision{answer: "refund, General", settles: "gift", doubt: model.DoubtSettles, why: "confirm its parts"},
		},
		"a refund follows a gift that waits": {
			line: refund, refunded: 500,
			setUp: func(c *Classifier, _ *model.Line, gift *model.Entry) {
				gift.From = newTestLine("gift", bank.Line{Line: 2})
				waiting := model.Outcome{Answer: model.Answer{What: model.AsSkipped}, Why: "it waits"}
				c.Remember(gift.From, &waiting, gift.Ref)
			},
			want: wantedDecision{answer: model.AsRefund, settles: "gift", by: model.ByMatch, doubt: model.DoubtFollows, why: model.FollowsLine},
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newTestClassifier(t, test.account, false)
			l := newTestLine("line", test.line)
			gift := newTestEntry("gift", "Ann Lee", 500, 10)
			addOldestEntry(c, gift)
			if test.setUp != nil {
				test.setUp(c, l, gift)
			}

			d := Decision{Outcome: model.Outcome{Answer: model.Answer{What: model.AsRefund, Who: l.Who}}}
			c.matchRefund(l, &d)
			test.want.check(t, d)
			if gift.Refunded != test.refunded {
				t.Errorf("%d of the gift is refunded, want %d", gift.Refunded, test.refunded)
			}
		})
	}
}
