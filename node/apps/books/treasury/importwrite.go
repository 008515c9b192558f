package treasury

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/base/problem"
)

// batch returns one act with some records, followed by the transactions of some lines.
func (s *statement) batch(first []books.BookAct, lines []bankAct, dryRun bool) books.BookAct {
	act := books.BookAct{Book: s.bookID, DryRun: dryRun, Batch: slices.Grow(first, len(lines))}
	for i := range lines {
		for _, post := range lines[i].posts {
			act.Batch = append(act.Batch, books.BookAct{Book: act.Book, Post: post})
		}
	}
	return act
}

// newAccounts returns the records for the starter accounts that the lines need.
func (s *statement) newAccounts() (records []books.BookAct) {
	missing := map[string]bool{}
	for i := range s.acts {
		for _, part := range s.out.Lines[s.acts[i].line.at].Answer.parts() {
			if s.missingAccount(part) {
				missing[part.Account] = true
			}
		}
	}
	for _, label := range slices.Sorted(maps.Keys(missing)) {
		account := starterAccounts[label]
		account.Asset = string(s.account.Asset)
		records = append(records, books.BookAct{Book: s.bookID, Account: &account})
	}
	return records
}

// try simulates the batch, and makes the lines that the book would refuse wait. It returns an error if
// the import options themselves are wrong.
func (s *statement) try(ctx context.Context, p problem.Progress) error {
	if err := s.checkApprovalLimit(ctx, p); err != nil {
		return err
	}
	incoming := slices.IndexFunc(s.out.Lines, func(l ImportedLine) bool { return l.State == LineWrong && l.Units > 0 && l.Doubt != DoubtFollows })
	for again := true; again && len(s.acts) > 0; s.dropWaiting() {
		first := append(s.newAccounts(), s.rehearseOpening()...)
		would, err := s.Books.Act(ctx, s.batch(first, s.acts, true), p)
		if err != nil {
			return err
		}
		again = false
		s.shortfalls = nil
		for _, short := range would.Shortfalls {
			s.shortfalls = append(s.shortfalls, short.Text)
		}

		results := would.Batch[len(first):]
		for i := range s.acts {
			a := &s.acts[i]
			repeat, err := s.judge(a, results[:len(a.posts)], incoming >= 0 && s.out.Lines[incoming].Date <= a.line.Date)
			if err != nil {
				return err
			}
			again = again || repeat
			results = results[len(a.posts):]
		}
	}
	if len(s.acts) == 0 {
		s.shortfalls = nil
	}
	return nil
}

// judge applies the simulated results of one line. It reports whether the simulation must be repeated,
// because it counted a transaction that will not be written.
func (s *statement) judge(a *bankAct, results []books.BatchedAct, incomeWaits bool) (repeat bool, err error) {
	told := &s.out.Lines[a.line.at]
	if a.posts[0].Type == string(book.Correction) && (results[0].Refused != nil || len(results[0].Breaches) > 0) {
		a.posts = append(a.posts[1:], a.posts[0]) // the gift is spent, so the transfer must arrive first
		return true, nil
	}

	var refused *problem.RefusedError
	var units int64
	counted := false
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
			if !b.ByEntryOrder {
				told.Findings = append(told.Findings, b.Text)
			}
		}
		for _, b := range one.Balances {
			if b.Account == s.account.Label && b.Asset == s.account.Asset {
				units += b.Units * books.SignOf(s.account.Class)
			}
		}
	}

	short := told.Breaches != nil || refused != nil && refused.Reason == string(book.ReasonInsufficient)
	switch {
	case a.after != nil && s.out.Lines[a.after.at].State == LineWrong:
		told.wait(followsLine, DoubtFollows)
	case short && incomeWaits && told.Units < 0 && told.By != ByPerson && (s.in.Review || told.Transfer != ""):
		told.wait(followsMoney, DoubtFollows) // a breach would stay public
		told.Findings = nil
		told.Breaches = nil
	case refused != nil && refused.Class == problem.ClassUsage && told.By != ByPerson && !told.Rule && !s.in.AskPerLine:
		return false, refused
	case refused != nil:
		told.wait(refused.Error(), DoubtRefused)
	case units != a.units:
		told.wait("what it settles is not of this account; book it by hand", DoubtRefused)
	}
	return counted && told.State == LineWrong, nil
}

func (s *statement) dropWaiting() {
	s.acts = slices.DeleteFunc(s.acts, func(a bankAct) bool { return s.out.Lines[a.line.at].State == LineWrong })
}

