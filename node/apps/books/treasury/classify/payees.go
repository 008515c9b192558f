package classify

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"unicode"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/model"
)

// Suggestions are derived from the book and the vault each time, and are never stored. Erasing a donor,
// undoing an import or correcting an entry therefore changes them at once.

const (
	// EntriesLearned is the number of recent entries from which suggestions are derived.
	EntriesLearned = 2000
	// entriesCompared is the number of a payee's latest entries that must agree on a suggestion.
	entriesCompared = 3
)

// payeeKey identifies a payee or donor, by name or by the bank's text.
type payeeKey struct {
	in    bool
	words string // This is empty if the text identifies nobody.
}

func payeeKeyOf(units int64, text string) payeeKey {
	words := banktext.StableWords(text)
	if !slices.ContainsFunc(words, func(w string) bool { return banktext.IsNameWord(w) && !banktext.IsGeneric(w) }) {
		words = nil
	}
	return payeeKey{units > 0, strings.Join(words, " ")}
}

// textKeyOf returns the key that groups a line with earlier lines that the bank described in the
// same way. It is the same as payeeKeyOf, except for cash deposits. Their description names no
// payee, but they tend to be booked the same way each time, so their words become the key.
func textKeyOf(units int64, text string) payeeKey {
	if words := banktext.StableWords(text); units > 0 && slices.Contains(words, "cash") {
		return payeeKey{true, strings.Join(words, " ")}
	}
	return payeeKeyOf(units, text)
}

// precedent is how an earlier entry was booked.
type precedent struct {
	model.Answer
	amended bool
}

// payees indexes how earlier entries were booked, newest first.
type payees struct {
	byName, byText map[payeeKey][]precedent
	byWord         map[string][]payeeKey // the keys of byName
	names          map[string]bool
	funds          banktext.Phrase // the labels of all funds
}

// History tells how the earlier entries of a book's payees were booked. It caches the result for each
// account, so all runs over one index share it.
type History struct {
	ix        *model.Index
	byAccount map[*model.Account]*payees
}

// NewHistory returns the history of an index. It reads no entry until one is needed.
func NewHistory(ix *model.Index) *History {
	return &History{ix: ix, byAccount: map[*model.Account]*payees{}}
}

// PayeeNames returns the sorted names of the recent payees and donors in an account's currency.
func (h *History) PayeeNames(a *model.Account) []string {
	return slices.Sorted(maps.Keys(h.learnPayees(a).names))
}

// Release frees the memory that is cached for an account.
func (h *History) Release(a *model.Account) { delete(h.byAccount, a) }

// learnPayees indexes the newest entries in an account's currency.
func (h *History) learnPayees(of *model.Account) *payees {
	if cached := h.byAccount[of]; cached != nil {
		return cached
	}

	ix := h.ix
	var newest []*model.Entry
	for _, a := range ix.OwnAccounts {
		if a.Asset != of.Asset || !model.IsOwn(a.BookAccount) {
			continue
		}
		for _, e := range a.Entries[max(0, len(a.Entries)-EntriesLearned):] {
			if a == of || !e.Crosses {
				newest = append(newest, e)
			}
		}
	}
	slices.SortStableFunc(newest, func(a, b *model.Entry) int { return cmp.Compare(a.Date, b.Date) })

	p := &payees{
		byName: map[payeeKey][]precedent{},
		byText: map[payeeKey][]precedent{},
		byWord: map[string][]payeeKey{},
		names:  map[string]bool{},
		funds:  banktext.PhraseOf(model.LabelsOf(model.FundNames(ix.Balance.Funds))...),
	}
	newest = newest[max(0, len(newest)-EntriesLearned):]
	ix.DescribeAll(newest)
	for _, e := range slices.Backward(newest) {
		about := ix.Describe(e)
		answer := answerOf(ix, e)
		answer.Who = about.Who
		p.add(e.Units, about.Text, precedent{answer, e.Amended})
	}
	h.byAccount[of] = p
	return p
}

