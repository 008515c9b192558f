package books

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/core/records"
)

// broughtForward is the label of the equity account that is added for an asset that has none.
const broughtForward = "Brought forward"

// remainder computes the records that a book which is brought forward still needs from the old one.
type remainder struct {
	old  *bookView
	now  *BookBalance
	refs map[string]bool // references already in the new book
	// ids maps the labels of the new book's accounts and funds to their IDs.
	ids map[labelKey]record.ContentID
}

// labelKey identifies an account or a fund across networks. The asset is empty for a fund.
type labelKey struct {
	label string
	asset book.Asset
}

func labelKeyOf(label string, asset book.Asset) labelKey {
	return labelKey{strings.ToLower(label), asset}
}

func newRemainder(old *bookView, now *BookBalance, refs map[string]bool) *remainder {
	r := &remainder{old: old, now: now, refs: refs, ids: map[labelKey]record.ContentID{}}
	for _, a := range now.Accounts {
		r.ids[labelKeyOf(a.Label, a.Asset)] = a.ID
	}
	for _, f := range now.Funds {
		r.ids[labelKeyOf(f.Label, "")] = f.ID
	}
	return r
}

// counterpart returns the new book's ID of an old account or fund. It is zero if there is none.
func (r *remainder) counterpart(old record.ContentID) record.ContentID {
	if r.old.Retired(old) { // another one may have taken its label
		return record.ContentID{}
	}
	return r.ids[labelKeyOf(r.old.Label(old), r.old.asset(old))]
}

// lacks reports whether an old account or fund is in use, and not in the new book yet.
func (r *remainder) lacks(old record.ContentID) bool {
	return !r.old.Retired(old) && r.counterpart(old) == record.ContentID{}
}

// funds returns the note that names the old book, followed by the missing funds.
func (r *remainder) funds() (all []BookAct) {
	old := r.old
	if r.now.Forward == nil {
		from := &BookForward{Network: old.shelf.Genesis.Network(), Book: old.BookName.ID, UpTo: records.Place(old.Newest())}
		all = append(all, BookAct{Forward: from})
	}
	for _, id := range old.Made() {
		if old.Fund(id) != nil && r.lacks(id) {
			all = append(all, r.fund(id))
		}
	}
	return all
}

// fund returns the act that copies an old fund, with its budget reduced by the amount spent. The
// API rejects a budget of zero, so a fund without any budget left can be copied only in-process,
// not through a running node.
func (r *remainder) fund(id record.ContentID) BookAct {
	f := *r.old.Fund(id)
	f.Label = r.old.Label(id)
	f.Payout = r.old.Payouts().Days(id)
	f.Terms.Budget = slices.Clone(f.Terms.Budget)
	for i, most := range f.Terms.Budget {
		f.Terms.Budget[i].Units = max(0, most.Units-r.old.Spent(id, most.Asset))
	}

	request := &NewFund{
		Label:          f.Label,
		Purpose:        f.Purpose,
		Restricted:     f.Restricted,
		Categories:     f.Terms.Categories,
		Purposes:       f.Terms.Purposes,
		Administration: f.Terms.Administration,
		Payout:         strconv.Itoa(f.Payout),
	}
	if f.Terms.Administration != "" {
		request.Cap = fmt.Sprintf("%d/%d", f.Terms.Cap[0], f.Terms.Cap[1])
	}
	for _, left := range f.Terms.Budget {
		request.Budget = append(request.Budget, left.Asset.Text(left.Units)+" "+string(left.Asset))
	}
	return BookAct{Fund: request, prepared: &preparedBody{body: &f}}
}

// accounts returns the missing accounts. They follow the funds, because their limits can name funds.
func (r *remainder) accounts() (all []BookAct) {
	hasEquity := map[book.Asset]bool{}
	for _, id := range r.old.Made() {
		a := r.old.Account(id)
		if a == nil || r.old.Retired(id) {
			continue
		}
		if a.Class == book.Equity {
			hasEquity[a.Asset] = true
		}
		if r.lacks(id) {
			all = append(all, r.account(id))
		}
	}

	for _, o := range r.old.opening() {
		if _, added := r.ids[labelKeyOf(broughtForward, o.Asset)]; !added && !hasEquity[o.Asset] {
			all = append(all, BookAct{Account: &NewAccount{Label: broughtForward, Class: string(book.Equity), Asset: string(o.Asset)}})
			hasEquity[o.Asset] = true
		}
	}
	return all
}

