package treasury

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/booker"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// ReverseFile is like [Treasury.ReverseImport], for the import of a file. Release 0.1.0 did not
// record its imports, so their lines are found by reading the file again.
func (t *Treasury) ReverseFile(ctx context.Context, in Importing, file io.Reader, m bank.Mapping, d *vault.Deriver, p problem.Progress) (*PastImport, error) {
	raw, err := io.ReadAll(io.LimitReader(file, bank.MaxBytes))
	if err != nil {
		return nil, err
	}
	id, err := t.ImportOf(ctx, in, bytes.NewReader(raw), d, p)
	if err != nil {
		return nil, err
	}
	done, notFound := t.ReverseImport(ctx, in.BookQuestion, id, in.DryRun, p)
	if refused, ok := errors.AsType[*problem.RefusedError](notFound); !ok || refused.Reason != "no-such-import" {
		return done, notFound
	}

	var obstacle string
	trial := Importing{BookQuestion: in.BookQuestion, Account: in.Account, DryRun: true}
	switch out, err := t.ImportAndRemember(ctx, trial, bytes.NewReader(raw), m, d, p); {
	case out == nil || (!out.HasLines() && err != nil):
		obstacle = "reading it again failed: " + err.Error()
	case out.unrecorded == nil || len(out.unrecorded.Rows) == 0:
		return nil, notFound
	case out.Sum().Booked+out.Wrong+len(out.Unreadable()) == 0:
		return t.reverse(ctx, in.BookQuestion, out.importID, out.unrecorded, in.DryRun, p)
	default: // This may be another file, which merely overlaps the imported one.
		obstacle = "only some of its lines are in the book"
	}
	return nil, problem.Refuse(problem.ClassNotFound, "no-such-import",
		"release 0.1.0 did not record its imports. If it made this one, give the same options, or cancel the entries one by one",
		"the account has no recorded lines from this file, and %s", obstacle)
}

// ReverseImport removes an import with its rules, and the lines that no other import lists. It
// reverses their transactions, as amended. If the book refuses one correction, nothing changes.
// Afterwards the lines can be imported again, and the other ends of their transfers wait in the
// inbox.
func (t *Treasury) ReverseImport(ctx context.Context, q books.BookQuestion, id string, dryRun bool, p problem.Progress) (*PastImport, error) {
	return t.reverse(ctx, q, id, nil, dryRun, p)
}

// reverse implements [Treasury.ReverseImport]. For an import that the feed does not record, the
// caller supplies its rows in unrecorded.
func (t *Treasury) reverse(ctx context.Context, q books.BookQuestion, id string, unrecorded *bankfeed.Import, dryRun bool, p problem.Progress) (*PastImport, error) {
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	ix, err := t.indexAll(ctx, q, b, p)
	if err != nil {
		return nil, err
	}
	if unrecorded != nil {
		recordImport(ix.ByAlias[unrecorded.Source.Account], unrecorded)
	}
	rules, err := t.reader().Notes(b, ruleNote)
	if err != nil {
		return nil, err
	}

	isUndone := func(i *bankfeed.Import) bool { return i.Source.Import == id && id != model.UnrecordedImport }
	at := slices.IndexFunc(ix.OwnAccounts, func(a *model.Account) bool { return slices.ContainsFunc(a.Imports, isUndone) })
	if at < 0 {
		return nil, problem.Refuse(problem.ClassNotFound, "no-such-import", "give the same file, unchanged, and the same account as for the import",
			"the account has no lines from this file, or they are reversed already")
	}
	a := ix.OwnAccounts[at]
	file := a.Imports[slices.IndexFunc(a.Imports, isUndone)]

	_, feed := bankfeed.LinesOf(a.Imports)
	gone := file.Refs()
	maps.DeleteFunc(gone, func(ref string, _ bool) bool {
		return slices.ContainsFunc(feed[ref].Listings, func(in bankfeed.Listing) bool { return in.File != file })
	})
	found := ix.summarise(a, file, feed, rules, func(f *bankfeed.Line) bool { return gone[f.Ref] })
	found.Unrecorded = unrecorded != nil
	if err := ix.reverseLines(ctx, gone, dryRun, p); err != nil {
		return nil, err
	}
	if dryRun {
		return &found, nil
	}

	if err := t.forgetMapping(ctx, id); err != nil {
		return nil, err
	}
	wasFirst := file == a.FirstStatement() || file.First == a.FirstDay()
	if err := ix.removeImport(ctx, a, file, gone, found.notes); err != nil {
		return nil, err
	}
	if wasFirst {
		if err := ix.withdrawOpening(ctx, a, file); err != nil {
			return nil, err
		}
	}
	return &found, t.updateInbox(ctx, q, p)
}

