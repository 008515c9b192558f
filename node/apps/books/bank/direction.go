package bank

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
)

// direction is one way to tell credits from debits. The zero value takes the signs as written.
type direction struct {
	minusCredits bool // Money in is written with a minus.
	turned       bool // Amounts without a minus are debits.
	marked       bool // Amounts without a plus or CR are debits.
	assumed      bool // Nothing in the file confirms this direction.

	// words maps the words in column to -1 for a debit and 1 for a credit. It is nil if no column
	// gives the sign.
	words  map[string]int
	column int
}

// sides maps the words with which banks mark debits to -1, and credits to 1. "Lastschrift" (direct
// debit) is omitted, because the account holder may be the one collecting it.
var sides = sync.OnceValue(func() map[string]int {
	all := map[string]int{"-": -1, "+": 1}
	for text := range keys("debit,outflow,dr,db,d,dbit,soll,s,withdrawal,out,af,afschrijving,debet,débito,cargo,debe,dare,addebito,uit,sortie,ausgang,belastung,ausgabe,outgoing,expense,expenses,sent,money out,paid out," +
		"uscita,gasto,obciążenie,ud,uttag,borç,расход,списание,дебет,支出,借,付,مدين,سحب") {
		all[text] = -1
	}
	for text := range keys("credit,inflow,cr,c,crdt,haben,h,deposit,in,bij,bijschrijving,crédito,abono,haber,avere,accredito,entrée,eingang,gutschrift,einnahme,incoming,income,received,money in,paid in," +
		"entrata,ingreso,uznanie,ind,insättning,alacak,приход,зачисление,пополнение,кредит,收入,贷,收,دائن,إيداع") {
		all[text] = 1
	}
	return all
})

// word normalises a cell for lookup in the word lists. It returns "" if the cell is too long.
func word(cell string) string {
	if cell = strings.TrimSpace(cell); cell == "+" || cell == "-" || len(cell) > 60 {
		return map[string]string{"+": "+", "-": "-"}[cell]
	}
	return key(cell)
}

// apply returns a row's amount with its sign.
func (d *direction) apply(of *row) int64 {
	switch {
	case d.turned, d.marked && !of.plus:
		return -of.amount
	case d.words != nil:
		if side := d.words[word(shown(of.at(d.column)))]; side != 0 {
			return int64(side) * abs(of.amount)
		}
	}
	return of.amount
}

// directions lists the ways in which the file may mark debits. If sure, the first one stands unless
// the balances refute it. Otherwise only the balances or the user can choose.
//
// The first kind of evidence that the file has decides:
//
//   - The format marks every entry, as CAMT and MT940 do.
//   - Money in and money out have separate columns, as in "Debit,Credit".
//   - The user or the profile says how debits are marked: see [Mapping.Out].
//   - The format is OFX, whose transaction types can reveal missing signs.
//   - A direction or type column has a known word in every row, as in "5.00,Debit".
//   - Only the amounts' signs are left, as in "-5.00".
func (r *parser) directions() (all []direction, sure bool) {
	written := []direction{{}}
	rows := r.moving(func(of *row) bool { return of.amount != 0 && of.in == 0 && of.out == 0 })
	has := signsIn(rows)
	out := r.debitMark(rows, has)
	switch {
	case r.format == signedByCode:
		return written, true
	case len(rows) == 0:
		return r.twoColumnDirections(out)
	case out == "-":
		return written, true
	case r.format == formatOFX:
		return r.ofxDirections(rows, has.minus)
	case out == "+":
		return []direction{{turned: true}}, true
	case out != "":
		if d, ok := r.byAnswer(rows, out, has.minus); ok {
			return []direction{d}, true
		}
	}

	d, ok := r.byHeading(rows)
	if !ok {
		return r.signDirections(rows, has)
	}

	// A sign that contradicts its word leaves two readings. So does a missing one among signs.
	contradicts := func(of *row) bool { return (has.minus || of.plus) && d.apply(of) != of.amount }
	if slices.ContainsFunc(rows, contradicts) {
		return []direction{{}, d}, false
	}
	return []direction{d}, true
}

