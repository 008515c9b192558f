package books

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
)

// partyNamed parses a peer ID or a party name.
func partyNamed(text string, parties ledger.Parties) (ledger.Origin, error) {
	o, err := parties.Parse(text)
	if err != nil {
		return o, problem.Refuse(problem.ClassUsage, "usage", "list the parties", "%v", err).Try(problem.ShowNetwork)
	}
	return o, nil
}

func (n *NewBook) definition(own ledger.Origin, parties ledger.Parties) (*book.Definition, error) {
	d := &book.Definition{Writer: own, Title: n.Title, Rules: book.OwedRulesVersion}
	for _, text := range n.Trustees {
		o, err := partyNamed(text, parties)
		if err != nil {
			return nil, err
		}
		d.Trustees = append(d.Trustees, o)
	}
	if n.Approver != "" {
		var err error
		if d.Approver, err = partyNamed(n.Approver, parties); err != nil {
			return nil, err
		}
	}
	var err error
	d.Above, err = ParseAmounts(n.Above)
	return d, err
}

// ParseAmounts parses amounts with their assets, such as "500.00 USD/2".
func ParseAmounts(texts []string) (all []book.Amount, err error) {
	for _, text := range texts {
		text = strings.TrimSpace(text)
		at := strings.LastIndexByte(text, ' ')
		asset, err := book.ParseAsset(withPlaces(text[at+1:]))
		if err != nil || at < 0 {
			return nil, problem.Refuse(problem.ClassUsage, "usage", "write the amount, a space and the asset, such as \"500.00 USD/2\"", "%q is not an amount followed by an asset", record.Shorten(text))
		}
		units, err := asset.Units(text[:at])
		if err != nil {
			return nil, problem.Refuse(problem.ClassUsage, "bad-amount", "", "%v", err)
		}
		all = append(all, book.Amount{Asset: asset, Units: units})
	}
	return all, nil
}

func (n *NewFund) fund() (*book.Fund, error) {
	f := &book.Fund{Label: n.Label, Purpose: n.Purpose, Restricted: n.Restricted,
		Terms: book.Terms{Categories: n.Categories, Purposes: n.Purposes, Administration: n.Administration}}
	if (n.Cap == "") != (n.Administration == "") {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "", "a cap and an administration category must be given together")
	}
	if n.Cap != "" {
		if _, err := fmt.Sscanf(n.Cap+"\n", "%d/%d\n", &f.Terms.Cap[0], &f.Terms.Cap[1]); err != nil {
			return nil, problem.Refuse(problem.ClassUsage, "usage", "", "cap %q: want a share such as 1/8", record.Shorten(n.Cap))
		}
		if f.Terms.Cap[0] > f.Terms.Cap[1] {
			return nil, problem.Refuse(problem.ClassUsage, "usage", "an eighth is 1/8", "cap %q is more than the whole", n.Cap)
		}
	}
	var err error
	if f.Payout, err = n.payoutDays(); err != nil {
		return nil, err
	}
	f.Terms.Budget, err = ParseAmounts(n.Budget)
	return f, err
}

// bodyOf builds the record body for an act by the book's writer.
func (v *bookView) bodyOf(plan *BookActed, a *BookAct) (any, error) {
	switch {
	case a.prepared != nil:
		plan.MustCite = append(plan.MustCite, a.prepared.cites...)
		return a.prepared.body, nil
	case a.Clear != nil:
		return v.clear(plan, a.Clear)
	case a.Allocate != nil:
		return v.allocation(plan, a.Allocate)
	case a.Adopted != nil:
		return v.adoption(plan, a.Adopted)
	case a.SetAside != nil:
		return v.setAside(plan, a.SetAside)
	case a.Explain != nil:
		return explanation(plan, a.Explain)
	case a.Attach != nil:
		return v.attach(plan, a.Attach)
	case a.Account != nil:
		n := *a.Account
		n.Asset = withPlaces(n.Asset)
		if err := v.refuseTaken(n.Label, v.accounts(book.Asset(n.Asset))); err != nil {
			return nil, err
		}
		if err := errors.Join(v.refuseMisspelt(book.Asset(n.Asset)), v.refuseOwed(book.Class(n.Class))); err != nil {
			return nil, err
		}
		income, err := earningOf(n.Income, book.Class(n.Class))
		return &book.Account{Label: n.Label, Class: book.Class(n.Class), Asset: book.Asset(n.Asset), Limit: book.Limit{Refuse: n.Refuse}, Income: income}, err
	case a.Fund != nil:
		if err := v.refuseTaken(a.Fund.Label, v.funds()); err != nil {
			return nil, err
		}
		f, err := a.Fund.fund()
		if err != nil {
			return nil, err
		}
		for _, most := range f.Terms.Budget {
			if err := v.refuseMisspelt(most.Asset); err != nil {
				return nil, err
			}
		}
		return f, nil
	case a.Post != nil:
		t, err := v.transaction(plan, a.Post)
		if err != nil {
			return nil, err
		}
		v.matchFundTerms(t)
		v.dateReturnedLine(t)
		v.linkByReference(plan, t)
		if a.approved != nil {
			useProposedDate(t, a.Post, a.approved)
			if err := v.applyApproval(plan, t, a.approved); err != nil {
				return nil, err
			}
		}
		v.nameDebt(plan, t)
		return t, v.citeMotion(plan, t, a.Post.Motion)
	case a.Propose != nil && v.Definition().Approver == (ledger.Origin{}):
		return nil, problem.Refuse(problem.ClassUsage, "no-approver", "book it", "the book %q has no approver, so nothing in it needs an approval", v.Title).Try(problem.BookTransaction, v.Short())
	case a.Propose != nil:
		t, err := v.transaction(plan, a.Propose)
		if err != nil {
			return nil, err
		}
		v.matchFundTerms(t)
		if err := v.citeMotion(plan, t, a.Propose.Motion); err != nil {
			return nil, err
		}
		proposal := proposalOf(t)
		if a.Propose.Date != "" { // otherwise the payment is made on some day after its approval
			proposal.Date = t.Date
		}
		if IsPrivateID(t.Recipient) {
			shown := *proposal
			shown.Recipient = privateParty
			plan.What = v.describeBody(&shown)
		}
		return proposal, nil
	}
	return v.otherBodyOf(plan, a)
}