func (p *payees) add(units int64, text string, a precedent) {
	if key := textKeyOf(units, text); key.words != "" {
		p.byText[key] = append(p.byText[key], a)
	}

	key := payeeKeyOf(units, a.Who)
	if key.words == "" {
		return
	}
	if p.byName[key] == nil {
		for word := range strings.FieldsSeq(key.words) {
			p.byWord[word] = append(p.byWord[word], key)
		}
	}
	p.byName[key] = append(p.byName[key], a)
	p.names[a.Who] = true
}

// answerOf returns the answer that would book an entry again. It is empty for one that a row of the
// register cannot repeat, such as a split or a refund.
func answerOf(ix *model.Index, e *model.Entry) model.Answer {
	at := slices.IndexFunc(ix.Balance.Accounts, func(a books.BookAccount) bool { return a.Label == e.Other && !a.Retired })
	if at < 0 || e.PartRefs != nil {
		return model.Answer{}
	}

	a := model.Answer{Account: e.Other, Fund: e.Fund}
	switch other := &ix.Balance.Accounts[at]; {
	case model.IsOwn(other):
		a.What = model.AsTransfer
	case e.Kind == book.Fee:
		a.What = model.AsFee
	case !e.Simple:
		return model.Answer{}
	case other.Class == book.Spending:
		a.What = model.AsPayment
		a.Category = e.Category
	default:
		a.What = IncomeKind(other)
	}
	return a
}

// IncomeKind returns the classification of money that comes from an income account: income or a gift.
func IncomeKind(a *books.BookAccount) string {
	if a.Income != "" {
		return model.AsIncome
	}
	return model.AsGift
}

// history returns the earlier answers for a line's payee, newest first.
func (p *payees) history(l *model.Line) []precedent {
	byText := p.byText[textKeyOf(l.Units, l.Text)]
	key := payeeKeyOf(l.Units, l.Subject())
	if len(byText) > 0 && (l.Party() == "" || banktext.PhraseOf(l.Text).Has(banktext.PhraseOf(l.Party()))) {
		return byText
	}
	if known := p.byName[key]; known != nil {
		return known
	}

	// The treasurer may have written out a name that the bank abbreviates.
	words := strings.Fields(key.words)
	var found []payeeKey
	for _, word := range words {
		for _, full := range p.byWord[word] {
			if len(words) > 1 && full.in == key.in && banktext.Shortens(words, strings.Fields(full.words)) && !slices.Contains(found, full) {
				found = append(found, full)
			}
		}
	}
	if len(found) != 1 {
		return nil
	}
	return p.byName[found[0]]
}

// suggest returns the fields on which a payee's last entries agree, and the number of those entries.
func (p *payees) suggest(l *model.Line) (agreed model.Answer, entries int) {
	history := p.history(l)
	if len(history) == 0 {
		return agreed, 0
	}

	agreed = history[0].Answer
	entries = min(len(history), entriesCompared)
	for _, a := range history[:entries] {
		if a.Fund != agreed.Fund {
			agreed.Fund = ""
		}
		if CategoryOf(a.Answer) != CategoryOf(agreed) {
			agreed = model.Answer{Fund: agreed.Fund}
		}
	}
	agreed.Who = soleName(history, l)
	return agreed, entries
}

// soleName returns the name in a payee's history, if there is only one and the line shares a word
// with it. It returns "" otherwise, or if the name has a number that the line lacks.
func soleName(history []precedent, l *model.Line) (name string) {
	for _, a := range history {
		if name = cmp.Or(name, a.Who); a.Who != "" && a.Who != name {
			return ""
		}
	}

	words := banktext.NameWords(name).Words()
	shared := func(w string) bool {
		return banktext.IsNameWord(w) && !banktext.IsGeneric(w) && l.Said.Has(banktext.PhraseOf(w))
	}
	otherNumber := func(w string) bool {
		return strings.ContainsFunc(w, unicode.IsDigit) && !l.Said.Has(banktext.PhraseOf(w))
	}
	if !slices.ContainsFunc(words, shared) || slices.ContainsFunc(words, otherNumber) {
		return ""
	}
	return name
}

// Category is a choice in the register. It sets a line's type and counter-account too.
type Category struct {
	What, Account string // as in a [model.Answer]
	Name          string // the answer's Category
}

// CategoryOf returns the category of an answer.
func CategoryOf(a model.Answer) Category { return Category{a.What, a.Account, a.Category} }
