package treasury

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/balances"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// Reconciling asks to compare an account with a statement's closing balance.
type Reconciling struct {
	books.BookQuestion
	Account record.ContentID
	// Date and Balance default to those of the oldest imported statement that is not reconciled yet.
	Date    string
	Balance string
	// Ticks overrides the proposal: it says, by reference, whether an entry is on the statement.
	Ticks map[string]bool
	// Digest is that of the comparison that the person saw. Only [Treasury.Reconcile] needs it.
	Digest string
}

// Comparison is an account's reconciliation before it is confirmed. A debt is positive, as in reports.
type Comparison struct {
	Date     book.Date             // 0 if there is no balance to compare
	Imported bool                  // the balance was read from a statement
	Earlier  []books.BookAssertion // the latest day first

	Closing   int64
	Uncleared int64
	Booked    int64
	Items     []OpenItem

	Waiting int // the lines up to Date that still need an answer
	Digest  string
	// FirstGap is the account's open gap, or nil.
	FirstGap *balances.BalanceGap

	records []books.BookAct // what confirming writes
	balance *books.BookBalance
}

// OpenItem is an entry that may be missing from the statement.
type OpenItem struct {
	books.PrivateDetails
	Ref       string
	Date      book.Date
	Units     int64
	Cleared   bool
	ClearedOn book.Date // set if a later statement has it, so that it cannot be ticked
}

// Expected returns the statement's balance once the uncleared entries have cleared.
func (c *Comparison) Expected() int64 { return c.Closing + c.Uncleared }

// Difference returns how much more the statement has than the book.
func (c *Comparison) Difference() int64 { return c.Expected() - c.Booked }

// Compare proposes a reconciliation, and writes nothing. It needs the vault only if the book has
// imported statements.
func (t *Treasury) Compare(ctx context.Context, in Reconciling) (*Comparison, error) {
	b, err := t.Books.Balance(ctx, in.BookQuestion, nil)
	if err != nil {
		return nil, err
	}
	ix, err := t.indexAll(ctx, in.BookQuestion, b, nil)
	if err != nil {
		return nil, err
	}
	if ix.check, err = t.Books.Check(ctx, in.BookQuestion, nil); err != nil {
		return nil, err
	}
	a := ix.ByAlias[in.Account.String()]
	if a == nil {
		return nil, problem.Refuse(problem.ClassNotFound, "no-such-account", "choose another one", "this account has no statements")
	}

	c := &Comparison{Earlier: ix.check.ReconciliationsOf(a.BookAccount), balance: b}
	r := reconciler{Comparison: c, ix: ix, account: a, sign: books.SignOf(a.Class)}
	r.readEarlier()
	done, err := ix.reconciliations(ctx, a)
	if err != nil {
		return nil, err
	}
	check := balances.NewCheck(ix.Index, a, nil)
	results := check.CompareAll(done)
	gaps, agreed := check.Gaps(results, done)
	if n := len(gaps); n > 0 && gaps[n-1].ClosedOn == 0 {
		c.FirstGap = &gaps[n-1]
	}

	if in.Date+in.Balance == "" {
		r.useImportedBalance(results, done, agreed)
	} else {
		err = r.useTypedBalance(in.Date, in.Balance)
	}
	if err != nil || c.Date == 0 {
		return c, err
	}

	done = slices.DeleteFunc(done, func(one balances.Reconciliation) bool { return one.Date == c.Date })
	done = append(done, balances.Reconciliation{Date: c.Date, Units: r.sign * c.Closing})
	r.compare(in.Ticks, check.ClearingDates(results, done))
	return c, ix.Err
}

// Reconcile records the clearing dates and the balance of a comparison. It never adds an entry to make
// the book agree.
func (t *Treasury) Reconcile(ctx context.Context, in Reconciling) error {
	c, err := t.Compare(ctx, in)
	if err != nil {
		return err
	}
	if c.Date == 0 || c.Digest != in.Digest {
		return problem.Refuse(problem.ClassBad, "changed", "check it, and confirm again",
			"the comparison has changed since it was shown, so nothing was recorded")
	}
	if err := t.writeRecords(ctx, c.balance, c.records, nil); err != nil || t.Vault == nil {
		return err
	}
	_, _, err = t.CheckStatements(ctx, in.BookQuestion, nil)
	return err
}

// reconciler builds a [Comparison].
type reconciler struct {
	*Comparison
	ix      *bookIndex
	account *model.Account
	sign    int64

	reconciledTo book.Date       // the latest day that agrees, or once did
	changedSince map[string]bool // the entries that those reconciliations did not cover
}

