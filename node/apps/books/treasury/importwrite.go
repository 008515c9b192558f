package treasury

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/base/problem"
)

// batch returns one act with some records, followed by the transactions of some lines.
func (w *writer) batch(first []books.BookAct, lines []bankAct, dryRun bool) books.BookAct {
	act := books.BookAct{Book: w.bookID, DryRun: dryRun, Batch: slices.Grow(first, len(lines))}
	for i := range lines {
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
func (w *writer) newAccounts() (records []books.BookAct) {
	missing := map[string]bool{}
	for i := range w.acts {
		for _, part := range w.out.Lines[w.acts[i].line.at].Answer.parts() {
			if w.missingAccount(part) {
				missing[part.Account] = true
			}
		}
	}
	for _, label := range slices.Sorted(maps.Keys(missing)) {
		account := starterAccounts[label]
		account.Asset = string(w.account.Asset)
		records = append(records, books.BookAct{Book: w.bookID, Account: &account})
	}
	return records
}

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

// judge applies the simulated results of one line. It reports whether the simulation must be repeated,
// because it counted a transaction that will not be written.
func (w *writer) judge(a *bankAct, results []books.BatchedAct, incomeWaits bool) (repeat bool, err error) {
	told := &w.out.Lines[a.line.at]
	if a.posts[0].Type == string(book.Correction) && (results[0].Refused != nil || len(results[0].Breaches) > 0) {
		a.posts = append(a.posts[1:], a.posts[0]) // the gift is spent, so the transfer must arrive first
		return true, nil
	}

	var refused *problem.RefusedError
	var units int64
	counted := false
	breaksTerms := ""
	told.Breaches = nil
	told.Findings = nil
	for _, one := range results {
		if one.Refused != nil {
			refused = one.Refused
			continue
		}
		counted = true
		for _, b := range one.Breaches {
			told.Breaches = append(told.Breaches, b.Text)
			if f := w.fund(b.Fund); b.Account == "" && f != nil && f.Restricted {
				breaksTerms = f.Label
			}
			if !b.ByEntryOrder {
				told.Findings = append(told.Findings, b.Text)
			}
		}
		for _, warning := range one.Warnings {
			if strings.HasPrefix(warning, books.StillSetAside) {
				told.Findings = append(told.Findings, warning)
			}
		}
		for _, b := range one.Balances {
			if b.Account == w.account.Label && b.Asset == w.account.Asset {
				units += b.Units * books.SignOf(w.account.Class)
			}
		}
	}

	short := told.Breaches != nil || refused != nil && refused.Reason == string(book.ReasonInsufficient)
	switch {
	case a.after != nil && w.out.Lines[a.after.at].State == LineWrong:
		told.wait(followsLine, DoubtFollows)
	case w.payoutMustWait(a.line):
		told.wait(followsMoney, DoubtFollows)
		told.Findings = nil
		told.Breaches = nil
	case breaksTerms != "" && told.Fee && told.By != ByPerson: // a breach would stay public
		told.askAboutFee(breaksTerms)
	case short && incomeWaits && told.Units < 0 && told.By != ByPerson && (w.in.Review || told.Transfer != ""):
		told.wait(followsMoney, DoubtFollows) // a breach would stay public
		told.Findings = nil
		told.Breaches = nil
	case refused != nil && refused.Class == problem.ClassUsage && told.By != ByPerson && !told.Rule && !w.in.AskPerLine:
		return false, refused
	case refused != nil:
		told.wait(refused.Error(), DoubtRefused)
	case units != a.units:
		told.wait("what it settles is not of this account; book it by hand", DoubtRefused)
	}
	return counted && told.State == LineWrong, nil
}

// payoutMustWait reports whether a line is a provider's payout that follows a waiting gift or fee. Their
// answers decide how the payout is split between funds, unless a person has given that split.
func (w *writer) payoutMustWait(l *line) bool {
	isPayout := l.Kind == bank.KindTransfer && l.Units < 0
	if !isPayout || !w.in.Review || len(w.funds) < 2 || w.out.Lines[l.at].edited {
		return false
	}
	return slices.ContainsFunc(w.lines, func(other *line) bool {
		isIncluded := other.Date <= l.Date && (other.Units > 0 || other.Kind == bank.KindFee)
		return isIncluded && w.out.Lines[other.at].State == LineWrong
	})
}

// askAboutFee makes a fee wait that would break the terms of a fund, and withdraws the suggestion of that fund.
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

// write stores the lines that are not booked, books the others, and stores the new rules. Lines leave
// the inbox last, so an interruption loses none.
func (w *writer) write(ctx context.Context, p problem.Progress) error {
	if err := w.mergeRepeats(ctx); err != nil {
		return err
	}

	var keep []*line
	var gone []uuid.UUID
	learned := map[string][]Rule{} // by import
	for _, l := range w.lines {
		told := &w.out.Lines[l.at]
		if w.known[w.postingRef(l.ref)] || w.isMerged(l) {
			continue
		}
		if rules := w.learned(l); rules != nil {
			learned[l.Source.Import] = append(learned[l.Source.Import], rules...)
		}

		switch {
		case told.State == LineBooked && l.Repeats == "":
			gone = append(gone, l.notes...)
			continue
		case told.State != LineSkipped, l.Question == leftOutBefore && told.assumed:
			l.LeftOut = ""
		case told.By != "":
			l.LeftOut = leftOutForGood
			if l.Question == leftOutBefore { // it is answered
				l.Question = ""
			}
		case l.earlier != nil: // a plan omits it, which changes nothing
			continue
		default:
			l.LeftOut = leftOutOfPlan
		}
		if l.earlier != nil && !w.sameFile(l.earlier.Source) {
			l.Source = l.earlier.Source
			l.Line.Line = l.earlier.Line.Line
		}
		keep = append(keep, l)
	}
	for _, a := range w.acts {
		if a.end != nil {
			a.end.Matched = []string{a.line.ref}
			keep = append(keep, a.end)
		}
	}
	for _, l := range w.stale {
		gone = append(gone, l.notes...)
	}
	accounts := w.newAccounts()
	w.release()

	superseded, err := w.storeLines(ctx, w.balance, keep)
	if err != nil {
		return err
	}
	if err := w.writeActs(ctx, accounts, p); err != nil {
		return err
	}
	for _, source := range slices.Sorted(maps.Keys(learned)) {
		if err := w.addRules(ctx, w.balance, source, learned[source]); err != nil {
			return err
		}
	}
	return w.forget(ctx, append(gone, superseded...))
}

// isMerged reports whether a person has confirmed that a line is a repeat.
func (w *writer) isMerged(l *line) bool {
	told := &w.out.Lines[l.at]
	return l.Repeats != "" && told.State == LineSkipped && told.By == ByPerson
}

// mergeRepeats merges the lines that a person has confirmed as repeats, and saves the imports. It
// runs before any line is booked, so that an interrupted import can resume.
func (w *writer) mergeRepeats(ctx context.Context) error {
	var merged []*line
	for _, l := range w.lines {
		if w.isMerged(l) {
			merged = append(merged, l)
		} else if l.Repeats != "" && l.earlier != nil { // it is newer than its stored form
			if at := slices.Index(w.account.waiting, l.earlier); at >= 0 {
				w.account.waiting[at] = l
			}
		}
	}
	return w.merge(ctx, w.account, merged)
}

// release drops what only classification needed. Memory peaks while a large statement is written.
func (w *writer) release() {
	if w.file == nil { // only an import reports each line
		w.out.Lines = nil
	}
	w.lines = nil
	w.account.stored = nil
	w.account.waiting = nil
	w.account.pairable = nil
	w.account.imports = nil
	w.account.payees = nil
	blank := new(bank.Line)
	for i := range w.acts {
		if l := w.acts[i].line; l.Repeats == "" {
			*l = line{Line: blank, Source: l.Source, at: l.at}
		}
	}
}

func (w *writer) writeActs(ctx context.Context, accounts []books.BookAct, p problem.Progress) error {
	if err := w.writeRecords(ctx, w.balance, accounts, nil); err != nil {
		return err
	}
	done := 0
	for part := range slices.Chunk(w.acts, linesPerWrite) {
		if err := w.writePart(ctx, part, partProgress(p, done, len(w.acts))); err != nil {
			return err
		}
		clear(part) // the book and the vault hold their own copies now
		done += len(part)
	}
	w.acts = nil
	return nil
}

// linesPerWrite bounds the memory for records on their way into the ledger. Every write replays the
// book, so much smaller parts would be slow.
const linesPerWrite = 2_500

// partProgress reports the progress of one part of a write as that of the whole.
func partProgress(p problem.Progress, before, total int) problem.Progress {
	return func(w problem.Work) {
		if w.What == books.Booking {
			w.Done, w.Total = w.Done+uint64(before), uint64(total)
			p.Tell(w)
		}
	}
}

// writePart books some lines. It writes their private data to the vault first, and removes it again
// for lines that fail to be written.
func (w *writer) writePart(ctx context.Context, part []bankAct, p problem.Progress) error {
	private := make([]privateEntry, 0, maxLineEntries*len(part))
	for i := range part {
		private = w.appendEntries(private, part[i].entries)
	}
	fresh, err := w.put(ctx, private)
	if err != nil {
		return err
	}
	if _, err := w.Books.Act(ctx, w.batch(nil, part, false), p); err != nil {
		return errors.Join(err, w.forgetUnwritten(context.WithoutCancel(ctx), part, fresh))
	}
	return nil
}

// forgetUnwritten removes the new vault entries of lines that did not reach the book, for example
// because of a concurrent write.
func (w *writer) forgetUnwritten(ctx context.Context, part []bankAct, fresh []uuid.UUID) error {
	now, err := w.Books.Statement(ctx, books.StatementQuestion{BookQuestion: w.question, Of: w.account.ID.String()}, nil)
	if err != nil {
		return err // keep the entries: the lines may be in the book
	}
	written := map[string]bool{}
	for _, l := range now.Lines {
		written[l.Ref] = true
	}
	isWritten := func(t *books.NewTransaction) bool { return written[t.Ref] }
	var gone []uuid.UUID
	for i := range part {
		for _, e := range part[i].entries {
			if !slices.ContainsFunc(part[i].posts, isWritten) && slices.Contains(fresh, e.id) {
				gone = append(gone, e.id)
			}
		}
	}
	return w.forget(ctx, gone)
}
