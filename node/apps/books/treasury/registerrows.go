package treasury

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// AllFunds takes the place of a fund's label in the register. It splits a payout or a card's bill by the
// balances that are booked before it. No label starts with a space.
const AllFunds = " all"

// WaitingRow is a waiting line with the values that the register fills in. A value that would be a
// guess is left empty.
type WaitingRow struct {
	*model.ImportedLine

	// Seen is a hash of the line's suggestion, by which an outdated answer is detected.
	Seen string

	Who      string
	Category classify.Category
	Fund     string

	// IsMatch is set if the row asks whether a suggested match is right.
	IsMatch bool

	// Acceptable is set if the suggestion is complete, or the row asks whether it is a duplicate.
	Acceptable bool

	// Reason says why the line waits. It is empty if the line only lacks a rule.
	Reason string

	// Earlier is the number of the payee's earlier entries that were compared.
	Earlier int

	// Repeats is set if Category and Fund are those of the earlier entries.
	Repeats bool

	// KnownDonor is set if Who is a known donor, whose name appears in the line.
	KnownDonor bool

	group string

	// mayBeTransfer is set if the register offers a transfer as the row's category.
	mayBeTransfer bool
}

// Ready reports whether the row can be booked as it is filled in.
func (r *WaitingRow) Ready() bool { return RowAnswer{Category: r.Category, Fund: r.Fund}.Complete() }

// IsComplex reports whether the line's own suggestion has more than a category and a fund.
func (r *WaitingRow) IsComplex() bool { return classify.IsComplex(shownRow(r.ImportedLine), r.Why) }

// OffersAllFunds reports whether a person can choose [AllFunds] for the row. Any line may turn out to be a
// payout or a card's bill, even if it was not recognised as one.
func (r *WaitingRow) OffersAllFunds() bool { return r.mayBeTransfer || r.SuggestsAllFunds() }

// SuggestsAllFunds reports whether the row is a transfer whose funds follow from the book.
func (r *WaitingRow) SuggestsAllFunds() bool {
	return r.ImportedLine.FundImplied && r.Answer.What == model.AsTransfer
}

// newWaitingRow fills in a row from its line's suggestion.
func newWaitingRow(g *InboxGroup, i int) *WaitingRow {
	told := &g.Lines[i]
	r := &WaitingRow{
		ImportedLine: told,
		Seen:         model.ShortHash(fingerprint(told)),
		Who:          told.Answer.Who,
		IsMatch:      g.IsMatch(),
		Acceptable:   g.Acceptable || g.Doubt == model.DoubtDuplicate,
		Earlier:      told.History.Entries,
		Repeats:      told.History.Repeats,
		KnownDonor:   told.History.KnownDonor,
		group:        g.ID,
	}
	if told.Why != classify.NoRule {
		r.Reason = g.Why
	}
	if r.IsMatch || r.IsComplex() || told.Doubt == model.DoubtFollows {
		return r
	}

	shown := shownRow(told)
	r.Fund = shown.Fund
	if r.SuggestsAllFunds() {
		r.Fund = AllFunds
	} else if told.FundImplied { // The register has no field for a fund that follows an original.
		r.Fund = told.Answer.Fund
	}
	if shown.Account != "" || shown.What == model.AsSkipped {
		r.Category = classify.CategoryOf(shown)
	}
	return r
}

// RowAnswer is a person's answer to a [WaitingRow].
type RowAnswer struct {
	Seen     string
	Accept   bool // The person accepts the line's suggestion or match.
	Reject   bool // The person rejects the suggested match.
	Who      string
	Category classify.Category
	Fund     string

	// Debts holds the references of the offered debts that the line settles, separated by newlines.
	// If it is set, it overrides the other choices.
	Debts string
}

// Complete reports whether the answer decides its line.
func (a RowAnswer) Complete() bool {
	isFilledIn := a.Category.What != "" && a.Fund != ""
	return a.Accept || a.Reject || a.Debts != "" || a.Category.What == model.AsSkipped || isFilledIn
}

// resolveRows is [Decisions.resolve] for rows. Incomplete ones keep waiting. Lines that no longer wait
// are ignored, so sending a form twice does no harm.
func resolveRows(rows map[string]RowAnswer, inbox *Inbox) (answers map[string]model.Answer, distinct map[string]rejection, err error) {
	answers = map[string]model.Answer{}
	distinct = map[string]rejection{}
	for _, g := range inbox.Groups {
		for i := range g.Lines {
			l := &g.Lines[i]
			switch row := rows[l.BankRef]; {
			case !row.Complete():
			case row.Seen != model.ShortHash(fingerprint(l)):
				return nil, nil, problem.Refuse(problem.ClassNotFound, "inbox-changed", "check it, and add the lines again",
					"the line of %v for %s has changed since it was shown; nothing was written", l.Date, l.Amount)
			case row.Reject && row.Debts == "":
				distinct[l.BankRef] = rejectionOf(l)
			default:
				if a := row.answer(l, g.Asset); a.What != "" {
					answers[l.BankRef] = asWritten(l, a)
				}
			}
		}
	}
	return answers, distinct, nil
}

