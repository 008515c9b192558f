package books

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strings"
	"unicode"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/apps/books/treasury/reveal"
	printed "pyvnode/node/base/text/paper"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// transactionData is the data of the page "transaction", which shows one entry of a book.
type transactionData struct {
	bookpage.View
	Entry    *reveal.Entry
	Amount   string
	Standing *records.Standing
	// Network is the network whose ledger holds the entry.
	Network  ledger.Hash
	Motion   *books.CitedMotion // the motion that it cites, or nil
	Receipts shownReceipts
	Locked   bool      // unlocking the vault would show more
	Done     string    // what the user has just done
	Form     *web.Form // the correction
	Open     bool      // show the correction's form
	Cancels  bool      // the approved correction cancels the entry
	Header   uuid.UUID

	// Candidates lists the booked lines that the corrected entry may repeat, until the user has chosen.
	Candidates []model.Candidate
}

// readTransaction reads the entry that the query names.
func (h *Handlers) readTransaction(x *web.Exchange) (*transactionData, error) {
	b, err := h.Treasuries.Load(x, "transaction")
	if err != nil {
		return nil, err
	}
	ref := x.URL.Query().Get("ref")
	if ref == "" {
		return nil, web.ErrNoPage
	}
	data := &transactionData{View: b, Done: x.URL.Query().Get("done")}
	err = h.Treasuries.WithNames(x, func(t *treasury.Treasury) error {
		found, err := t.Revealer().Search(x.Context(), books.EntriesQuestion{BookQuestion: b.Question(), Ref: ref}, nil)
		if err != nil {
			return err
		}
		data.Entry = &found.Entries[0]
		data.Receipts, err = h.shownReceipts(t, b, data.Entry.Attached, "ref", ref)
		return err
	})
	if err != nil {
		return nil, err
	}
	e := data.Entry
	data.Amount, data.Locked = bookpage.Amounts(printed.Words{Format: x.Format()}, e.Moves), b.Own && h.Treasuries.NamesLocked() && len(e.Commits)+len(e.Attached) > 0
	if data.Motion, err = h.citedMotion(x, b.ID, e.Motion); err != nil {
		return nil, err
	}
	r := h.ShownReader().InNetwork(x.Context(), cmp.Or(e.Ended, b.EndedIn))
	standings, err := r.Standings(x.Context(), []records.Place{e.Place})
	if err != nil {
		return nil, err
	}
	data.Standing, data.Network = standings[0], r.Genesis().Network()
	data.Form = correctionForm(books.EntryValues{Date: e.Day(), Moves: e.Moves, Category: e.Category, Purpose: e.Purpose}, e.Who)
	data.Header, err = site.NewRecordHeader()
	return data, err
}

// citedMotion returns the motion that a book cites, or nil if cited is nil.
func (h *Handlers) citedMotion(x *web.Exchange, id record.ContentID, cited *book.Citation) (*books.CitedMotion, error) {
	if cited == nil {
		return nil, nil
	}
	found, err := h.Books(x).Check(x.Context(), books.BookQuestion{Book: id.String()}, nil)
	if err != nil {
		return nil, err
	}
	return found.MotionOf(cited), nil
}

// shownName is the form's hidden copy of the name that it showed. The form has no name while the vault
// is locked, so an empty name means "remove it" only if this field is not empty.
const shownName = "shown-who"

func correctionForm(v books.EntryValues, who string) *web.Form {
	var m books.BookMove
	if len(v.Moves) == 1 {
		m = v.Moves[0]
	}
	form := web.NewForm("date", v.Date.String(), "amount", m.Amount, "fund", m.Fund, "from", m.From, "to", m.To,
		"category", v.Category, "purpose", v.Purpose, "who", who, shownName, who)
	for _, values := range form.Values {
		values[0] = fieldText(values[0])
	}
	return form
}

// FieldText is [fieldText] for the template.
func (*transactionData) FieldText(text string) string { return fieldText(text) }

// fieldText removes control characters, which a form field would hide or which would reorder its text.
func fieldText(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) {
			return -1
		}
		return r
	}, text)
}

// showTransaction shows an entry. With ?approved= it fills in the correction that was approved.
func (h *Handlers) showTransaction(x *web.Exchange) error {
	data, err := h.readTransaction(x)
	if err != nil {
		return err
	}
	if id := x.URL.Query().Get("approved"); id != "" {
		if err := h.fillApproved(x, data, id); err != nil {
			return err
		}
	}
	return x.ShowPage("transaction", data)
}

// fillApproved opens the form with the values of a proposed correction.
func (h *Handlers) fillApproved(x *web.Exchange, d *transactionData, id string) error {
	if d.Own && h.Treasuries.NamesLocked() { // the correction may include a name
		return vault.ErrLocked
	}
	d.Open = true
	all, err := books.Proposals(x.Context(), h.Books(x), d.ID.String(), nil)
	if err != nil {
		return err
	}
	at := slices.IndexFunc(all, func(p books.ProposalOf) bool { return p.BookProposal.ID.String() == id && p.Corrects == d.Entry.Ref })
	if at < 0 {
		return nil
	}

	proposal := &all[at].BookProposal
	if after := proposal.Correction.After; after != nil {
		d.Form = correctionForm(*after, d.Entry.Who)
	} else {
		d.Cancels = true
	}
	d.Form.Values.Set("reason", fieldText(proposal.Correction.Reason))
	return h.Treasuries.WithNames(x, func(t *treasury.Treasury) error {
		name, err := t.Revealer().ProposedName(d.BookBalance, proposal.ID)
		if name != nil {
			d.Form.Values.Set("who", fieldText(*name))
		}
		return err
	})
}

