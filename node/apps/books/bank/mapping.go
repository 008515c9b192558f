package bank

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
)

// Mapping holds the user's answers about an account's statements: the facts that the files
// themselves do not prove.
type Mapping struct {
	Columns  map[string]Column `json:"columns,omitempty"` // by heading, for unknown or misleading headings
	Encoding string            `json:"encoding,omitempty"`
	Dates    sheet.DateOrder   `json:"dates,omitempty"`
	Decimal  string            `json:"decimal,omitempty"` // ",", "." or [Cents]
	Fees     []string          `json:"fees,omitempty"`    // additional phrases that describe the bank's own fees
	// Transfers maps a phrase in a description to the own account that the money moves to or from.
	// An empty account marks a phrase that only looks like a transfer.
	Transfers map[string]string `json:"transfers,omitempty"`
	// Out says how debits are marked, if that cannot be detected. It is a word beside the amount;
	// or "+" if amounts without a minus are debits, as on card statements; or "-" if only amounts
	// with a minus are.
	Out string `json:"out,omitempty"`
	// Number selects the account in files that contain several, by name or by the last digits of
	// its number.
	Number string `json:"number,omitempty"`
	// LastAccount is the [Statement.OwnAccount] of the last statement that named one. Unless Number is set, a
	// statement of another account is a question.
	LastAccount string `json:"last_account,omitempty"`
	// Marks maps a status, a currency, or a label such as "Opening balance", to [Booked] or [Skipped].
	Marks map[string]string `json:"marks,omitempty"`
	// Sheet selects the sheet of a workbook that has several tables.
	Sheet string `json:"sheet,omitempty"`
	// Types maps a row type to one of [Kinds].
	Types map[string]string `json:"types,omitempty"`
	// Assumed is the value of Out that was assumed for a card's last statement. A statement that
	// suggests the opposite is a question.
	Assumed string `json:"assumed,omitempty"`
	// Layouts holds the confirmed mappings. Each applies to the tables whose headings have the
	// fingerprint in its Headings.
	Layouts  []Mapping `json:"layouts,omitempty"`
	Headings string    `json:"headings,omitempty"`
	// EncodingRemembered is set if Encoding was the answer for an earlier file.
	EncodingRemembered bool `json:"-"`
	// Review turns warnings into questions.
	Review bool `json:"-"`
	// AnyDate accepts implausible dates. It applies to one import only.
	AnyDate bool `json:"-"`
	// Limit bounds the text of a workbook; by default, it is that of uploads.
	Limit sheet.TextLimit `json:"-"`
	// Today is the day against which dates are checked; by default, the current one.
	Today book.Date `json:"-"`
	// Profiles is a directory with the user's own profiles, or empty. See [ProfilesDir].
	Profiles string `json:"-"`
	// Card marks a credit card account, for which unsigned amounts are debits.
	Card bool `json:"-"`
	// Options controls how hints spell the options for this caller.
	Options problem.Options `json:"-"`
}

// Cents is the [Mapping.Decimal] of tables that write 12.50 as 1250.
const Cents = "cents"

// Values of [Mapping.Marks].
const (
	Booked  = "booked"
	Skipped = "skipped"
)

// Options that hints can ask for when a file is ambiguous.
const (
	SayColumns  problem.Option = "columns"  // as HEADING=COLUMN; see [ReadColumns]
	SayOut      problem.Option = "left"     // see [Mapping.Out]
	SayDecimal  problem.Option = "decimal"  // the decimal mark: a comma or a point
	SayDates    problem.Option = "dates"    // day-first or month-first
	SayNumber   problem.Option = "number"   // see [Mapping.Number]
	SayTransfer problem.Option = "transfer" // as WORDS=ACCOUNT; see [Mapping.Transfers]
	SayMarked   problem.Option = "marked"   // as WORD=booked or WORD=skipped; see [Mapping.Marks]
	SayType     problem.Option = "type"     // as VALUE=KIND; see [Mapping.Types]
	SaySheet    problem.Option = "sheet"    // see [Mapping.Sheet]
	SayEncoding problem.Option = "encoding" // one of [sheet.Encodings]
	SayAnyDate  problem.Option = "any-date" // see [Mapping.AnyDate]
)

// Recalling returns m completed by the mapping that was stored for the account.
func (m Mapping) Recalling(kept Mapping) Mapping {
	all := kept.With(m)
	all.EncodingRemembered = m.Encoding == "" && kept.Encoding != ""
	return all
}

