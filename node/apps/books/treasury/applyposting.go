package treasury

import (
	"cmp"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/base/vault"
)

// bankAct is a line that is to be booked. Its transactions pass or fail together.
type bankAct struct {
	line    *line
	ref     string // the line's reference in the book
	after   *line  // the line that must be booked first, or nil
	posts   []*books.NewTransaction
	entries []lineEntry
	units   int64 // the change that the posts make to the account
	spent   int64 // the amount that counts towards the approval limit
	end     *line // the other end of a transfer, to be matched with it

	// corrections are written before the posts, and notes after them.
	corrections, notes []*books.NewAllocation

	confirmed, unattended bool // as in its [row]
	namesFund             bool // The row itself has a fund.
	followsBalances       bool // The row is a transfer that was split by the balances before it.
}

func (a *bankAct) usesApproval() bool {
	return slices.ContainsFunc(a.posts, func(t *books.NewTransaction) bool { return t.Proposal != "" })
}

// addAct builds the transactions for a line. It returns why that is impossible, or "".
func (b *booker) addAct(l *line, r row, d *outcome) string {
	parts, why := b.partsOf(l, d.Answer)
	if why != "" {
		return why
	}
	told := b.report(l)
	act := bankAct{
		line:            l,
		ref:             told.Ref,
		after:           d.after,
		confirmed:       r.confirmed,
		unattended:      r.unattended,
		namesFund:       r.Fund != "",
		followsBalances: d.fundImplied,
	}
	if why := b.joinOtherEnd(&act, d.Answer); why != "" {
		return why
	}

	parts, why = b.useApprovals(l, r, d, parts)
	if why != "" {
		return why
	}

	// An interrupted import may have written some of the parts already.
	written := slices.Clone(b.account.parts[l.ref])
	for i, part := range slices.Backward(parts) {
		if why := part.check(part.units); why != "" {
			return why
		}
		if part.What == AsSkipped {
			return "a part of a line cannot be skipped"
		}
		if at := slices.IndexFunc(written, func(w writtenPart) bool { return w.units == part.units }); at >= 0 && i > 0 {
			written = slices.Delete(written, at, at+1)
			continue
		}
		ref := told.Ref
		if i > 0 {
			ref = b.partRef(ref)
		}
		if why := b.addPart(&act, part, ref); why != "" {
			return why
		}
		b.noteDebt(&act, r, d, part.Answer, ref)
	}
	if len(written) > 0 {
		return "some of its parts are in the book already. Split it as before, or reverse the import"
	}
	if slices.ContainsFunc(parts, func(part linePart) bool { return part.whole != nil }) {
		act.spent = 0
	}

	told.Fee = d.What == AsFee
	told.Promise = settledBy(act.posts[len(act.posts)-1])
	if d.What == AsTransfer {
		told.Transfer = d.Account
	}
	b.acts = append(b.acts, act)
	return ""
}

// addPart adds the transaction for one part of a line. It returns why that is impossible, or "".
func (b *booker) addPart(act *bankAct, part linePart, ref string) (why string) {
	a, units, whole := part.Answer, part.units, part.whole
	post := b.transaction(act.line.Date, units, &a, ref)
	if a.What == AsRefund {
		if why := b.reopenDebt(act, post, units); why != "" {
			return why
		}
	}

	approved := cmp.Or(whole, b.approvedFor(a, units))
	switch {
	case whole != nil && a.What == AsRefund:
		post = &books.NewTransaction{Ref: ref, Date: post.Date, Proposal: whole.BookProposal.ID.String(), Settles: post.Settles}
		post.Purpose = cmp.Or(whole.Purpose, returnedPayment)
	case whole != nil:
		post.Proposal = whole.BookProposal.ID.String()
	case approved != nil:
		post = &books.NewTransaction{Ref: ref, Date: post.Date, Proposal: approved.BookProposal.ID.String(), Settles: approved.Settles}
		if approved.Category == "" && slices.Contains(b.accounts(book.Spending), approved.Moves[0].To) {
			post.Category = a.Category
		}
	case units < 0 && post.Type != string(book.Transfer):
		act.spent -= units
	}
	if approved != nil && approved.Recipient != "" && !approved.RecipientOfDebt { // The proposal's payee is kept.
		a.Who = ""
	}

	// The book lets only a holding account reduce a card's debt, so a shop's credit passes through one.
	if banks := b.accounts(book.Holding); b.isCard() && a.What == AsIncome && len(banks) > 0 {
		income := *post
		income.Ref = b.partRef(b.postingRef(act.line.ref))
		income.To = banks[0]
		if b.otherAccount(banks[0]).byKey[act.line.ref] == nil {
			act.posts = append(act.posts, &income)
		}
		post.Type = string(book.Payment)
		post.From = banks[0]
	}

	entries := b.private(act.line, &a, ref)
	published := books.BookAct{Post: post}
	publish(&published, b.appendEntries(make([]privateEntry, 0, maxLineEntries), entries), b.access.Network())
	act.posts = append(act.posts, published.Post)
	act.entries = append(act.entries, entries...)
	act.units += units
	return ""
}

