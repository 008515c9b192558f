package bank

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"

	"pyvnode/ledger/book"
)

// entry is a line with the running balance that the file gives for it. A balance brought forward
// has no Units.
type entry struct {
	Line
	unread     bool  // the line has a finding
	gap        bool  // its amount is unknown
	fee        int64 // negative; charged in addition to Units
	balance    int64
	hasBalance bool
}

// firstMismatch returns the number of the first line whose balance does not follow from the
// preceding lines, or 0 if there is none.
func firstMismatch(entries []entry) int {
	held, known := int64(0), false
	for i := range entries {
		e := &entries[i]
		held += e.Units + e.fee
		known = known && !e.gap
		if e.hasBalance {
			if known && held != e.balance {
				return e.Line.Line
			}
			held, known = e.balance, true
		}
	}
	return 0
}

// chainsInAnyOrder reports whether the entries can be ordered so that each starts from the balance
// that another ends with. Some banks shuffle the lines within a day.
func chainsInAnyOrder(entries []entry) bool {
	open, ends := map[int64]int{}, 0
	for i := range entries {
		e := &entries[i]
		if !e.hasBalance {
			return false
		}
		open[e.balance-e.Units-e.fee]++
		open[e.balance]--
	}
	for _, n := range open {
		ends += max(n, -n)
	}
	return ends <= 2
}

// findContradiction returns the number of the first line at which a file's balances and amounts
// disagree, or 0 if they agree. The file may be sorted oldest first or newest first.
func findContradiction(opening *entry, entries []entry, closing *entry, ordered bool) int {
	between := func(entries []entry) (all []entry) {
		if opening != nil {
			all = append(all, *opening)
		}
		if all = append(all, entries...); closing != nil {
			all = append(all, *closing)
		}
		return all
	}
	first, second := slices.Clone(entries), slices.Clone(entries)
	slices.Reverse(second)
	dated := slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return e.Date == 0 })
	way := 0
	if n := len(dated); n > 0 {
		way = int(dated[n-1].Date) - int(dated[0].Date)
	}
	if way < 0 {
		first, second = second, first
	}
	at := firstMismatch(between(first))
	if at == 0 || (!ordered || way == 0) && firstMismatch(between(second)) == 0 || !ordered && opening == nil && closing == nil && chainsInAnyOrder(entries) {
		return 0
	}
	return at
}

// Held is an account's balance at the end of a day.
type Held struct {
	Date  book.Date
	Units int64
}

// heldAtEnd returns the balance after the newest line, or nil if the file does not give it.
func heldAtEnd(opening *entry, entries []entry, closing *entry) *Held {
	if len(entries) == 0 || slices.ContainsFunc(entries, func(e entry) bool { return e.unread || e.gap }) {
		return nil
	}
	entries = slices.Clone(entries)
	if first, last := entries[0].Date, entries[len(entries)-1].Date; first > last || first == last && firstMismatch(entries) != 0 {
		slices.Reverse(entries)
	}
	at := &Held{Date: entries[len(entries)-1].Date}
	if closing != nil {
		at.Units = closing.balance
		return at
	}
	if opening != nil {
		entries = slices.Insert(entries, 0, *opening)
	}
	if firstMismatch(entries) != 0 { // the lines of a day are shuffled
		return nil
	}
	known := false
	for i := range entries {
		e := &entries[i]
		if at.Units += e.Units + e.fee; e.hasBalance {
			at.Units, known = e.balance, true
		}
	}
	if !known {
		return nil
	}
	return at
}

const (
	opens = iota + 1
	closes
)

// heldWords maps the phrases with which banks label opening and closing balances to opens or
// closes.
var heldWords = sync.OnceValue(func() map[string]int {
	all := map[string]int{}
	for text := range keys("opening balance,beginning balance,beginning balance as of,balance brought forward,brought forward,balance forward,previous balance,starting balance,anfangssaldo,saldovortrag,alter saldo,alter kontostand,ancien solde,solde initial,solde précédent," +
		"likutis pradžiai,sākuma atlikums,algsaldo,beginsaldo,vorig saldo,saldo inicial,saldo anterior,saldo iniziale,saldo początkowe") {
		all[text] = opens
	}
	for text := range keys("closing balance,ending balance as of,balance carried forward,carried forward,ending balance,new balance,endsaldo,neuer saldo,neuer kontostand,nouveau solde,solde final,eindsaldo,nieuw saldo,saldo final,saldo finale,saldo końcowe," +
		"likutis pabaigai,beigu atlikums,lõppsaldo,kontostand am,kontostand vom,solde au,saldo per,saldo al,balance at,balance on,balance as of") {
		all[text] = closes
	}
	return all
})

// heldWord returns opens or closes if a cell labels such a balance, and 0 otherwise. It ignores a
// date in the cell.
func heldWord(word string) int {
	return heldWords()[strings.Trim(strings.Map(func(r rune) rune {
		if '0' <= r && r <= '9' {
			return -1
		}
		return r
	}, word), "+-")]
}

// rawBalance is an unparsed balance from outside the table.
type rawBalance struct {
	line int
	text string
}

