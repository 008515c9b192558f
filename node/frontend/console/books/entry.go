package books

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	printed "pyvnode/node/base/text/paper"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/motions"
)

// entryData is what the page "entry" shows: a form, or the review of its effect.
type entryData struct {
	entryForm
	Book  bookpage.View
	Typed map[string]string
	Form  *web.Form // the same values, with their errors
	// Problem is an error that belongs to no single field.
	Problem      *problem.Problem
	ProposalForm string               // the form that asks for approval, if the entry is above the book's limit
	Waiting      []books.BookProposal // loaded if the form offers proposals
	Open         []books.ReportLine   // loaded if the form offers open items
	Motions      []books.Motion       // loaded if the form offers motions
	// Candidates lists what the entry may be the same money as, until the user has chosen.
	Candidates []model.Candidate
	Preview    *books.BookActed // nil until there is one
	Locked     bool             // a receipt can be attached only after unlocking the vault
	Header     uuid.UUID
	words      printed.Words // formats dates and amounts
}

// readEntryForm returns the form that the path names, with the submitted values.
func (h *Handlers) readEntryForm(x *web.Exchange) (*entryData, error) {
	i := slices.IndexFunc(entryForms, func(f entryForm) bool { return f.Name == x.PathValue("entry") })
	if i < 0 {
		return nil, web.ErrNoPage
	}
	b, err := h.Treasuries.Load(x, "entry")
	if err != nil {
		return nil, err
	}
	data := &entryData{entryForm: entryForms[i], Book: b, Typed: map[string]string{"named": x.FormValue("named"), sameAsField: x.PostFormValue(sameAsField)}, Form: web.NewForm(), Locked: h.Vault.Locked(), words: printed.Words{Format: x.Format()}}
	for _, f := range data.Fields {
		data.Typed[f.Name] = strings.TrimSpace(x.FormValue(f.Name))
		data.Form.Values.Set(f.Name, data.Typed[f.Name])
	}
	if data.has(kindProposal) {
		found, err := h.Books(x).Check(x.Context(), b.Question(), nil)
		if err != nil {
			return nil, err
		}
		data.Waiting = found.Proposed
	}
	if data.has(kindOpenItem) {
		found, err := h.owed(x, books.ReportQuestion{BookQuestion: b.Question()})
		if err != nil {
			return nil, err
		}
		data.Open = found.Lines
	}
	if data.has(kindCarried) {
		if data.Motions, err = (motions.Finder{Ballots: h.ElectionsFor(nil)}).Carried(x.Context()); err != nil {
			return nil, err
		}
	}
	if data.has(kindParts) {
		data.readParts(x)
	}
	data.Fields = slices.DeleteFunc(slices.Clone(data.Fields), func(f entryField) bool {
		return !f.Must && data.hasNothingToOffer(f)
	})
	return data, nil
}

func (h *Handlers) showEntry(x *web.Exchange) error {
	data, err := h.readEntryForm(x)
	if err != nil {
		return err
	}
	return x.ShowPage("entry", data)
}

// hasNothingToOffer reports whether a field offers promises or carried motions, and there are none.
func (d *entryData) hasNothingToOffer(f entryField) bool {
	switch f.Kind {
	case kindPromise:
		return len(d.Book.Promises) == 0
	case kindCarried:
		return len(d.Motions) == 0
	}
	return false
}