// matchFundTerms changes the case of a transaction's category and purpose to match its funds'
// terms, so that "Poor" does not breach a fund restricted to "poor".
func (v *bookView) matchFundTerms(t *book.Transaction) {
	for id, f := range v.Funds() {
		if !slices.ContainsFunc(t.Moves, func(m book.Move) bool { return m.Fund == id }) {
			continue
		}
		for text, listed := range map[*string][]string{&t.Category: f.Terms.Categories, &t.Purpose: f.Terms.Purposes} {
			if i := slices.IndexFunc(listed, func(one string) bool { return strings.EqualFold(one, *text) }); i >= 0 {
				*text = listed[i]
			}
		}
	}
}

// refuseMisspelt rejects a new asset that differs from an existing one only in case or decimal
// places. Nothing could be moved between the two.
func (v *bookView) refuseMisspelt(asset book.Asset) error {
	if _, err := book.ParseAsset(string(asset)); err != nil {
		return problem.Refuse(problem.ClassUsage, "usage", "", "%v", err)
	}
	var all []book.Asset
	for _, above := range v.Definition().Above {
		all = append(all, above.Asset)
	}
	for _, id := range v.accounts("") {
		all = append(all, v.asset(id))
	}
	for _, a := range all {
		if !slices.Contains(all, asset) && strings.EqualFold(a.Name(), asset.Name()) {
			return problem.Refuse(problem.ClassUsage, "usage", "write it like that", "the book has %s already, and not %s", a, asset)
		}
	}
	return nil
}

// refuseTaken rejects a label that one of the given accounts or funds already has.
func (v *bookView) refuseTaken(label string, all []record.ContentID) error {
	for _, id := range all {
		if strings.EqualFold(v.Label(id), label) {
			return problem.Refuse(problem.ClassFailure, "already", v.See("balance"), "the book has %s already", v.Label(id)).Try(problem.ShowBalance, v.Short())
		}
	}
	return nil
}

// otherBodyOf builds the body for acts other than accounts, funds and transactions.
func (v *bookView) otherBodyOf(plan *BookActed, a *BookAct) (any, error) {
	everything := slices.Concat(v.accounts(""), v.funds())
	switch {
	case a.Pledge != nil:
		return v.promise(a.Pledge, false)
	case a.Commit != nil:
		return v.promise(a.Commit, true)
	case a.Release != "":
		p, err := v.openPromise(a.Release)
		return &book.Release{Promise: p.ID}, err
	case a.Rename != nil:
		return v.rename(a.Rename, everything)
	case a.Retire != "":
		return v.retire(a.Retire, everything)
	case a.Template != nil:
		return v.template(plan, a.Template)
	case a.Plan != nil:
		return v.plan(plan, a.Plan)
	case a.Rate != nil:
		return v.rate(plan, a.Rate)
	case a.YearStart != "":
		return v.yearStart(plan, a.YearStart)
	case a.Organisation != nil:
		return organisationNote(plan, a.Organisation), nil
	case a.Cite != nil:
		return v.citeLater(plan, a.Cite)
	case a.Payout != nil:
		return v.payout(plan, a.Payout)
	case a.Booking != nil:
		return v.booking(plan, a.Booking)
	case a.Cancel != "":
		return v.cancelBooking(plan, a.Cancel)
	case a.Assert != nil:
		return v.assertion(a.Assert)
	case a.Forward != nil:
		return &book.BroughtForward{Network: a.Forward.Network, Book: a.Forward.Book, UpTo: book.Place(a.Forward.UpTo)}, nil
	case a.Close != "":
		date, err := readDate(a.Close)
		if err == nil && date <= v.Closed() {
			err = problem.Refuse(problem.ClassFailure, "already", v.See("balance"), "the book is closed until %s already", v.words.Day(v.Closed())).Try(problem.ShowBalance, v.Short())
		}
		if err == nil {
			plan.Warnings = append(plan.Warnings, v.laterOpenings(date)...)
			v.reconcileClose(plan, date)
		}
		return &book.Close{Date: date, Seals: true}, err
	}
	return nil, problem.Refuse(problem.ClassUsage, "usage", "", "there is nothing to write")
}

