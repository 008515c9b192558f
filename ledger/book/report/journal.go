package report

import (
	"bufio"
	"fmt"
	"io"
	"strings"
	"unicode"

	"pyvnode/ledger/book"
)

// journal exports a book for a plain-text accounting program. To prevent injection, user-supplied
// text such as labels and references appears only in quotes or in comments on their own lines.
type journal struct {
	*bufio.Writer
	*Names
	bean bool
	// details maps references to text from outside the ledger, such as names.
	details map[string]string
	// review is nil unless clearing dates are written. The other journals must not change by a byte:
	// every release verifies an audit pack by writing them again.
	review *Review
}

// WriteHledger writes a book as an hledger journal with the same balances. Each account and fund
// pair becomes one hledger account, named by [Names]. Any details, given by reference, are added to the
// transactions.
func WriteHledger(to io.Writer, v *book.Book, details map[string]string) error {
	return writeJournal(to, v, &journal{details: details})
}

// WriteHledgerCleared is like WriteHledger, but also marks postings as cleared or pending, with their
// clearing dates as secondary dates.
func WriteHledgerCleared(to io.Writer, v *book.Book, details map[string]string) error {
	return writeJournal(to, v, &journal{details: details, review: ReviewOf(v)})
}

// WriteBeancount is like WriteHledger, for beancount.
func WriteBeancount(to io.Writer, v *book.Book, details map[string]string) error {
	return writeJournal(to, v, &journal{bean: true, details: details})
}

func writeJournal(to io.Writer, v *book.Book, w *journal) error {
	w.Writer = bufio.NewWriter(to)
	w.Names = NamesOf(v)
	w.comment("%s, up to entry %d of %v", v.Definition().Title, v.Newest().Seq, v.Newest().Origin)
	if w.bean {
		w.printf("option \"title\" %s\n", quoted(v.Definition().Title))
	}
	w.declare()
	for i := range v.Transactions() {
		w.transaction(i)
	}
	w.rates()
	w.assertions()
	return w.Flush()
}

func (w *journal) printf(format string, args ...any) { _, _ = fmt.Fprintf(w, format, args...) } // Flush reports errors

// oneLine replaces line breaks and control characters with spaces.
func oneLine(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || unicode.In(r, unicode.Zl, unicode.Zp) {
			return ' '
		}
		return r
	}, text)
}

// quoted returns text as a beancount string.
func quoted(text string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(oneLine(text)) + `"`
}

// comment writes a single-line comment.
func (w *journal) comment(format string, args ...any) {
	w.printf("; %s\n", oneLine(fmt.Sprintf(format, args...)))
}

// day clamps a date to the four centuries that beancount supports, when writing for beancount.
func (w *journal) day(d book.Date) book.Date {
	if w.bean {
		return min(max(d, 17000101), 20991231)
	}
	return d
}

func (w *journal) declare() {
	first := book.Date(20991231)
	for i := range w.v.Transactions() {
		first = min(first, w.day(w.v.Transaction(i).Date))
	}
	w.printf("\n")
	if !w.bean {
		said := map[book.Asset]bool{}
		for _, a := range w.v.Accounts() {
			if !said[a.Asset] {
				w.printf("commodity %s\n", w.amount(a.Asset, thousand(a.Asset)))
			}
			said[a.Asset] = true
		}
	}
	for at := range w.v.Balances() {
		if w.bean {
			w.printf("%v open %s\n", first, w.Account(at))
		} else {
			w.printf("account %s\n", w.Account(at))
		}
	}
}

func thousand(a book.Asset) int64 {
	units := int64(1000)
	for range a.Places() {
		units *= 10
	}
	return units
}

// amount formats an amount. For hledger it always includes a decimal point, even without decimals.
func (w *journal) amount(a book.Asset, units int64) string {
	switch {
	case w.bean:
		return a.Text(units) + " " + w.Asset(a)
	case a.Places() == 0:
		return fmt.Sprintf("%s. %q", a.Text(units), w.Asset(a))
	}
	return fmt.Sprintf("%s %q", a.Text(units), w.Asset(a))
}

func (w *journal) transaction(i int) {
	t := w.v.Transaction(i)
	kind := string(t.Type)
	for _, m := range t.Moves { // label earned income separately from gifts
		if earned := w.v.EarnedBy(i, m.From); earned != "" && t.Type == book.Donation {
			kind = "income: " + string(earned)
		}
	}
	moves, sign, what := t.Moves, int64(1), strings.TrimSpace(kind+" "+t.Purpose)
	if t.Type == book.Correction {
		i, _ := w.v.FindID(*t.Target) // an accepted correction's target exists
		of := w.v.Transaction(i)
		moves, sign, what = of.Moves, -1, "reverses "+of.Ref
	}
	if details := w.details[t.Ref]; details != "" {
		what += " (" + details + ")"
	}
	w.printf("\n")
	if w.bean {
		w.printf("%v * %s\n  ref: %s\n", w.day(t.Date), quoted(what), quoted(t.Ref))
	} else {
		w.comment("%s: %s", t.Ref, what)
		w.printf("%v %s\n", t.Date, kind)
	}
	for _, m := range moves {
		w.posting(i, book.Cell{Account: m.To, Fund: m.Fund}, sign*m.Units)
		w.posting(i, book.Cell{Account: m.From, Fund: m.Fund}, -sign*m.Units)
	}
}

// posting writes one side of a move.
func (w *journal) posting(transaction int, at book.Cell, units int64) {
	text := w.Account(at) + "  " + w.amount(w.v.Account(at.Account).Asset, units)
	if w.review != nil {
		switch cleared, _ := w.review.Date(transaction, at.Account); cleared {
		case 0:
			text = "! " + text
		case w.v.Body(transaction).Date:
			text = "* " + text
		default:
			text = "* " + text + "  ; date2:" + cleared.String()
		}
	}
	w.printf("    %s\n", text)
}

// rates writes the book's exchange rates between assets that it uses.
func (w *journal) rates() {
	for _, note := range w.v.Notes() {
		r, ok := note.(*book.Rate)
		if !ok || w.Asset(r.Of) == "" || w.Asset(r.In) == "" {
			continue
		}
		if w.bean {
			w.printf("\n%v price %s %s %s\n", w.day(r.Date), w.Asset(r.Of), r.Quantity, w.Asset(r.In))
		} else {
			w.printf("\nP %v %q %s %q\n", r.Date, w.Asset(r.Of), r.Quantity, w.Asset(r.In))
		}
	}
}

// assertions writes the balance assertions as comments, because the other programs would check them
// by the entries' dates instead of their clearing dates.
func (w *journal) assertions() {
	all := w.v.Assertions()
	if len(all) > 0 {
		w.printf("\n")
	}
	for i, a := range all {
		asset := w.v.Account(a.Account).Asset
		verdict := Agrees
		if w.review != nil {
			verdict = w.review.Reconciliations[i].State
			a.Off = w.review.Reconciliations[i].Difference
		}
		if a.Off != 0 {
			verdict = "off by " + asset.Text(a.Off)
		}
		w.comment("%v: %s held %s %s by somebody else's word, %s", a.Date, w.accounts[a.Account], asset.Text(a.Units), w.Asset(asset), verdict)
	}
}
