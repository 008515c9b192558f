package statements

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/booker"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/vault"
)

// ticked is the ID of the fields that answer the ticked lines.
const ticked = "ticked"

// rowValues are the values of the fields that answer a waiting row, a set of rows or the ticked ones.
type rowValues struct{ Who, Category, Fund, Picks, Remember string }

// pickSeparator joins the references of the picked candidates, as in a plan.
const pickSeparator = ", "

func typedValues(form url.Values, id string) rowValues {
	return rowValues{
		Who:      vault.Clean(form.Get("who-" + id)),
		Category: form.Get("category-" + id),
		Fund:     form.Get("fund-" + id),
		Picks:    strings.Join(form["pick-"+id], pickSeparator),
		Remember: form.Get("remember-" + id),
	}
}

// shownValues returns the values that facts and rules give a row.
func shownValues(a model.Answer) rowValues {
	return rowValues{Who: a.Who, Category: categoryValue(treasury.CategoryOf(a)), Fund: a.Fund}
}

func (v rowValues) digest() string {
	return fmt.Sprintf("%.6x", sha256.Sum256(fmt.Appendf(nil, "%q", v)))
}

// isEdited reports whether a person has changed the values that a row was shown with.
func isEdited(form url.Values, id string) bool {
	return form.Has("filled-"+id) && form.Get("filled-"+id) != typedValues(form, id).digest()
}

// decides reports whether the values say what their line is.
func (v rowValues) decides() bool { return v.Category != "" || v.Picks != "" }

// with returns a row's values with those that were chosen for its set. A row's own choice takes precedence.
func (v rowValues) with(set rowValues, isEdited bool) rowValues {
	first, second := set, v
	if isEdited {
		first, second = v, set
	}
	v.Category = cmp.Or(first.Category, second.Category)
	v.Fund = cmp.Or(first.Fund, second.Fund)
	v.Remember = cmp.Or(first.Remember, second.Remember)
	return v
}

func (v rowValues) answer(seen model.SeenList) model.Answer {
	c := parseCategory(v.Category)
	a := model.Answer{
		What:     c.What,
		Who:      v.Who,
		Account:  c.Account,
		Fund:     v.Fund,
		Category: c.Name,
		Settles:  v.Picks,
		Seen:     seen,
	}
	if v.Remember == model.RememberPayee || v.Remember == model.RememberText {
		a.Remember = v.Remember
	}
	return a
}

// categoryValue encodes a category for a form.
func categoryValue(c treasury.Category) string {
	if c.What == "" {
		return ""
	}
	return c.What + "/" + url.PathEscape(c.Account) + "/" + c.Name
}

// parseCategory is the inverse of categoryValue. It returns the empty category for other text.
func parseCategory(value string) treasury.Category {
	parts := strings.SplitN(value, "/", 3)
	if len(parts) < 3 {
		return treasury.Category{}
	}
	account, err := url.PathUnescape(parts[1])
	if err != nil {
		return treasury.Category{}
	}
	return treasury.Category{What: parts[0], Account: account, Name: parts[2]}
}

// rowFields are the fields that answer a waiting row, a set of rows or the ticked ones.
type rowFields struct {
	rowValues
	Line *model.ImportedLine // nil for the ticked rows; the first line of a set
	// ID is the suffix of the fields' names.
	ID     string
	Filled string // the digest of the values that facts and rules give
	Page   *registerData
}

// Fields returns a line's fields, with what was typed if the form is shown again.
func (d *registerData) Fields(l *model.ImportedLine, id string) rowFields {
	f := rowFields{rowValues: shownValues(l.Answer), Line: l, ID: id, Page: d}
	f.Filled = f.digest()
	if !isEdited(d.typed, id) {
		return f
	}
	f.rowValues = typedValues(d.typed, id)
	if d.typed.Get("seen-"+id) != string(l.Seen()) { // The choice was among other candidates.
		f.Picks = ""
	}
	return f
}

// SetFields returns the fields that answer a set of lines.
func (d *registerData) SetFields(set *treasury.InboxGroup) rowFields {
	return d.Fields(&set.Lines[0], set.ID)
}

// TickedFields returns the fields that answer the ticked lines.
func (d *registerData) TickedFields() rowFields { return rowFields{ID: ticked, Page: d} }

// HasPicked reports whether a candidate is ticked.
func (f rowFields) HasPicked(ref string) bool {
	return strings.Contains(pickSeparator+f.Picks+pickSeparator, pickSeparator+ref+pickSeparator)
}

// IsStopped reports whether the line has candidates that it must pick or rule out.
func (f rowFields) IsStopped() bool { return f.Line.Doubt == model.DoubtCandidates }

// ShowsReason reports whether the line's reason for waiting says more than its fields do.
func (f rowFields) ShowsReason() bool {
	return f.Line.Why != "" && f.Line.Why != classify.NoRule && f.Line.Why != classify.MayBeInBook
}

// NeedsApproval reports whether the line waits for an approval that nobody has asked for yet.
func (f rowFields) NeedsApproval() bool { return strings.Contains(f.Line.Why, booker.AskForApproval) }

// categoryOption is an option of a row's category field.
type categoryOption struct {
	treasury.Category
	Value string
}

// KindText returns the text key of the option's kind.
func (o categoryOption) KindText() string {
	return answerFields{Answer: model.Answer{What: o.What}}.Text()
}

// Options returns the categories that suit the line's direction, with transfers last.
func (f rowFields) Options() (options []categoryOption) {
	kinds := []string{model.AsGift, model.AsIncome, model.AsPayment, model.AsTransfer}
	var shown treasury.Category
	if f.Line != nil {
		shown = treasury.CategoryOf(f.Line.Answer)
		kinds = []string{model.AsGift, model.AsIncome, model.AsTransfer}
		if f.Line.Units < 0 {
			kinds = []string{model.AsPayment, model.AsTransfer}
		}
	}

	var all []treasury.Category
	for _, kind := range kinds {
		for _, c := range f.Page.Categories {
			if c.What == kind {
				all = append(all, c)
			}
		}
	}
	if f.Line == nil || f.Line.Units < 0 {
		all = append(all, treasury.Category{What: model.AsFee})
	}
	all = append(all, treasury.Category{What: model.AsRefund}, treasury.Category{What: model.AsSkipped})
	if shown.What != "" && !slices.Contains(all, shown) {
		all = slices.Insert(all, 0, shown)
	}

	for _, c := range all {
		options = append(options, categoryOption{c, categoryValue(c)})
	}
	return options
}

// OffersAllFunds reports whether the line may be a transfer, which can be split among all funds.
func (f rowFields) OffersAllFunds() bool {
	isTransfer := func(c treasury.Category) bool { return c.What == model.AsTransfer }
	return len(f.Page.ActiveFunds()) > 1 && slices.ContainsFunc(f.Page.Categories, isTransfer)
}
