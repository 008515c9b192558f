package treasury

import (
	"context"
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/base/problem"
)

// try simulates the batch, and makes the lines that the book would refuse wait. opening holds the
// records that are written before the lines.
func (b *booker) try(ctx context.Context, opening []books.BookAct, p problem.Progress) error {
	if err := b.checkApprovalLimit(ctx, p); err != nil {
		return err
	}
	incoming := slices.IndexFunc(*b.reports, func(l ImportedLine) bool { return l.State == LineWrong && l.Units > 0 && l.Doubt != DoubtFollows })
	for again := true; again && len(b.acts) > 0; b.dropWaiting() {
		first := append(b.newAccounts(), opening...)
		would, err := b.access.Simulate(ctx, b.batch(first, b.acts), p)
		if err != nil {
			return err
		}
		again = false
		b.shortfalls = nil
		for _, short := range would.Shortfalls {
			b.shortfalls = append(b.shortfalls, short.Text)
		}

		results := would.Batch[len(first):]
		for i := range b.acts {
			a := &b.acts[i]
			posted := results[len(a.corrections):][:len(a.posts)]
			results = results[len(a.corrections)+len(a.posts)+len(a.notes):]

			incomeWaits := incoming >= 0 && (*b.reports)[incoming].Date <= a.line.Date
			if b.judge(a, posted, incomeWaits) {
				again = true
			}
		}
	}
	if len(b.acts) == 0 {
		b.shortfalls = nil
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
// For example, a review holds back a payment that overdraws the account while an earlier gift waits,
// because the breach would stay public after the gift is booked.
//
// judge reports whether the simulation must be repeated, because its order has changed or it counted
// a transaction that will not be written.
func (b *booker) judge(a *bankAct, results []books.BatchedAct, incomeWaits bool) (repeat bool) {
	startsWithCorrection := a.posts[0].Type == string(book.Correction)
	if startsWithCorrection && (results[0].Refused != nil || len(results[0].Breaches) > 0) {
		a.posts = append(a.posts[1:], a.posts[0]) // The gift is spent, so the transfer must arrive first.
		return true
	}

	told := b.report(a.line)
	tried := b.summariseTrial(results)
	told.Breaches = tried.breaches
	told.Findings = tried.findings

	lacksApproval := tried.refused != nil && tried.refused.Reason == string(book.ReasonNotApproved)
	personChoseFund := a.confirmed && a.namesFund

	switch {
	case a.after != nil && b.report(a.after).State == LineWrong:
		told.wait(followsLine, DoubtFollows)
	case b.payoutMustWait(a):
		told.waitForMoney()
	case tried.breaksTermsOf != "" && told.Fee && !personChoseFund:
		told.askAboutFee(tried.breaksTermsOf)
	case tried.lacksMoney() && incomeWaits && a.mayWaitForIncome(told):
		told.waitForMoney()
	case lacksApproval && a.confirmed && b.payDebtAsApproved(a):
		return true
	case lacksApproval:
		told.wait(b.explainUnapproved(a, tried.refused.Error()), DoubtRefused)
	case tried.refused != nil:
		told.refuse(tried.refused)
	case tried.units != a.units:
		told.wait("what it settles is not of this account; book it by hand", DoubtRefused)
	}
	return tried.counted && told.State == LineWrong
}

// lineTrial sums up the simulated results of one line's transactions.
type lineTrial struct {
	refused       *problem.RefusedError // the last refusal, or nil
	counted       bool                  // The book accepted at least one of the transactions.
	units         int64                 // the change in the account's balance, with the bank's sign
	breaksTermsOf string                // the label of a restricted fund whose terms are broken

	breaches, findings []string // as in [ImportedLine]
}

func (b *booker) summariseTrial(results []books.BatchedAct) (t lineTrial) {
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
			if change.Account == b.account.Label && change.Asset == b.account.Asset {
				t.units += change.Units * books.SignOf(b.account.Class)
			}
		}
	}
	return t
}

func (b *booker) addBreaches(t *lineTrial, breaches []books.BookBreach) {
	for _, breach := range breaches {
		t.breaches = append(t.breaches, breach.Text)
		if !breach.ByEntryOrder {
			t.findings = append(t.findings, breach.Text)
		}

		isOverdraft := breach.Account != ""
		if f := b.fund(breach.Fund); !isOverdraft && f != nil && f.Restricted {
			t.breaksTermsOf = f.Label
		}
	}
}

// lacksMoney reports whether the line causes a breach, or is refused because the money is not there.
func (t *lineTrial) lacksMoney() bool {
	return t.breaches != nil || (t.refused != nil && t.refused.Reason == string(book.ReasonInsufficient))
}

// mayWaitForIncome reports whether a line is money out that may be held back until earlier income is
// booked. A person's answer is never held back, and of unattended rows only a transfer is.
func (a *bankAct) mayWaitForIncome(told *ImportedLine) bool {
	if told.Units >= 0 || a.confirmed {
		return false
	}
	return !a.unattended || told.Transfer != ""
}

// refuse makes a line wait because the book refuses its transaction.
func (l *ImportedLine) refuse(refused *problem.RefusedError) {
	if l.By != ByPerson && !l.Rule && refused.Class == problem.ClassUsage {
		l.internals().badDefault = refused
	}

	why := refused.Error()
	if refused.Reason == "no-such-promise" {
		why = "what it settles is no open debt, pledge, commitment or approval. Approvals lapse when a party or a key " +
			"changes. If it had one, " + AskForApproval + " again, and clear what it settles"
	}
	l.wait(why, DoubtRefused)
}

// waitForMoney makes a line follow the waiting lines that bring its money. It drops the breaches
// that the lack of that money caused.
func (l *ImportedLine) waitForMoney() {
	l.wait(followsMoney, DoubtFollows)
	l.Findings = nil
	l.Breaches = nil
}

