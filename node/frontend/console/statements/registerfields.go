package statements

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/vault"
)

// asSuggested is the choice that accepts a line's own suggestion, such as a split or a refund.
const asSuggested = "suggested"

// rowValues are the values of the fields of a waiting row.
type rowValues struct{ Who, Category, Fund, Same, Debts string }

func typedValues(form url.Values, id string) rowValues {
	return rowValues{
		Who:      vault.Clean(form.Get("who-" + id)),
		Category: form.Get("category-" + id),
		Fund:     form.Get("fund-" + id),
		Same:     form.Get("same-" + id),
		Debts:    strings.Join(form["debt-"+id], "\n"),
	}
}

func (v rowValues) digest() string {
	return fmt.Sprintf("%.6x", sha256.Sum256(fmt.Appendf(nil, "%q", v)))
}

// isEdited reports whether a person has changed the values that a row was filled in with.
func isEdited(form url.Values, id string) bool {
	return form.Has("filled-"+id) && form.Get("filled-"+id) != typedValues(form, id).digest()
}

func typedAnswer(form url.Values, id string) treasury.RowAnswer {
	v := typedValues(form, id)
	return treasury.RowAnswer{
		Seen:     form.Get("seen-" + id),
		Accept:   v.Same == "yes" || v.Category == asSuggested,
		Reject:   v.Same == "no",
		Who:      v.Who,
		Category: parseCategory(v.Category),
		Fund:     v.Fund,
		Debts:    v.Debts,
	}
}

// typedSet returns the answers for a set of similar rows. Changes made in a row itself take precedence.
func typedSet(form url.Values, set *treasury.SimilarRows) map[string]treasury.RowAnswer {
	answers := set.Answer(typedAnswer(form, set.ID))
	filled := set.Rows[0] // all rows of a set start with the same category and fund
	for ref, answer := range answers {
		if !isEdited(form, ref) {
			continue
		}

		own := typedAnswer(form, ref)
		switch {
		case own.Accept, own.Reject, own.Debts != "", own.Category != filled.Category:
			answer = own
		case own.Fund != filled.Fund:
			answer.Fund = own.Fund
		}
		answer.Who = own.Who
		answers[ref] = answer
	}
	return answers
}

// categoryValue encodes a category for a form.
func categoryValue(c classify.Category) string {
	if c.What == "" {
		return ""
	}
	return c.What + "/" + url.PathEscape(c.Account) + "/" + c.Name
}

// parseCategory is the inverse of categoryValue. It returns the empty category for other text.
func parseCategory(value string) classify.Category {
	parts := strings.SplitN(value, "/", 3)
	if len(parts) < 3 {
		return classify.Category{}
	}
	account, err := url.PathUnescape(parts[1])
	if err != nil {
		return classify.Category{}
	}
	return classify.Category{What: parts[0], Account: account, Name: parts[2]}
}

// rowFields are the fields that answer a waiting row, or a set of similar rows.
type rowFields struct {
	rowValues
	Row *treasury.WaitingRow
	// ID is the suffix of the fields' names.
	ID     string
	Filled string // the digest of the suggested values
	Page   *registerData
}

// Fields returns a row's fields, with what was typed if the form is shown again.
func (d *registerData) Fields(row *treasury.WaitingRow, id string) rowFields {
	f := rowFields{Row: row, ID: id, Page: d}
	if !row.IsMatch {
		f.rowValues = rowValues{Who: row.Who, Category: categoryValue(row.Category), Fund: row.Fund}
	}
	f.Filled = f.digest()

	typed := typedAnswer(d.typed, id)
	answersSuggestion := typed.Accept || typed.Reject || typed.Debts != ""
	outdated := answersSuggestion && typed.Seen != row.Seen // the suggestion has changed since the form was shown
	if isEdited(d.typed, id) && !outdated {
		f.rowValues = typedValues(d.typed, id)
	}
	return f
}

// OffersDebts reports whether the row lets a person choose debts. A set of similar rows does not, and
// neither does a row whose only debt is the suggested one.
func (f rowFields) OffersDebts() bool {
	isSuggested := f.Row.Acceptable && len(f.Row.Debts) == 1
	return f.ID == f.Row.BankRef && len(f.Row.Debts) > 0 && !isSuggested
}

// AllFunds returns the value of the choice that splits a transfer by the funds' balances.
func (rowFields) AllFunds() string { return treasury.AllFunds }

// HasDebt reports whether a debt is ticked.
func (f rowFields) HasDebt(ref string) bool {
	return slices.Contains(strings.Split(f.Debts, "\n"), ref)
}

// SuggestedDebts returns the offered debts that the row's suggestion settles.
func (f rowFields) SuggestedDebts() []model.OpenDebt {
	return slices.DeleteFunc(slices.Clone(f.Row.Debts), func(o model.OpenDebt) bool {
		settles := func(a model.Answer) bool { return a.Settles == o.Ref }
		return !settles(f.Row.Answer) && !slices.ContainsFunc(f.Row.Parts, settles)
	})
}

// categoryOption is an option of a row's category field.
type categoryOption struct {
	classify.Category
	Value string
}

// Options returns the categories that suit the row's direction, with transfers last.
func (f rowFields) Options() (options []categoryOption) {
	kinds := []string{model.AsGift, model.AsIncome, model.AsTransfer}
	if f.Row.Units < 0 {
		kinds = []string{model.AsPayment, model.AsFee, model.AsTransfer}
	}

	all := slices.Concat(f.Page.Categories, []classify.Category{f.Row.Category, classify.CategoryOf(f.Row.Answer)})
	for _, kind := range kinds {
		for i, c := range all {
			if c.What == kind && c.Account != "" && slices.Index(all, c) == i {
				options = append(options, categoryOption{c, categoryValue(c)})
			}
		}
	}

	skip := classify.Category{What: model.AsSkipped}
	return append(options, categoryOption{skip, categoryValue(skip)})
}
