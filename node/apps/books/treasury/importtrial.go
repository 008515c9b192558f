package treasury

import (
	"context"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/base/problem"
)

// try simulates the batch, and makes the lines that the book would refuse wait. It returns an error if
// the import options themselves are wrong.
func (w *writer) try(ctx context.Context, p problem.Progress) error {
	if err := w.checkApprovalLimit(ctx, p); err != nil {
		return err
	}
	incoming := slices.IndexFunc(w.out.Lines, func(l ImportedLine) bool { return l.State == LineWrong && l.Units > 0 && l.Doubt != DoubtFollows })
	for again := true; again && len(w.acts) > 0; w.dropWaiting() {
		first := append(w.newAccounts(), w.rehearseOpening()...)
		would, err := w.Books.Act(ctx, w.batch(first, w.acts, true), p)
		if err != nil {
			return err
		}
		again = false
		w.shortfalls = nil
		for _, short := range would.Shortfalls {
			w.shortfalls = append(w.shortfalls, short.Text)
		}

		results := would.Batch[len(first):]
		for i := range w.acts {
			a := &w.acts[i]
			repeat, err := w.judge(a, results[:len(a.posts)], incoming >= 0 && w.out.Lines[incoming].Date <= a.line.Date)
			if err != nil {
				return err
			}
			again = again || repeat
			results = results[len(a.posts)+len(a.notes):]
		}
	}
	if len(w.acts) == 0 {
		w.shortfalls = nil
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
//   - The book refuses it because of the import's options. The import fails.
//   - The book refuses it otherwise, or it would not move this account by its amount. It waits.
//   - Otherwise it is booked, and its breaches are reported.
//
// For example, a review holds back a payment that overdraws the account while an earlier gift waits,
// because the breach would stay public after the gift is booked.
//
// judge reports whether the simulation must be repeated, because its order has changed or it counted
// a transaction that will not be written.
func (w *writer) judge(a *bankAct, results []books.BatchedAct, incomeWaits bool) (repeat bool, err error) {
	startsWithCorrection := a.posts[0].Type == string(book.Correction)
	if startsWithCorrection && (results[0].Refused != nil || len(results[0].Breaches) > 0) {
		a.posts = append(a.posts[1:], a.posts[0]) // The gift is spent, so the transfer must arrive first.
		return true, nil
	}

	told := &w.out.Lines[a.line.at]
	tried := w.summariseTrial(results)
	told.Breaches = tried.breaches
	told.Findings = tried.findings

	switch {
	case a.after != nil && w.out.Lines[a.after.at].State == LineWrong:
		told.wait(followsLine, DoubtFollows)
	case w.payoutMustWait(a.line):
		if told.By == ByPerson {
			a.line.TransferWith = told.Transfer
		}
		told.waitForMoney()
	case tried.breaksTermsOf != "" && told.Fee && !w.personChoseFund(told):
		told.askAboutFee(tried.breaksTermsOf)
	case tried.lacksMoney() && incomeWaits && w.mayWaitForIncome(told):
		told.waitForMoney()
	case tried.refused != nil && w.blamesOptions(tried.refused, told):
		return false, tried.refused
	case tried.refused != nil && tried.refused.Reason == string(book.ReasonNotApproved):
		told.wait(w.explainUnapproved(a, tried.refused.Error()), DoubtRefused)
	case tried.refused != nil:
		told.wait(tried.refused.Error(), DoubtRefused)
	case tried.units != a.units:
		told.wait("what it settles is not of this account; book it by hand", DoubtRefused)
	}
	return tried.counted && told.State == LineWrong, nil
}

// lineTrial sums up the simulated results of one line's transactions.
type lineTrial struct {
	refused       *problem.RefusedError // the last refusal, or nil
	counted       bool                  // The book accepted at least one of the transactions.
	units         int64                 // the change in the account's balance, with the bank's sign
	breaksTermsOf string                // the label of a restricted fund whose terms are broken

	breaches, findings []string // as in [ImportedLine]
}

func (w *writer) summariseTrial(results []books.BatchedAct) (t lineTrial) {
	for _, one := range results {
		if one.Refused != nil {
			t.refused = one.Refused
			continue
		}
		t.counted = true

		w.addBreaches(&t, one.Breaches)
		for _, warning := range one.Warnings {
			if strings.HasPrefix(warning, books.StillSetAside) {
				t.findings = append(t.findings, warning)
			}
		}
		for _, b := range one.Balances {
			if b.Account == w.account.Label && b.Asset == w.account.Asset {
				t.units += b.Units * books.SignOf(w.account.Class)
			}
		}
	}
	return t
}

func (w *writer) addBreaches(t *lineTrial, breaches []books.BookBreach) {
	for _, b := range breaches {
		t.breaches = append(t.breaches, b.Text)
		if !b.ByEntryOrder {
			t.findings = append(t.findings, b.Text)
		}

		isOverdraft := b.Account != ""
		if f := w.fund(b.Fund); !isOverdraft && f != nil && f.Restricted {
			t.breaksTermsOf = f.Label
		}
	}
}

// lacksMoney reports whether the line causes a breach, or is refused because the money is not there.
func (t *lineTrial) lacksMoney() bool {
	return t.breaches != nil || (t.refused != nil && t.refused.Reason == string(book.ReasonInsufficient))
}

// mayWaitForIncome reports whether a line is money out that may be held back until earlier income is
// booked. A person's answer is never held back, and outside a review only a transfer is.
func (w *writer) mayWaitForIncome(told *ImportedLine) bool {
	if told.Units >= 0 || told.By == ByPerson {
		return false
	}
	return w.in.Review || told.Transfer != ""
}

// blamesOptions reports whether a refusal is due to the import's options, and must fail the whole
// import. That is not so if a person or the user's rule classified the line.
func (w *writer) blamesOptions(refused *problem.RefusedError, told *ImportedLine) bool {
	return refused.Class == problem.ClassUsage && told.By != ByPerson && !told.Rule && !w.in.AskPerLine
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
// Scripts rely on a file being booked if all of its own lines are clear. Outside a review, lines that
// wait from other files therefore only add a warning to the payout.
func (w *writer) payoutMustWait(l *line) bool {
	told := &w.out.Lines[l.at]
	if len(w.funds) < 2 {
		return false
	}

	var payout *line
	var earlier []*line // the waiting lines that this run does not decide
	if l.isPayout() {
		waits := func(other *line) bool { return l.paysOut(other) && w.out.Lines[other.at].State == LineWrong }
		if slices.ContainsFunc(w.lines, waits) {
			return true
		}
		payout = l
		earlier = w.waitingElsewhere()
	} else if provider := w.otherAccount(told.Transfer); provider != nil {
		for _, end := range w.otherEnds(l, false) {
			if end.account == provider && end.line.isPayout() {
				payout = end.line
				earlier = provider.waiting
			}
		}
	}

	if payout == nil || !slices.ContainsFunc(earlier, payout.paysOut) {
		return false
	}
	if !w.in.Review {
		told.Remark = "it is a payout of gifts or fees that still wait in the inbox, so check its funds"
		told.assumed = true
	}
	return w.in.Review
}

// waitingElsewhere returns the account's waiting lines that are not among the lines of this run.
func (w *writer) waitingElsewhere() []*line {
	if w.file == nil { // The run covers the account's whole inbox.
		return nil
	}
	listed := map[string]bool{}
	for _, l := range w.lines {
		listed[l.ref] = true
	}
	return slices.DeleteFunc(slices.Clone(w.account.waiting), func(l *line) bool { return listed[l.ref] })
}

// isPayout reports whether a provider's statement marks the line as a transfer out of the account.
func (l *line) isPayout() bool { return l.Kind == bank.KindTransfer && l.Units < 0 }

// paysOut reports whether a payout may include another line of its account: a gift or a fee that is
// not dated after it. Held money that the provider releases is neither.
func (l *line) paysOut(other *line) bool {
	isGift := other.Units > 0 && other.Kind != bank.KindHold
	return other.Date <= l.Date && (isGift || other.Kind == bank.KindFee)
}

// personChoseFund reports whether a line's fund comes from a person's answer. An unedited row without
// a fund gets the import's default instead.
func (w *writer) personChoseFund(told *ImportedLine) bool {
	answer := w.in.Answers[told.bankRef]
	getsDefault := answer.isUnchanged() && answer.Fund == ""
	return told.By == ByPerson && !getsDefault
}

// askAboutFee makes a fee wait that would break the terms of a fund, and withdraws the suggestion of
// that fund.
func (l *ImportedLine) askAboutFee(fund string) {
	l.wait("this fee would break the terms of "+fund+", so choose another fund, or a category that the terms allow", DoubtFund)
	l.Answer.Fund = ""
	l.Answer.Category = ""
	l.mark = l.Answer.mark()
	l.Findings = nil
	l.Breaches = nil
}

func (w *writer) dropWaiting() {
	w.acts = slices.DeleteFunc(w.acts, func(a bankAct) bool { return w.out.Lines[a.line.at].State == LineWrong })
}
