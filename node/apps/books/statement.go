package books

import (
	"cmp"
	"context"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// statementLine is a transaction's net effect on an account or a fund.
type statementLine struct {
	transaction int
	date        book.Date
	asset       book.Asset
	units       int64
}

// linesOf returns the changes to an account, or to a fund's holding accounts, in date order.
func (v *bookView) linesOf(of record.ContentID) (lines []statementLine) {
	v.Moves(func(i int, at book.Cell, units int64) {
		a := v.Account(at.Account)
		belongs := at.Account == of || (at.Fund == of && a.Class == book.Holding)
		if !belongs || units == 0 {
			return
		}
		units *= SignOf(a.Class)
		if n := len(lines); n > 0 && lines[n-1].transaction == i && lines[n-1].asset == a.Asset {
			lines[n-1].units += units
			return
		}
		lines = append(lines, statementLine{i, v.Transaction(i).Date, a.Asset, units})
	})
	slices.SortStableFunc(lines, func(a, b statementLine) int { return cmp.Compare(a.date, b.date) })
	return lines
}

// Statement implements [Books].
func (k *Local) Statement(ctx context.Context, q StatementQuestion, p problem.Progress) (out *BookStatement, err error) {
	days, err := q.Days()
	if err != nil {
		return nil, err
	}
	err = k.unjoinedIf(q.Unjoined).view(ctx, q.Book, p, func(v *bookView) error {
		all := []record.ContentID{}
		for id := range v.Accounts() {
			all = append(all, id)
		}
		for id := range v.Funds() {
			all = append(all, id)
		}
		of, err := v.findOne("account", "of", q.Of, all)
		if err != nil {
			return err
		}
		out = &BookStatement{BookName: v.BookName, Days: days, UpTo: records.Place(v.Newest()), OfID: of, Of: v.Label(of), Account: v.Account(of) != nil, Lines: []BookLine{}, Totals: []StatementTotals{}}
		// breaches has each transaction with a breach. The value is true if one of its breaches is
		// a finding.
		breaches := map[int]bool{}
		for b := range v.Breaches() {
			breaches[b.Transaction] = breaches[b.Transaction] || !v.toBreach(&b).ByEntryOrder
		}
		sums := map[book.Asset]*totals{}
		if a := v.Account(of); a != nil {
			sums[a.Asset] = &totals{}
		}
		for _, l := range v.linesOf(of) {
			if l.date > days.Until {
				break
			}
			t, sum := v.Transaction(l.transaction), sums[l.asset]
			if sum == nil {
				sum = &totals{}
				sums[l.asset] = sum
			}
			if sum.closing += l.units; l.date < days.Since {
				sum.opening += l.units
				continue
			}
			sum.add(v, &t, out.Account, l.units)
			if l.units != 0 {
				isFinding, breach := breaches[l.transaction]
				out.Lines = append(out.Lines, BookLine{
					Ref:          t.Ref,
					Date:         t.Date,
					Type:         t.Type,
					Income:       v.earned(l.transaction, &t),
					Asset:        l.asset,
					Amount:       l.asset.Text(l.units),
					Balance:      l.asset.Text(sum.closing),
					Units:        l.units,
					Reversed:     t.Reversed,
					Breach:       breach,
					ByEntryOrder: breach && !isFinding,
				})
			}
		}
		for a, t := range sums {
			out.Totals = append(out.Totals, StatementTotals{a, a.Text(t.opening), a.Text(t.in), a.Text(t.out), a.Text(t.moved), a.Text(t.closing)})
		}
		slices.SortFunc(out.Totals, func(a, b StatementTotals) int { return cmp.Compare(a.Asset, b.Asset) })
		return nil
	})
	return out, err
}

// totals accumulates one asset's totals for a statement.
type totals struct{ opening, in, out, moved, closing int64 }

// add adds a transaction's effect. A correction reduces the total that its target added to.
func (s *totals) add(v *bookView, t *book.Posted, account bool, units int64) {
	of, sign := t.Type, int64(1)
	if t.Type == book.Correction {
		i, _ := v.FindID(*t.Target)
		of, sign = v.Transaction(i).Type, -1
	}
	switch {
	case !account && (of == book.FundChange || of == book.Exchange):
		s.moved += units
	case sign*units > 0:
		s.in += units
	default:
		s.out -= units
	}
}