// answer returns the cells of a complete row that rejects nothing. They are empty if the row has ticked
// only debts that were not offered.
func (a RowAnswer) answer(l *model.ImportedLine, asset book.Asset) model.Answer {
	switch {
	case a.Debts != "":
		refs := strings.Split(a.Debts, "\n")
		chosen := slices.DeleteFunc(slices.Clone(l.Debts), func(o model.OpenDebt) bool { return !slices.Contains(refs, o.Ref) })
		if len(chosen) == 0 {
			return model.Answer{}
		}
		return model.AnswerSettling(chosen, l.Units, asset, l.Answer.Who)
	case a.Accept && l.Doubt == model.DoubtDuplicate: // The row showed the line beside the entry.
		return model.Answer{What: model.AsSkipped, Who: cmp.Or(a.Who, l.Answer.Who)}
	case a.Accept:
		return changedAnswer(shownRow(l), model.Answer{Who: a.Who}, l)
	}

	c := a.Category
	answer := model.Answer{What: c.What, Who: a.Who, Account: c.Account, Category: c.Name, Fund: a.Fund}
	if a.Fund == AllFunds {
		answer.Fund = ""
	}
	return answer
}

// asWritten tags a person's answer with what was shown for its line, so that it is booked exactly as written.
func asWritten(l *model.ImportedLine, a model.Answer) model.Answer {
	a.Seen = cmp.Or(l.Seen, model.SeenPrefix)
	return a
}

// SimilarRows are waiting rows with the same reason and the same values, which one answer can cover.
type SimilarRows struct {
	ID    string        // a hash of the rows and their suggestions
	Rows  []*WaitingRow // the largest amount first
	Units int64
}

// similarRows returns the sets of several similar rows.
func similarRows(rows []*WaitingRow) (all []*SimilarRows) {
	type key struct {
		group, fund string
		category    classify.Category
	}
	sets := map[key]*SimilarRows{}
	for _, r := range rows {
		k := key{r.group, r.Fund, r.Category}
		if sets[k] == nil {
			sets[k] = new(SimilarRows)
			all = append(all, sets[k])
		}
		set := sets[k]
		set.ID = model.ShortHash(set.ID + r.Seen)
		set.Rows = append(set.Rows, r)
		set.Units += r.Units
	}

	for _, set := range all {
		slices.SortStableFunc(set.Rows, func(a, b *WaitingRow) int { return cmp.Compare(max(b.Units, -b.Units), max(a.Units, -a.Units)) })
	}
	return slices.DeleteFunc(all, func(set *SimilarRows) bool { return len(set.Rows) < 2 || set.Rows[0].Doubt == model.DoubtFollows })
}

// Answer gives one answer to all of the rows. Each keeps its name.
func (set *SimilarRows) Answer(a RowAnswer) map[string]RowAnswer {
	all := map[string]RowAnswer{}
	for _, r := range set.Rows {
		a.Seen = r.Seen
		a.Who = r.Who
		all[r.BankRef] = a
	}
	return all
}

// commonCategories are offered as long as the book has fewer categories than this list.
var commonCategories = []string{
	report.FeeCategory, "Equipment", "Events", "Grants", "Insurance", "Printing and postage",
	"Rent", "Repairs", "Supplies", "Travel", "Utilities", "Wages",
}

// categories returns the choices for an account's lines, in both directions.
func (ix *bookIndex) categories(of *model.Account) (all []classify.Category) {
	var spending []string
	for i := range ix.Balance.Accounts {
		switch a := &ix.Balance.Accounts[i]; {
		case a.Retired || a.Asset != of.Asset || a.ID == of.ID:
		case a.Class == book.Income:
			all = append(all, classify.Category{What: classify.IncomeKind(a), Account: a.Label})
		case a.Class == book.Spending:
			all = append(all, classify.Category{What: model.AsPayment, Account: a.Label})
			spending = append(spending, a.Label)
		case model.IsOwn(a):
			all = append(all, classify.Category{What: model.AsTransfer, Account: a.Label})
		}
	}
	if len(spending) == 0 {
		return all
	}

	named := map[string]classify.Category{} // "Rent" and "rent" are one category
	offer := func(account string, names ...string) {
		for _, name := range names {
			if key := strings.ToLower(name); name != "" && slices.Contains(spending, account) {
				named[key] = cmp.Or(named[key], classify.Category{What: model.AsPayment, Account: account, Name: name})
			}
		}
	}
	for _, a := range ix.OwnAccounts {
		for _, e := range slices.Backward(a.Entries[max(0, len(a.Entries)-classify.EntriesLearned):]) {
			offer(e.Other, e.Category)
		}
	}
	if len(spending) == 1 { // otherwise the account of a new category would be a guess
		for _, f := range ix.Balance.Funds {
			if f.Terms != nil && !f.Retired {
				offer(spending[0], f.Terms.Categories...)
				offer(spending[0], f.Terms.Administration)
			}
		}
		if len(named) < len(commonCategories) {
			offer(spending[0], commonCategories...)
		}
	}

	for _, key := range slices.Sorted(maps.Keys(named)) {
		all = append(all, named[key])
	}
	return all
}
