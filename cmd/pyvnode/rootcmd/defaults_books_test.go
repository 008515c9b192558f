package rootcmd

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/frontend/console/books"
)

// reliefBook has the accounts that every book starts with, and something of each type to refer to.
var reliefBook = []string{
	"book create Relief --currency GBP --opening 500 --date 2024-01-01",
	"book donate Relief 40 --to Bank --ref G1 --date 2024-02-01",
	"book bill Relief 30 --ref B1 --date 2024-02-02",
	"book invoice Relief 30 --from Donations --ref I1 --date 2024-02-03",
}

// entry describes a form below /do, and the command and the request that do the same.
type entry struct {
	form    string
	before  []string
	command string
	object  string // the field of the API's request that holds the others
	fields  fields // of that object
	typed   fields // in the form, where they differ from the API's
	// choices are the fields that have several options, so that no front end may choose one.
	choices fields
}

type fields map[string]any

const (
	addWells = "book fund Relief Wells"
	addEuros = "book account Relief Euros --class holding --asset EUR"
)

var entries = []entry{
	{form: "donate", command: "donate Relief 20", fields: fields{"type": "donation", "amount": "20"}, choices: fields{"to": "Bank"}},
	{form: "donate", command: "donate Relief 20 --to Bank", fields: fields{"type": "donation", "amount": "20", "to": "Bank"},
		before: []string{addWells}, choices: fields{"fund": "Wells"}},
	{form: "pay", command: "pay Relief 20", fields: fields{"type": "payment", "amount": "20"}, choices: fields{"from": "Bank"}},
	{form: "pay", command: "pay Relief 20 --from Bank", fields: fields{"type": "payment", "amount": "20", "from": "Bank"},
		before: []string{"book account Relief Wages --class spending --asset GBP"}, choices: fields{"to": "Wages"}},
	{form: "fee", command: "fee Relief 2", fields: fields{"type": "fee", "amount": "2"}, choices: fields{"from": "Bank"}},
	{form: "transfer", command: "transfer Relief 20", fields: fields{"type": "transfer", "amount": "20"},
		choices: fields{"from": "Bank", "to": "Cash"}},
	{form: "in-kind", command: "in-kind Relief 20", fields: fields{"type": "in-kind", "amount": "20"}, choices: fields{"to": "Cash"}},
	{form: "income", command: "income Relief 20 --to Bank", fields: fields{"type": "donation", "earned": true, "amount": "20", "to": "Bank"},
		choices: fields{"from": "Interest"}},
	{form: "bill", command: "bill Relief 20", fields: fields{"debt": "bill", "amount": "20"}},
	{form: "repay", command: "repay Relief --settles B1", fields: fields{"debt": "repay", "settles": "B1"}, choices: fields{"from": "Bank"}},
	{form: "borrow", command: "borrow Relief 20", fields: fields{"debt": "borrow", "amount": "20"}, choices: fields{"to": "Bank"}},
	{form: "earn", command: "earn Relief --settles B1", fields: fields{"debt": "earn", "settles": "B1"}},
	{form: "invoice", command: "invoice Relief 20", fields: fields{"debt": "invoice", "amount": "20"}, choices: fields{"from": "Interest"}},
	{form: "collect", command: "collect Relief --settles I1", fields: fields{"debt": "collect", "settles": "I1"}, choices: fields{"to": "Bank"}},
	{form: "lend", command: "lend Relief 20", fields: fields{"debt": "lend", "amount": "20"}, choices: fields{"from": "Bank"}},
	{form: "refund", command: "refund Relief G1", fields: fields{"type": "refund", "target": "G1"}},
	{form: "change-fund", command: "change-fund Relief 20 --from Bank", fields: fields{"type": "fund-change", "amount": "20", "from": "Bank"},
		before: []string{addWells}, choices: fields{"fund": "General", "to_fund": "Wells"}},
	{form: "exchange", command: "exchange Relief 20 23 --to Euros", fields: fields{"type": "exchange", "amount": "20", "gets": "23", "to": "Euros"},
		before: []string{addEuros, "book account Relief Exchanges --class equity --asset EUR"}, choices: fields{"from": "Bank"}},
	{form: "several", command: "post Relief --part 20:Bank>Spending",
		fields: fields{"parts": []fields{{"amount": "20", "from": "Bank", "to": "Spending"}}},
		typed:  fields{"amount-0": "20", "from-0": "Bank", "to-0": "Spending"}},
	{form: "template", command: "template Relief Rent --part 20:Bank>Spending", object: "template",
		fields: fields{"label": "Rent", "parts": []fields{{"amount": "20", "from": "Bank", "to": "Spending"}}},
		typed:  fields{"label": "Rent", "amount-0": "20", "from-0": "Bank", "to-0": "Spending"}},
	{form: "pledge", command: "pledge Relief 20", object: "pledge", fields: fields{"amount": "20"}},
	{form: "commit", command: "commit Relief 20", object: "commit", fields: fields{"amount": "20"}, choices: fields{"account": "Bank"}},
	{form: "plan", command: "plan Relief 20 --for 2099", object: "plan", fields: fields{"amount": "20", "for": "2099"}},
	{form: "fund", command: "fund Relief Wells", object: "fund", fields: fields{"label": "Wells"}},
	{form: "account", command: "account Relief Safe --asset GBP", object: "account", fields: fields{"label": "Safe", "asset": "GBP"},
		choices: fields{"class": "holding"}},
	{form: "rate", command: "rate Relief EUR 0.85 GBP", object: "rate", fields: fields{"of": "EUR", "worth": "0.85", "in": "GBP"},
		before: []string{addEuros}},
	{form: "organisation", command: "organisation Relief Trust", object: "organisation", fields: fields{"legal_name": "Trust"}},
	{form: "payout", command: "payout Relief General 30", object: "payout", fields: fields{"fund": "General", "days": "30"},
		typed: fields{"payout": "30"}},
	{form: "restate-opening", command: "opening Relief Bank 600", object: "opening", fields: fields{"account": "Bank", "amount": "600"}},
	{form: "rename", command: "rename Relief Cash Till", object: "rename", fields: fields{"of": "Cash", "label": "Till"}},
	{form: "booking", command: "resource book Relief 2099-01-01~10:00 11:00", object: "booking",
		fields: fields{"since": "2099-01-01 10:00", "until": "11:00"}, choices: fields{"holder": "Bank"}},
}

