package bank

import (
	"cmp"
	_ "embed" // for the types
	"fmt"
	"slices"
	"strings"
	"sync"

	"pyvnode/node/base/text/sheet"
)

// Values of [Line.Kind].
const (
	KindPayment    = "payment"    // The line is an ordinary credit or debit.
	KindRefund     = "refund"     // The payment in Related was refunded or charged back.
	KindReinstated = "reinstated" // A refund failed, or a dispute was won.
	KindTransfer   = "transfer"   // Money moved to or from another of the holder's accounts.
	KindHold       = "hold"       // The provider held money back, or released it.
	KindFee        = "fee"        // The amount is positive if the fee was returned.
	KindInterest   = "interest"
	KindExchange   = "exchange" // The line is one side of a currency conversion.
	KindAsk        = "ask"      // A person must decide; see [Line.Why].
	KindNone       = "none"     // The row moves no money, so no line has this kind.
)

// Kinds lists the kinds that a row type can have.
var Kinds = []string{
	KindPayment, KindRefund, KindReinstated, KindTransfer, KindHold, KindFee, KindInterest, KindExchange, KindAsk, KindNone,
}

// The providers in types.txt that need no profile.
const (
	commonTypes   = "common"
	cardTypes     = "card"
	standardTypes = "standard"
)

//go:embed types.txt
var typesText string

// providerTypes maps each provider's row types, normalised by [key], to their kinds.
var providerTypes = sync.OnceValue(func() map[string]map[string]string {
	all := map[string]map[string]string{}
	for section, types := range sheet.ReadWords(typesText) {
		provider, kind, _ := strings.Cut(section, " ")
		if all[provider] == nil {
			all[provider] = map[string]string{}
		}
		for _, name := range types {
			all[provider][key(name)] = kind
		}
	}
	return all
})

// listedKind returns the kind that the user, the profile or the format gives a row type, or "".
func (r *parser) listedKind(name string) string {
	if name == "" {
		return ""
	}
	name, p := key(name), r.typed()
	types := providerTypes()[p.Provider]
	if r.format != formatTable {
		return cmp.Or(r.Types[name], providerTypes()[standardTypes][name], KindPayment)
	}
	group := name[:max(0, len(name)-2)] + "nn"
	return cmp.Or(r.Types[name], p.Types[name], types[name], types[group], providerTypes()[commonTypes][key(p.Notes[name])])
}

// typeKind returns the kind of a row type with the given amount, or "" if the type is unknown.
func (r *parser) typeKind(name string, units int64) string {
	if kind := r.listedKind(name); kind != "" || name == "" {
		return kind
	}
	switch kind := providerTypes()[commonTypes][key(name)]; {
	case r.Card && units > 0 && providerTypes()[cardTypes][key(name)] == KindTransfer:
		return KindTransfer
	case r.profile.own && !r.profile.hasTypes(), sides()[word(name)] != 0,
		kind == KindFee && units > 0: // A fee that comes in is income, such as a membership fee.
		return KindPayment
	case kind == "" && isUnsettled(name):
		return KindAsk
	default:
		return kind
	}
}

// kindOf returns the kind of a row's main line, and the reason if that is [KindAsk].
func (r *parser) kindOf(of *row, units int64) (kind, why string) {
	name := r.value(of, r.typeColumn)
	switch kind = cmp.Or(of.kind, r.typeKind(name, units), r.profile.Kind, KindPayment); {
	case kind == KindAsk:
		return kind, fmt.Sprintf("its type, %q, does not say what the money is", shorten(name))
	case kind == KindNone:
		return KindAsk, fmt.Sprintf("its type, %q, moves no money, but the balance changed", shorten(name))
	case kind != KindPayment:
		return kind, ""
	case units > 0 && !r.has(Refunded) && !r.proven && r.has(RefundDate) && isDay(r.cell(of, RefundDate)):
		return KindAsk, "it has the date of a refund, but the file does not say how much was paid back"
	case r.cell(of, Payer) != "" && strings.EqualFold(r.cell(of, Payer), r.cell(of, Payee)):
		return KindTransfer, ""
	case units < 0 && returned()[word(r.cell(of, Status))] && name == "":
		return KindRefund, ""
	}
	for _, f := range r.flags {
		if cell := r.value(of, f.column); isZero(cell) || containsKey(f.Except, cell) {
			continue
		} else if f.Kind == KindAsk {
			why = cmp.Or(f.Why, fmt.Sprintf("it has a value under %q", f.Heading))
		}
		return f.Kind, why
	}
	return kind, ""
}

// RowType is a value of a table's type column.
type RowType struct {
	Name string
	Kind string // Kind is empty if the type is unknown.
	Line int    // Line is the first line with this type.
}

// maxTypes bounds the types that are listed. A column with more values holds free text.
const maxTypes = 50

// rowTypes returns the types of this account's rows, in order of appearance.
func (r *parser) rowTypes(d *direction) (all []RowType) {
	if !r.typed().hasTypes() && slices.Contains(r.describing, r.typeColumn) { // The column may hold people's names.
		return nil
	}
	seen := map[string]bool{"": true}
	for i := range r.rows {
		of := &r.rows[i]
		name := r.value(of, r.typeColumn)
		if seen[name] || len(all) == maxTypes || !of.hasAmount() {
			continue
		}
		// A type that leaves its rows out is listed too, so that the user can change its kind.
		if !of.isMoving() && r.listedKind(name) != KindNone {
			continue
		}
		seen[name] = true
		all = append(all, RowType{shorten(name), cmp.Or(r.typeKind(name, of.moved(d)), r.profile.Kind), of.line})
	}
	return all
}

// raiseTypes reports unknown row types. A bank's own codes are too many to ask about one by one.
func (r *parser) raiseTypes(how *reading) error {
	var names []string
	for _, t := range r.rowTypes(&how.direction) {
		if t.Kind != "" {
			continue
		}
		if r.Review && r.typed().hasTypes() {
			var choices []Choice
			for _, kind := range Kinds {
				choices = append(choices, Choice{kind, Mapping{Types: map[string]string{t.Name: kind}}})
			}
			return r.ask(fmt.Sprintf("line %d has the unknown type %q; what is it?", t.Line, t.Name), choices...)
		}
		names = append(names, t.Name)
	}
	if len(names) > 0 {
		r.warn("rows of unknown types are read as ordinary payments: %s. Say what each is with %s",
			quoted(names), r.Say(SayType, names[0]+"="+KindPayment))
	}
	return nil
}