// With returns m merged with now, whose settings take precedence.
func (m Mapping) With(now Mapping) Mapping {
	fees := slices.Concat(m.Fees, now.Fees)
	slices.Sort(fees)
	return Mapping{
		Columns:     merge(m.Columns, now.Columns),
		Transfers:   merge(m.Transfers, now.Transfers),
		Marks:       merge(m.Marks, now.Marks),
		Types:       merge(m.Types, now.Types),
		Layouts:     mergeLayouts(m.Layouts, &now),
		Headings:    cmp.Or(now.Headings, m.Headings),
		Assumed:     cmp.Or(now.Assumed, m.Assumed),
		Fees:        slices.Compact(fees),
		Encoding:    cmp.Or(now.Encoding, m.Encoding),
		Dates:       cmp.Or(now.Dates, m.Dates),
		Decimal:     cmp.Or(now.Decimal, m.Decimal),
		Out:         cmp.Or(now.Out, m.Out),
		Number:      cmp.Or(now.Number, m.Number),
		LastAccount: cmp.Or(now.LastAccount, m.LastAccount),
		Sheet:       cmp.Or(now.Sheet, m.Sheet),
		Today:       cmp.Or(now.Today, m.Today),
		Profiles:    cmp.Or(now.Profiles, m.Profiles),
		AnyDate:     m.AnyDate || now.AnyDate,
		Card:        m.Card || now.Card,
		Review:      m.Review || now.Review,
		Options:     now.Options,
		Limit:       now.Limit,
	}
}

// mergeLayouts returns the old layouts and those of now. An answer for the whole account replaces
// those in the old layouts, which would otherwise hide it.
func mergeLayouts(old []Mapping, now *Mapping) (all []Mapping) {
	for _, layout := range old {
		layout.Columns = without(layout.Columns, now.Columns)
		layout.Marks, layout.Types = without(layout.Marks, now.Marks), without(layout.Types, now.Types)
		if now.Out != "" {
			layout.Out = ""
		}
		if now.Dates != "" {
			layout.Dates = ""
		}
		if now.Decimal != "" {
			layout.Decimal = ""
		}
		all = append(all, layout)
	}
	for _, layout := range now.Layouts {
		if i := slices.IndexFunc(all, func(m Mapping) bool { return m.Headings == layout.Headings }); i >= 0 {
			all[i] = all[i].With(layout)
		} else {
			all = append(all, layout)
		}
	}
	return all
}

// merge returns the entries of both maps. A new key replaces an old one however it is spelled.
func merge[V any](old, now map[string]V) map[string]V {
	all := without(old, now)
	maps.Copy(all, now)
	return all
}

// without returns the entries of old whose keys are not in now.
func without[V any](old, now map[string]V) map[string]V {
	all, replaced := map[string]V{}, byKey(now)
	for name, value := range old {
		if _, ok := replaced[key(name)]; !ok {
			all[name] = value
		}
	}
	return all
}

// byKey returns a copy of m with its keys normalised by [key].
func byKey[V any](m map[string]V) map[string]V {
	all := make(map[string]V, len(m))
	for _, name := range slices.Sorted(maps.Keys(m)) {
		all[key(name)] = m[name]
	}
	return all
}

// Say formats an option and its values for a hint.
func (m *Mapping) Say(o problem.Option, values ...string) string { return m.Options.Say(o, values...) }

// Check validates the mapping.
func (m *Mapping) Check() error {
	for _, c := range m.Columns {
		if !slices.Contains(Columns, c) {
			return sheet.Unreadable("a statement has no such column", "there are: "+ColumnNames())
		}
	}
	for _, mark := range m.Marks {
		if mark != Booked && mark != Skipped {
			return sheet.Unreadable("marked lines are either "+Booked+" or "+Skipped, "")
		}
	}
	for _, kind := range m.Types {
		if !slices.Contains(Kinds, kind) {
			return sheet.Unreadable(fmt.Sprintf("there is no kind of row called %.40q", kind), "there are: "+strings.Join(Kinds, ", "))
		}
	}
	for i := range m.Layouts {
		if err := m.Layouts[i].Check(); err != nil {
			return err
		}
	}
	switch {
	case m.Decimal != "" && m.Decimal != "," && m.Decimal != "." && m.Decimal != Cents:
		return sheet.Unreadable("a decimal mark is a comma or a point", "")
	case m.Dates != sheet.Told && m.Dates != sheet.DayFirst && m.Dates != sheet.MonthFirst:
		return sheet.Unreadable("unknown date order", "it is day-first or month-first")
	}
	return nil
}
