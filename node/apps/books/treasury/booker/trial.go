package booker

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// Try simulates the batch, and makes the lines that the book would refuse wait. opening holds the
// records that are written before the lines.
func (b *Booker) Try(ctx context.Context, opening []books.BookAct, p problem.Progress) error {
	if err := b.checkApprovalLimit(ctx, p); err != nil {
		return err
	}
	incoming := slices.IndexFunc(*b.reports, func(l model.ImportedLine) bool {
		return l.State == model.LineWrong && l.Units > 0 && l.Doubt != model.DoubtFollows
	})
	for again := true; again && len(b.Acts) > 0; b.dropWaiting() {
		first := append(b.NewAccounts(), opening...)
		would, err := b.access.Simulate(ctx, b.Batch(first, b.Acts), p)
		if err != nil {
			return err
		}
		again = false
		b.Shortfalls = nil
		for _, short := range would.Shortfalls {
			b.Shortfalls = append(b.Shortfalls, short.Text)
		}

		results := would.Batch[len(first):]
		for i := range b.Acts {
			a := &b.Acts[i]
			posted := results[len(a.corrections):][:len(a.Posts)]
			results = results[len(a.corrections)+len(a.Posts)+len(a.notes):]

			incomeWaits := incoming >= 0 && (*b.reports)[incoming].Date <= a.Line.Date
			if b.judge(a, posted, incomeWaits) {
				again = true
			}
			if b.report(a.Line).State == model.LineWrong {
				b.refusedOn = min(cmp.Or(b.refusedOn, a.Line.Date), a.Line.Date)
			}
		}
	}
	if len(b.Acts) == 0 {
		b.Shortfalls = nil
	}
	return nil
}

// judge applies the simulated results of one line. incomeWaits says that money in from the same day
// or earlier is waiting. The first case that applies decides:
//
//   - The line starts with a correction that fails. The correction is moved to the end.
//   - It depends on a waiting line, or is a payout of waiting gifts. It follows them.
//   - It is a fee that would break the terms of a restricted fund. It waits for another fund.
//   - It lacks money that a waiting line may bring. It follows that line.
//   - It pays a debt, and is approved only as new spending. It is rebuilt to use that approval.
//   - The book refuses it otherwise, or it would not move this account by its amount. It waits.
//   - Otherwise it is booked, and its breaches are reported.
//
// For example, a rule's payment that overdraws the account is held back while an earlier gift waits,
// because the breach would stay public after the gift is booked.
//
// judge reports whether the simulation must be repeated, because its order has changed or it counted
// a transaction that will not be written.
func (b *Booker) judge(a *Act, results []books.BatchedAct, incomeWaits bool) (repeat bool) {
	startsWithCorrection := a.Posts[0].Type == string(book.Correction)
	if startsWithCorrection && (results[0].Refused != nil || len(results[0].Breaches) > 0) {
		a.Posts = append(a.Posts[1:], a.Posts[0]) // The gift is spent, so the transfer must arrive first.
		return true
	}

	told := b.report(a.Line)
	tried := b.summariseTrial(results)
	told.Breaches = tried.breaches
	told.Findings = tried.findings

	lacksApproval := tried.refused != nil && tried.refused.Reason == string(book.ReasonNotApproved)
	personChoseFund := a.confirmed && a.namesFund

	switch {
	case a.after != nil && b.report(a.after).State == model.LineWrong:
		told.MakeWait(model.FollowsLine, model.DoubtFollows)
	case b.splitIsOutdated(a):
		waitForMoney(told)
	case tried.breaksTermsOf != "" && told.Fee && !personChoseFund:
		askAboutFee(told, tried.breaksTermsOf)
	case tried.lacksMoney() && incomeWaits && told.Units < 0 && !a.confirmed:
		waitForMoney(told)
	case lacksApproval && a.confirmed && b.payDebtAsApproved(a):
		return true
	case lacksApproval:
		told.MakeWait(b.explainUnapproved(a, tried.refused.Error()), model.DoubtRefused)
	case tried.refused != nil:
		recordRefusal(told, tried.refused)
	case tried.units != a.units:
		told.MakeWait("what it settles is not of this account; book it by hand", model.DoubtRefused)
	}
	return tried.counted && told.State == model.LineWrong
}

// lineTrial sums up the simulated results of one line's transactions.
type lineTrial struct {
	refused       *problem.RefusedError // the last refusal, or nil
	counted       bool                  // The book accepted at least one of the transactions.
	units         int64                 // the change in the account's balance, with the bank's sign
	breaksTermsOf string                // the label of a restricted fund whose terms are broken

	breaches, findings []string // as in [model.ImportedLine]
}

func (b *Booker) summariseTrial(results []books.BatchedAct) (t lineTrial) {
	for _, one := range results {
		if one.Refused != nil {
			t.refused = one.Refused
			continue
		}
		t.counted = true

		b.addBreaches(&t, one.Breaches)
		for _, warning := range one.Warnings {
			if strings.HasPrefix(warning, books.StillSetAside) {
				t.findings = append(t.findings, warning)
			}
		}
		for _, change := range one.Balances {
			if change.Account == b.Account.Label && change.Asset == b.Account.Asset {
				t.units += change.Units * books.SignOf(b.Account.Class)
			}
		}
	}
	return t
}

