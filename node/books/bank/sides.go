package bank

import (
	"slices"
	"strings"
)

// Wallets with several currencies export tables in which each line has a source and a target, with a currency and an amount each.
// sided are the headings of those, besides others that are known.
var sided = map[string]Column{
	key("Finished on"): Date,
	key("Source name"): Payer, key("Source amount (after fees)"): Out, key("Source fee amount"): Fee,
	key("Target name"): Payee, key("Target amount (after fees)"): In,
}

// sidesOf returns which columns have the currencies of the source and of the target; ok reports whether headings are those of such a table.
func sidesOf(headings []string) (source, target int, ok bool) {
	is := func(name string) func(string) bool {
		return func(heading string) bool { return key(heading) == key(name) }
	}
	source, target = slices.IndexFunc(headings, is("Source currency")), slices.IndexFunc(headings, is("Target currency"))
	return source, target, source >= 0 && target >= 0
}

// side leaves of a line with a source and a target the side on which the account is.
func (r *reading) side(of *row) {
	if !r.sided || max(r.source, r.target) >= len(of.written) {
		return
	}
	source, target := of.written[r.source], of.written[r.target]
	way := sides()[word(of.cells[Direction])]
	left, came := way <= 0 && !r.foreign(source), way >= 0 && !r.foreign(target)
	switch changed := way == 0 && left != came; {
	case changed && left:
		of.cells[Text] = strings.TrimSpace(of.cells[Text] + " exchanged to " + of.cells[In] + " " + target)
	case changed:
		of.cells[Text] = strings.TrimSpace(of.cells[Text] + " exchanged from " + of.cells[Out] + " " + source)
	}
	if !left {
		delete(of.cells, Out)
		delete(of.cells, Fee)
	}
	if !came {
		delete(of.cells, In)
	}
	switch {
	case left && came: // from the account into itself
		delete(of.cells, Out)
		delete(of.cells, In)
	case !left && !came && way > 0:
		of.cells[Currency] = target
	case !left && !came:
		of.cells[Currency] = source
	}
}