// transaction builds the transaction for a line.
func (b *booker) transaction(date book.Date, units int64, a *Answer, ref string) *books.NewTransaction {
	t := &books.NewTransaction{Ref: ref, Date: date.String(), Units: max(units, -units), Fund: a.Fund, Category: a.Category, From: b.account.Label, To: a.Account}
	if units > 0 {
		t.From, t.To = t.To, t.From
	}
	switch a.What {
	case AsGift, AsIncome:
		t.Type = string(book.Donation)
	case AsPayment:
		t.Type = string(book.Payment)
	case AsFee:
		if t.Type = string(book.Fee); b.isCard() {
			t.Type = string(book.Payment)
		}
	case AsTransfer:
		if t.Type = string(book.Transfer); b.isCard() || slices.Contains(b.accounts(book.Payable), a.Account) { // payment of a card bill
			t.Type = string(book.Payment)
		}
	case AsOwed:
		b.settlesOwed(t, date, units, a)
	case AsExchange:
		exchanged(t, units, a.Settles, b.account.Asset)
	case AsRefund:
		t = &books.NewTransaction{Type: string(book.Refund), Ref: t.Ref, Date: t.Date, Units: t.Units, Target: a.Settles, From: b.account.Label}
		if units > 0 {
			t.From, t.To = t.To, t.From
		}
	}
	if a.What == AsGift || a.What == AsPayment {
		t.Promise = a.Settles
		if p := b.promiseNamed(a.Settles); p != nil {
			t.Promise = p.ID.String()
		}
	}
	return t
}

// lineEntry is the compact form of a line's vault entry. An import holds those of all lines at once,
// and a [vault.Entry] is five times as large.
type lineEntry struct {
	id       uuid.UUID
	salt     vault.Salt
	as, text string // text is the counterparty's name, or for asPaper the bank's description
}

// maxLineEntries is the number of vault entries that a line can have.
const maxLineEntries = 2

func (e *lineEntry) person() vault.Person {
	if e.as == asPaper {
		return vault.Person{Name: bookvault.StatementNote, Notes: e.text}
	}
	return vault.Person{Name: e.text}
}

// appendEntries appends the full form of a line's entries.
func (b *booker) appendEntries(all []privateEntry, line []lineEntry) []privateEntry {
	for i := range line {
		e := &line[i]
		all = append(all, privateEntry{Entry: vault.Entry{ID: e.id, Ballot: b.bookID, Salt: e.salt, Person: e.person()}, as: e.as})
	}
	return all
}

// private builds a line's vault entries: the counterparty and the bank's description.
func (b *booker) private(l *line, a *Answer, ref string) (all []lineEntry) {
	add := func(as, text string) {
		fromBank := l.Who
		if as == asPaper {
			fromBank = l.Text
		}

		// A text that differs from the bank's gets a vault entry with another ID.
		what := as + "0"
		if text != fromBank {
			what += " " + text
		}
		derived := b.access.Keys.Entry(b.bookID, ref, what, vault.Person{})
		all = append(all, lineEntry{derived.ID, derived.Salt, as, text})
	}
	var name string // A transfer stores no counterparty.
	if a.What != AsTransfer && a.What != AsExchange {
		name = a.Who
	}
	if name != "" && a.What == AsGift {
		add(asDonor, name)
	} else if name != "" {
		add(asRecipient, name)
	}

	// An examiner needs the name that the bank gives, even if the entry has another.
	columns := excerpt(l.Fund + " " + l.Category)
	if !strings.EqualFold(name, l.Party()) && !strings.Contains(l.Text, l.Party()) {
		columns = strings.TrimSpace(excerpt(l.Party()) + " " + columns)
	}
	if columns != "" {
		add(asPaper, strings.TrimSpace(l.Text+" "+bookvault.ColumnsSeparator+columns))
	} else if l.Text != "" {
		add(asPaper, l.Text)
	}
	return all
}
