package books

import (
	"cmp"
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
	"pyvnode/node/apps/books/treasury/reveal"
	"pyvnode/node/base/explain"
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
	Header   uuid.UUID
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
	data.Form = correctionForm(e.Day(), e.Moves, e.Category, e.Purpose, e.Who)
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

func correctionForm(day book.Date, moves []books.BookMove, category, purpose, who string) *web.Form {
	var m books.BookMove
	if len(moves) == 1 {
		m = moves[0]
	}
	form := web.NewForm("date", day.String(), "amount", m.Amount, "fund", m.Fund, "from", m.From, "to", m.To, "category", category, "purpose", purpose, "who", who)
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
		all, err := books.Proposals(x.Context(), h.Books(x), data.ID.String(), nil)
		if err != nil {
			return err
		}
		for _, p := range all {
			if p.BookProposal.ID.String() == id && p.Type != book.Correction {
				data.Form = correctionForm(data.Entry.Day(), p.Moves, p.Category, p.Purpose, data.Entry.Who)
			}
		}
		data.Open = true
	}
	return x.ShowPage("transaction", data)
}

// correction returns the changes that the submitted form makes to the entry.
func (d *transactionData) correction(typed *web.Form) *books.NewCorrection {
	changed := func(name string) *string {
		if value := validUTF8(typed.Value(name)); typed.Values.Has(name) && value != d.Form.Value(name) {
			return &value
		}
		return nil
	}
	value := func(name string) string { return *cmp.Or(changed(name), new(string)) }
	return &books.NewCorrection{
		Ref: d.Entry.Ref, Reason: validUTF8(typed.Value("reason")), Cancel: typed.Has("do", "cancel"),
		Date: value("date"), Amount: value("amount"), Fund: value("fund"), From: value("from"), To: value("to"), Category: changed("category"), Purpose: changed("purpose"),
	}
}

// correctTransaction reverses an entry and books the right one. A new name changes only the vault.
func (h *Handlers) correctTransaction(x *web.Exchange) error {
	data, err := h.readTransaction(x)
	if err != nil {
		return err
	}
	typed := x.TypedForm()
	act := books.BookAct{Book: data.ID.String(), Correct: data.correction(typed)}
	if act.Header, err = site.FormHeader(x); err != nil {
		return err
	}
	name, use := vault.Clean(typed.Value("who")), h.Treasuries.WithNames
	rename := name != "" && name != data.Entry.Who && !act.Correct.Cancel && data.Own
	if rename {
		use = h.Treasuries.WithVault
	}
	next := bookpage.EntryPath(data.ID, data.Entry.Ref) + "&done=renamed"
	err = use(x, func(t *treasury.Treasury) error {
		if rename {
			if err := bookops.RenameInBook.Do(x.Context(), h.Caller(x), t, bookops.Renaming{Book: act.Book, Ref: data.Entry.Ref, Name: name}); err != nil {
				return err
			}
		}
		done, err := bookops.ActInBook.Run(x.Context(), h.Caller(x), t.Books, act)
		switch {
		case err != nil && rename && explain.Error(err).Reason == books.ReasonUnchanged:
			return nil
		case err != nil:
			return err
		case done.Action == book.ActionPropose:
			next = bookpage.EntryPath(data.ID, done.Ref) + "&done=proposed"
			return bookops.Disclose.Do(x.Context(), h.Caller(x), t, data.Question())
		case slices.ContainsFunc(done.Warnings, books.IsDuplicateWarning):
			next = bookpage.EntryPath(data.ID, done.Ref) + "&done=doubled"
			return nil
		}
		next = bookpage.EntryPath(data.ID, done.Ref) + "&done=corrected"
		return nil
	})
	if err == nil {
		return x.Redirect(next)
	}
	if !bookpage.IsInputError(err) {
		return err
	}
	data.Form, data.Open = typed, true
	typed.FailWith(fieldOfError(err, typed.Values.Has), err)
	return x.ShowPageAs(typed.Status(), "transaction", data)
}

// CanCorrect reports whether the book would accept a reversal of the entry.
func (d *transactionData) CanCorrect() bool {
	return d.Own && !d.Entry.Reversed && d.Entry.Type != book.Correction && !slices.ContainsFunc(d.Entry.Refunded, func(a books.AssetBalance) bool { return a.Units > 0 })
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
