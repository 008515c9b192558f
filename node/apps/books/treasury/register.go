package treasury

import (
	"cmp"
	"context"
	"slices"
	"sort"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/apps/books/treasury/reveal"
	"pyvnode/node/base/problem"
)

const (
	// RegisterPage is the number of rows on a page of a register.
	RegisterPage = 50
	// contextRows is the number of rows that are shown before the oldest waiting line.
	contextRows = 3
)

// RegisterQuestion selects a page of an account's register.
type RegisterQuestion struct {
	books.BookQuestion
	Account record.ContentID // default: the one with the oldest waiting line, or else the first
	From    *int             // the first row; default: the oldest waiting line, or else the last page
}

// Register is a page of an account's entries and waiting lines, oldest first. Money out is negative.
type Register struct {
	Account books.BookAccount
	Rows    []RegisterRow
	From    int
	Total   int   // rows on all pages
	Opening int64 // the balance before the first row
	Closing int64 // the balance after the last row

	// The following fields cover all pages. They are empty without the vault.
	Waiting    []*WaitingRow
	Sets       []*InboxGroup // the groups that have several lines to answer
	Categories []Category
	Names      []string                 // the names of recent payees and donors
	WaitingIn  map[record.ContentID]int // the number of waiting lines in each account
}

// RegisterRow is an entry or a waiting line.
type RegisterRow struct {
	books.RegisterLine
	Balance int64
	Entry   *reveal.Entry
	Waiting *WaitingRow
}

// Counted reports whether the balance includes the row. A line that may be in the book already is left out.
func (r *RegisterRow) Counted() bool {
	if r.Waiting == nil {
		return true
	}
	isRepeat := func(c model.Candidate) bool { return c.Kind == model.MayBeRepeat }
	return r.Waiting.State != model.LineAlike && !mayBeEntry(r.Waiting.ImportedLine) && !slices.ContainsFunc(r.Waiting.Candidates, isRepeat)
}

// ReadRegister returns a page of a register. Without a vault, it has neither names nor waiting lines.
func (t *Treasury) ReadRegister(ctx context.Context, q RegisterQuestion) (*Register, error) {
	b, err := t.Books.Balance(ctx, q.BookQuestion, nil)
	if err != nil {
		return nil, err
	}
	stored, err := t.storedLines(b)
	if err != nil {
		return nil, err
	}

	r := new(Register)
	if r.Account, err = registerAccount(b, q.Account, stored); err != nil {
		return nil, err
	}
	booked, err := books.RegisterLines(ctx, t.Books, q.BookQuestion, r.Account.ID)
	if err != nil {
		return nil, err
	}
	if err := r.readWaiting(ctx, t, b, stored); err != nil {
		return nil, err
	}

	r.merge(booked, q.From)
	return r, r.describeEntries(ctx, t, b)
}

func registerAccount(b *books.BookBalance, id record.ContentID, stored []*model.Line) (books.BookAccount, error) {
	accounts := slices.DeleteFunc(slices.Clone(b.Accounts), func(a books.BookAccount) bool { return !model.HasStatements(a.Class) })
	at := slices.IndexFunc(accounts, func(a books.BookAccount) bool {
		return slices.Contains(b.StableIDOf(a.ID).Aliases(), id) || (id == record.ContentID{} && model.IsOwn(&a))
	})
	if at < 0 {
		return books.BookAccount{}, problem.Refuse(problem.ClassNotFound, "no-such-account", b.See("balance"), "the book has no such account")
	}

	if oldest := slices.IndexFunc(stored, func(l *model.Line) bool { return l.Matched == nil && l.LeftOut == "" }); oldest >= 0 && id == (record.ContentID{}) {
		for _, a := range accounts {
			if slices.Contains(b.StableIDOf(a.ID).Keys(), stored[oldest].Source.Account) {
				return a, nil
			}
		}
	}
	return accounts[at], nil
}

// readWaiting adds the account's waiting lines, and the categories and names that their rows offer.
func (r *Register) readWaiting(ctx context.Context, t *Treasury, b *books.BookBalance, stored []*model.Line) error {
	if t.Vault == nil {
		return nil
	}
	ix, inbox, err := t.previewInbox(ctx, b, stored)
	if err != nil {
		return err
	}

	r.WaitingIn = map[record.ContentID]int{}
	for _, a := range ix.OwnAccounts {
		r.WaitingIn[a.ID] = len(a.Waiting)
		if a.ID != r.Account.ID || len(a.Waiting) == 0 {
			continue
		}

		for n := range inbox.Groups {
			if g := &inbox.Groups[n]; g.Account == a.Label && g.Asset == a.Asset {
				r.addGroup(g)
			}
		}
		r.Categories = ix.categories(a)
		r.Names = ix.history.PayeeNames(a)
	}

	slices.SortStableFunc(r.Waiting, func(a, b *WaitingRow) int { return cmp.Or(cmp.Compare(a.Date, b.Date), a.Line-b.Line) })
	return ix.Err
}

func (r *Register) addGroup(g *InboxGroup) {
	for i := range g.Lines {
		r.Waiting = append(r.Waiting, &WaitingRow{ImportedLine: &g.Lines[i], Passive: g.passive})
	}
	if len(g.Lines) > 1 && !g.passive {
		r.Sets = append(r.Sets, g)
	}
}

// WaitingRow is a waiting line in the register.
type WaitingRow struct {
	*model.ImportedLine
	Passive bool // The line needs no answer of its own, as a fee that follows its gift.
}

// merge fills in the rows of one page. Within a day, waiting lines follow the entries.
func (r *Register) merge(booked []books.RegisterLine, from *int) {
	waiting := r.Waiting
	r.Total = len(booked) + len(waiting)
	switch {
	case from != nil:
		r.From = min(*from, r.Total-1)
	case len(waiting) > 0:
		oldest := sort.Search(len(booked), func(i int) bool { return booked[i].Date > waiting[0].Date })
		r.From = oldest - contextRows
	default:
		r.From = r.Total - RegisterPage
	}
	r.From = max(r.From, 0)

	for i := range min(r.Total, r.From+RegisterPage) {
		var row RegisterRow
		if len(waiting) == 0 || (len(booked) > 0 && booked[0].Date <= waiting[0].Date) {
			row.RegisterLine, booked = booked[0], booked[1:]
		} else {
			row.Waiting, waiting = waiting[0], waiting[1:]
			row.RegisterLine = books.RegisterLine{Ref: row.Waiting.BankRef, Date: row.Waiting.Date, Units: row.Waiting.Units}
		}

		if row.Counted() {
			r.Closing += row.Units
		}
		if i < r.From {
			r.Opening = r.Closing
			continue
		}
		row.Balance = r.Closing
		r.Rows = append(r.Rows, row)
	}
}

// describeEntries looks up the page's entries, with their names.
func (r *Register) describeEntries(ctx context.Context, t *Treasury, b *books.BookBalance) error {
	refs := make([]string, len(r.Rows))
	for i := range r.Rows {
		refs[i] = r.Rows[i].Ref
	}
	entries, err := books.EntriesByRef(ctx, t.Books, books.BookQuestion{Book: b.ID.String()}, refs)
	if err != nil {
		return err
	}
	named, err := t.reader().Attributions(b)
	if err != nil {
		return err
	}

	for i := range r.Rows {
		if row := &r.Rows[i]; row.Waiting == nil {
			row.Entry = &reveal.Entry{BookEntry: entries[row.Ref]}
			if err := t.Revealer().AddDetails(row.Entry, named); err != nil {
				return err
			}
		}
	}
	return nil
}
