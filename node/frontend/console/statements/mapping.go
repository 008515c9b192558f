package statements

import (
	"cmp"
	"strings"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/web"
)

// previewLayout finds the layout of a statement, and adds the proposed mapping to the answers, so
// that continuing confirms it.
func (h *Handlers) previewLayout(x *web.Exchange, d *bankData, raw []byte) error {
	err := h.Treasuries.WithVault(x, func(t *treasury.Treasury) (err error) {
		d.Layout, err = t.PreviewLayout(x.Context(), d.Typed, raw, d.Read.With(d.answered))
		return err
	})
	if d.Layout == nil {
		if bookpage.IsInputError(err) { // the dry run reports it
			return nil
		}
		return err
	}
	d.Layout.Known = d.Layout.Known && len(d.answered.Layouts) == 0
	d.answered = d.answered.With(bank.Mapping{Layouts: []bank.Mapping{d.Layout.Proposal}})
	return nil
}

// readMapping adds the user's changes on the mapping form to the answers, and reports whether there
// are any. Unchanged columns are not stored: naming them could change the lines' references.
func (d *bankData) readMapping(x *web.Exchange) (changed bool) {
	if x.PostFormValue("step") == "reread" { // the typed settings replace earlier answers
		d.answered = d.answered.With(bank.Mapping{Dates: d.Read.Dates, Decimal: d.Read.Decimal, Out: d.Read.Out, Number: d.Read.Number})
	}
	m := bank.Mapping{Headings: x.PostFormValue("headings"), Columns: map[string]bank.Column{}, Types: map[string]string{}}
	columns := rowsTyped(x, "column-", "name", "was", "role")
	chosen := map[string]bool{}
	for _, c := range columns {
		if c["role"] != c["was"] {
			chosen[c["role"]] = true
		}
	}
	for _, c := range columns {
		switch role := bank.Column(c["role"]); {
		case c["role"] != c["was"]:
			m.Columns[c["name"]] = cmp.Or(role, bank.Note)
		case !chosen[c["role"]]:
		case role == bank.Fee, role == bank.Status: // naming only the new column would turn this one off
			m.Columns[c["name"]] = role
		case role == bank.Date, role == bank.Amount, role == bank.Balance, role == bank.Currency, role == bank.Type: // it is replaced
			m.Columns[c["name"]] = bank.Note
		}
	}
	for _, t := range rowsTyped(x, "type-", "name", "was", "kind") {
		if t["kind"] != t["was"] {
			m.Types[t["name"]] = t["kind"]
		}
	}
	if sign := x.PostFormValue("sign"); sign != x.PostFormValue("sign-was") {
		m.Out = sign
	}
	if len(m.Columns)+len(m.Types) == 0 && m.Out == "" {
		return false
	}
	d.answered = d.answered.With(bank.Mapping{Layouts: []bank.Mapping{m}})
	return true
}

// forLayout restricts the answer to a question to the table's layout, since the account's other
// exports may have other signs and dates.
func (d *bankData) forLayout(answer bank.Mapping) bank.Mapping {
	if d.Layout == nil || answer.Number != "" {
		return answer
	}
	answer.Headings = d.Layout.Proposal.Headings
	return bank.Mapping{Layouts: []bank.Mapping{answer}}
}

// mappingOption is the text key of a column's role or a row's kind.
type mappingOption string

// Value returns the name of the role or kind.
func (o mappingOption) Value() string {
	_, name, _ := strings.Cut(string(o), "-")
	return name
}

// ColumnRoles returns the meanings that a column can have, the usual ones first.
func (*bankData) ColumnRoles() []mappingOption {
	return []mappingOption{
		"mapping.role-note", "mapping.role-ignore", "mapping.role-date", "mapping.role-amount", "mapping.role-in",
		"mapping.role-out", "mapping.role-who", "mapping.role-text", "mapping.role-status", "mapping.role-type",
		"mapping.role-account", "mapping.role-currency", "mapping.role-fee", "mapping.role-net",
		"mapping.role-refunded", "mapping.role-balance", "mapping.role-fund", "mapping.role-category",
		"mapping.role-payer", "mapping.role-payee", "mapping.role-first-name", "mapping.role-last-name",
		"mapping.role-name", "mapping.role-id", "mapping.role-related", "mapping.role-direction",
		"mapping.role-fee-direction", "mapping.role-refund-date", "mapping.role-match", "mapping.role-employer",
		"mapping.role-settled", "mapping.role-settled-currency", "mapping.role-in-currency",
		"mapping.role-out-currency", "mapping.role-cardholder",
	}
}

// RowKinds returns the kinds that a row type can have.
func (*bankData) RowKinds() []mappingOption {
	return []mappingOption{
		"mapping.kind-payment", "mapping.kind-refund", "mapping.kind-reinstated", "mapping.kind-transfer",
		"mapping.kind-hold", "mapping.kind-fee", "mapping.kind-interest", "mapping.kind-exchange", "mapping.kind-ask",
		"mapping.kind-none",
	}
}

// rowsTyped returns the rows of a form's table, from the repeated fields with the given prefix.
func rowsTyped(x *web.Exchange, prefix string, names ...string) (rows []map[string]string) {
	for _, name := range names {
		for i, text := range x.PostForm[prefix+name] {
			if i == len(rows) {
				rows = append(rows, map[string]string{})
			}
			rows[i][name] = text
		}
	}
	return rows
}
