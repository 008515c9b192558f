package bank

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strconv"
	"strings"

	"pyvnode/ledger/book"
)

// Layout shows how a table is read, so that the user can confirm or correct it.
type Layout struct {
	Known   bool // the user or a profile has settled these headings, and no column is doubtful
	Columns []LayoutColumn
	Types   []RowType
	Signed  bool   // one column holds money in and out
	Out     string // the sign convention, as in [Mapping.Out]; empty if it is open, or a column gives it
	// Proposal is the entry of [Mapping.Layouts] that confirms this reading.
	Proposal Mapping
}

// LayoutColumn is one column of a [Layout].
type LayoutColumn struct {
	Name     string   // its heading, or its number
	Values   []string // the first few different ones
	Role     Column   // empty if it is not read
	Doubtful bool     // it could decide whether or how a row counts
}

// Preview returns the layout of a table, even if [Read] would refuse it or ask a question. It
// returns nil if the file has no table.
func Preview(raw []byte, asset book.Asset, m Mapping) *Layout {
	m.Review = false
	r := newParser(asset, m)
	how, _ := r.interpret(raw) // Read reports the error
	if r.format != formatTable || len(r.columns) == 0 {
		return nil
	}
	l := &Layout{
		Known:    (r.Headings != "" || r.profile.Name != "") && len(r.doubts) == 0,
		Signed:   r.has(Amount),
		Out:      r.Out,
		Proposal: Mapping{Headings: fingerprint(r.headings), Columns: map[string]Column{}, Types: map[string]string{}},
	}
	for i := range r.columns {
		c := LayoutColumn{Name: r.name(i), Values: r.examples(i)}
		if r.isRead(i) {
			c.Role = cmp.Or(r.columns[i], r.details[i], Type)
		} else if slices.Contains(r.describing, i) {
			c.Role = Text
		}
		if r.columns[i] != "" && slices.Contains(r.Told, c.Name+"="+string(c.Role)) {
			l.Proposal.Columns[c.Name] = c.Role // the next file may be too short to prove it
		}
		l.Columns = append(l.Columns, c)
	}
	for _, d := range r.doubts {
		c := &l.Columns[d.column]
		if c.Doubtful = true; d.line == 0 && how != nil {
			c.Role, l.Proposal.Columns[c.Name] = Note, Note
		}
	}
	if how == nil {
		return l
	}
	l.Proposal.Dates, l.Proposal.Decimal = r.Dates, r.Decimal
	if d := &how.direction; l.Signed && d.words == nil && !d.marked {
		if l.Out = "-"; d.turned {
			l.Out = "+"
		}
		// A file in which all money went one way does not show how the other way is marked.
		if r.Card || len(r.moving(func(of *row) bool { return of.amount < 0 })) > 0 {
			l.Proposal.Out = l.Out
		}
	}
	l.Types = r.rowTypes(&how.direction)
	for i := range l.Types {
		if t := &l.Types[i]; t.Kind == "" && !l.Known && !r.typed().hasTypes() {
			t.Kind, l.Proposal.Types[t.Name] = KindPayment, KindPayment
		}
	}
	return l
}

// examples returns the first different values of a column.
func (r *parser) examples(column int) (values []string) {
	const most = 3
	for i := 0; i < len(r.rows) && len(values) < most; i++ {
		if of := &r.rows[i]; of.state != summary && of.at(column) != "" {
			if cell := shorten(shown(of.at(column))); cell != "" && !slices.Contains(values, cell) {
				values = append(values, cell)
			}
		}
	}
	return values
}

// fingerprint identifies a row of headings. A table without any is identified by its width.
func fingerprint(headings []string) string {
	names := make([]string, len(headings))
	for i, heading := range headings {
		names[i] = key(heading)
	}
	text := cmp.Or(strings.TrimRight(strings.Join(names, ","), ","), strconv.Itoa(len(names)))
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:8])
}

// useLayout applies the mapping that the user confirmed for these headings, if there is one.
func (r *parser) useLayout(headings []string) {
	id := fingerprint(headings)
	if i := slices.IndexFunc(r.Layouts, func(m Mapping) bool { return m.Headings == id }); i >= 0 {
		layout := r.Layouts[i]
		layout.Options, layout.Limit = r.Options, r.Limit
		r.use(r.With(layout))
	}
}