// payoutMustWait reports whether a line is either end of a provider's payout that follows a waiting
// gift or fee. Their answers decide how the payout is split between funds, so not even a person's
// answer books it earlier.
//
// Scripts rely on a file being booked if all of its own lines are clear. Lines that wait from other files
// therefore only add a warning to an unattended payout.
func (b *booker) payoutMustWait(a *bankAct) bool {
	l := a.line
	told := b.report(l)
	if len(b.funds) < 2 {
		return false
	}

	var payout *line
	var earlier []*line // the waiting lines that this run does not decide
	if l.isPayout() || (a.followsBalances && l.Units < 0 && b.isPayoutOf(b.account, l)) {
		waits := func(other *line) bool {
			decidesFunds := l.paysOut(other) || (a.followsBalances && l.changesShares(other))
			return decidesFunds && b.report(other).State == LineWrong
		}
		if slices.ContainsFunc(b.lines, waits) {
			return true
		}
		payout = l
		earlier = b.waitingElsewhere()
	} else if provider := b.otherAccount(told.Transfer); provider != nil {
		for _, end := range b.otherEnds(l, false) {
			if end.account == provider && end.line.isPayout() {
				payout = end.line
				earlier = provider.waiting
			}
		}
	}

	if payout == nil || !slices.ContainsFunc(earlier, payout.paysOut) {
		return false
	}
	if a.unattended {
		told.Remark = "it is a payout of gifts or fees that still wait in the inbox, so check its funds"
		told.internals().assumed = true
	}
	return !a.unattended
}

// waitingElsewhere returns the account's waiting lines that are not among the lines of this run.
func (b *booker) waitingElsewhere() []*line {
	if len(b.account.waiting) == 0 {
		return nil
	}
	listed := map[string]bool{}
	for _, l := range b.lines {
		listed[l.ref] = true
	}
	return slices.DeleteFunc(slices.Clone(b.account.waiting), func(l *line) bool { return listed[l.ref] })
}

// isPayout reports whether a provider's statement marks the line as a transfer out of the account.
func (l *line) isPayout() bool { return l.Kind == bank.KindTransfer && l.Units < 0 }

// paysOut reports whether a payout may include another line of its account: a gift or a fee that is
// not dated after it. Held money that the provider releases is neither.
func (l *line) paysOut(other *line) bool {
	isGift := other.Units > 0 && other.Kind != bank.KindHold
	return other.Date <= l.Date && (isGift || other.Kind == bank.KindFee)
}

// askAboutFee makes a fee wait that would break the terms of a fund, and withdraws the suggestion of
// that fund.
func (l *ImportedLine) askAboutFee(fund string) {
	l.wait("this fee would break the terms of "+fund+", so choose another fund, or a category that the terms allow", DoubtFund)
	l.Answer.Fund = ""
	l.Answer.Category = ""
	l.internals().fundImplied = false
	l.internals().fundWithdrawn = true
	l.Findings = nil
	l.Breaches = nil
}

func (b *booker) dropWaiting() {
	b.acts = slices.DeleteFunc(b.acts, func(a bankAct) bool { return b.report(a.line).State == LineWrong })
}

// checkApprovalLimit makes a split line wait if it would need an approval when booked whole.
func (b *booker) checkApprovalLimit(ctx context.Context, p problem.Progress) error {
	spending := b.accounts(book.Spending)
	if b.balance.Approver == nil || len(spending) == 0 || len(b.funds) == 0 {
		return nil
	}
	var whole []bankAct
	for i := range b.acts {
		a := &b.acts[i]
		if a.spent > 0 && b.report(a.line).Parts != nil {
			post := &books.NewTransaction{Type: string(book.Payment), Date: a.line.Date.String(), Units: a.spent,
				From: b.account.Label, To: spending[0], Fund: b.funds[0].Label}
			whole = append(whole, bankAct{line: a.line, confirmed: a.confirmed, posts: []*books.NewTransaction{post}})
		}
	}
	if len(whole) == 0 {
		return nil
	}
	tried, err := b.access.Simulate(ctx, b.batch(nil, whole), p)
	if err != nil {
		return err
	}
	for i, one := range tried.Batch {
		if one.Refused != nil && one.Refused.Reason == string(book.ReasonNotApproved) {
			b.report(whole[i].line).wait(b.explainSplit(&whole[i]), DoubtRefused)
		}
	}
	b.dropWaiting()
	return nil
}

// batch returns one act with some records, followed by the transactions of some lines.
func (b *booker) batch(first []books.BookAct, lines []bankAct) books.BookAct {
	act := books.BookAct{Book: b.bookID, Batch: slices.Grow(first, len(lines))}
	for i := range lines {
		for _, note := range lines[i].corrections {
			act.Batch = append(act.Batch, books.BookAct{Book: act.Book, Allocate: note})
		}
		for _, post := range lines[i].posts {
			act.Batch = append(act.Batch, books.BookAct{Book: act.Book, Post: post})
		}
		for _, note := range lines[i].notes {
			act.Batch = append(act.Batch, books.BookAct{Book: act.Book, Allocate: note})
		}
	}
	return act
}

// newAccounts returns the records for the starter accounts that the lines need.
func (b *booker) newAccounts() (records []books.BookAct) {
	missing := map[string]bool{}
	for i := range b.acts {
		for _, part := range b.report(b.acts[i].line).Answer.parts() {
			if b.missingAccount(part) {
				missing[part.Account] = true
			}
		}
	}
	for _, label := range slices.Sorted(maps.Keys(missing)) {
		account := starterAccounts[label]
		account.Asset = string(b.account.Asset)
		records = append(records, books.BookAct{Book: b.bookID, Account: &account})
	}
	return records
}
