package classify

import (
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// Suggestions are derived from the book and the vault each time, and are never stored. Erasing a donor,
// undoing an import or correcting an entry therefore changes them at once.

// EntriesLearned is the number of an account's recent entries from which suggestions are derived.
const EntriesLearned = 2000

// History tells how the earlier lines of a book were booked. It caches the result for each account, so all
// runs over one index share it.
type History struct {
	ix        *model.Index
	byAccount map[*model.Account]*precedents
}

// precedents indexes one account's earlier lines by their wording.
type precedents struct {
	byWording map[wording]*precedent
	names     map[string]bool
}

// wording is the direction of a line, with its sorted words except numbers and months.
type wording struct {
	in    bool
	words string
}

func wordingOf(units int64, texts ...string) wording {
	words := banktext.StableWords(strings.Join(texts, " "))
	slices.Sort(words)
	return wording{units > 0, strings.Join(slices.Compact(words), " ")}
}

// precedent is the answer on which the lines with one wording agree. It has no kind if they differ.
type precedent struct {
	model.Answer
	lines int
}

// NewHistory returns the history of an index. It reads no entry until one is needed.
func NewHistory(ix *model.Index) *History {
	return &History{ix: ix, byAccount: map[*model.Account]*precedents{}}
}

// PayeeNames returns the sorted names of an account's recent payees and donors.
func (h *History) PayeeNames(a *model.Account) []string {
	return slices.Sorted(maps.Keys(h.of(a).names))
}

// Release frees the memory that is cached for an account.
func (h *History) Release(a *model.Account) { delete(h.byAccount, a) }

// of indexes an account's newest entries.
func (h *History) of(a *model.Account) *precedents {
	if cached := h.byAccount[a]; cached != nil {
		return cached
	}
	p := &precedents{byWording: map[wording]*precedent{}, names: map[string]bool{}}
	h.byAccount[a] = p

	newest := a.Entries[max(0, len(a.Entries)-EntriesLearned):]
	h.ix.DescribeAll(newest)
	for _, e := range newest {
		who := h.ix.Describe(e).Who
		if who != "" {
			p.names[who] = true
		}

		answer := h.answerOf(e)
		answer.Who = who
		switch {
		case e.Link != nil:
			p.add(lineWording(e.Link), answer)
		case a.Imported(e):
			// The kept text has the bank's name only if the entry has another.
			kept := bookvault.ParseBankText(e.Kept).Words()
			withName, alone := wordingOf(e.Units, kept, who), wordingOf(e.Units, kept)
			p.add(withName, answer)
			if alone != withName {
				p.add(alone, answer)
			}
		}
	}
	return p
}

func lineWording(l *model.Line) wording {
	return wordingOf(l.Units, l.Party(), l.Text, l.Fund, l.Category)
}

func (p *precedents) add(key wording, a model.Answer) {
	known := p.byWording[key]
	if known == nil {
		p.byWording[key] = &precedent{a, 1}
		return
	}
	known.lines++
	if known.Generalise() != a.Generalise() {
		known.Answer = model.Answer{}
	}
	if known.Who != a.Who {
		known.Who = ""
	}
}

// answerOf returns the answer that would book an entry again. It is empty for one that cannot be repeated,
// such as a split, a refund or the payment of a bill.
func (h *History) answerOf(e *model.Entry) model.Answer {
	accounts := h.ix.Balance.Accounts
	at := slices.IndexFunc(accounts, func(a books.BookAccount) bool { return a.Label == e.Other && !a.Retired })
	if at < 0 {
		return model.Answer{}
	}

	a := model.Answer{Account: e.Other, Fund: e.Fund}
	switch other := &accounts[at]; {
	case model.IsOwn(other) && !h.isPlainTransfer(e, other):
		return model.Answer{}
	case model.IsOwn(other) && e.PartRefs != nil:
		a.What = model.AsTransfer
		a.Fund = model.AllFunds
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

// isPlainTransfer reports whether an entry changes another own account by its amount. A card's refund only
// passes through the bank account.
func (h *History) isPlainTransfer(e *model.Entry, other *books.BookAccount) bool {
	end := h.ix.ByLabel[model.AccountKey{Label: other.Label, Asset: other.Asset}].ByKey[e.Key]
	return end != nil && end.Units == -e.Units
}

// suggest returns the answer of the earlier lines that have a line's name and text, if they all agree.
func (h *History) suggest(v *model.View, l *model.Line) *model.Suggestion {
	known := h.of(v.Account).byWording
	if len(known) == 0 {
		return nil
	}
	p := known[lineWording(l)]
	if p == nil || p.What == "" || !l.IsRecognisable() {
		return nil
	}

	a := p.Answer
	if !books.ShareWord(a.Who, l.Party()+" "+l.Text) { // Other people may have used the same words.
		a.Who = ""
	}
	// The funds of a payout or a card's bill follow from the balances, and not from the last one.
	if other := v.OtherAccount(a.Account); other != nil && v.AlwaysSplits(l, other) {
		a.Fund = ""
	}
	why := problem.Plural(p.lines, "earlier line has", "earlier lines have") + " the same name and text"
	return &model.Suggestion{Answer: a, Why: why}
}

// IncomeKind returns the classification of money that comes from an income account: income or a gift.
func IncomeKind(a *books.BookAccount) string {
	if a.Income != "" {
		return model.AsIncome
	}
	return model.AsGift
}