// account returns the act that copies an old account. A request has no fields for a minimum balance or
// for limits by fund, so those reach the new book only if this process writes it.
func (r *remainder) account(id record.ContentID) BookAct {
	a := *r.old.Account(id)
	a.Label = r.old.Label(id)
	a.Income = r.old.Earns(id)
	a.Except = map[record.ContentID]book.Limit{}
	for fund, limit := range r.old.Account(id).Except {
		if !r.old.Retired(fund) {
			a.Except[r.counterpart(fund)] = limit
		}
	}

	request := &NewAccount{
		Label:  a.Label,
		Class:  string(a.Class),
		Asset:  string(a.Asset),
		Refuse: a.Limit.Refuse,
		Income: string(a.Income),
	}
	return BookAct{Account: request, prepared: &preparedBody{body: &a}}
}

// entries returns the records that depend on the accounts: opening balances, promises, templates
// and the closing date.
func (r *remainder) entries() []BookAct {
	old, now := r.old, r.now
	openings := r.openings()
	all := slices.Concat(openings, r.promises(len(openings) == 0), r.templates())

	if start := old.YearStart(); start != 0 && now.YearStart == 0 {
		all = append(all, BookAct{YearStart: start.String()})
	}
	if o := old.Organisation(); o.LegalName != "" && now.LegalName == "" {
		all = append(all, BookAct{Organisation: &o})
	}
	if closed := old.Closed(); closed > now.Closed {
		all = append(all, BookAct{Close: closed.String()})
	}
	return all
}

// openings returns the missing transactions that bring the balances forward.
func (r *remainder) openings() (all []BookAct) {
	equity := map[book.Asset]record.ContentID{}
	for _, a := range r.now.Accounts {
		if a.Class == book.Equity {
			equity[a.Asset] = a.ID
		}
	}

	var parts []NewPart
	for _, o := range r.old.opening() {
		part := NewPart{
			Amount: o.Asset.Text(max(o.units, -o.units)),
			From:   equity[o.Asset].String(),
			To:     r.ids[labelKeyOf(o.Account, o.Asset)].String(),
			Fund:   r.ids[labelKeyOf(o.Fund, "")].String(),
		}
		if o.units < 0 {
			part.From, part.To = part.To, part.From
		}
		parts = append(parts, part)
	}

	date := r.openingDate().String()
	for i, some := range slices.Collect(slices.Chunk(parts, book.MaxMoves)) {
		if ref := book.OpeningRef(i); !r.refs[ref] {
			all = append(all, BookAct{Post: &NewTransaction{Type: string(book.Opening), Ref: ref, Date: date, Purpose: report.ForwardPurpose, Parts: some}})
		}
	}
	return all
}

// openingDate returns the old book's last day, or the new book's first open day if that is later.
func (r *remainder) openingDate() book.Date {
	date := r.old.Closed()
	for i := range r.old.Transactions() {
		date = max(date, r.old.Body(i).Date)
	}
	if r.now.Closed != 0 {
		date = max(date, r.now.Closed.AddDays(1))
	}
	return date
}

// promises returns the pledges and commitments that have yet to be copied. opened reports whether
// the new book has its opening balances. Copies are written after those, so any promises that exist
// before then are not copies.
func (r *remainder) promises(opened bool) (all []BookAct) {
	if f := r.now.Forward; f != nil && len(f.Differences) == 0 {
		return nil
	}
	missing := slices.Collect(r.old.CarriedPromises())
	if opened { // an interrupted call wrote them in this order
		missing = missing[min(len(r.now.Promises), len(missing)):]
	}

	for _, p := range missing {
		n := &NewPromise{Fund: r.counterpart(p.Fund).String(), Due: p.Due.String()}
		if p.Account == nil {
			n.Amount = p.Asset.Text(p.Open)
			n.Asset = string(p.Asset)
			n.Donor = p.Donor
			all = append(all, BookAct{Pledge: n})
		} else {
			n.Amount = r.old.asset(*p.Account).Text(p.Open)
			n.Account = r.counterpart(*p.Account).String()
			all = append(all, BookAct{Commit: n})
		}
	}
	return all
}

// templates returns copies of the old book's templates, unless the new book has some already.
func (r *remainder) templates() (all []BookAct) {
	if len(r.now.Templates) > 0 {
		return nil
	}
	for _, t := range r.old.templates() {
		if slices.ContainsFunc(t.Moves, func(m book.Move) bool { return r.old.Account(m.From) == nil }) {
			continue // the rules do not validate the IDs in a note
		}

		n := &NewTemplate{Label: t.Label, Type: string(t.Type), Category: t.Category, Purpose: t.Purpose, Recipient: t.Recipient}
		for _, m := range t.Moves {
			n.Parts = append(n.Parts, NewPart{
				Amount: r.old.asset(m.From).Text(m.Units),
				From:   r.counterpart(m.From).String(),
				To:     r.counterpart(m.To).String(),
				Fund:   r.counterpart(m.Fund).String(),
			})
		}
		all = append(all, BookAct{Template: n})
	}
	return all
}
