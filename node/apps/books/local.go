package books

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/book/bookshelf"
	"pyvnode/ledger/book/livebook"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
	"pyvnode/node/core/records"
)

// Local is the in-process implementation of [Books].
type Local struct {
	reader *records.Reader
	writer records.Writer // nil if read-only
	live   *livebook.Books

	unjoined bool            // see [BookQuestion]
	words    paper.Words     // formats dates and amounts in messages
	carried  <-chan struct{} // see [Local.AfterCarry]; may be nil

	motions Motions            // nil if ballots cannot be looked up
	named   map[string]*Motion // the motions that the current act cites, by the names that it gives
}

// In returns a copy of k that formats the dates and amounts in human-readable text with w. Other
// fields are not affected.
func (k *Local) In(w paper.Words) *Local {
	other := *k
	other.words = w
	return &other
}

// NewBooks returns the [Books] of an open ledger. If w is nil, they are read-only.
//
// A running node supplies follows. If it is nil, the ledger is read on demand.
func NewBooks(r *records.Reader, w records.Writer, follows *livebook.Books) *Local {
	if follows == nil {
		own, _ := r.Own()
		follows = livebook.New(r.Store(), livecount.New(r.Store(), own))
	}
	return &Local{reader: r, writer: w, live: follows}
}

// update processes new ledger entries. The first call can be slow.
func (k *Local) update(ctx context.Context, p problem.Progress) error {
	followed := make(chan error, 1)
	go func() { followed <- k.live.Update(ctx) }()
	tick := time.NewTicker(problem.ReportEvery)
	defer tick.Stop()
	for {
		select {
		case err := <-followed:
			return err
		case <-tick.C:
			done, total := k.live.Progress()
			p.Tell(problem.Work{What: "reading books", Unit: "entries", Done: done, Total: total})
		}
	}
}

// bookView is a resolved book. It is valid only during a call to view.
type bookView struct {
	*book.Book
	BookName
	shelf   *bookshelf.Shelf
	link    *bookshelf.Link // nil in a view of another book
	parties ledger.Parties
	other   func(name string) (*bookView, error) // looks up another book
	alike   amountIndex
	// inBatch marks the copy of a book on which a batch is simulated.
	inBatch bool
	words   paper.Words

	clearings   *report.Clearing                   // see bookView.clearing
	attachments map[record.ContentID][]ledger.Hash // by transaction or proposal; nil until it is needed
	// cited has the motion that each transaction cites. It is nil until it is needed.
	cited  map[record.ContentID]*book.Citation
	booked *calendar // see bookView.calendar; nil until it is needed
	// named has the motions that the current act cites, by the names that the act gives.
	named map[string]*Motion
	all   func() []*book.Book // the books of the ledger
}

// unjoinedIf returns k, or a copy that shows each network's part of a book by itself.
func (k *Local) unjoinedIf(unjoined bool) *Local {
	if !unjoined {
		return k
	}
	other := *k
	other.unjoined = true
	return &other
}

// view looks up a book by name, also in earlier networks, and calls look with it.
func (k *Local) view(ctx context.Context, name string, p problem.Progress, look func(*bookView) error) error {
	return k.shelves(ctx, p, func(s *bookshelf.Shelf) error {
		v, err := k.find(ctx, s, name, !k.unjoined)
		if err != nil {
			return err
		}
		v.words = k.words
		v.named = k.named
		o := v.Organisation()
		v.LegalName, v.Registration = o.LegalName, o.Registration
		v.all = func() (all []*book.Book) {
			for _, b := range v.shelf.All() {
				all = append(all, v.shelf.Link(b).Shown())
			}
			return all
		}
		return look(v)
	})
}

// List implements [Books].
func (k *Local) List(ctx context.Context, q ListBooks, p problem.Progress) ([]ListedBook, error) {
	all := []ListedBook{}
	own, _ := k.reader.Own()
	err := k.shelves(ctx, p, func(now *bookshelf.Shelf) error {
		for s := now; s != nil && (s == now || q.Earlier); s = s.Before {
			for _, b := range s.All() {
				v := viewOf(s, b)
				v.link, v.words = s.Link(b), k.words
				v.Book = v.link.Shown()
				one := ListedBook{BookName: v.BookName, Party: v.parties[v.Writer], Official: s.Genesis.Names(v.Writer), Transactions: v.Transactions(), Continued: len(v.Successors()) > 0}
				if s == now {
					one.Own, one.Proposals = v.Writer == own, v.proposals(own)
				} else if now.Replaced(b, s) {
					continue
				}
				one.Ended = s.Ended
				one.StableID = v.Aliases(v.Book.ID)[0]
				all = append(all, one)
			}
		}
		return nil
	})
	return all, err
}

