package treasury

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sort"
	"strconv"
	"strings"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/balances"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// UnreadFile describes an imported file whose unreadable rows may be missing from the book.
type UnreadFile struct {
	ID      string `json:"group"` // [Decisions.Accept] dismisses the rows.
	Account string `json:"account"`
	bankfeed.UnreadRows
}

// String describes the rows as a finding.
func (u UnreadFile) String() string {
	numbers := make([]string, len(u.Rows))
	for i, row := range u.Rows {
		numbers[i] = strconv.Itoa(row)
	}
	if u.Count > len(u.Rows) {
		numbers = append(numbers, "and others")
	}
	return fmt.Sprintf("%s of a statement of %s could not be read (%s in the file, between %v and %v). "+
		"Import a corrected file, reconcile the account, or dismiss this in the inbox",
		problem.Plural(u.Count, "row", "rows"), u.Account, strings.Join(numbers, ", "), u.Since, u.Until)
}

// unreadRows summarises the findings of a file that has lines. It returns nil if there are none.
func unreadRows(read *bank.Statement) *bankfeed.UnreadRows {
	const maxListed = 20 // Each of the import's vault entries repeats the list.
	if len(read.Findings) == 0 {
		return nil
	}
	inFile := slices.SortedFunc(slices.Values(read.Lines), func(a, b bank.Line) int { return a.Line - b.Line })

	u := &bankfeed.UnreadRows{Count: len(read.Findings)}
	for _, f := range read.Findings {
		if len(u.Rows) < maxListed {
			u.Rows = append(u.Rows, f.Line)
		}
		next := sort.Search(len(inFile), func(i int) bool { return inFile[i].Line > f.Line })
		for _, neighbour := range inFile[max(next-1, 0):min(next+1, len(inFile))] {
			u.Since = min(cmp.Or(u.Since, neighbour.Date), neighbour.Date)
			u.Until = max(u.Until, neighbour.Date)
		}
	}
	return u
}

// unreadFiles returns an account's files with unreadable rows, unless a later version of the file or one of
// some reconciliations covers the days of those rows.
func unreadFiles(a *model.Account, done []balances.Reconciliation) (all []UnreadFile) {
	for n, file := range a.Imports {
		u := file.Unread
		if u == nil {
			continue
		}
		isCorrected := slices.ContainsFunc(a.Imports[n+1:], func(later *bankfeed.Import) bool {
			coversDays := later.First <= u.Since && later.Last >= u.Until
			return coversDays && later.Source.Import != model.UnrecordedImport && shareLine(file, later)
		})
		isReconciled := slices.ContainsFunc(done, func(r balances.Reconciliation) bool { return r.Agrees && r.Date >= u.Until })
		if !isCorrected && !isReconciled {
			all = append(all, UnreadFile{ID: unreadID(file), Account: a.Label, UnreadRows: *u})
		}
	}
	return all
}

// shareLine reports whether two files list a common line. A provider's payments and its payouts do not.
func shareLine(a, b *bankfeed.Import) bool {
	refs := make(map[string]bool, len(a.Rows))
	for _, row := range a.Rows {
		refs[row.Ref] = true
	}
	return slices.ContainsFunc(b.Rows, func(row bankfeed.Row) bool { return refs[row.Ref] })
}

func unreadID(file *bankfeed.Import) string {
	return model.ShortHash(fmt.Sprint(file.Source.Import, file.Unread))[:8]
}

func (in *Inbox) isUnread(id string) bool {
	return slices.ContainsFunc(in.Unread, func(u UnreadFile) bool { return u.ID == id })
}

// dismissUnread forgets the unreadable rows that d accepts.
func (t *Treasury) dismissUnread(ctx context.Context, d *Decisions, p problem.Progress) error {
	ix, err := t.indexInbox(ctx, d.BookQuestion, p)
	if err != nil {
		return err
	}
	for _, a := range ix.OwnAccounts {
		for _, file := range a.Imports {
			if file.Unread != nil && slices.Contains(d.Accept, unreadID(file)) {
				file.Unread = nil
				file.Changed = true
			}
		}
		if err := ix.saveFeed(ctx, a, nil, nil); err != nil {
			return fmt.Errorf("dismissing the unreadable rows of %s: %w", a.Label, err)
		}
	}
	return nil
}
