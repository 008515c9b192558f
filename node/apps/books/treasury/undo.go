package treasury

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// undo is the reversal of one import.
type undo struct {
	id         string
	unrecorded map[string]*lineSource // its entries that no importRecord lists, by key

	clearings []books.BookAct // restore the clearing dates that its matches changed

	// The lines that stay because another statement has them.
	keptEntries map[lineSource][]*entry
	keptLines   []*line
}

// ReverseFile is like [Treasury.ReverseImport], for the import of a file. Release 0.1.0 did not record its
// imports, so their lines are found by reading the file again.
func ReverseFile(ctx context.Context, t *Treasury, in Importing, file io.Reader, m bank.Mapping, d *vault.Deriver, p problem.Progress) (*PastImport, error) {
	raw, err := io.ReadAll(io.LimitReader(file, bank.MaxBytes))
	if err != nil {
		return nil, err
	}
	u := new(undo)
	if u.id, err = t.ImportOf(ctx, in, bytes.NewReader(raw), d, p); err != nil {
		return nil, err
	}
	b, err := t.Books.Balance(ctx, in.BookQuestion, p)
	if err != nil {
		return nil, err
	}
	recorded, err := t.recordedImports(b)
	if err != nil {
		return nil, err
	}

	var obstacle string
	if !slices.ContainsFunc(recorded, func(source *lineSource) bool { return source.Import == u.id }) {
		trial := Importing{BookQuestion: in.BookQuestion, Account: in.Account, DryRun: true, AskPerLine: true}
		switch out, err := ImportAndRemember(ctx, t, trial, bytes.NewReader(raw), m, d, p); {
		case out == nil || !out.Planned() && err != nil:
			obstacle = "reading it again failed: " + err.Error()
		case out.Sum().Booked+out.Wrong == 0:
			u.unrecorded = out.unrecorded
		case len(out.unrecorded) > 0: // it may be another file, which merely overlaps
			obstacle = "only some of its lines are in the book"
		}
	}

	done, err := t.reverse(ctx, in.BookQuestion, u, in.DryRun, p)
	if refused, ok := errors.AsType[*problem.RefusedError](err); ok && refused.Reason == "no-such-import" && obstacle != "" {
		return nil, problem.Refuse(problem.ClassNotFound, "no-such-import",
			"release 0.1.0 did not record its imports. If it made this one, give the same options, or cancel the entries one by one",
			"the account has no recorded lines from this file, and %s", obstacle)
	}
	return done, err
}

// findUnrecorded returns the imported entries that are lines of this file, but belong to no recorded import.
func (s *statement) findUnrecorded() map[string]*lineSource {
	found := map[string]*lineSource{}
	for _, l := range s.lines {
		e := s.account.byKey[l.ref]
		if e == nil && l.twin.certain() && !l.twin.found[0].crosses { // it was read differently
			e = l.twin.found[0]
		}
		if e != nil && e.record.source == nil && derivedRef.MatchString(e.key) {
			found[e.key] = &s.file.lineSource
		}
	}
	return found
}

// reversal returns the correction after which a line can be imported again. It has the date of its
// transaction, or today's if that period is closed.
func reversal(b *books.BookBalance, ref string, date book.Date) *books.NewTransaction {
	post := &books.NewTransaction{Type: string(book.Correction), Ref: ref + reversalSuffix, Target: ref}
	if date > b.Closed {
		post.Date = date.String()
	}
	return post
}

// ReverseImport reverses every transaction of an import, as amended, and removes its waiting lines,
// matches and rules. If the book refuses one correction, nothing changes. Afterwards the lines can be
// imported again, and other statements' lines that matched them wait in the inbox. Lines that an
// overlapping statement has too stay, as that statement's.
func (t *Treasury) ReverseImport(ctx context.Context, q books.BookQuestion, id string, dryRun bool, p problem.Progress) (*PastImport, error) {
	return t.reverse(ctx, q, &undo{id: id}, dryRun, p)
}

func (t *Treasury) reverse(ctx context.Context, q books.BookQuestion, u *undo, dryRun bool, p problem.Progress) (*PastImport, error) {
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	all, err := t.pastImports(ctx, q, b, u, p)
	if err != nil {
		return nil, err
	}
	at := slices.IndexFunc(all, func(i PastImport) bool { return i.ID == u.id })
	if at < 0 {
		return nil, problem.Refuse(problem.ClassNotFound, "no-such-import", "give the same file, unchanged, and the same account as for the import",
			"the account has no lines from this file, or they are reversed already")
	}
	found := &all[at]
	found.Unrecorded = len(u.unrecorded) > 0
	act := books.BookAct{Book: b.ID.String(), DryRun: true}
	err = t.Books.Transactions(ctx, books.TransactionsQuestion{BookQuestion: q}, p, func(one *books.BookTransaction) error {
		if found.keys[entryKey(one)] && !one.Reversed && one.Type != book.Correction {
			act.Batch = append(act.Batch, books.BookAct{Book: act.Book, Post: reversal(b, one.Ref, one.Date)})
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	slices.Reverse(act.Batch)
	if err := t.reverseAll(ctx, act, dryRun, p); err != nil {
		return nil, err
	}
	if dryRun {
		return found, nil
	}
	err = t.eachClosing(b, func(e *vault.Entry, _ *importRecord) {
		if e.Person.Number == u.id {
			found.notes = append(found.notes, e.ID)
		}
	})
	if err != nil {
		return nil, err
	}
	if err := t.writeRecords(ctx, b, u.clearings); err != nil {
		return nil, err
	}
	if err := t.handOver(ctx, b, u); err != nil {
		return nil, err
	}
	if err := t.forgetMapping(ctx, u.id); err != nil {
		return nil, err
	}
	if err := t.forgetNotes(ctx, found.notes); err != nil {
		return nil, err
	}
	return found, t.updateInbox(ctx, q, false, p)
}

// reverseAll tries a batch of corrections, and then writes it.
func (t *Treasury) reverseAll(ctx context.Context, act books.BookAct, dryRun bool, p problem.Progress) error {
	if len(act.Batch) == 0 {
		return nil
	}
	tried, err := t.Books.Act(ctx, act, p)
	if err != nil {
		return err
	}
	for i := range tried.Batch {
		if why := tried.Batch[i].Refused; why != nil {
			refused := *why
			refused.Detail = fmt.Sprintf("%s cannot be reversed, so nothing was written: %s", act.Batch[i].Post.Target, why.Detail)
			refused.Hint = "first reverse the later imports or transactions that depend on it"
			return &refused
		}
	}
	for done := 0; !dryRun && done < len(act.Batch); done += linesPerWrite {
		part := books.BookAct{Book: act.Book, Batch: act.Batch[done:min(done+linesPerWrite, len(act.Batch))]}
		if _, err := t.Books.Act(ctx, part, partProgress(p, done, len(act.Batch))); err != nil {
			return err
		}
	}
	return nil
}