func (r *reconciler) readEarlier() {
	r.changedSince = map[string]bool{}
	for _, a := range r.Earlier {
		if a.State != report.Differs {
			r.reconciledTo = max(r.reconciledTo, a.Date)
		}
		if a.ChangedBy != nil {
			for _, ref := range *a.ChangedBy {
				r.changedSince[ref] = true
			}
		}
	}
}

// useImportedBalance selects the oldest balance after the last reconciliation. If that day has
// several, it selects the newest. It skips balances inside a closed gap.
func (r *reconciler) useImportedBalance(results []*balances.Result, done []balances.Reconciliation, agreed book.Date) {
	var last balances.Reconciliation
	if len(done) > 0 {
		last = done[len(done)-1]
	}
	recorded := last.StatementOf(results)

	for _, result := range results {
		isLaterThatDay := result.Date == last.Date && recorded != nil && result.Position > recorded.Position
		isNew := result.Date > last.Date || isLaterThatDay
		isOnOldestDay := r.Date == 0 || result.Date == r.Date
		inClosedGap := !result.Explained() && result.Date < agreed
		if isNew && isOnOldestDay && !inClosedGap {
			r.Date = result.Date
			r.Closing = r.sign * result.Statement.Balance
			r.Imported = true
		}
	}
}

func (r *reconciler) useTypedBalance(date, balance string) error {
	day, err := book.ParseDate(date)
	if err != nil {
		return problem.Refuse(problem.ClassUsage, "usage", "enter the last day of the statement", "%v", err)
	}
	if r.Closing, err = books.ParseBalance(r.account.Asset, balance); err != nil {
		return err
	}
	r.Date = day
	return nil
}

// compare decides which entries had cleared by the statement's day.
func (r *reconciler) compare(ticks map[string]bool, clearingDates map[*model.Entry]book.Date) {
	var settledTo book.Date // entries that cleared by then are not offered again
	for _, a := range r.Earlier {
		if a.State == report.Agrees && a.Date < r.Date {
			settledTo = max(settledTo, a.Date)
		}
	}
	hasStatements := len(r.account.Stored) > 0 || slices.ContainsFunc(r.account.Entries, r.account.HasLine)

	for _, e := range r.account.Entries {
		date := clearingDates[e]
		item := OpenItem{Ref: e.Ref, Date: e.Date, Units: r.sign * e.Units, Cleared: date != 0 && date <= r.Date}
		if e.Units == 0 || (e.Date > r.Date && !item.Cleared) {
			continue
		}
		r.Booked += item.Units

		// A statement's date is a fact, unless the entry was given another one afterwards.
		keepsImportedDate := r.account.Imported(e) && !e.Amended && !e.Noted
		certain := e.Link != nil || keepsImportedDate
		needsNoTick := certain || date <= settledTo || e.Kind == book.Opening
		switch {
		case item.Cleared && needsNoTick:
		case certain:
			item.ClearedOn = date
			r.addItem(e, item)
		default:
			ticked, chosen := ticks[e.Ref]
			if !chosen {
				ticked = item.Cleared && (!hasStatements || r.wasSeen(e))
			}
			if ticked && !item.Cleared {
				date = r.Date
			} else if !ticked && item.Cleared {
				date = 0
			}
			item.Cleared = ticked
			r.addItem(e, item)
		}
		r.records = append(r.records, clearingNotes(r.account, e, date)...)
	}

	for _, l := range r.account.Waiting {
		if l.Date <= r.Date {
			r.Waiting++
		}
	}
	assertion := books.NewAssertion{Account: r.account.ID.String(), Date: r.Date.String(), Amount: r.account.Asset.Text(r.Closing)}
	r.records = append(r.records, books.BookAct{Assert: &assertion})
	r.Digest = model.ShortHash(fmt.Sprint(assertion, r.Booked, r.Items))
}

// wasSeen reports whether a statement or a person has already shown that an entry cleared.
func (r *reconciler) wasSeen(e *model.Entry) bool {
	wasReconciled := e.Cleared <= r.reconciledTo && !r.changedSince[e.Ref]
	return e.Noted || e.Presumed || r.account.HasLine(e) || wasReconciled
}

func (r *reconciler) addItem(e *model.Entry, item OpenItem) {
	item.PrivateDetails = *r.ix.Describe(e)
	item.Text = cmp.Or(item.Text, e.Category, e.Other)
	r.Items = append(r.Items, item)
	if !item.Cleared {
		r.Uncleared += item.Units
	}
}