// signs says whether a file has amounts with a minus, with a plus, and without any sign.
type signs struct{ minus, plus, bare bool }

func signsIn(rows []*row) (has signs) {
	for _, of := range rows {
		has.minus = has.minus || of.amount < 0
		has.plus = has.plus || of.plus
		has.bare = has.bare || (of.amount > 0 && !of.plus)
	}
	return has
}

// debitMark returns the [Mapping.Out] that applies to this file: the user's, or else the profile's.
func (r *parser) debitMark(rows []*row, has signs) string {
	isAboutSigns := r.Out == "-" || r.Out == "+"
	if isAboutSigns && !has.minus && !has.plus && r.hasBothDirections(rows) {
		return r.profile.Out // The user's answer was about a file in which all money went one way.
	}
	return cmp.Or(r.Out, r.profile.Out)
}

// twoColumnDirections implements [parser.directions] for separate columns of money in and money
// out. Only a minus in one of them can have two meanings. The argument is the result of
// [parser.debitMark].
func (r *parser) twoColumnDirections(out string) (all []direction, sure bool) {
	switch {
	case r.hasOnlyNegativeCredits():
		asDebts := direction{turned: true, minusCredits: true}
		switch out {
		case "":
			return []direction{{}, asDebts}, false
		case "+":
			return []direction{asDebts}, true
		}
	case r.hasMixedDebits():
		if r.Out == "" {
			return []direction{{}, {turned: true}}, false
		}
		return []direction{{turned: r.Out == "+"}}, true
	}
	return []direction{{}}, true
}

// signDirections implements [parser.directions] for a file in which no known column marks the debits.
func (r *parser) signDirections(rows []*row, has signs) (all []direction, sure bool) {
	card := r.mayHaveCardSigns(rows)
	switch {
	case has.plus && has.bare && !has.minus:
		return []direction{{marked: true}}, true
	case has.minus && has.bare && card:
		return []direction{{}, {turned: true}}, false
	case has.minus || has.plus:
		// Nothing confirms a card's signs if all amounts are negative, or if only QIF's convention
		// does.
		allNegative := !has.bare && !has.plus
		return []direction{{assumed: r.Card && (r.format == formatQIF || allNegative)}}, true
	}

	// No amount has a sign.
	suggested := r.suggestions(rows)
	if len(suggested) == 0 && r.Card {
		return []direction{{turned: true, assumed: true}}, true
	}
	sure = len(suggested) == 0 && !card && !r.inferred && !r.has(Direction)
	return append([]direction{{assumed: !r.Card}, {turned: true}}, suggested...), sure
}

// mayHaveCardSigns reports whether a table may write purchases without a minus, as card statements
// do. Hints in the table count only if it has no balances to test the signs against.
func (r *parser) mayHaveCardSigns(rows []*row) bool {
	switch {
	case r.format != formatTable:
		return false
	case r.Card:
		return true
	case r.has(Balance):
		return false
	}
	return r.has(Cardholder) || r.hasUnsignedPurchases(rows) || slices.ContainsFunc(rows, r.isNegativeReceipt)
}

// raiseSigns asks about the assumption that a file with one sign lists only income, or only a card's
// purchases.
func (r *parser) raiseSigns(d *direction) error {
	if !d.assumed {
		return nil
	}
	if !r.Card {
		isConfirmed := r.proven || r.Headings != "" || r.Profile != ""
		if r.Review && r.format == formatTable && !isConfirmed {
			return r.askDirection([]direction{{}, {turned: true}})
		}
		return nil
	}
	if r.CardSign = "-"; d.turned {
		r.CardSign = "+"
	}
	switch standard := r.format == formatQIF && !d.turned; {
	case standard && r.Assumed != "+":
	case r.Review, r.Assumed != "" && r.Assumed != r.CardSign:
		return r.askDirection([]direction{{}, {turned: true}})
	default:
		r.warn("all amounts on this card statement have one sign, and are read as money out. Confirm that with %s", r.Say(SayOut, r.CardSign))
	}
	return nil
}

