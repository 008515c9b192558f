package books_test

import (
	"cmp"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"pyvnode/node/apps/books"
	"pyvnode/node/nodetest"
)

// entryKinds has a valid request for each kind of entry. Each post is also tried as a proposal.
const entryKinds = `"create": {"title": "Other"}
"account": {"label": "Safe", "class": "holding", "asset": "USD"}
"account": {"label": "Rent", "class": "income", "asset": "USD"}
"fund": {"label": "Roof"}
"post": {"type": "donation", "amount": "5", "to": "Bank", "fund": "Wells"}
"post": {"type": "in-kind", "units": 5, "to": "Bank", "fund": "Wells"}
"post": {"type": "payment", "amount": "5", "from": "Bank", "fund": "Wells"}
"post": {"type": "fee", "amount": "5", "from": "Bank", "fund": "Wells"}
"post": {"type": "transfer", "amount": "5", "from": "Bank", "fund": "Wells"}
"post": {"type": "opening", "amount": "5", "to": "Bank", "fund": "Wells"}
"post": {"type": "refund", "target": "G1", "amount": "5"}
"post": {"type": "refund", "target": "P1"}
"post": {"type": "correction", "target": "P1"}
"post": {"type": "fund-change", "amount": "5", "from": "Bank", "fund": "Wells"}
"post": {"type": "exchange", "amount": "5", "gets": "4", "from": "Bank", "fund": "Wells"}
"post": {"debt": "bill", "amount": "5", "fund": "Wells"}
"post": {"debt": "repay", "settles": "B1", "from": "Bank"}
"post": {"parts": [{"amount": "5", "from": "Bank", "to": "Aid", "fund": "Wells"}]}
"post": {"template": "Usual"}
"post": {"template": "Usual", "parts": [{"amount": "3"}]}
"post": {"promise": "PLEDGE", "to": "Bank"}
"post": {"proposal": "APPROVED"}
"post": {"type": "donation", "source": "INCOMING", "to": "Bank", "fund": "Wells"}
"pledge": {"amount": "5 USD", "fund": "Wells"}
"commit": {"amount": "5", "account": "Bank", "fund": "Wells"}
"rename": {"of": "Gifts", "label": "Donations"}
"assert": {"account": "Bank", "date": "2026-01-31", "amount": "5"}
"template": {"label": "T", "entry": "P1"}
"template": {"label": "T", "parts": [{"amount": "5", "from": "Bank", "fund": "Wells"}]}
"template": {"label": "Usual", "drop": true}
"plan": {"amount": "5", "fund": "Wells", "for": "2026"}
"plan": {"amount": "5", "fund": "Wells", "income": "Gifts", "since": "2026-01-01", "until": "2026-12-31"}
"rate": {"of": "EUR", "worth": "1.1", "in": "USD"}
"booking": {"holder": "Bank", "since": "2027-01-12 10:00", "until": "12:00"}
"payout": {"fund": "Wells", "days": "30"}
"organisation": {"legal_name": "Relief Trust"}
"clear": {"account": "Bank", "of": "P1"}
"opening": {"account": "Bank", "fund": "Wells", "amount": "500"}
"set_aside": {"proposal": "APPROVED"}
"allocate": {"ref": "R1", "debts": ["B1"]}
"attach": {"of": "P1", "commits": ["PLEDGE"]}
"correct": {"ref": "P1", "amount": "6"}
"correct": {"ref": "P1", "cancel": true}
"forward": {"network": "PLEDGE", "book": "PLEDGE", "up_to": {"origin": "WRITER", "seq": 1, "hash": "PLEDGE"}}
"reject": {"proposal": "WAITING"}
"continue": {}`

func parseAct(t *testing.T, fields string) (a books.BookAct) {
	t.Helper()
	nodetest.Must(t, json.Unmarshal([]byte(`{"book": "Relief", `+fields+`}`), &a))
	return a
}

// bookForAllKinds returns a book that accepts entryKinds, and the values of their placeholders.
func bookForAllKinds(t *testing.T) (*network, *strings.Replacer) {
	n := reliefNetwork(t)
	n.act("alice", books.BookAct{Create: &books.NewBook{Title: "Partner"}},
		books.BookAct{Book: "Partner", Batch: append(slices.Clone(reliefAccounts), posting("donation", "", "", "9"))})
	for line := range strings.Lines(`"book": "Partner", "post": {"type": "payment", "amount": "9", "pays": "Relief"}
		"post": {"type": "payment", "ref": "P1", "amount": "5", "date": "2026-01-20"}
		"template": {"label": "Usual", "entry": "P1"}
		"pledge": {"amount": "40"}
		"propose": {"type": "payment", "amount": "85"}
		"propose": {"type": "payment", "amount": "86"}
		"account": {"label": "Bills", "class": "liability", "asset": "USD"}
		"post": {"debt": "bill", "ref": "B1", "amount": "9"}
		"post": {"debt": "repay", "ref": "R1", "settles": "B1", "amount": "1"}
		"account": {"label": "Cash", "class": "holding", "asset": "USD"}
		"account": {"label": "Euros", "class": "holding", "asset": "EUR"}
		"account": {"label": "Capital", "class": "equity", "asset": "USD"}
		"account": {"label": "Capital", "class": "equity", "asset": "EUR"}
		"fund": {"label": "Food"}`) {
		n.act("alice", parseAct(t, line))
	}
	inbox, err := n.books["alice"].Inbox(t.Context(), books.BookQuestion{Book: "Relief"}, nil)
	nodetest.Must(t, err)
	b := n.balance("alice")
	return n, strings.NewReplacer("APPROVED", n.approve().ID.String(), "WAITING", n.check("bob").Proposed[1].ID.String(),
		"PLEDGE", b.Promises[0].ID.String(), "INCOMING", inbox[0].Hash.String(), "WRITER", b.Writer.String())
}

