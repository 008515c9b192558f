package booker

import (
	"cmp"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/vault"
)

// Act is a line that is to be booked. Its transactions pass or fail together.
type Act struct {
	Line    *model.Line             // the statement line
	ref     string                  // the line's reference in the book
	after   *model.Line             // the line that must be booked first, or nil
	Posts   []*books.NewTransaction // its transactions, in the order in which they are written
	Entries []LineEntry             // the vault entries to which they commit
	units   int64                   // the change that the posts make to the account
	spent   int64                   // the amount that counts towards the approval limit
	End     *model.Line             // the other end of a transfer, to be matched with it

	// corrections are written before the posts, and notes after them.
	corrections, notes []*books.NewAllocation

	confirmed, namesFund bool // as in its [Row]
	splits               bool // The row is a transfer that was split by the balances before it.
	place                int  // its position among the acts; see [Booker.SortActs]
}

func (a *Act) usesApproval() bool {
	return slices.ContainsFunc(a.Posts, func(t *books.NewTransaction) bool { return t.Proposal != "" })
}

// addAct builds the transactions for a line. It returns why that is impossible, or "".
func (b *Booker) addAct(act *Act, r Row) string {
	l := act.Line
	parts, why := b.partsOf(l, r.Answer)
	if why != "" {
		return why
	}
	if parts, why = b.useApprovals(l, parts); why != "" {
		return why
	}

	// An interrupted import may have written some of the parts already.
	written := slices.Clone(b.Account.Parts[l.Ref])
	for i, part := range slices.Backward(parts) {
		if why := part.Answer.Check(part.units); why != "" {
			return why
		}
		if part.What == model.AsSkipped {
			return "a part of a line cannot be skipped"
		}
		if at := slices.IndexFunc(written, func(w model.WrittenPart) bool { return w.Units == part.units }); at >= 0 && i > 0 {
			written = slices.Delete(written, at, at+1)
			continue
		}
		ref := act.ref
		if i > 0 {
			ref = b.PartRef(ref)
		}
		if why := b.addPartOfRow(act, r, part, ref); why != "" {
			return why
		}
	}
	if len(written) > 0 {
		return "some of its parts are in the book already. Split it as before, or reverse the import"
	}
	if slices.ContainsFunc(parts, func(part linePart) bool { return part.whole != nil }) {
		act.spent = 0
	}

	told := b.report(l)
	told.Fee = r.What == model.AsFee
	told.Promise = settledBy(act.Posts[len(act.Posts)-1])
	if r.What == model.AsTransfer {
		told.Transfer = r.Account
	}
	b.placeAct(act, r)
	b.Acts = append(b.Acts, *act)
	return ""
}

// addPartOfRow is like [Booker.addPart], and also handles what a card cannot do by itself.
func (b *Booker) addPartOfRow(act *Act, r Row, part linePart, ref string) (why string) {
	isCard := b.Account.Class == book.Payable
	switch {
	case isCard && part.units > 0 && (part.What == model.AsRefund || part.What == model.AsIncome):
		return b.addCardCredit(act, r, part, ref)
	case isCard && part.What == model.AsOwed:
		why = b.payBillByCard(act, &part)
	}
	if why == "" {
		why = b.addPart(act, part, ref)
		b.noteDebt(act, part.Answer, ref)
	}
	return why
}

// addPart adds the transaction for one part of a line. It returns why that is impossible, or "".
func (b *Booker) addPart(act *Act, part linePart, ref string) (why string) {
	a, units, whole := part.Answer, part.units, part.whole
	post := b.transaction(act.Line.Date, units, &a, ref)
	if a.What == model.AsRefund {
		if why := b.reopenDebt(act, post, units); why != "" {
			return why
		}
	}

	approved := cmp.Or(whole, b.ApprovedFor(a, units))
	switch {
	case whole != nil && a.What == model.AsRefund:
		post = &books.NewTransaction{Ref: ref, Date: post.Date, Proposal: whole.BookProposal.ID.String(), Settles: post.Settles}
		post.Purpose = cmp.Or(whole.Purpose, ReturnedPayment)
	case whole != nil:
		post.Proposal = whole.BookProposal.ID.String()
	case approved != nil:
		post = &books.NewTransaction{Ref: ref, Date: post.Date, Proposal: approved.BookProposal.ID.String(), Settles: approved.Settles}
		if approved.Category == "" && slices.Contains(b.Accounts(book.Spending), approved.Moves[0].To) {
			post.Category = a.Category
		}
	case units < 0 && post.Type != string(book.Transfer):
		act.spent -= units
	}
	if approved != nil && approved.Recipient != "" && !approved.RecipientOfDebt { // The proposal's payee is kept.
		a.Who = ""
	}

	b.addPost(act, post, a)
	act.units += units
	return ""
}