// submitEntry shows the review, and writes the record when that is confirmed.
func (h *Handlers) submitEntry(x *web.Exchange) error {
	data, err := h.readEntryForm(x)
	if err != nil {
		return err
	}
	do := x.PostFormValue("do")
	if do == "unlock" && data.Locked {
		return vault.ErrLocked
	}
	if do == rowsField || do == "change" || !data.checkRequired(x) {
		return x.ShowPageAs(data.Form.Status(), "entry", data)
	}
	act, private := data.act()
	if act.DryRun = do != "write"; !act.DryRun {
		if act.Header, err = site.FormHeader(x); err != nil {
			return err
		}
		if private.Receipts, err = uploadedReceipts(x); err != nil {
			return err
		}
	}
	done, err := h.writeEntry(x, act, private)
	if err == nil && !act.DryRun {
		return x.Redirect(data.pageAfter(done))
	}
	// The field for the receipt's file is on the review page, so the error is shown there.
	if err != nil && explain.Error(err).Reason == badReceipt {
		data.Form.FailWith(receiptField, err)
		act.DryRun, private.Receipts = true, nil
		done, err = h.writeEntry(x, act, private)
	}
	if err != nil {
		return data.showError(x, err)
	}
	data.Preview = done
	if data.Header, err = site.NewRecordHeader(); err != nil {
		return err
	}
	return x.ShowPageAs(data.Form.Status(), "entry", data)
}

// writeEntry writes a record into a book, and private data into the vault.
func (h *Handlers) writeEntry(x *web.Exchange, act books.BookAct, private treasury.Private) (done *books.BookActed, err error) {
	// The approver of a debt's payment gets the payee and invoices from the vault.
	needsUnlocking := treasury.ProposesDebtPayment(&act) && h.Treasuries.NamesLocked()
	if private.Donor == nil && private.Recipient == nil && len(private.Receipts) == 0 && !needsUnlocking {
		return bookops.ActInBook.Run(x.Context(), h.Caller(x), h.Treasuries.Checker(x), act)
	}
	err = h.Treasuries.WithVault(x, func(t *treasury.Treasury) error {
		done, err = bookops.ActPrivately.Run(x.Context(), h.Caller(x), t, bookops.PrivateAct{Act: act, Private: private})
		return err
	})
	return done, err
}

// checkRequired records an error for each required field that is empty, and reports whether there
// is none.
func (d *entryData) checkRequired(x *web.Exchange) bool {
	for _, f := range d.Fields {
		if f.Must && d.Typed[f.Name] == "" {
			d.Form.Fail(f.Name, x.Text("entry.missing", "Field", x.Text(f.Text)))
		}
	}
	return !d.Form.Failed()
}

// showError shows the form again with an error, at its field if it has one.
func (d *entryData) showError(x *web.Exchange, err error) error {
	if !bookpage.IsInputError(err) {
		return err
	}
	if repeat, ok := errors.AsType[*treasury.MayRepeatError](err); ok {
		d.Candidates = repeat.Candidates
		return x.ShowPageAs(http.StatusUnprocessableEntity, "entry", d)
	}
	p := explain.Error(err)
	if p.Reason == string(book.ReasonNotApproved) {
		d.ProposalForm = proposalForms[d.Name]
	}
	if missing := d.missingField(p); missing != nil {
		d.Form.Fail(missing.Name, x.Text("entry.missing", "Field", x.Text(missing.Text)))
	} else if field := fieldOfError(err, d.Form.Values.Has); field != "" {
		d.Form.FailWith(field, err)
	} else {
		d.Problem = p
	}
	return x.ShowPageAs(http.StatusUnprocessableEntity, "entry", d)
}

// missingField returns the empty field that a refusal asks for, or nil.
func (d *entryData) missingField(p *problem.Problem) *entryField {
	if p.ToDo == nil || p.ToDo.Task != problem.GiveOption {
		return nil
	}
	for _, f := range d.Fields {
		option := strings.ReplaceAll(f.Name, "_", "-")
		if d.Typed[f.Name] == "" && slices.Contains(p.ToDo.On, option) {
			return &f
		}
	}
	return nil
}

// sameAsField is the choice among the candidates of a typed entry.
const sameAsField = "same-as"

const badReceipt = "bad-receipt"

// errorFields lists, for the reasons of refusals, the fields that can cause them.
var errorFields = map[string][]string{
	"bad-amount": {"amount"}, string(book.ReasonInsufficient): {"amount"}, string(book.ReasonExceedsGift): {"amount"}, string(book.ReasonNotApproved): {"amount"},
	string(book.ReasonClosedPeriod): {"date", "for"}, string(book.ReasonRefConflict): {"ref"}, string(book.ReasonDuplicate): {"ref"},
	"no-such-transaction": {"target", "after"}, string(book.ReasonNotRefundable): {"target"}, "already": {"label", "close"}, "not-empty": {"retire"},
	"personal-data": {"purpose", "reason"},
	"ambiguous":     nameFields, "bad-year-start": {"year_start"}, "bad-days": {"payout"}, string(books.NotCarried): {"motion"},
}