// write stores the lines that are not booked, books the others, and stores the new rules. Lines leave
// the inbox last, so an interruption loses none.
func (s *statement) write(ctx context.Context, p problem.Progress) error {
	if err := s.mergeRepeats(ctx); err != nil {
		return err
	}

	var keep []*line
	var gone []uuid.UUID
	learned := map[string][]Rule{} // by import
	for _, l := range s.lines {
		told := &s.out.Lines[l.at]
		if s.known[s.postingRef(l.ref)] || s.isMerged(l) {
			continue
		}
		if rules := s.learned(l); rules != nil {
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
		if l.earlier != nil && !s.sameFile(l.earlier.Source) {
			l.Source = l.earlier.Source
			l.Line.Line = l.earlier.Line.Line
		}
		keep = append(keep, l)
	}
	for _, a := range s.acts {
		if a.end != nil {
			a.end.Matched = []string{a.line.ref}
			keep = append(keep, a.end)
		}
	}
	for _, l := range s.stale {
		gone = append(gone, l.notes...)
	}
	accounts := s.newAccounts()
	s.release()

	superseded, err := s.storeLines(ctx, s.balance, keep)
	if err != nil {
		return err
	}
	if err := s.writeActs(ctx, accounts, p); err != nil {
		return err
	}
	for _, source := range slices.Sorted(maps.Keys(learned)) {
		if err := s.addRules(ctx, s.balance, source, learned[source]); err != nil {
			return err
		}
	}
	return s.forget(ctx, append(gone, superseded...))
}

// isMerged reports whether a person has confirmed that a line is a repeat.
func (s *statement) isMerged(l *line) bool {
	told := &s.out.Lines[l.at]
	return l.Repeats != "" && told.State == LineSkipped && told.By == ByPerson
}

// mergeRepeats merges the lines that a person has confirmed as repeats, and saves the imports. It
// runs before any line is booked, so that an interrupted import can resume.
func (s *statement) mergeRepeats(ctx context.Context) error {
	var merged []*line
	for _, l := range s.lines {
		if s.isMerged(l) {
			merged = append(merged, l)
		} else if l.Repeats != "" && l.earlier != nil { // it is newer than its stored form
			if at := slices.Index(s.account.waiting, l.earlier); at >= 0 {
				s.account.waiting[at] = l
			}
		}
	}
	return s.merge(ctx, s.account, merged)
}

// release drops what only classification needed. Memory peaks while a large statement is written.
func (s *statement) release() {
	if s.file == nil { // only an import reports each line
		s.out.Lines = nil
	}
	s.lines = nil
	s.account.stored = nil
	s.account.waiting = nil
	s.account.pairable = nil
	s.account.imports = nil
	blank := new(bank.Line)
	for i := range s.acts {
		if l := s.acts[i].line; l.Repeats == "" {
			*l = line{Line: blank, Source: l.Source, at: l.at}
		}
	}
}

func (s *statement) writeActs(ctx context.Context, accounts []books.BookAct, p problem.Progress) error {
	if err := s.writeRecords(ctx, s.balance, accounts, nil); err != nil {
		return err
	}
	done := 0
	for part := range slices.Chunk(s.acts, linesPerWrite) {
		if err := s.writePart(ctx, part, partProgress(p, done, len(s.acts))); err != nil {
			return err
		}
		clear(part) // the book and the vault hold their own copies now
		done += len(part)
	}
	s.acts = nil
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
func (s *statement) writePart(ctx context.Context, part []bankAct, p problem.Progress) error {
	private := make([]privateEntry, 0, maxLineEntries*len(part))
	for i := range part {
		private = s.appendEntries(private, part[i].entries)
	}
	fresh, err := s.put(ctx, private)
	if err != nil {
		return err
	}
	if _, err := s.Books.Act(ctx, s.batch(nil, part, false), p); err != nil {
		return errors.Join(err, s.forgetUnwritten(context.WithoutCancel(ctx), part, fresh))
	}
	return nil
}

// forgetUnwritten removes the new vault entries of lines that did not reach the book, for example
// because of a concurrent write.
func (s *statement) forgetUnwritten(ctx context.Context, part []bankAct, fresh []uuid.UUID) error {
	now, err := s.Books.Statement(ctx, books.StatementQuestion{BookQuestion: s.question, Of: s.account.ID.String()}, nil)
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
	return s.forget(ctx, gone)
}