// addPost adds a transaction that commits to the line's private details.
func (b *Booker) addPost(act *Act, post *books.NewTransaction, a model.Answer) {
	entries := b.private(act.Line, &a, post.Ref)
	published := books.BookAct{Post: post}
	bookvault.Publish(&published, b.AppendEntries(make([]bookvault.ActEntry, 0, MaxLineEntries), entries), b.access.Network())
	act.Posts = append(act.Posts, published.Post)
	act.Entries = append(act.Entries, entries...)
}

// transaction builds the transaction for a line.
func (b *Booker) transaction(date book.Date, units int64, a *model.Answer, ref string) *books.NewTransaction {
	t := &books.NewTransaction{Ref: ref, Date: date.String(), Units: max(units, -units), Fund: a.Fund, Category: a.Category, From: b.Account.Label, To: a.Account}
	if units > 0 {
		t.From, t.To = t.To, t.From
	}
	switch a.What {
	case model.AsGift, model.AsIncome:
		t.Type = string(book.Donation)
	case model.AsPayment:
		t.Type = string(book.Payment)
	case model.AsFee:
		if t.Type = string(book.Fee); b.IsCard() {
			t.Type = string(book.Payment)
		}
	case model.AsTransfer:
		if t.Type = string(book.Transfer); b.IsCard() || slices.Contains(b.Accounts(book.Payable), a.Account) { // payment of a card bill
			t.Type = string(book.Payment)
		}
	case model.AsOwed:
		b.settlesOwed(t, units, a)
	case model.AsExchange:
		exchanged(t, units, a.Settles, b.Account.Asset)
	case model.AsRefund:
		t = &books.NewTransaction{Type: string(book.Refund), Ref: t.Ref, Date: t.Date, Units: t.Units, Target: a.Settles, From: b.Account.Label}
		if units > 0 {
			t.From, t.To = t.To, t.From
		}
	}
	if a.What == model.AsGift || a.What == model.AsPayment {
		t.Promise = a.Settles
		if p := b.PromiseNamed(a.Settles); p != nil {
			t.Promise = p.ID.String()
		}
	}
	return t
}

// LineEntry is the compact form of a line's vault entry. An import holds those of all lines at once,
// and a [vault.Entry] is five times as large.
type LineEntry struct {
	ID       uuid.UUID // the vault entry's ID
	salt     vault.Salt
	as, text string // text is the counterparty's name, or for AsPaper the bank's description
}

// MaxLineEntries is the number of vault entries that a line can have.
const MaxLineEntries = 2

func (e *LineEntry) person() vault.Person {
	if e.as == bookvault.AsPaper {
		return vault.Person{Name: bookvault.StatementNote, Notes: e.text}
	}
	return vault.Person{Name: e.text}
}

// AppendEntries appends the full form of a line's entries.
func (b *Booker) AppendEntries(all []bookvault.ActEntry, line []LineEntry) []bookvault.ActEntry {
	for i := range line {
		e := &line[i]
		all = append(all, bookvault.ActEntry{Entry: vault.Entry{ID: e.ID, Ballot: b.bookID, Salt: e.salt, Person: e.person()}, As: e.as})
	}
	return all
}

// private builds a line's vault entries: the counterparty and the bank's description.
func (b *Booker) private(l *model.Line, a *model.Answer, ref string) (all []LineEntry) {
	add := func(as, text string) {
		fromBank := l.Who
		if as == bookvault.AsPaper {
			fromBank = l.Text
		}

		// A text that differs from the bank's gets a vault entry with another ID.
		what := as + "0"
		if text != fromBank {
			what += " " + text
		}
		derived := b.access.Keys.Entry(b.bookID, ref, what, vault.Person{})
		all = append(all, LineEntry{derived.ID, derived.Salt, as, text})
	}
	var name string // A transfer stores no counterparty.
	if a.What != model.AsTransfer && a.What != model.AsExchange {
		name = a.Who
	}
	if name != "" && a.What == model.AsGift {
		add(bookvault.AsDonor, name)
	} else if name != "" {
		add(bookvault.AsRecipient, name)
	}

	// An examiner needs the name that the bank gives, even if the entry has another.
	kept := bookvault.BankText{Text: l.Text, Fund: model.Excerpt(l.Fund), Category: model.Excerpt(l.Category)}
	if !strings.EqualFold(name, l.Party()) {
		kept.Name = new(model.Excerpt(l.Party()))
	}
	if text := kept.String(); text != "" {
		add(bookvault.AsPaper, text)
	}
	return all
}

// exchanged fills in the type and amounts of a currency exchange.
func exchanged(t *books.NewTransaction, units int64, other string, asset book.Asset) {
	t.Type, t.Gets = string(book.Exchange), other
	if units > 0 {
		t.Units, t.Amount, t.Gets = 0, other, asset.Text(units)
	}
}