// isTurnedByAnswer returns the value of [Statement.Turned]. Balances confirm the answer only in a file
// with both signs, because any other file may also add up backwards.
func (r *parser) isTurnedByAnswer(how *reading) bool {
	if !how.direction.turned || r.Out != "+" || r.profile.Out == "+" || r.Card || !r.has(Amount) {
		return false
	}
	return !r.proven || how.owed || len(r.moving(func(of *row) bool { return of.amount < 0 })) == 0
}

// askContradictedSide asks about a file whose only amounts are taken as money in, or as money out,
// although another column marks both debits and credits.
func (r *parser) askContradictedSide(d *direction) error {
	amounts := slices.Concat(r.indexes(In), r.indexes(Out))
	if len(amounts) != 1 || r.has(Amount) || r.proven {
		return nil
	}
	rows := r.moving((*row).hasAmount)
	for _, i := range slices.Concat(r.indexes(Direction), r.indexes(Type), r.indexes("")) {
		words := wordsIn(rows, i)
		if debits, _, credits := countSides(words); r.columns[i] != Direction && (debits == 0 || credits == 0) {
			continue
		}
		for _, of := range rows {
			if mark := shown(of.at(i)); int64(words[word(mark)])*of.moved(d) < 0 {
				if r.columns[i] != Direction && !r.Review { // The column may only tell debit cards from credit cards.
					r.warn("line %d is read as %s, but is marked %q; check its sign", of.line, r.asset.Text(of.moved(d)), mark)
					return nil
				}
				return r.ask(fmt.Sprintf("line %d is read as %s, but is marked %q: does that tell money in from money out?", of.line, r.asset.Text(of.moved(d)), mark),
					Choice{"yes", r.mapped(amounts[0], Amount).With(r.mapped(i, Direction))}, Choice{"no", r.mapped(i, Ignore)})
			}
		}
	}
	return nil
}

// blankWord stands for an empty cell in [Mapping.Out].
const blankWord = "blank"

// hasBothDirections reports whether the direction column has more than one word.
func (r *parser) hasBothDirections(rows []*row) bool {
	return r.has(Direction) && len(wordsIn(rows, r.first(Direction))) != 1
}

// hasMixedDebits reports whether the debit column has amounts both with and without a minus. Those
// with one may be reversals.
func (r *parser) hasMixedDebits() bool {
	return !r.has(Amount) && len(r.moving(func(of *row) bool { return of.out < 0 })) > 0 &&
		len(r.moving(func(of *row) bool { return of.out > 0 })) > 0
}

var purchases = onceKeys("purchase,purchases,card purchase,kauf,achat,aankoop,compra,acquisto")

// hasUnsignedPurchases reports whether the type column calls an amount without a minus a purchase.
func (r *parser) hasUnsignedPurchases(rows []*row) bool {
	is := func(negative bool) bool {
		return slices.ContainsFunc(rows, func(of *row) bool {
			return of.amount < 0 == negative && purchases()[word(r.cell(of, Type))]
		})
	}
	return r.has(Type) && is(false) && !is(true)
}

// isNegativeReceipt reports whether a row's text says that money came in, and its sign that it left.
func (r *parser) isNegativeReceipt(of *row) bool {
	return of.amount < 0 && strings.HasPrefix(strings.ToLower(r.cell(of, Text)), "payment received")
}

// maxDirectionWords is the number of distinct words above which a column is not about direction.
const maxDirectionWords = 6

// wordsIn returns the distinct words in a column with their sides, 0 for unknown ones. It returns
// nil if there are too many.
func wordsIn(rows []*row, column int) map[string]int {
	all, seen := map[string]int{}, map[string]bool{}
	for _, of := range rows {
		if cell := shown(of.at(column)); !seen[cell] {
			seen[cell], all[word(cell)] = true, sides()[word(cell)]
			if len(all) > maxDirectionWords {
				return nil
			}
		}
	}
	return all
}