// correction returns the changes that the submitted form makes to the entry.
func (d *transactionData) correction(typed *web.Form) treasury.Correction {
	changed := func(name string) *string {
		if value := validUTF8(typed.Value(name)); typed.Values.Has(name) && value != d.Form.Value(name) {
			return &value
		}
		return nil
	}
	value := func(name string) string { return *cmp.Or(changed(name), new(string)) }
	in := treasury.Correction{BookQuestion: d.Question()}
	in.Changes = books.NewCorrection{
		Ref: d.Entry.Ref, Reason: validUTF8(typed.Value("reason")), Cancel: typed.Has("do", "cancel"),
		Date: value("date"), Amount: value("amount"), Fund: value("fund"), From: value("from"), To: value("to"), Category: changed("category"), Purpose: changed("purpose"),
	}

	name := vault.Clean(typed.Value("who"))
	if d.Own && !in.Changes.Cancel && typed.Values.Has("who") && name != vault.Clean(typed.Value(shownName)) {
		in.Name = &name
	}
	return in
}

// correctionOutcome returns the value of "done" that announces a correction's result.
func correctionOutcome(done *books.BookActed) string {
	switch {
	case done.Action == "":
		return "renamed"
	case done.Action == book.ActionPropose:
		return "proposed"
	}
	return "corrected"
}

// correctTransaction saves a correction, or proposes it.
func (h *Handlers) correctTransaction(x *web.Exchange) error {
	data, err := h.readTransaction(x)
	if err != nil {
		return err
	}
	typed := x.TypedForm()
	in := data.correction(typed)
	in.Changes.SameAs = typed.Value(sameAsField)
	if in.Header, err = site.FormHeader(x); err != nil {
		return err
	}

	use := h.Treasuries.WithNames
	mayNeedPayee := data.Own && data.Approver != nil && h.Treasuries.NamesLocked() && data.Entry.Type == book.Payment
	mayMoveFee := data.Own && in.Changes.Fund != "" && h.Treasuries.NamesLocked()
	if in.Name != nil || mayNeedPayee || mayMoveFee {
		use = h.Treasuries.WithVault
	}
	var done *books.BookActed
	err = use(x, func(t *treasury.Treasury) (err error) {
		done, err = bookops.CorrectInBook.Run(x.Context(), h.Caller(x), t, in)
		return err
	})
	if err == nil {
		return x.Redirect(bookpage.EntryPath(data.ID, done.Ref) + "&done=" + correctionOutcome(done))
	}
	if !bookpage.IsInputError(err) {
		return err
	}
	data.Form, data.Open = typed, true
	if repeat, ok := errors.AsType[*treasury.MayRepeatError](err); ok {
		data.Candidates = repeat.Candidates
		return x.ShowPageAs(http.StatusUnprocessableEntity, "transaction", data)
	}
	typed.FailWith(fieldOfError(err, typed.Values.Has), err)
	return x.ShowPageAs(typed.Status(), "transaction", data)
}

// CanCorrect reports whether the book would accept a reversal of the entry.
func (d *transactionData) CanCorrect() bool {
	return d.Own && !d.Entry.Reversed && d.Entry.Type != book.Correction && !slices.ContainsFunc(d.Entry.Refunded, func(a books.AssetBalance) bool { return a.Units > 0 })
}

// OffersName reports whether the correction's form has a field for the name.
func (d *transactionData) OffersName() bool {
	hasPerson := slices.Contains([]book.Type{book.Payment, book.Donation, book.InKind}, d.Entry.Type) || d.Entry.Who != ""
	isChanged := d.Form.Values.Has("who") && d.Form.Value("who") != d.Form.Value(shownName)
	return isChanged || (hasPerson && !d.Entry.Public)
}

// CanRefund reports whether the entry is a gift or a payment that can be refunded.
func (d *transactionData) CanRefund() bool {
	return d.Own && !d.Entry.Reversed && len(d.Entry.Moves) == 1 && slices.Contains([]book.Type{book.Donation, book.InKind, book.Payment}, d.Entry.Type)
}

// InClosedPeriod reports whether the money moved in a period that is closed.
func (d *transactionData) InClosedPeriod() bool { return d.Entry.Day() <= d.Closed }

// CorrectionDay returns the day on which the accounts would show a correction.
func (d *transactionData) CorrectionDay() book.Date {
	return books.CorrectionDate(d.Entry.Date, d.Closed, d.YearStart)
}

// PaysDebt reports whether the entry pays a bill or another debt, or collects one.
func (d *transactionData) PaysDebt() bool {
	if len(d.Entry.Moves) != 1 || d.Entry.Type == book.Opening || d.Entry.Type == book.Refund {
		return false
	}
	m := d.Entry.Moves[0]
	return d.classOf(m.To) == book.Liability || d.classOf(m.From) == book.Receivable
}

func (d *transactionData) classOf(label string) book.Class {
	for _, a := range d.Accounts {
		if a.Label == label && a.Asset == d.Entry.Moves[0].Asset {
			return a.Class
		}
	}
	return ""
}

// Alike returns the labels of the accounts that could take the place of one of the entry's. The payment
// of a debt may have been ordinary spending or income.
func (d *transactionData) Alike(label string) (labels []string) {
	asset := d.Entry.Moves[0].Asset
	classes := []book.Class{d.classOf(label)}
	switch {
	case !d.PaysDebt():
	case classes[0] == book.Liability && d.Entry.Type == book.Payment:
		classes = append(classes, book.Spending)
	case classes[0] == book.Receivable && d.Entry.Type == book.Transfer:
		classes = append(classes, book.Income)
	}

	for _, a := range d.Accounts {
		selectable := !a.Retired || a.Label == label // the entry may keep its retired account
		if slices.Contains(classes, a.Class) && a.Asset == asset && selectable {
			labels = append(labels, a.Label)
		}
	}
	return labels
}