// recordImport adds a file to the feed, and takes its lines out of the [model.UnrecordedImport].
func recordImport(a *model.Account, file *bankfeed.Import) {
	refs := file.Refs()
	for _, i := range a.Imports {
		if i.Source.Import == model.UnrecordedImport {
			i.Rows = slices.DeleteFunc(i.Rows, func(row bankfeed.Row) bool { return refs[row.Ref] })
			i.Changed = true
		}
	}
	a.Imports = append(a.Imports, file)
}

// removeImport removes an import from the feed. It also erases the stored lines whose references are
// in gone, and the vault entries in erase.
func (ix *bookIndex) removeImport(ctx context.Context, a *model.Account, file *bankfeed.Import, gone map[string]bool, erase []uuid.UUID) error {
	a.Imports = slices.DeleteFunc(a.Imports, func(i *bankfeed.Import) bool { return i == file })
	_, feed := bankfeed.LinesOf(a.Imports)
	erase = append(erase, file.Notes...)

	var clearings []books.BookAct
	var changed []*model.Line
	// If several lines may repeat a removed line, the first takes its place for the others.
	heirs := map[string]string{}
	for _, l := range slices.Concat(slices.SortedFunc(maps.Values(a.Stored), model.CompareLines), a.Doubled, bookedGuesses(a), ix.Stale) {
		if gone[l.Ref] {
			clearings = append(clearings, restoredClearings(a, l)...)
			erase = append(erase, l.Notes...)
			continue
		}
		if feed[l.Ref] == nil || (l.Source.Import != file.Source.Import && !gone[l.Repeats]) {
			continue
		}
		if l.Source.Import == file.Source.Import {
			// The line passes to another import that lists it, and loses the reversed import's
			// defaults.
			l.Source = &feed[l.Ref].Listings[0].File.Source
		}
		if original := l.Repeats; gone[original] {
			l.Repeats = heirs[original]
			heirs[original] = cmp.Or(heirs[original], l.Ref)
		}
		changed = append(changed, l)
	}

	if err := ix.writeRecords(ctx, ix.Balance, clearings, nil); err != nil {
		return err
	}
	return ix.saveFeed(ctx, a, changed, erase)
}

// reverseLines reverses the transactions of some feed lines. It tries all corrections before it
// writes any.
func (ix *bookIndex) reverseLines(ctx context.Context, refs map[string]bool, dryRun bool, p problem.Progress) error {
	if len(refs) == 0 {
		return nil
	}
	act := books.BookAct{Book: ix.Balance.ID.String(), DryRun: true}
	var reallocations []books.BookAct
	debtOf := map[string]string{} // for the payments that stay
	err := ix.Books.Transactions(ctx, books.TransactionsQuestion{BookQuestion: ix.question}, p, func(one *books.BookTransaction) error {
		if one.Settles == "" && one.SettledFirst != "" && !one.Reversed && !refs[model.EntryKey(one)] {
			debtOf[one.Ref] = one.SettledFirst
		}
		if refs[model.EntryKey(one)] && !one.Reversed && one.Type != book.Correction {
			day := books.CorrectionDate(one.Date, ix.Balance.Closed, ix.Balance.YearStart)
			act.Batch = append(act.Batch, books.BookAct{Book: act.Book, Post: model.Reversal(one.Ref, day)})

			// The line has returned a payment, which therefore settles its debt again.
			if debt := debtOf[one.Settles]; debt != "" && one.Purpose == booker.ReturnedPayment {
				note := &books.NewAllocation{Ref: one.Settles, Debts: []string{debt}}
				reallocations = append(reallocations, books.BookAct{Book: act.Book, Allocate: note})
			}
		}
		return nil
	})
	if err != nil || len(act.Batch) == 0 {
		return err
	}
	slices.Reverse(act.Batch)

	tried, err := ix.Books.Act(ctx, act, p)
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
	if dryRun {
		return nil
	}
	return ix.writeRecords(ctx, ix.Balance, append(act.Batch, reallocations...), p)
}
