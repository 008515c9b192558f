package bank

import (
	"slices"
	"strings"
)

// sided holds the additional headings of multi-currency wallets. Each row of their exports has a
// source and a target, each with a currency and an amount.
var sided = map[string]Column{
	key("Finished on"): Date,
	key("Source name"): Payer, key("Source amount (after fees)"): Out, key("Source fee amount"): Fee,
	key("Target name"): Payee, key("Target amount (after fees)"): In,
}

// sidesOf returns the columns of the source and target currencies. The result ok reports whether
// both exist.
func sidesOf(headings []string) (source, target int, ok bool) {
	is := func(name string) func(string) bool {
		return func(heading string) bool { return key(heading) == key(name) }
	}
	source, target = slices.IndexFunc(headings, is("Source currency")), slices.IndexFunc(headings, is("Target currency"))
	return source, target, source >= 0 && target >= 0
}

// side reduces a row with a source and a target to the side that affects the account.
func (r *parser) side(of *row) {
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
	case left && came: // from the account to itself
		delete(of.cells, Out)
		delete(of.cells, In)
	case !left && !came && way > 0:
		of.cells[Currency] = target
	case !left && !came:
		of.cells[Currency] = source
	}
}