// alter changes a value of any type. Strings become text.
func alter(v reflect.Value, text string) {
	switch v.Kind() {
	case reflect.String:
		v.SetString(text)
	case reflect.Bool:
		v.SetBool(!v.Bool())
	case reflect.Int, reflect.Int64:
		v.SetInt(v.Int() + 7)
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		alter(v.Elem(), text)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		alter(v.Index(0), text)
	case reflect.Array:
		alter(v.Index(0), text)
	case reflect.Struct:
		alter(v.Field(0), text)
	default:
		v.SetUint(v.Uint() ^ 1)
	}
}

// Changing any field of a request must change its records, be refused, or cause a warning.
func TestEveryFieldTakesEffect(t *testing.T) {
	t.Parallel()
	n, placeholders := bookForAllKinds(t)
	kinds := strings.Split(placeholders.Replace(entryKinds), "\n")
	for _, kind := range kinds {
		if rest, ok := strings.CutPrefix(kind, `"post"`); ok {
			kinds = append(kinds, `"propose"`+rest)
		}
	}
	// An invalid value finds a field that is never read, and a valid one a field that is read and dropped.
	valid := map[string]string{
		"date": "2026-02-03", "due": "2026-02-03", "since": "2026-02-03", "until": "2026-02-03", "from": "Euros", "to": "Capital",
		"fund": "Food", "pays": "Partner", "promise": "PLEDGE", "source": "INCOMING", "debt": "lend", "settles": "B1", "income": "sales",
	}
	header := uuid.Must(uuid.NewUUID())
	try := func(a books.BookAct) (written, warnings string, err error) {
		a.DryRun, a.Header = true, &header
		who := "alice"
		if a.Reject != nil || a.Continue != nil {
			who = "bob"
		}
		done, err := n.books[who].Act(t.Context(), a, nil)
		if err != nil {
			return "", "", err
		}
		for _, part := range done.Batch {
			written += part.ID.String()
		}
		if a.Opening != nil { // its dry run builds no records
			written = done.What
		}
		return written + string(done.Payload), "\n" + strings.Join(done.Warnings, "\n"), nil
	}

	for action := range reflect.TypeFor[books.BookAct]().Fields() {
		// Both fields of a citation, an explanation and an adoption are required, so none can be ignored.
		if !action.IsExported() || action.Type.Kind() != reflect.Pointer || slices.Contains([]string{"Header", "Cite", "Explain", "Adopted"}, action.Name) {
			continue
		}
		examples := slices.DeleteFunc(slices.Clone(kinds), func(k string) bool { return !strings.HasPrefix(k, `"`+jsonName(action)+`"`) })
		if len(examples) == 0 {
			t.Errorf("entryKinds has no %s", jsonName(action))
		}
		for _, kind := range examples {
			original, warnings, err := try(parseAct(t, kind))
			if err != nil || (strings.Contains(warnings, "ignored") && action.Name != "Propose" && action.Name != "Create") {
				t.Errorf("%s: %v%s", kind, err, warnings)
				continue
			}
			for _, field := range reflect.VisibleFields(action.Type.Elem()) {
				name := jsonName(field)
				isForTreasury := name == "named" || name == "same_as"
				if field.Anonymous || isForTreasury || name == "in_year" { // That is the default.
					continue
				}
				for _, text := range []string{"7", placeholders.Replace(cmp.Or(valid[name], "other"))} {
					a := parseAct(t, kind)
					alter(reflect.ValueOf(a).FieldByIndex(action.Index).Elem().FieldByIndex(field.Index), text)
					written, warnings, err := try(a)
					if err == nil && written == original && !strings.Contains(warnings, "\n"+name+" was ignored") && !reflect.DeepEqual(a, parseAct(t, kind)) {
						t.Errorf("%s: %s = %q is ignored silently", kind, name, text)
					}
				}
			}
		}
	}
}

func jsonName(f reflect.StructField) string {
	return strings.TrimSuffix(f.Tag.Get("json"), ",omitempty")
}

func TestRefundUsesTheNamedAccount(t *testing.T) {
	t.Parallel()
	n, _ := bookForAllKinds(t)
	n.act("alice", parseAct(t, `"post": {"type": "refund", "ref": "in", "target": "P1", "to": "Cash"}`),
		parseAct(t, `"post": {"type": "refund", "ref": "out", "target": "G1", "amount": "5", "from": "Cash"}`))
	if in, out := n.entry("in").Moves[0], n.entry("out").Moves[0]; in.To != "Cash" || out.From != "Cash" {
		t.Errorf("the refunds moved %+v and %+v", in, out)
	}
}