// rename builds the renaming of an account or a fund. The new label must be unused.
func (v *bookView) rename(n *NewLabel, all []record.ContentID) (any, error) {
	id, err := v.findOne("account", "", n.Of, all)
	if err != nil {
		return nil, err
	}
	others := v.funds()
	if asset := v.asset(id); asset != "" {
		others = v.accounts(asset)
	}
	others = slices.DeleteFunc(others, func(other record.ContentID) bool { return other == id })
	class := book.Class("")
	if a := v.Account(id); a != nil {
		class = a.Class
	}
	income, err := earningOf(n.Income, class)
	return &book.Rename{Of: id, Label: n.Label, Income: income}, errors.Join(err, v.refuseTaken(n.Label, others))
}

// retire builds the retirement of an account or a fund, which must be empty.
func (v *bookView) retire(name string, all []record.ContentID) (any, error) {
	id, err := v.findOne("account", "", name, all)
	if err != nil {
		return nil, err
	}
	for at, b := range v.Balances() {
		a := v.Account(at.Account)
		// A fund is empty without money and debts. Its past income and spending do not count.
		ofFund := at.Fund == id && (a.Class == book.Holding || a.Class.Owed())
		if b.Units != 0 && (at.Account == id || ofFund) {
			return nil, problem.Refuse(problem.ClassFailure, "not-empty", "move it elsewhere first", "%s still has %s for %s", v.Label(at.Account), v.money(a.Asset, b.Units), v.Label(at.Fund))
		}
	}
	return &book.Retire{Of: id}, nil
}

// promise builds a pledge or a commitment.
func (v *bookView) promise(n *NewPromise, commits bool) (*book.Promise, error) {
	p := &book.Promise{Asset: book.Asset(n.Asset), Donor: n.Donor, Commits: n.Commits}
	var err error
	if n.Due != "" {
		if p.Due, err = readDate(n.Due); err != nil {
			return nil, err
		}
	}
	if p.Fund, err = v.findOne("fund", "fund", n.Fund, v.funds()); err != nil {
		return nil, err
	}
	if commits {
		account, err := v.findOne("account", "account", n.Account, v.accounts("", book.Holding))
		if err != nil {
			return nil, err
		}
		p.Account, p.Asset = &account, v.asset(account)
	} else if p.Asset == "" {
		for _, id := range v.filterByAmount(v.accounts("", book.Holding), n.Amount) {
			if a := v.asset(id); p.Asset != "" && p.Asset != a {
				return nil, problem.Refuse(problem.ClassUsage, "usage", "name one, such as "+string(a), "the book has several assets").Try(problem.GiveOption, "asset")
			} else {
				p.Asset = a
			}
		}
	}
	if err := v.refuseMisspelt(p.Asset); err != nil {
		return nil, err
	}
	p.Units, err = readAmount(p.Asset, n.Amount)
	return p, err
}

// assertion builds a balance assertion. The amount may be zero or negative.
func (v *bookView) assertion(n *NewAssertion) (*book.Assertion, error) {
	account, err := v.findOne("account", "", n.Account, v.accounts(""))
	if err != nil {
		return nil, err
	}
	a := &book.Assertion{Account: account}
	if a.Date, err = readDate(n.Date); err != nil {
		return nil, err
	}
	a.Units, err = ParseBalance(v.asset(account), n.Amount)
	a.Units *= SignOf(v.Account(account).Class)
	return a, err
}

// readDate parses a date and reports failure as a usage error.
func readDate(text string) (book.Date, error) {
	d, err := book.ParseDate(text)
	if err != nil {
		return 0, problem.Refuse(problem.ClassUsage, "usage", "", "%v", err)
	}
	return d, nil
}

// readAmount parses an amount of an asset and reports failure as a usage error.
func readAmount(a book.Asset, text string) (int64, error) {
	units, err := a.Units(paper.WithoutSymbol(text, a.Name()))
	if err != nil {
		return 0, problem.Refuse(problem.ClassUsage, "bad-amount", "", "%v", err)
	}
	return units, nil
}
