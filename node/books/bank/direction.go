package bank

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"pyvnode/node/text/sheet"
	"pyvnode/node/vault"
)

// direction describes how a table tells credits from debits: by sign, by a word in a column, or as
// on card statements, where purchases have no minus.
type direction struct {
	signed bool   // some amount has a sign
	turned bool   // amounts without a minus are debits
	marked bool   // credits have a plus or CR, and debits are unmarked
	column int    // the column of direction words; -1 if there is none
	in     string // an unknown word in that column that must mean credit, since the only other one means debit
}

// sides maps the words with which banks mark debits to -1, and credits to 1. "Lastschrift" (direct
// debit) is omitted, because the account holder may be the one collecting it.
var sides = sync.OnceValue(func() map[string]int {
	all := map[string]int{"-": -1, "+": 1}
	for text := range keys("debit,dr,db,d,dbit,soll,s,withdrawal,out,af,afschrijving,debet,débito,cargo,debe,dare,addebito,uit,sortie,ausgang,belastung,ausgabe,outgoing,expense,sent,money out,paid out," +
		"uscita,gasto,obciążenie,ud,uttag,borç,расход,списание,дебет,支出,借,付,مدين,سحب") {
		all[text] = -1
	}
	for text := range keys("credit,cr,c,crdt,haben,h,deposit,in,bij,bijschrijving,crédito,abono,haber,avere,accredito,entrée,eingang,gutschrift,einnahme,incoming,income,received,money in,paid in," +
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

func wordsOf(cells []string) []string {
	words := make([]string, len(cells))
	for i, cell := range cells {
		words[i] = word(cell)
	}
	return words
}

// Words that identify a card statement: purchases, and payments of the bill.
var (
	purchases = onceKeys("purchase,purchases,sale,card purchase,kauf,achat,aankoop,compra,acquisto")
	paidOff   = []string{"payment received", "payment thank you", "thank you for your payment", "autopay payment", "automatic payment thank", "internet payment thank", "zahlung erhalten", "ihre zahlung dankend", "paiement recu", "betaling ontvangen", "bedankt voor uw betaling", "prelevement automatique enregistre", "pagamento recebido", "pago recibido"}
	cards     = onceKeys("card member,cardmember,member name,cardholder,card holder,cardholder name,karteninhaber,titulaire de la carte,kaarthouder")
)

// detectDirection determines how the file marks credits and debits. If that is ambiguous, the error
// asks the user.
func (r *parser) detectDirection() error {
	r.way.column = -1
	if !slices.Contains(r.columns, Amount) {
		return r.findOther()
	}
	plus, minus, bare := 0, 0, 0
	for i := range r.rows {
		switch a, _ := parse(r.rows[i].cells[Amount]); {
		case strings.Trim(a.number, "0.,") == "" || r.rows[i].other:
		case a.negative:
			minus++
		case a.positive || slices.Contains(r.rows[i].words, "cr"): // CR may be in a separate cell
			plus++
		default:
			bare++
		}
	}
	r.way.signed = plus+minus > 0
	switch said := r.Out; said {
	case "+", "-":
		r.way.turned, r.way.signed = said == "+", true
		return nil
	case "":
	default:
		r.way.signed = false
		return nil
	}
	out, in := r.wordsIn()
	most := 0
	for i := range out {
		if said := out[i] + in[i]; said > most && out[i] > 0 && (!r.way.signed || in[i] > 0) { // the same word in every row means something else
			r.way.column, most = i, said
		}
	}
	if r.way.column >= 0 {
		r.way.in = r.otherLetter(r.way.column)
		return nil
	}
	if slices.Contains(r.columns, In) || slices.Contains(r.columns, Out) {
		return nil
	}
	if r.way.marked = minus == 0 && plus > 0 && bare > 0; r.way.marked {
		return nil
	}
	if r.way.signed {
		return r.findCard()
	}
	for i, heading := range r.headings {
		if r.columns[i] == Direction && r.countFilled(i) > out[i]+in[i] || r.columns[i] == "" && r.halves(i) {
			return sheet.Unreadable(fmt.Sprintf("no amount has a sign, and the column %q may say which of them left the account", shorten(heading)),
				"say which of its two words means that: "+r.Say(SayOut, "WORD")+". If all came in, say "+r.Say(SayOut, "-"))
		}
	}
	r.way.turned = r.Card
	return nil
}

// otherLetter returns the unknown letter in a column of two letters, one of which is known to mean
// debit. Some banks write D and K.
func (r *parser) otherLetter(column int) string {
	all := map[string]bool{}
	for i := range r.rows {
		if words := r.rows[i].words; column < len(words) && words[column] != "" {
			all[words[column]] = true
		}
	}
	other := ""
	for word := range all {
		switch {
		case len(word) != 1 || len(all) != 2:
			return ""
		case sides()[word] == 0:
			other = word
		}
	}
	return other
}

// findOther returns an error asking for the second amount column if only one of In and Out is known
// and it is empty in some rows.
func (r *parser) findOther() error {
	one, other, what := In, Out, "left"
	if slices.Contains(r.columns, Out) {
		one, other, what = Out, In, "came in"
	}
	if slices.Contains(r.columns, other) || !slices.ContainsFunc(r.rows, func(of row) bool {
		return of.state != unmoved && !of.held && of.cells[Date] != "" && of.cells[one] == ""
	}) {
		return nil
	}
	return sheet.Unreadable("no column is known to have what "+what+", and some lines have no amount without it", "say which it is, such as: "+r.Say(SayColumns, "HEADING="+string(other)))
}

// wordsIn counts the debit and credit words in each column.
func (r *parser) wordsIn() (out, in []int) {
	out, in = make([]int, len(r.columns)), make([]int, len(r.columns))
	for i := range r.rows {
		for c, word := range r.rows[i].words {
			if c >= len(r.columns) || slices.Contains([]Column{Ignore, Who, Payer, Payee}, r.columns[c]) {
				continue
			}
			switch side := sides()[word]; {
			case side < 0:
				out[c]++
			case side > 0:
				in[c]++
			}
		}
	}
	return out, in
}

// countFilled counts the lines in which a column has a value.
func (r *parser) countFilled(column int) (n int) {
	for i := range r.rows {
		if cells := r.rows[i].written; column < len(cells) && strings.TrimSpace(cells[column]) != "" {
			n++
		}
	}
	return n
}

// halves reports whether a column has one of two words in every row with an amount, and there are
// more than two rows.
func (r *parser) halves(column int) bool {
	count := map[string]int{}
	for i := range r.rows {
		if cells := r.rows[i].written; r.rows[i].cells[Amount] != "" {
			if column >= len(cells) || strings.TrimSpace(cells[column]) == "" || strings.ContainsAny(cells[column], "0123456789") {
				return false
			}
			count[r.rows[i].words[column]]++
		}
		if len(count) > 2 {
			return false
		}
	}
	return len(count) == 2 && len(r.rows) > 2
}

// findCard determines whether the file is a card statement in which purchases have no minus.
func (r *parser) findCard() error {
	turned, straight := false, false
	for i := range r.rows {
		of := &r.rows[i]
		a, _ := parse(of.cells[Amount])
		if strings.Trim(a.number, "0.,") == "" {
			continue
		}
		said := vault.Fold(of.cells[Who] + " " + of.cells[Text])
		bought := slices.ContainsFunc(of.words, func(word string) bool { return purchases()[word] })
		paid := slices.ContainsFunc(paidOff, func(words string) bool { return strings.Contains(said, words) })
		if bought != paid {
			turned = turned || bought != a.negative
			straight = straight || bought == a.negative
		}
	}
	card := slices.ContainsFunc(r.headings, func(heading string) bool { return cards()[key(heading)] })
	if turned && straight || card && !turned && !straight && !slices.Contains(r.columns, Balance) {
		return sheet.Unreadable("this is a card's statement, and it is unclear whether purchases are the amounts with a minus or those without",
			"look at one that you know: say "+r.Say(SayOut, "-")+" if it has a minus, or "+r.Say(SayOut, "+")+" if it has none")
	}
	r.way.turned = turned
	return nil
}

// moved returns a row's signed amount, or why it cannot be determined.
func (r *parser) moved(of *row) (units int64, why string) {
	var all [3]int64
	for i, c := range []Column{Amount, In, Out} {
		if all[i], why = r.units(of.cells[c]); why != "" {
			return 0, why
		}
	}
	amount, in, out := all[0], all[1], all[2]
	if out > 0 { // debits may be written with or without a minus
		out = -out
	}
	switch beside := in + out; {
	case in != 0 && out != 0 || amount != 0 && beside != 0 && amount != beside && (amount != -beside || amount < 0):
		return 0, "it has two amounts, which differ; say which column is which, such as: " + r.Say(SayColumns, "HEADING=ignore")
	case beside != 0:
		return beside, ""
	case amount == 0:
		return 0, ""
	}
	return r.signed(of, amount)
}

// signed applies the direction to a row's amount. An explicit sign takes precedence over any word
// beside it.
func (r *parser) signed(of *row, amount int64) (units int64, why string) {
	said := 0
	switch {
	case r.way.turned:
		return -amount, ""
	case r.Out != "" && !r.way.signed:
		if slices.Contains(of.words, word(r.Out)) {
			return -amount, ""
		}
		return amount, ""
	case r.way.marked:
		if a, _ := parse(of.cells[Amount]); a.positive || slices.Contains(of.words, "cr") {
			return amount, ""
		}
		return -amount, ""
	case r.way.column < 0:
		return amount, ""
	case r.way.column < len(of.written):
		word := of.words[r.way.column]
		if said = sides()[word]; word != "" && word == r.way.in {
			said = 1
		}
	}
	a, _ := parse(of.cells[Amount])
	switch {
	case a.negative || a.positive || said > 0 || r.way.signed && said == 0:
		return amount, ""
	case r.way.signed:
		return 0, "its amount has no minus, and a word beside it says that it left; write the minus, or say " + r.Say(SayOut, "-") + " if the word means something else"
	case said < 0:
		return -amount, ""
	}
	return 0, "nothing says whether its amount came in or left; write credit or debit beside it, as in other lines"
}