// countSides counts the debit, unknown and credit words.
func countSides(words map[string]int) (debits, unknown, credits int) {
	var n [3]int
	for _, side := range words {
		n[side+1]++
	}
	return n[0], n[1], n[2]
}

// byHeading returns the direction that a direction or type column gives for every row.
func (r *parser) byHeading(rows []*row) (direction, bool) {
	for _, i := range slices.Concat(r.indexes(Direction), r.indexes(Type)) {
		words := wordsIn(rows, i)
		debits, unknown, credits := countSides(words)
		for w, side := range words {
			// In a direction column, a blank or a letter is the opposite of the only other word.
			if r.columns[i] == Direction && side == 0 && len(w) <= 1 && unknown == 1 && len(words) == 2 {
				words[w], unknown = debits-credits, 0
			}
			// In a type column, a single short word may be one of the bank's own codes.
			if r.columns[i] == Type && len(w) <= 2 && len(words) == 1 {
				unknown = 1
			}
		}
		if words != nil && unknown == 0 {
			return direction{column: i, words: words}, true
		}
	}
	return direction{}, false
}

// byAnswer returns the direction in which the given comma-separated words mark debits. They are
// looked up in the direction column, or else in the column that has them most often.
func (r *parser) byAnswer(rows []*row, answer string, signed bool) (direction, bool) {
	debits := map[string]bool{word(answer): true}
	for w := range strings.SplitSeq(answer, ",") {
		debits[word(w)] = true
	}
	debits[""] = debits[""] || debits[blankWord]
	reversed := sides()[word(answer)] > 0 // The user says that a usual credit word marks debits.
	candidates := r.indexes(Direction)
	if len(candidates) == 0 {
		candidates = slices.Concat(r.indexes(Type), r.indexes(""), r.indexes(Text), r.indexes(Status))
	}
	isDebit := func(column int, w string) bool {
		keepsUsualMeaning := r.columns[column] == Direction && !reversed
		return debits[w] || (keepsUsualMeaning && sides()[w] < 0)
	}

	best, most := direction{}, 0
	for _, i := range candidates {
		d, n := direction{column: i, words: map[string]int{}}, 0
		for _, of := range rows {
			if w := word(shown(of.at(i))); isDebit(i, w) {
				d.words[w] = -1
				n++
			} else if sides()[w] > 0 || !signed {
				d.words[w] = 1
			}
		}
		if n > most || r.columns[i] == Direction {
			best, most = d, n
		}
	}
	return best, best.words != nil
}

// suggestions returns the directions that columns of a few short words would give, if they were
// about direction. Only the balances or the user can confirm one.
func (r *parser) suggestions(rows []*row) (all []direction) {
	const longest, most = 16, 8
	for _, i := range slices.Concat(r.indexes(Direction), r.indexes(Type), r.indexes("")) {
		if r.detailRulesOutDirection(i) {
			continue
		}
		words := wordsIn(rows, i)
		debits, _, credits := countSides(words)
		names := slices.Sorted(maps.Keys(words))
		if slices.ContainsFunc(names, func(w string) bool { return len([]rune(w)) > longest || strings.ContainsAny(w, "0123456789") }) {
			continue
		}
		with := func(isDebit func(string) bool) {
			d := direction{column: i, words: map[string]int{}}
			for _, w := range names {
				if d.words[w] = 1; isDebit(w) {
					d.words[w] = -1
				}
			}
			all = append(all, d)
		}
		switch _, blank := words[""]; {
		case debits > 0:
			with(func(w string) bool { return words[w] < 0 })
		case credits > 0 && len(words) > credits:
			with(func(w string) bool { return words[w] == 0 })
		case blank && len(words) == 2 && r.Card && len(names[1]) <= len("true"): // A flag marks the credits.
			with(func(w string) bool { return w == "" })
		case credits > 0, len(words) < 2, blank && len(words) == 2:
		case r.columns[i] != "", len(rows) > len(words), len(words) == 2 && !slices.Contains(r.describing, i):
			for _, debit := range names {
				if debit != "" {
					with(func(w string) bool { return w == debit })
				}
			}
		}
	}
	return all[:min(len(all), most)]
}