// Balance implements [Books].
func (k *Local) Balance(ctx context.Context, q BookQuestion, p problem.Progress) (out *BookBalance, err error) {
	err = k.unjoinedIf(q.Unjoined).view(ctx, q.Book, p, func(v *bookView) error {
		out = &BookBalance{BookName: v.BookName, UpTo: records.Place(v.Newest()), Rules: v.Definition().RulesOf(), Closed: v.Closed(), YearStart: v.YearStart(), Before: v.Predecessors(), After: v.Successors(), Accounts: []BookAccount{}, Balances: []FundBalance{}, Promises: v.promises(), Templates: v.toTemplates(), Bookings: v.calendar().all(), Trustees: v.Definition().Trustees}
		if approver := v.Definition().Approver; approver != (ledger.Origin{}) {
			out.Approver = &approver
		}
		sums := map[record.ContentID]int64{}
		for at, b := range v.Balances() {
			a := v.Account(at.Account)
			sums[at.Account] += b.Units
			out.Balances = append(out.Balances, FundBalance{v.Label(at.Account), a.Class, v.Label(at.Fund), a.Asset, accountText(a, b.Units), accountText(a, b.Available())})
		}
		for id, a := range v.Accounts() {
			out.Accounts = append(out.Accounts, BookAccount{id, v.Label(id), a.Class, a.Asset, accountText(a, sums[id]), a.Limit.Refuse, v.Earns(id), v.Retired(id)})
		}
		classes := []book.Class{book.Holding, book.Receivable, book.Liability, book.Payable, book.Income, book.Spending, book.Equity}
		inOrder := func(a, b book.Class, accounts, funds int) int {
			return cmp.Or(slices.Index(classes, a)-slices.Index(classes, b), accounts, funds)
		}
		slices.SortStableFunc(out.Balances, func(a, b FundBalance) int {
			return inOrder(a.Class, b.Class, strings.Compare(a.Account, b.Account), strings.Compare(a.Fund, b.Fund))
		})
		slices.SortStableFunc(out.Accounts, func(a, b BookAccount) int { return inOrder(a.Class, b.Class, strings.Compare(a.Label, b.Label), 0) })
		for range v.Breaches() {
			out.Breaches++
		}
		out.Held, out.Funds = v.heldAmounts()
		own, _ := k.reader.Own()
		out.Aliases = v.aliases()
		out.FormerNames = k.reader.FormerNames(ctx)
		out.Forward = v.forwardStatus(own)
		out.EndedIn, out.Ended = v.shelf.Ended, !v.shelf.Ended.IsZero()
		return nil
	})
	return out, err
}

// heldAmounts returns the totals of the holding accounts, overall and per fund.
func (v *bookView) heldAmounts() ([]HeldAmount, []BookFund) {
	byFund := map[record.ContentID]map[book.Asset]book.Balance{}
	add := func(sums map[book.Asset]book.Balance, a book.Asset, b book.Balance) {
		sum := sums[a]
		sum.Units += b.Units
		sum.Committed += b.Committed
		sums[a] = sum
	}
	for at, b := range v.Balances() {
		a := v.Account(at.Account)
		if a.Class != book.Holding {
			continue
		}
		if byFund[at.Fund] == nil {
			byFund[at.Fund] = map[book.Asset]book.Balance{}
		}
		add(byFund[at.Fund], a.Asset, b)
	}
	funds, payouts := []BookFund{}, v.Payouts()
	for id, f := range v.Funds() {
		funds = append(funds, BookFund{id, v.Label(id), f.Purpose, f.Restricted, v.Retired(id), termsOf(&f.Terms), heldOf(byFund[id]), payouts.Days(id)})
	}
	return heldOf(bookshelf.Held(v.Book)), funds
}

func heldOf(sums map[book.Asset]book.Balance) []HeldAmount {
	held := []HeldAmount{}
	for a, b := range sums {
		held = append(held, HeldAmount{a, a.Text(b.Units), a.Text(b.Available())})
	}
	slices.SortFunc(held, func(a, b HeldAmount) int { return cmp.Compare(a.Asset, b.Asset) })
	return held
}

// termsOf converts a fund's terms for display. It returns nil if there are none.
func termsOf(t *book.Terms) *BookTerms {
	if len(t.Categories)+len(t.Purposes)+len(t.Budget) == 0 && t.Administration == "" {
		return nil
	}
	told := &BookTerms{Categories: t.Categories, Purposes: t.Purposes, Administration: t.Administration}
	if t.Administration != "" {
		told.Cap = fmt.Sprintf("%d/%d", t.Cap[0], t.Cap[1])
	}
	for _, a := range t.Budget {
		told.Budget = append(told.Budget, BalanceOf(a.Asset, a.Units))
	}
	return told
}

// SignOf returns -1 for the account classes with a normal credit balance (income, payables,
// liabilities and equity), and 1 otherwise. Reports multiply by it so that these balances appear
// positive.
func SignOf(c book.Class) int64 {
	switch c {
	case book.Income, book.Payable, book.Liability, book.Equity:
		return -1
	}
	return 1
}

// accountText formats an account's amount with the sign used in reports.
func accountText(a *book.Account, units int64) string { return a.Asset.Text(SignOf(a.Class) * units) }