// above extracts opening and closing balances from a line above the table.
func (r *parser) above(line int, cells []string) {
	for i, cell := range cells {
		text, value, _ := strings.Cut(cell, ":")
		for _, next := range cells[i+1:] {
			value = cmp.Or(strings.TrimSpace(value), next)
		}
		switch heldWord(word(text)) {
		case opens:
			r.parts[0].opening = &rawBalance{line, value}
		case closes:
			r.parts[0].closing = &rawBalance{line, value}
		}
	}
}

// beside parses a balance from outside the table. It returns nil if the balance is missing or
// invalid.
func (r *parser) beside(h *rawBalance) *entry {
	if h == nil {
		return nil
	}
	units, why := r.units(h.text)
	if why != "" || !strings.ContainsAny(h.text, "0123456789") {
		return nil
	}
	return &entry{Line: Line{Line: h.line}, balance: units, hasBalance: true}
}

// heldIn returns the amount of a table row that states an opening or closing balance.
func (r *parser) heldIn(of *row) (int64, bool) {
	for _, c := range []Column{Balance, Amount, In, Out} {
		if text := of.cells[c]; strings.ContainsAny(text, "0123456789") {
			units, why := r.units(text)
			if c == Out {
				units = -units
			}
			return units, why == ""
		}
	}
	for i, word := range of.words {
		if heldWord(word) != 0 && i+1 < len(of.written) {
			units, why := r.units(of.written[i+1])
			return units, why == "" && strings.ContainsAny(of.written[i+1], "0123456789")
		}
	}
	return 0, false
}

// fee returns the fee that a row charges in addition to its amount, as a negative number.
func (r *parser) fee(of *row, units int64) int64 {
	if net, why := r.units(of.cells[Net]); why == "" && net != 0 {
		if units < 0 && net > 0 {
			net = -net
		}
		return net - units
	}
	fee, why := r.units(of.cells[Fee])
	if why != "" {
		return 0
	}
	return -max(fee, -fee)
}

// heldAll reports whether all lines show the same balance although several of them moved money.
func heldAll(entries []entry) bool {
	moved := 0
	for i := range entries {
		if e := &entries[i]; !e.hasBalance || e.balance != entries[0].balance {
			return false
		}
		if entries[i].Units != 0 {
			moved++
		}
	}
	return moved > 1
}

const broken = "the balance does not follow from the previous one: a line is missing here, or an amount is wrong"

// balanced checks a part's entries against its balances and records the closing balance. It returns
// the entries and whether they are consistent.
func (r *parser) balanced(p *part, entries []entry) (_ []entry, whole bool) {
	opening, closing := r.beside(p.opening), r.beside(p.closing)
	ordered := r.Out == "" && r.way.column < 0 && !r.way.signed && !slices.Contains(r.columns, In) && !slices.Contains(r.columns, Out)
	if heldAll(entries) { // every line shows the current balance
		for i := range entries {
			entries[i].hasBalance = false
		}
	}
	check := func(entries []entry) int { return findContradiction(opening, entries, closing, ordered) }
	if i := slices.IndexFunc(entries, func(e entry) bool { return e.fee != 0 }); i >= 0 && !slices.Contains(r.columns, Net) {
		bare := slices.Clone(entries)
		for i := range bare {
			bare[i].fee = 0
		}
		switch told := r.sided || slices.Contains(slices.Collect(maps.Values(r.Columns)), Fee) || slices.ContainsFunc(entries, func(e entry) bool { return e.hasBalance }); {
		case check(entries) != 0:
			if at := check(bare); at == 0 || at > check(entries) {
				entries = bare
			}
		case !told:
			r.wrong(entries[i].Line.Line, "it is unclear whether its amount includes the fee: if so say %s, and otherwise %s", r.Say(SayColumns, r.heading(Fee)+"=ignore"), r.Say(SayColumns, r.heading(Fee)+"=fee"))
			return nil, false
		}
	}
	at := check(entries)
	if at == 0 {
		r.holds(heldAtEnd(opening, entries, closing))
		return entries, true
	}
	turned := slices.Clone(entries) // a card statement may show the amount owed
	for i := range turned {
		turned[i].balance = -turned[i].balance
	}
	for _, e := range []**entry{&opening, &closing} {
		if *e != nil {
			other := **e
			other.balance = -other.balance
			*e = &other
		}
	}
	owed := check(turned) == 0
	switch {
	case owed && (r.Out != "" || !slices.Contains(r.columns, Amount)):
		r.holds(heldAtEnd(opening, turned, closing))
		return entries, true
	case owed:
		r.wrong(at, "the balance goes the other way than the amounts: say %s if what has no minus left the account, or %s if the balance is what is owed", r.Say(SayOut, "+"), r.Say(SayOut, "-"))
	default:
		hint := "get the complete file again"
		if balance := r.heading(Balance); balance != "" {
			hint += "; if lines were taken out on purpose, say " + r.Say(SayColumns, balance+"=ignore")
		}
		r.wrong(at, "%s; %s", broken, hint)
	}
	return nil, false
}

// holds records a part's closing balance, unless a later one is already known.
func (r *parser) holds(at *Held) {
	if at != nil && (r.Held == nil || at.Date >= r.Held.Date) {
		r.Held = at
	}
}