func (b *Booker) addBreaches(t *lineTrial, breaches []books.BookBreach) {
	for _, breach := range breaches {
		t.breaches = append(t.breaches, breach.Text)
		if !breach.ByEntryOrder {
			t.findings = append(t.findings, breach.Text)
		}

		isOverdraft := breach.Account != ""
		if f := b.Fund(breach.Fund); !isOverdraft && f != nil && f.Restricted {
			t.breaksTermsOf = f.Label
		}
	}
}

// lacksMoney reports whether the line causes a breach, or is refused because the money is not there.
func (t *lineTrial) lacksMoney() bool {
	return t.breaches != nil || (t.refused != nil && t.refused.Reason == string(book.ReasonInsufficient))
}

// recordRefusal makes a line wait because the book refuses its transaction.
func recordRefusal(l *model.ImportedLine, refused *problem.RefusedError) {

	why := refused.Error()
	if refused.Reason == "no-such-promise" {
		why = "what it settles is no open debt, pledge, commitment or approval. Approvals lapse when a party or a key " +
			"changes. If it had one, " + AskForApproval + " again, and clear what it settles"
	}
	l.MakeWait(why, model.DoubtRefused)
}

// waitForMoney makes a line follow the waiting lines that bring its money. It drops the breaches
// that the lack of that money caused.
func waitForMoney(l *model.ImportedLine) {
	l.MakeWait(model.FollowsMoney, model.DoubtFollows)
	l.Findings = nil
	l.Breaches = nil
}

// splitIsOutdated reports whether a transfer was split by balances that include a line which now waits.
func (b *Booker) splitIsOutdated(a *Act) bool {
	if !a.splits || b.refusedOn == 0 || b.refusedOn > a.Line.Date {
		return false
	}
	return b.SplitAccount(a.Line, b.OtherAccount(b.Label(b.report(a.Line).Transfer))) == b.Account
}

// askAboutFee makes a fee wait that would break the terms of a fund.
func askAboutFee(l *model.ImportedLine, fund string) {
	l.MakeWait("this fee would break the terms of "+fund+", so choose another fund, or a category that the terms allow", model.DoubtFund)
	l.Shown.Fund = ""
	l.Findings = nil
	l.Breaches = nil
}

func (b *Booker) dropWaiting() {
	b.Acts = slices.DeleteFunc(b.Acts, func(a Act) bool { return b.report(a.Line).State == model.LineWrong })
}

// checkApprovalLimit makes a split line wait if it would need an approval when booked whole.
func (b *Booker) checkApprovalLimit(ctx context.Context, p problem.Progress) error {
	spending := b.Accounts(book.Spending)
	if b.Balance.Approver == nil || len(spending) == 0 || len(b.Funds) == 0 {
		return nil
	}
	var whole []Act
	for i := range b.Acts {
		a := &b.Acts[i]
		if a.spent > 0 && !a.splits && b.report(a.Line).Parts != nil {
			post := &books.NewTransaction{Type: string(book.Payment), Date: a.Line.Date.String(), Units: a.spent,
				From: b.Account.Label, To: spending[0], Fund: b.Funds[0].Label}
			whole = append(whole, Act{Line: a.Line, Posts: []*books.NewTransaction{post}})
		}
	}
	if len(whole) == 0 {
		return nil
	}
	tried, err := b.access.Simulate(ctx, b.Batch(nil, whole), p)
	if err != nil {
		return err
	}
	for i, one := range tried.Batch {
		if one.Refused != nil && one.Refused.Reason == string(book.ReasonNotApproved) {
			b.report(whole[i].Line).MakeWait(b.explainSplit(&whole[i]), model.DoubtRefused)
		}
	}
	b.dropWaiting()
	return nil
}

// Batch returns one act with some records, followed by the transactions of some lines.
func (b *Booker) Batch(first []books.BookAct, lines []Act) books.BookAct {
	act := books.BookAct{Book: b.bookID, Batch: slices.Grow(first, len(lines))}
	for i := range lines {
		for _, note := range lines[i].corrections {
			act.Batch = append(act.Batch, books.BookAct{Book: act.Book, Allocate: note})
		}
		for _, post := range lines[i].Posts {
			act.Batch = append(act.Batch, books.BookAct{Book: act.Book, Post: post})
		}
		for _, note := range lines[i].notes {
			act.Batch = append(act.Batch, books.BookAct{Book: act.Book, Allocate: note})
		}
	}
	return act
}

// NewAccounts returns the records for the starter accounts that the lines need.
func (b *Booker) NewAccounts() (records []books.BookAct) {
	missing := map[string]bool{}
	for i := range b.Acts {
		for _, part := range b.report(b.Acts[i].Line).Answer.Parts() {
			if b.MissingAccount(part) {
				missing[part.Account] = true
			}
		}
	}
	for _, label := range slices.Sorted(maps.Keys(missing)) {
		account := model.StarterAccounts[label]
		account.Asset = string(b.Account.Asset)
		records = append(records, books.BookAct{Book: b.bookID, Account: &account})
	}
	return records
}
