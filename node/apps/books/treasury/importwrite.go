package treasury

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/google/uuid"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/base/problem"
)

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
		if w.known[w.postingRef(l.ref)] || l.isMerged(told) {
			continue
		}
		if rules := w.classifier.learned(l, told); rules != nil {
			learned[l.Source.Import] = append(learned[l.Source.Import], rules...)
		}

		l.noteGuess(told)
		if a := w.options.Answers[l.ref]; told.waitsForFunds() && a.What == AsTransfer && a.Account != "" {
			l.TransferWith = a.Account
		}

		switch {
		case told.State == LineBooked && !l.needsNoteOnceBooked():
			gone = append(gone, l.notes...)
			continue
		case told.State != LineSkipped, l.Question == leftOutBefore && told.internals().assumed:
			l.LeftOut = ""
		case told.By != "":
			l.LeftOut = leftOutForGood
			if l.Question == leftOutBefore { // The user has now answered that question.
				l.Question = ""
			}
		case l.earlier != nil: // The plan omits a stored line, so it stays as it is.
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
	for _, a := range w.booker.acts {
		if a.end != nil {
			a.end.Matched = []string{a.line.ref}
			keep = append(keep, a.end)
		}
	}
	for _, l := range w.stale {
		gone = append(gone, l.notes...)
	}
	accounts := w.booker.newAccounts()
	w.release()

	superseded, err := w.ix.storeLines(ctx, w.balance, keep)
	if err != nil {
		return err
	}
	if err := w.writeActs(ctx, accounts, p); err != nil {
		return err
	}
	for _, source := range slices.Sorted(maps.Keys(learned)) {
		if err := w.ix.addRules(ctx, w.balance, source, learned[source]); err != nil {
			return err
		}
	}
	return w.ix.store().Forget(ctx, append(gone, superseded...))
}

// needsNoteOnceBooked reports whether a question about the line stays open when it is booked.
func (l *line) needsNoteOnceBooked() bool { return l.Repeats != "" || l.Guess != nil }

// isMerged reports whether a person has confirmed that a line is a repeat. told is the line's report.
func (l *line) isMerged(told *ImportedLine) bool {
	return l.Repeats != "" && told.State == LineSkipped && told.By == ByPerson
}

// mergeRepeats merges the lines that a person has confirmed as repeats, and saves the imports. It
// runs before any line is booked, so that an interrupted import can resume.
func (w *writer) mergeRepeats(ctx context.Context) error {
	var merged []*line
	for _, l := range w.lines {
		if l.isMerged(&w.out.Lines[l.at]) {
			merged = append(merged, l)
		} else if l.Repeats != "" && l.earlier != nil {
			// The line from the file is newer than its stored form, and replaces it.
			if at := slices.Index(w.account.waiting, l.earlier); at >= 0 {
				w.account.waiting[at] = l
			}
		}
	}
	return w.ix.merge(ctx, w.account, merged)
}

// release frees the data that only classification needed, because memory peaks while a large
// statement is written.
func (w *writer) release() {
	if w.file == nil { // only an import reports each line
		w.out.Lines = nil
	}
	w.lines = nil
	w.account.stored = nil
	w.account.waiting = nil
	w.account.pairable = nil
	w.account.imports = nil
	w.ix.history.release(w.account)
	blank := new(bank.Line)
	for i := range w.booker.acts {
		if l := w.booker.acts[i].line; !l.needsNoteOnceBooked() {
			*l = line{Line: blank, Source: l.Source, at: l.at}
		}
	}
}

func (w *writer) writeActs(ctx context.Context, accounts []books.BookAct, p problem.Progress) error {
	if err := w.ix.writeRecords(ctx, w.balance, accounts, nil); err != nil {
		return err
	}
	done := 0
	for part := range slices.Chunk(w.booker.acts, linesPerWrite) {
		if err := w.writePart(ctx, part, partProgress(p, done, len(w.booker.acts))); err != nil {
			return err
		}
		clear(part) // the book and the vault hold their own copies now
		done += len(part)
	}
	w.booker.acts = nil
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
		private = w.booker.appendEntries(private, part[i].entries)
	}
	fresh, err := w.ix.put(ctx, private)
	if err != nil {
		return err
	}
	if _, err := w.ix.Books.Act(ctx, w.booker.batch(nil, part), p); err != nil {
		return errors.Join(err, w.forgetUnwritten(context.WithoutCancel(ctx), part, fresh))
	}
	return nil
}

// forgetUnwritten removes the new vault entries of lines that did not reach the book, for example
// because of a concurrent write.
func (w *writer) forgetUnwritten(ctx context.Context, part []bankAct, fresh []uuid.UUID) error {
	now, err := w.ix.Books.Statement(ctx, books.StatementQuestion{BookQuestion: w.ix.question, Of: w.account.ID.String()}, nil)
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
	return w.ix.store().Forget(ctx, gone)
}
