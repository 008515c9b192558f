package treasury

import (
	"cmp"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/base/vault"
)

// bankAct is a line that is to be booked. Its transactions pass or fail together.
type bankAct struct {
	line    *line
	ref     string // the line's reference in the book
	after   *line  // the line that must be booked first, or nil
	posts   []*books.NewTransaction
	notes   []*books.NewAllocation // These are written after the posts.
	entries []lineEntry
	units   int64 // the change that the posts make to the account
	spent   int64 // the amount that counts towards the approval limit
	end     *line // the other end of a transfer, to be matched with it
}

// addAct builds the transactions for a line. It returns why that is impossible, or "".
func (w *writer) addAct(l *line, d *decision) string {
	parts, why := w.partsOf(l, d.Answer)
	if why != "" {
		return why
	}
	told := &w.out.Lines[l.at]
	act := bankAct{line: l, ref: told.Ref, after: d.after}
	if why := w.joinOtherEnd(&act, d.Answer); why != "" {
		return why
	}

	parts, why = w.useApprovals(l, d, parts)
	if why != "" {
		return why
	}

	// An interrupted import may have written some of the parts already.
	written := slices.Clone(w.account.parts[l.ref])
	for i, part := range slices.Backward(parts) {
		if why := part.check(part.units); why != "" {
			return why
		}
		if part.What == AsSkipped {
			return "a part of a line cannot be skipped"
		}
		if at := slices.Index(written, part.units); at >= 0 && i > 0 {
			written = slices.Delete(written, at, at+1)
			continue
		}
		ref := told.Ref
		if i > 0 {
			ref = w.partRef(ref)
		}
		w.addPart(&act, part.Answer, part.units, ref, part.whole)
		if note := w.confirmation(l, part.Answer, ref); note != nil && d.by == ByPerson {
			act.notes = append(act.notes, note)
		}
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
	w.acts = append(w.acts, act)
	return ""
}

// addPart adds the transaction for one part of a line. whole is the approved payment of the whole line
// if this part is to use it up, and otherwise nil.
func (w *writer) addPart(act *bankAct, a Answer, units int64, ref string, whole *Proposal) {
	post := w.transaction(act.line.Date, units, &a, ref)
	approved := cmp.Or(whole, w.approvedFor(a, units))
	switch {
	case whole != nil:
		post.Proposal = whole.BookProposal.ID.String()
	case approved != nil:
		post = &books.NewTransaction{Ref: ref, Date: post.Date, Proposal: approved.BookProposal.ID.String(), Settles: approved.Settles}
		if approved.Category == "" && slices.Contains(w.accounts(book.Spending), approved.Moves[0].To) {
			post.Category = a.Category
		}
	case units < 0 && post.Type != string(book.Transfer):
		act.spent -= units
	}
	if approved != nil && approved.Recipient != "" && !approved.RecipientOfDebt { // The proposal's payee is kept.
		a.Who = ""
	}

	// The book lets only a holding account reduce a card's debt, so a shop's credit passes through one.
	if banks := w.accounts(book.Holding); w.isCard() && a.What == AsIncome && len(banks) > 0 {
		income := *post
		income.Ref = w.partRef(w.postingRef(act.line.ref))
		income.To = banks[0]
		if w.otherAccount(banks[0]).byKey[act.line.ref] == nil {
			act.posts = append(act.posts, &income)
		}
		post.Type = string(book.Payment)
		post.From = banks[0]
	}

	entries := w.private(act.line, &a, ref)
	published := books.BookAct{Post: post}
	publish(&published, w.appendEntries(make([]privateEntry, 0, maxLineEntries), entries), w.Vault.Network())
	act.posts = append(act.posts, published.Post)
	act.entries = append(act.entries, entries...)
	act.units += units
}

// joinOtherEnd matches a transfer with its other end, which a.Settles names. If that end was booked
// as a gift or payment, it adds a reversal of that entry. It returns why it failed, or "".
func (w *writer) joinOtherEnd(act *bankAct, a Answer) (why string) {
	if a.What != AsTransfer || a.Settles == "" {
		return ""
	}
	ends := w.otherEnds(act.line, true)
	at := slices.IndexFunc(ends, func(end otherEnd) bool { return end.ref() == a.Settles && end.account == w.otherAccount(a.Account) })
	if at < 0 {
		return "the transfer's other end is not in that account, or no longer open; clear what it settles"
	}
	e := ends[at].entry
	if e == nil {
		act.end = ends[at].line
		return ""
	}

	day := books.CorrectionDate(e.date, w.balance.Closed, w.balance.YearStart, true)
	if e.date <= w.balance.Closed { // no day may count both the transfer and the entry that it replaces
		day = min(day, act.line.Date)
	}
	act.posts = append(act.posts, reversal(e.ref, day))
	act.end = e.link
	if act.end == nil && derivedRef.MatchString(e.key) {
		about := w.describe(e)
		act.end = &line{Line: &bank.Line{Date: e.date, Units: e.units, Who: about.Who, Text: about.Text}, Source: e.source, ref: e.key}
		if act.end.Source == nil {
			act.end.Source = &lineSource{Account: ends[at].account.id.String()}
		}
	}
	return ""
}

// columnsSeparator precedes the file's fund and category in the text that the vault keeps for a line.
const columnsSeparator = "¦ "

// bankText returns the text that the vault keeps for a line, without the file's fund and category.
func bankText(kept string) string {
	text, _, _ := strings.Cut(kept, columnsSeparator)
	return strings.TrimSpace(text)
}

// transaction builds the transaction for a line.
func (w *writer) transaction(date book.Date, units int64, a *Answer, ref string) *books.NewTransaction {
	t := &books.NewTransaction{Ref: ref, Date: date.String(), Units: max(units, -units), Fund: a.Fund, Category: a.Category, From: w.account.Label, To: a.Account}
	if units > 0 {
		t.From, t.To = t.To, t.From
	}
	switch a.What {
	case AsGift, AsIncome:
		t.Type = string(book.Donation)
	case AsPayment:
		t.Type = string(book.Payment)
	case AsFee:
		if t.Type = string(book.Fee); w.isCard() {
			t.Type = string(book.Payment)
		}
	case AsTransfer:
		if t.Type = string(book.Transfer); w.isCard() || slices.Contains(w.accounts(book.Payable), a.Account) { // payment of a card bill
			t.Type = string(book.Payment)
		}
	case AsOwed:
		w.settlesOwed(t, date, units, a)
	case AsExchange:
		exchanged(t, units, a.Settles, w.out.Asset)
	case AsRefund:
		t = &books.NewTransaction{Type: string(book.Refund), Ref: t.Ref, Date: t.Date, Units: t.Units, Target: a.Settles, From: w.account.Label}
		if units > 0 {
			t.From, t.To = t.To, t.From
		}
	}
	if a.What == AsGift || a.What == AsPayment {
		t.Promise = a.Settles
		if i := slices.IndexFunc(w.balance.Promises, func(p books.OpenPromise) bool { return a.Settles != "" && books.Names(a.Settles, p.ID, "") }); i >= 0 {
			t.Promise = w.balance.Promises[i].ID.String()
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
		return vault.Person{Name: statementNote, Notes: e.text}
	}
	return vault.Person{Name: e.text}
}

// appendEntries appends the full form of a line's entries.
func (w *writer) appendEntries(all []privateEntry, line []lineEntry) []privateEntry {
	for i := range line {
		e := &line[i]
		all = append(all, privateEntry{Entry: vault.Entry{ID: e.id, Ballot: w.bookID, Salt: e.salt, Person: e.person()}, as: e.as})
	}
	return all
}

// private builds a line's vault entries: the counterparty and the bank's description.
func (w *writer) private(l *line, a *Answer, ref string) (all []lineEntry) {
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
		derived := w.deriver.Entry(w.bookID, ref, what, vault.Person{})
		all = append(all, lineEntry{derived.ID, derived.Salt, as, text})
	}
	if a.Who != "" {
		switch a.What {
		case AsGift:
			add(asDonor, a.Who)
		case AsPayment, AsFee, AsOwed, AsIncome, AsRefund:
			add(asRecipient, a.Who)
		}
	}
	columns := excerpt(l.Fund + " " + l.Category)
	if a.What == AsTransfer && columns == "" && !strings.Contains(l.Text, l.Party()) {
		// A transfer stores no counterparty, but this name is needed to recognise the next one.
		columns = excerpt(l.Party())
	}
	if columns != "" {
		add(asPaper, strings.TrimSpace(l.Text+" "+columnsSeparator+columns))
	} else if l.Text != "" {
		add(asPaper, l.Text)
	}
	return all
}