// formsWithoutDefaults need no entry above.
var formsWithoutDefaults = []string{
	// Every field is required, or is a text that stays empty.
	"adopted", "allocate", "approve", "cancel", "cite", "close-period", "confirm-opening", "continue", "explain",
	"reject", "release", "retire", "set-aside", "take-over", "upgrade", "year",
	// These take their values from the promise, proposal or payment that they name.
	"accept", "proposed", "settle",
	// These share their fields with the form whose entry they propose.
	"propose", "propose-lend", "propose-repay", "propose-settle", "propose-several",
}

// action returns the action that also fills in chosen.
func (e entry) action(chosen fields) action {
	a := action{
		name:    e.form,
		before:  slices.Concat(reliefBook, e.before),
		command: "book " + e.command,
		route:   "books",
		form:    "/books/{book}/do/" + e.form,
		typed:   []string{"do", "write"},
	}
	if strings.HasPrefix(e.command, "resource ") {
		a.command = e.command
	}
	for name, value := range chosen {
		a.command += fmt.Sprintf(" --%s %s", strings.ReplaceAll(name, "_", "-"), value)
	}

	typed := e.typed
	if typed == nil {
		typed = e.fields
	}
	for name, value := range merged(typed, chosen) {
		a.typed = append(a.typed, name, fmt.Sprint(value))
	}

	object := e.object
	if object == "" {
		object = "post"
	}
	request, _ := json.Marshal(fields{"book": "Relief", object: merged(e.fields, chosen)})
	a.request = string(request)
	return a
}

func merged(a, b fields) fields {
	all := maps.Clone(a)
	maps.Copy(all, b)
	return all
}

func bookActions() []action {
	secondOpening := entry{form: "opening", command: "post Relief 20 --type opening", fields: fields{"type": "opening", "amount": "20"}}
	all := []action{
		{
			name:    "create a book",
			command: "book create Relief --currency GBP",
			form:    "/books/new", typed: []string{"title", "Relief", "currency", "GBP"},
		},
		{
			name: "correct an entry of a closed period",
			before: append(slices.Clip(reliefBook),
				"book pay Relief 40 --from Bank --ref P1 --date 2024-02-01", "book close-period Relief 2024-06-30"),
			command: "book amend Relief P1 --amount 30",
			route:   "books", request: `{"book": "Relief", "correct": {"ref": "P1", "amount": "30"}}`,
			form: "/books/{book}/entry?ref=P1", typed: []string{"amount", "30"},
		},
		refused(secondOpening.action(fields{"to": "Bank"})),
	}
	for _, e := range entries {
		all = append(all, e.action(e.choices))
		if len(e.choices) > 0 {
			all = append(all, refused(e.action(nil)))
		}
	}
	return all
}

func TestEveryEntryFormIsCompared(t *testing.T) {
	t.Parallel()
	for _, variant := range books.Variants() {
		form, ok := strings.CutPrefix(variant, "entry:")
		isCompared := slices.ContainsFunc(bookActions(), func(a action) bool { return strings.HasSuffix(a.form, "/do/"+form) })
		if ok && isCompared == slices.Contains(formsWithoutDefaults, form) {
			t.Errorf("the form %q must be either in entries or in formsWithoutDefaults", form)
		}
	}
}
