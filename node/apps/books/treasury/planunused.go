package treasury

import (
	"context"
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// A row of a plan or the register books nothing unless its line waits. That is as intended if the plan is booked a second
// time. The user must be told if the book lacks the line, or has it in another form than the row says.

// rowsOutside returns the answers of a plan whose lines are not in the inbox.
func rowsOutside(inbox *Inbox, plan map[string]model.Answer) map[string]model.Answer {
	rows := maps.Clone(plan)
	for _, g := range inbox.Groups {
		for _, l := range g.lines {
			delete(rows, l.Ref)
		}
	}
	return rows
}

// checkUnusedRows compares the book with answers whose lines do not wait, and returns the warnings. It
// removes the unanswered rows from the map.
func (t *Treasury) checkUnusedRows(
	ctx context.Context, q books.BookQuestion, rows map[string]model.Answer, p problem.Progress,
) ([]string, error) {
	maps.DeleteFunc(rows, func(_ string, a model.Answer) bool {
		picks := a.Accept || (a.Settles != "" && a.Settles != model.None)
		return a.What == model.AsLater || (a.What == "" && !picks)
	})
	if len(rows) == 0 {
		return nil, nil
	}
	ix, booked, err := t.indexMoves(ctx, q, rows, p)
	if err != nil {
		return nil, err
	}

	var unknown, changed []string
	for _, ref := range slices.Sorted(maps.Keys(rows)) {
		a := rows[ref]
		refs := slices.Repeat([]string{ref}, len(a.Parts()))
		stored := ix.storedLine(ref)
		switch {
		case stored == nil && !ix.Known[ix.PostingRef(ref)]:
			// A line that was merged with the one that it repeats is gone.
			if !isLineRef(a.Settles) && !a.Accept {
				unknown = append(unknown, refs...)
			}
		case stored != nil && !agreesWithStored(a, stored), stored == nil && !agreesWithMoves(a, booked[ref]):
			changed = append(changed, refs...)
		}
	}

	var warnings []string
	if unknown != nil {
		warnings = append(warnings, countRows(unknown)+" booked nothing, because this book has no such line. "+
			"If the plan is for this book, import its statements again, and then book the plan again")
	}
	if changed != nil {
		warnings = append(warnings, countRows(changed)+" changed nothing, because an answer cannot change a line that is "+
			"already booked, matched or skipped. Amend or cancel the line's entry, or type one in if it has none")
	}
	return warnings, nil
}

// countRows counts the rows of a plan, given the reference of each, and names the first.
func countRows(refs []string) string {
	example := refs[0]
	if len(refs) > 1 {
		example = "such as " + example
	}
	return problem.Plural(len(refs), "row", "rows") + " (" + example + ")"
}

func (ix *bookIndex) storedLine(ref string) *model.Line {
	for _, a := range ix.OwnAccounts {
		if l := a.Stored[ref]; l != nil {
			return l
		}
	}
	return nil
}

// agreesWithStored reports whether an answer fits a line that is skipped or matched.
func agreesWithStored(a model.Answer, l *model.Line) bool {
	if l.Matched == nil {
		return a.What == model.AsSkipped
	}
	picks := a.Accept || (a.Settles != "" && a.Settles != model.None)
	return picks || a.What == model.AsTransfer || a.What == model.AsExchange
}

// bookedMove is a posting of a transaction that was booked from a line.
type bookedMove struct {
	books.BookMove
	kind     book.Type
	category string
	amended  bool
	balance  *books.BookBalance
}

// indexMoves indexes a book without its imports, and returns the postings of the lines that have rows.
func (t *Treasury) indexMoves(
	ctx context.Context, q books.BookQuestion, rows map[string]model.Answer, p problem.Progress,
) (*bookIndex, map[string][]bookedMove, error) {
	q.Unjoined = false
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, nil, err
	}
	stored, err := t.storedLines(b)
	if err != nil {
		return nil, nil, err
	}

	booked := map[string][]bookedMove{}
	ix, err := t.indexWith(q, b, stored, func(add func(*books.BookTransaction)) error {
		return t.Books.Transactions(ctx, books.TransactionsQuestion{BookQuestion: q}, p, func(one *books.BookTransaction) error {
			add(one)
			key := model.EntryKey(one)
			if _, hasRow := rows[key]; hasRow && !one.Reversed {
				for _, m := range one.Moves {
					booked[key] = append(booked[key], bookedMove{m, one.Type, one.Category, len(one.Replaces) > 0, b})
				}
			}
			return nil
		})
	})
	return ix, booked, err
}