var nameFields = []string{donorField.Name, recipientField.Name, "who"}

// fieldOfError returns the field that caused err, among those that the form has, or "".
func fieldOfError(err error, has func(name string) bool) string {
	p := explain.Error(err)
	fields := errorFields[p.Reason]
	switch {
	case errors.As(err, new(*vault.FieldError)):
		fields = nameFields
	case strings.Contains(p.Message, "is not a date"):
		fields = []string{"date", "due", "close"}
	case strings.Contains(p.Message, "is not an asset"):
		fields = []string{"asset"}
	}
	if i := slices.IndexFunc(fields, has); i >= 0 {
		return fields[i]
	}
	return ""
}

// pageAfter returns the page that shows what was written.
func (d *entryData) pageAfter(done *books.BookActed) string {
	path := bookpage.Path(done.Book.ID)
	switch group := d.group(); {
	case d.Name == "confirm-opening", done.Action == book.ActionPropose && done.Opening != nil:
		return path + "/inbox"
	case done.Action == book.ActionPost, done.Action == book.ActionCreate:
		return path
	case d.Name == "cite":
		return bookpage.EntryPath(done.Book.ID, d.Typed["target"])
	case group == "", d.Proposes():
		return path + "/inbox"
	case d.Name == "template":
		return path + "/new"
	case d.Name == "plan":
		return path + "/report/" + books.BudgetReport
	case group == "newentry.bookings":
		return path + "/report/" + calendarReport
	}
	return path + "/accounts"
}

// Reconciliations returns the bank reconciliations of the period that the form is about to close.
func (d *entryData) Reconciliations() []bookpage.Reconciliation {
	return bookpage.Reconciliations(d.Preview.Reconciliations)
}

// TakesReceipt reports whether a receipt can be attached to what the form writes.
func (d *entryData) TakesReceipt() bool {
	return d.Preview.Action == book.ActionPost || d.Proposes()
}

// LacksEquity reports whether the form needs an account for opening balances, and the book has none.
func (d *entryData) LacksEquity() bool {
	return slices.Contains([]string{"opening", "change-fund", "exchange"}, d.Name) && len(d.accountsIn([]accountSet{equityAccounts})) == 0
}

// Person returns the name that stays in the vault, or "".
func (d *entryData) Person() string {
	if i := slices.IndexFunc(d.Fields, func(f entryField) bool { return f.Kind == kindPerson }); i >= 0 && d.Typed["named"] == "" {
		return d.Typed[d.Fields[i].Name]
	}
	return ""
}

// NamesPeople reports whether the form has a field for a person.
func (d *entryData) NamesPeople() bool { return d.has(kindPerson) }

// has reports whether the form has a field of the given kind.
func (d *entryData) has(kind fieldKind) bool {
	return slices.ContainsFunc(d.Fields, func(f entryField) bool { return f.Kind == kind })
}

// shownField is the data of the part "entry-field".
type shownField struct {
	entryField
	Page  *entryData
	First bool
}

// Shown returns the fields that most entries need or, if rare is set, the others.
func (d *entryData) Shown(rare bool) (fields []shownField) {
	for i, f := range d.Fields {
		if f.rare == rare {
			fields = append(fields, shownField{f, d, i == 0 && !d.Form.Failed()})
		}
	}
	return fields
}

// RareInUse reports whether one of the folded fields has a value.
func (d *entryData) RareInUse() bool {
	return d.Typed["named"] != "" || slices.ContainsFunc(d.Fields, func(f entryField) bool { return f.rare && d.Typed[f.Name] != "" })
}

// Definition returns the field for [entryData.Choices].
func (f shownField) Definition() entryField { return f.entryField }
