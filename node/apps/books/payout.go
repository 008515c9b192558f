package books

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
)

// NewPayout makes, changes or ends a fund's promise to pay out its money.
type NewPayout struct {
	Fund string `json:"fund"`
	Days string `json:"days,omitempty"` // 0 ends the promise for later gifts; default for Zakat: [ZakatDays]
}

// ZakatDays is the length of a lunar year, within which Zakat is usually paid out.
const ZakatDays = 354

// PayoutStatus says how long a gift took to spend, or by when the rest must be spent.
type PayoutStatus struct {
	Due     book.Date `json:"due,omitempty"`     // the last day that its fund promised
	Overdue bool      `json:"overdue,omitempty"` // some of it is still there after that day
	Spent   book.Date `json:"spent,omitempty"`   // the day on which the last of it was spent
	Days    int       `json:"days"`              // from the gift to Spent
}

// OverdueMoney is the money that a fund holds beyond its deadline.
type OverdueMoney struct {
	Fund   string     `json:"fund"`
	Asset  book.Asset `json:"asset"`
	Amount string     `json:"amount"`
	Units  int64      `json:"units"`
	Due    book.Date  `json:"due"` // the earliest deadline that was missed
}

// zakatWords are the usual spellings of Zakat, in lower case.
var zakatWords = []string{"zakat", "zakah", "zakaat", "zakât", "zakāt", "zekat", "zekât", "زكاة", "زکوٰۃ", "زکوۃ", "زکات"}

func isZakat(label string) bool {
	label = strings.ToLower(label)
	return slices.ContainsFunc(zakatWords, func(word string) bool { return strings.Contains(label, word) && !strings.Contains(label, "non-"+word) })
}

func (n *NewFund) payoutDays() (int, error) {
	if n.Payout == "" && !isZakat(n.Label) {
		return 0, nil
	}
	return readPayoutDays(n.Payout, n.Label)
}

func readPayoutDays(text, fund string) (int, error) {
	if text == "" && isZakat(fund) {
		return ZakatDays, nil
	}
	days, err := strconv.Atoi(strings.TrimSpace(text))
	if err != nil || days < 0 || days > book.MaxPayoutDays {
		return 0, problem.Refuse(problem.ClassUsage, "bad-days", "give a number such as 90, or 0 for no promise", "%q is not a number of days from 0 to %d", record.Shorten(text), book.MaxPayoutDays)
	}
	return days, nil
}

func promiseText(days int) string {
	return "promises to pay out its money within " + problem.Plural(days, "day", "days")
}

// payout builds the note with a fund's promise.
func (v *bookView) payout(plan *BookActed, n *NewPayout) (any, error) {
	fund, err := v.findOne("fund", "fund", n.Fund, v.funds())
	if err != nil {
		return nil, err
	}
	days, err := readPayoutDays(n.Days, v.Label(fund))
	if err != nil {
		return nil, err
	}
	if plan.What = "the fund " + v.Label(fund) + " " + promiseText(days); days == 0 {
		plan.What = "the fund " + v.Label(fund) + " makes no promise for money that arrives from now on"
	}
	if was := v.Payouts().Days(fund); was != 0 && (days == 0 || days > was) {
		plan.Warnings = append(plan.Warnings, "the money that the fund already has keeps its deadline")
	}
	return &book.Payout{Fund: fund, Days: days}, nil
}

// overdue returns the money whose deadline is before today, by fund and asset.
func (v *bookView) overdue(today book.Date) (all []OverdueMoney) {
	payouts := v.Payouts()
	if !payouts.Any() {
		return nil
	}
	trace, at := payouts.Trace(), map[OverdueMoney]int{}
	for i, due := range payouts.Deadlines(trace) {
		if due == 0 || due >= today {
			continue
		}
		r := trace.Rests[i]
		key := OverdueMoney{Fund: v.Label(r.Fund), Asset: trace.Credits[r.Credit].Asset}
		if _, ok := at[key]; !ok {
			at[key], all = len(all), append(all, key)
		}
		o := &all[at[key]]
		o.Units, o.Due = o.Units+r.Units, min(due, cmp.Or(o.Due, due))
		o.Amount = o.Asset.Text(o.Units)
	}
	return all
}

// payoutStatuses returns the status of each transaction whose money is used up or has a deadline,
// by its number.
func (v *bookView) payoutStatuses(trace *book.Trace, today book.Date) map[int]*PayoutStatus {
	all, unspent, payouts := map[int]*PayoutStatus{}, map[int]bool{}, v.Payouts()
	for i, due := range payouts.Deadlines(trace) {
		number := trace.Credits[trace.Rests[i].Credit].Transaction
		if unspent[number] = true; due != 0 && (all[number] == nil || due < all[number].Due) {
			all[number] = &PayoutStatus{Due: due, Overdue: due < today}
		}
	}
	for _, s := range trace.Slices {
		if s.Credit < 0 || s.Moved {
			continue
		}
		c, by := &trace.Credits[s.Credit], v.Transaction(s.Transaction)
		if unspent[c.Transaction] || by.Type == book.Refund || by.Type == book.Exchange {
			continue
		}
		if all[c.Transaction] == nil {
			all[c.Transaction] = &PayoutStatus{Due: payouts.Promised(c.Fund, c.Transaction)}
		}
		status, gift := all[c.Transaction], v.Transaction(c.Transaction)
		given := cmp.Or(gift.Happened, gift.Date)
		status.Spent = max(status.Spent, cmp.Or(by.Happened, by.Date), given) // it may cover earlier overspending
		status.Days = status.Spent.Sub(given)
	}
	return all
}

// facts returns the status as lines for a page's heading.
func (s *PayoutStatus) facts(w paper.Words) (all [][2]string) {
	if s == nil {
		return nil
	}
	if s.Spent != 0 {
		all = append(all, [2]string{"used up", "on " + w.Day(s.Spent) + ", after " + problem.Plural(s.Days, "day", "days")})
	}
	if s.Overdue {
		return append(all, [2]string{"overdue", "it was to be paid out by " + w.Day(s.Due)})
	}
	if s.Due != 0 {
		all = append(all, [2]string{"promised by", w.Day(s.Due)})
	}
	return all
}
