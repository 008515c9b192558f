package treasury

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/google/uuid"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/booker"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// write stores the lines that are not booked, books the others, and stores the new rules. Lines leave
// the inbox last, so an interruption loses none.
func (w *writer) write(ctx context.Context, p problem.Progress) error {
	if err := w.mergeRepeats(ctx); err != nil {
		return err
	}

	var keep []*model.Line
	var gone []uuid.UUID
	learned := map[string][]classify.Rule{} // by import
	for _, l := range w.Lines {
		told := &w.out.Lines[l.At]
		if w.Known[w.PostingRef(l.Ref)] || l.Merges {
			continue
		}
		if rules := w.learned[l]; rules != nil && told.Doubt != model.DoubtRefused {
			learned[l.Source.Import] = append(learned[l.Source.Import], rules...)
		}

		l.LeftOut = ""
		switch told.State {
		case model.LineBooked:
			gone = append(gone, l.Notes...)
			continue
		case model.LineSkipped:
			l.LeftOut = model.LeftOutForGood
			l.Question = ""
		case model.LineWrong:
			l.Guess = nil
			// No rule may book the line later, against a person's answer that was not kept.
			if l.OverrulesShown && l.TransferWith == "" {
				l.Question = cmp.Or(l.Question, classify.AnswerNotBooked)
			}
		}
		if l.Earlier != nil && !w.sameFile(l.Earlier.Source) {
			l.Source = l.Earlier.Source
			l.Line.Line = l.Earlier.Line.Line
		}
		keep = append(keep, l)
	}
	for _, a := range w.booker.Acts {
		if a.End != nil {
			a.End.Matched = []string{a.Line.Ref}
			keep = append(keep, a.End)
		}
	}
	for _, l := range w.Stale {
		gone = append(gone, l.Notes...)
	}
	accounts := w.booker.NewAccounts()
	w.release()

	superseded, err := w.ix.storeLines(ctx, w.Balance, keep)
	if err != nil {
		return err
	}
	if err := w.writeActs(ctx, accounts, p); err != nil {
		return err
	}
	for _, source := range slices.Sorted(maps.Keys(learned)) {
		if err := w.ix.addRules(ctx, w.Balance, source, learned[source]); err != nil {
			return err
		}
	}
	return w.ix.store().Forget(ctx, append(gone, superseded...))
}

// othersWait reports whether any line of the book waits that is not among this run's.
func (w *writer) othersWait() bool {
	handled := map[string]bool{}
	for _, l := range w.Lines {
		if l.Earlier != nil || w.file == nil {
			handled[l.Ref] = true
		}
	}
	return slices.ContainsFunc(w.OwnAccounts, func(a *model.Account) bool {
		return slices.ContainsFunc(a.Waiting, func(l *model.Line) bool { return !handled[l.Ref] })
	})
}

// mergeRepeats merges the lines that a person has confirmed as repeats, and saves the imports. It
// runs before any line is booked, so that an interrupted import can resume.
func (w *writer) mergeRepeats(ctx context.Context) error {
	var merged []*model.Line
	for _, l := range w.Lines {
		if l.Merges {
			merged = append(merged, l)
		} else if l.Repeats != "" && l.Earlier != nil {
			// The line from the file is newer than its stored form, and replaces it.
			if at := slices.Index(w.Account.Waiting, l.Earlier); at >= 0 {
				w.Account.Waiting[at] = l
			}
		}
	}
	return w.ix.merge(ctx, w.Account, merged)
}

// release frees the data that only classification needed, because memory peaks while a large
// statement is written.
func (w *writer) release() {
	if w.file == nil { // only an import reports each line
		w.out.Lines = nil
	}
	w.Lines = nil
	w.learned = nil
	w.classifier = nil
	w.Account.Stored = nil
	w.Account.Waiting = nil
	w.Account.Imports = nil
	w.ix.history.Release(w.Account)
	blank := new(bank.Line)
	for i := range w.booker.Acts {
		l := w.booker.Acts[i].Line
		*l = model.Line{Line: blank, Source: l.Source, At: l.At}
	}
}

func (w *writer) writeActs(ctx context.Context, accounts []books.BookAct, p problem.Progress) error {
	if err := w.ix.writeRecords(ctx, w.Balance, accounts, nil); err != nil {
		return err
	}
	done := 0
	for part := range slices.Chunk(w.booker.Acts, linesPerWrite) {
		if err := w.writePart(ctx, part, partProgress(p, done, len(w.booker.Acts))); err != nil {
			return err
		}
		clear(part) // the book and the vault hold their own copies now
		done += len(part)
	}
	w.booker.Acts = nil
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
func (w *writer) writePart(ctx context.Context, part []booker.Act, p problem.Progress) error {
	private := make([]bookvault.ActEntry, 0, booker.MaxLineEntries*len(part))
	for i := range part {
		private = w.booker.AppendEntries(private, part[i].Entries)
	}
	fresh, err := w.ix.put(ctx, private)
	if err != nil {
		return err
	}
	if _, err := w.ix.Books.Act(ctx, w.booker.Batch(nil, part), p); err != nil {
		return errors.Join(err, w.forgetUnwritten(context.WithoutCancel(ctx), part, fresh))
	}
	return nil
}

// forgetUnwritten removes the new vault entries of lines that did not reach the book, for example
// because of a concurrent write.
func (w *writer) forgetUnwritten(ctx context.Context, part []booker.Act, fresh []uuid.UUID) error {
	now, err := w.ix.Books.Statement(ctx, books.StatementQuestion{BookQuestion: w.ix.question, Of: w.Account.ID.String()}, nil)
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
		for _, e := range part[i].Entries {
			if !slices.ContainsFunc(part[i].Posts, isWritten) && slices.Contains(fresh, e.ID) {
				gone = append(gone, e.ID)
			}
		}
	}
	return w.ix.store().Forget(ctx, gone)
}