// detailRulesOutDirection reports whether a detail column cannot mark debits: it names a fund, an
// account or a person, or its meaning is fixed by the file's format.
func (r *parser) detailRulesOutDirection(column int) bool {
	c := r.details[column]
	if r.format != formatTable {
		return c != ""
	}
	return c == Fund || c == Account || c == Name
}

// askDirection asks which of the directions is right. Its example is a line on which they differ.
func (r *parser) askDirection(all []direction) error {
	rows := r.moving(func(of *row) bool { return of.amount != 0 || of.out != 0 || of.in < 0 })
	example, last := rows[0], &all[len(all)-1]
	inDoubt := func(of *row) bool {
		changesSide := of.moved(&all[0]) > 0 && of.moved(last) < 0
		mayBeReversal := of.out < 0
		mayBeRefund := of.in < 0 && last.minusCredits
		return changesSide || mayBeReversal || mayBeRefund
	}
	if i := slices.IndexFunc(rows, inDoubt); i >= 0 {
		example = rows[i]
	}
	var choices []Choice
	for i := range all {
		d := &all[i]
		c := Choice{Label: "money in", Answer: Mapping{Out: "-"}}
		if example.moved(d) < 0 {
			c.Label = "money out"
		}
		switch {
		case d.turned:
			c.Label, c.Answer.Out = c.Label+", and every amount without a minus went out", "+"
		case d.words == nil && r.has(Amount):
			c.Label += ", and every amount without a minus came in"
		case d.words != nil:
			debits := slices.DeleteFunc(slices.Sorted(maps.Keys(d.words)), func(w string) bool { return d.words[w] > 0 })
			if len(debits) > 0 {
				debits[0] = cmp.Or(debits[0], blankWord)
			}
			c.Answer = Mapping{Out: strings.Join(debits, ",")}
			if r.format == formatTable {
				c.Answer.Columns = map[string]Column{r.name(d.column): Direction}
			}
			c.Label += fmt.Sprintf(", and %q under %q marks money out", c.Answer.Out, r.name(d.column))
			if len(debits) == 0 { // The words contradict a minus, so any debit word will do.
				c.Label, c.Answer.Out = fmt.Sprintf("money in, as %q says", r.name(d.column)), "debit"
			}
		}
		if d.words == nil && r.hasBothDirections(rows) {
			c.Answer.Columns = map[string]Column{r.heading(Direction): Ignore}
		}
		choices = append(choices, c)
	}
	return r.ask(fmt.Sprintf("is line %d, %s, money in or out?", example.line, r.asset.Text(cmp.Or(example.amount+example.out, example.in))), choices...)
}

// hasOnlyNegativeCredits reports whether all money in has a minus. Some card statements write refunds
// that way, whereas a bank means that it took a credit back.
func (r *parser) hasOnlyNegativeCredits() bool {
	some := func(is func(*row) bool) bool { return len(r.moving(is)) > 0 }
	if r.has(Amount) || !some(func(of *row) bool { return of.in < 0 }) {
		return false
	}
	minusMeansOut := some(func(of *row) bool { return of.out < 0 }) && !r.hasMixedDebits()
	return !minusMeansOut && !some(func(of *row) bool { return of.in > 0 })
}

// warnNegativeCredits reports a credit that is read as money out only because of the other rows' signs.
func (r *parser) warnNegativeCredits(how *reading) {
	rows := r.moving(func(of *row) bool { return of.in < 0 })
	if len(rows) > 0 && !r.proven && !how.direction.minusCredits && r.Out == "" && r.Profile == "" {
		r.warn("line %d has a minus under %q, and is read as money that went out again", rows[0].line, r.heading(In))
	}
}
