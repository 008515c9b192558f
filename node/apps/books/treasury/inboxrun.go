package treasury

import (
	"context"
	"slices"

	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// answerRun books the answers of one call of [Treasury.Decide], account by account. Each account sees what the
// earlier ones have booked.
type answerRun struct {
	*Treasury
	*Decisions
	answers  map[string]model.Answer // It loses the answers that have been used.
	distinct map[string]rejection
	disputed map[string]bool
	out      *Decided
	progress problem.Progress

	isOlderCall bool // as in a [model.View]

	// waiting holds the answered lines that each account's latest run has left waiting.
	waiting map[model.AccountKey][]model.ImportedLine
}

// accountsOf returns the accounts that have waiting lines, starting with those that have answers.
//
// Except in an older call, the accounts that only collect money come first. Otherwise a payment could reach the
// book before an earlier gift in another account, and the book's check would call that gift backdated.
func (r *answerRun) accountsOf(inbox *Inbox) (accounts []model.AccountKey) {
	for _, needsAnswer := range []bool{true, false} {
		for _, g := range inbox.Groups {
			key := model.AccountKey{Label: g.Account, Asset: g.Asset}
			isAnswered := slices.ContainsFunc(g.lines, func(l *model.Line) bool { return r.answers[l.Ref].What != "" })
			if (isAnswered || !needsAnswer) && !slices.Contains(accounts, key) {
				accounts = append(accounts, key)
			}
		}
	}
	if r.isOlderCall {
		return accounts
	}

	var collecting, others []model.AccountKey
	for _, key := range accounts {
		if r.onlyCollects(inbox, key) {
			collecting = append(collecting, key)
		} else {
			others = append(others, key)
		}
	}
	return append(collecting, others...)
}

// onlyCollects reports whether an account's answers bring money in, and need none from another account.
// Its fees, refunds and payouts are covered by its own gifts.
func (r *answerRun) onlyCollects(inbox *Inbox, key model.AccountKey) (collects bool) {
	for _, g := range inbox.Groups {
		if key != (model.AccountKey{Label: g.Account, Asset: g.Asset}) {
			continue
		}
		for _, l := range g.lines {
			a := r.answers[l.Ref]
			isMove := a.What == model.AsTransfer || a.What == model.AsExchange
			switch {
			case !a.AddsEntries(), a.What == model.AsFee, a.What == model.AsRefund, isMove && l.Units < 0:
			case isMove, l.Units < 0:
				return false
			default:
				collects = true
			}
		}
	}
	return collects
}

// bookAccounts runs the accounts in order. A row may need what another row books, so an account with waiting
// rows runs again after each run that has booked something.
func (r *answerRun) bookAccounts(ctx context.Context, queue []model.AccountKey) error {
	r.waiting = map[model.AccountKey][]model.ImportedLine{}

	var stalled []model.AccountKey
	for queue = slices.Clone(queue); len(queue) > 0; queue = queue[1:] {
		key := queue[0]
		booked := r.out.Booked
		if err := r.bookAccount(ctx, key); err != nil {
			return err
		}

		if slices.ContainsFunc(r.waiting[key], r.mayYetBeBooked) && !slices.Contains(queue[1:], key) {
			stalled = append(stalled, key)
		}
		if r.out.Booked > booked {
			queue = append(queue, stalled...)
			stalled = nil
		}
	}
	return nil
}

func (r *answerRun) mayYetBeBooked(l model.ImportedLine) bool {
	a := r.answers[l.BankRef]
	return a.AddsEntries() || a.What == model.AsSkipped
}

// bookAccount books the answered lines of one account.
func (r *answerRun) bookAccount(ctx context.Context, key model.AccountKey) error {
	ix, err := r.indexInbox(ctx, r.BookQuestion, r.progress)
	if err != nil || ix.ByLabel[key] == nil {
		return err
	}
	w := ix.review(ix.ByLabel[key], r.Deriver)
	w.IsOlderCall = r.isOlderCall
	w.options.Answers = r.answers
	w.options.Disputed = r.disputed
	w.options.Once = r.Plan == nil
	for _, l := range w.Lines {
		r.applyRejection(l)
	}

	if err := w.draft(ctx, r.progress); err != nil {
		return err
	}
	w.Account.Stored = nil // Memory peaks in the simulation.
	if err := w.simulate(ctx, r.progress); err != nil {
		return err
	}
	r.out.Warnings = append(r.out.Warnings, w.booker.Shortfalls...)
	r.count(key, w.out.Lines)
	return w.write(ctx, r.progress)
}

func (r *answerRun) applyRejection(l *model.Line) {
	switch rejected, ok := r.distinct[l.Ref]; {
	case !ok:
	case l.Repeats != "": // It is no repeat, but may still match a typed entry.
		l.Repeats = ""
	default:
		l.Distinct = true
		l.PaysNoDebt = rejected == rejectsDebts
	}
	delete(r.distinct, l.Ref)
}

// count adds the outcomes of an account's lines to the result, and removes the answers that were used.
func (r *answerRun) count(key model.AccountKey, lines []model.ImportedLine) {
	out := r.out
	r.waiting[key] = nil
	for i := range lines {
		l := &lines[i]
		answer, answered := r.answers[l.BankRef]
		switch {
		case l.State == model.LineBooked:
			out.Booked++
			out.Warnings = append(out.Warnings, l.Findings...)
		case l.State == model.LineSkipped:
			out.Skipped++
		case l.State == model.LineWrong && answered:
			if answer.What == model.AsLater {
				l.Why = classify.LeftForLater
			}
			r.waiting[key] = append(r.waiting[key], *l)
			continue
		case l.Why == classify.MatchesApproval && r.Rows == nil && !r.AsWritten:
			out.Warnings = append(out.Warnings, "a line matches an approved payment, and waits until you answer it too")
		}

		if l.State != model.LineWrong && l.Assumed && (answered || l.Task != "") {
			out.Warnings = append(out.Warnings, l.Remark)
		}
		delete(r.answers, l.BankRef)
	}
	slices.Sort(out.Warnings)
	out.Warnings = slices.Compact(out.Warnings)
}

// stillWaiting returns the answered lines that the inbox still has. It omits two kinds of line that only
// follow others: one that receives a payout, and a fee or a transfer whose suggestion was accepted.
func (r *answerRun) stillWaiting(inbox *Inbox) []model.ImportedLine {
	lines := []model.ImportedLine{}
	for _, g := range inbox.Groups {
		key := model.AccountKey{Label: g.Account, Asset: g.Asset}
		lines = append(lines, r.waiting[key]...)
		delete(r.waiting, key)
	}
	if len(lines) == 0 {
		return lines
	}

	waits := map[string]bool{}
	for _, g := range inbox.Groups {
		for _, l := range g.lines {
			waits[l.Ref] = true
		}
	}
	return slices.DeleteFunc(lines, func(l model.ImportedLine) bool {
		a := r.answers[l.BankRef]
		receivesPayout := a.What == model.AsTransfer && l.Units > 0
		isAccepted := classify.MayBeDecided(a) && (a.What == model.AsTransfer || a.What == model.AsFee)
		return !waits[l.BankRef] || (l.Doubt == model.DoubtFollows && (receivesPayout || isAccepted))
	})
}
