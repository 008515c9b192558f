package election

import (
	"cmp"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// maxWording is the length limit of a wording in bytes: a question, a line break and its details.
const maxWording = MaxText + 1 + MaxDetails

// Rewording makes an item an amendment. The item's own wording is the complete replacement.
type Rewording struct {
	Motion string `json:"motion"` // the uuid of the item that it amends
	Base   string `json:"base"`   // the wording that it replaces
}

// LimitLine returns the last line of the details of a motion with an amount. An amount counts only
// with this line, so voters see it in every release.
func LimitLine(label string, a book.Amount) string {
	return label + ": " + a.Asset.Text(a.Units) + " " + a.Asset.Name()
}

// WordingOf returns the operative text of a motion (rule M7). The title is only a label, so a
// question that repeats it is omitted, unless the details have nothing but the amount.
func WordingOf(title, question, details string, hasAmount bool) string {
	question = cmp.Or(question, title)
	switch {
	case details == "":
		return question
	case question == title && (!hasAmount || strings.Contains(details, "\n")):
		return details
	}
	return question + "\n" + details
}

// Wording returns the operative text of the ballot's first question.
func (d *Definition) Wording() string {
	q := &d.Questions[0]
	return WordingOf(d.Title, q.Text, q.Details, q.Amount.Units > 0)
}

// isMotion reports whether the ballot consists of a single motion.
func (d *Definition) isMotion() bool { return len(d.Questions) == 1 && d.Questions[0].Motion }

// Concerns reports whether the item is the motion with the given uuid, or an amendment to it.
func (d *Definition) Concerns(motion string) bool {
	return d.UUID == motion || (d.Rewords != nil && d.Rewords.Motion == motion)
}

// statesAmount reports whether a motion's details end with a valid amount.
func (q *Question) statesAmount(a book.Amount) bool {
	_, err := book.ParseAsset(string(a.Asset))
	return err == nil && q.Motion && a.Units > 0 && a.Units <= book.MaxUnits && strings.HasSuffix(q.Details, LimitLine("", a))
}

// nested returns the fields of a dict. Their errors do not make the record malformed.
func (f *fields) nested(key string) *fields {
	v, _ := f.Dict.Get(record.Text(key))
	dict, _ := v.(*record.Dict)
	return newFields(dict)
}

// amount decodes a motion's amount. Older releases ignore the field, so an invalid one is dropped.
func (f *fields) amount(q *Question) book.Amount {
	if !f.Has(fieldAmount) {
		return book.Amount{}
	}
	in := f.nested(fieldAmount)
	a := book.Amount{Asset: book.Asset(in.Text(fieldAsset, MaxName, true)), Units: in.Number(fieldUnits, 1, book.MaxUnits, nil)}
	if in.Why != "" || !q.statesAmount(a) {
		return book.Amount{}
	}
	return a
}

// rewording decodes an amendment's link to its motion. An invalid one is dropped, like an amount.
func (f *fields) rewording(d *Definition) *Rewording {
	in := f.nested(fieldRewords)
	r := &Rewording{Motion: in.lenientText(fieldMotion, MaxName), Base: in.lenientText(fieldBase, maxWording)}
	if r.Motion == "" || r.Base == "" || r.Motion == d.UUID || !d.isMotion() {
		return nil
	}
	return r
}