// agreesWithMoves reports whether booking an answer can have given a line its postings. A cancelled or
// amended entry no longer shows how it was booked, so it agrees with any answer.
func agreesWithMoves(a model.Answer, moves []bookedMove) bool {
	if len(moves) == 0 || slices.ContainsFunc(moves, func(m bookedMove) bool { return m.amended }) {
		return true
	}
	if a.Accept { // The suggestion may have decided every cell.
		return true
	}

	parts := a.Parts()
	for _, part := range parts {
		if !slices.ContainsFunc(moves, func(m bookedMove) bool { return m.fits(part) }) {
			return false
		}
	}
	return hasSameShares(parts, moves)
}

// hasSameShares reports whether the parts of a split gift, income or payment give each fund what the postings
// do. It compares totals, because an approved payment can join several parts. Other answers always pass.
func hasSameShares(parts []model.Answer, moves []bookedMove) bool {
	if len(parts) < 2 {
		return true
	}
	written := map[string]int64{}
	for _, part := range parts {
		text, _ := bank.CutSign(part.Amount)
		units, err := moves[0].Asset.Units(text)
		isNewMoney := part.IsNewMoney() && (part.Settles == "" || part.Settles == model.None)
		fund := moves[0].fundNamed(part.Fund)
		if err != nil || !isNewMoney || fund == "" {
			return true
		}
		written[fund] += units
	}

	booked := map[string]int64{}
	for _, m := range moves {
		if slices.ContainsFunc(parts, m.fits) {
			booked[m.Fund] += m.Units
		}
	}
	return maps.Equal(written, booked)
}

// fits reports whether a posting can come from one part of an answer. It ignores the cells that the book
// may overrule, such as the fund of a debt's payment or of a payout.
func (m bookedMove) fits(part model.Answer) bool {
	from, to := m.accountNamed(m.From), m.accountNamed(m.To)
	if from == nil || to == nil {
		return true
	}
	isOwn := func(a *books.BookAccount) bool { return a.Class == book.Holding || a.Class == book.Payable }
	isDebt := func(a *books.BookAccount) bool { return a.Class == book.Receivable || a.Class == book.Liability }

	named := m.accountNamed(part.Account)
	hasAccount := named == nil || named == from || named == to
	fund := m.fundNamed(part.Fund)
	hasFund := fund == "" || fund == m.Fund
	hasCategory := part.Category == "" || strings.EqualFold(part.Category, m.category)

	switch {
	case part.Settles != "" && part.Settles != model.None: // What it settles may have decided every cell.
		return true
	case part.What == model.AsSkipped:
		return false
	case part.What == model.AsOwed:
		return isDebt(from) || isDebt(to) || (named != nil && isOwn(named) && hasAccount)
	case part.What == model.AsRefund:
		return m.kind == book.Refund || isDebt(from) || isDebt(to)
	case part.What == model.AsExchange:
		return m.kind == book.Exchange
	case part.What == model.AsTransfer:
		return hasAccount && (named != nil || isOwn(from) == isOwn(to))
	case part.What == model.AsIncome && named == nil:
		return from.Income != "" && hasFund
	case part.What == model.AsGift, part.What == model.AsIncome:
		return m.kind == book.Donation && hasAccount && hasFund
	}
	isSpending := to.Class == book.Spending || named != nil
	return isOwn(from) && isSpending && hasAccount && hasFund && hasCategory
}

// accountNamed returns the account in the posting's asset that has a label or an ID, or nil.
func (m bookedMove) accountNamed(name string) (found *books.BookAccount) {
	for i := range m.balance.Accounts {
		a := &m.balance.Accounts[i]
		if a.Asset == m.Asset && books.Names(name, a.ID, a.Label) && (found == nil || found.Retired) {
			found = a
		}
	}
	return found
}

// fundNamed returns the label of the fund that has a label or an ID, or "".
func (m bookedMove) fundNamed(name string) string {
	for _, f := range m.balance.Funds {
		if books.Names(name, f.ID, f.Label) {
			return f.Label
		}
	}
	return ""
}
