package books_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
)

// everyAccountAndFund extends the book of reliefNetwork to every class of account and every term.
const everyAccountAndFund = `"account": {"label": "Cash", "class": "holding", "asset": "USD"}
	"account": {"label": "Tin", "class": "holding", "asset": "USD"}
	"account": {"label": "Euros", "class": "holding", "asset": "EUR"}
	"account": {"label": "Capital", "class": "equity", "asset": "USD"}
	"account": {"label": "Capital", "class": "equity", "asset": "EUR"}
	"account": {"label": "Bills", "class": "liability", "asset": "USD"}
	"account": {"label": "Invoices", "class": "receivable", "asset": "USD"}
	"account": {"label": "Tax", "class": "payable", "asset": "USD"}
	"account": {"label": "Shop", "class": "income", "asset": "USD", "income": "sales"}
	"account": {"label": "Room", "class": "income", "asset": "USD"}
	"fund": {"label": "Zakat", "restricted": true, "categories": ["poor"], "administration": "amil", "cap": "1/8"}
	"fund": {"label": "Alms", "administration": "amil", "cap": "1/8"}
	"fund": {"label": "Roof", "purpose": "repairs", "purposes": ["tiles"], "budget": ["20.00 USD/2"]}
	"fund": {"label": "Appeal"}`

// everyEvent has the acts of three periods. The parties change between them.
var everyEvent = []string{`"organisation": {"legal_name": "Relief Trust", "registration": "123"}
	"year_start": "04-06"
	"opening": {"account": "Cash", "fund": "Wells", "amount": "20", "date": "2026-01-01"}
	"post": {"type": "donation", "ref": "Z1", "from": "Gifts", "to": "Bank", "fund": "Zakat", "amount": "80", "donor": "Ann", "date": "2026-01-11"}
	"post": {"type": "payment", "ref": "Z2", "from": "Bank", "fund": "Zakat", "amount": "10", "category": "amil", "date": "2026-01-12"}
	"post": {"type": "donation", "ref": "A1", "from": "Gifts", "to": "Bank", "fund": "Alms", "amount": "80", "date": "2026-01-11"}
	"post": {"type": "payment", "ref": "A2", "from": "Bank", "fund": "Alms", "amount": "70", "date": "2026-01-12"}
	"post": {"type": "in-kind", "ref": "R1", "from": "Gifts", "to": "Cash", "fund": "Roof", "amount": "60", "date": "2026-01-13"}
	"post": {"type": "payment", "ref": "R2", "from": "Cash", "fund": "Roof", "amount": "30", "purpose": "paint", "date": "2026-01-14"}
	"post": {"type": "donation", "ref": "S1", "from": "Shop", "to": "Bank", "fund": "Wells", "amount": "400", "earned": true, "date": "2026-01-15"}
	"post": {"type": "donation", "ref": "S2", "from": "Room", "to": "Bank", "fund": "Wells", "amount": "8", "date": "2026-01-15"}
	"rename": {"of": "Room", "label": "Hall", "income": "fees"}
	"post": {"type": "fee", "from": "Bank", "fund": "Wells", "amount": "1", "date": "2026-01-16"}
	"post": {"type": "transfer", "from": "Cash", "to": "Bank", "fund": "Wells", "amount": "25", "date": "2026-01-17"}
	"post": {"type": "exchange", "from": "Bank", "to": "Euros", "fund": "Wells", "amount": "11", "gets": "10", "date": "2026-01-18"}
	"post": {"type": "fund-change", "from": "Bank", "fund": "Wells", "to_fund": "Zakat", "amount": "6", "date": "2026-01-19"}
	"post": {"type": "payment", "from": "Tax", "to": "Aid", "fund": "Wells", "amount": "3", "date": "2026-01-20"}
	"post": {"debt": "bill", "ref": "B1", "from": "Bills", "fund": "Wells", "amount": "9", "recipient": "Printer", "date": "2026-01-21"}
	"post": {"debt": "invoice", "ref": "I1", "from": "Shop", "fund": "Wells", "amount": "7", "date": "2026-01-22"}
	"post": {"type": "refund", "target": "G1", "amount": "4", "date": "2026-01-23"}
	"post": {"type": "payment", "ref": "P1", "from": "Bank", "fund": "Wells", "amount": "78", "recipient": "Digger", "motion": "AGM", "date": "2026-01-24"}
	"correct": {"ref": "S2", "amount": "9"}
	"cite": {"ref": "Z2", "motion": "AGM"}
	"attach": {"of": "P1", "commits": ["1111111111111111111111111111111111111111111111111111111111111111"]}
	"clear": {"account": "Bank", "of": "P1", "date": "2026-01-26"}
	"template": {"label": "Usual", "entry": "P1"}
	"template": {"label": "Tin money", "type": "transfer", "parts": [{"amount": "1", "from": "Tin", "to": "Bank", "fund": "Wells"}]}
	"template": {"label": "Net gift", "entry": "net"}
	"plan": {"amount": "600", "fund": "Wells", "since": "2026-01-01", "until": "2026-12-31"}
	"plan": {"amount": "70", "fund": "Wells", "income": "Gifts", "since": "2026-01-01", "until": "2026-12-31"}
	"rate": {"of": "EUR", "worth": "1.1", "in": "USD", "date": "2026-01-01"}
	"payout": {"fund": "Alms", "days": "30"}
	"booking": {"holder": "Cash", "since": "2999-01-12 10:00", "until": "11:00"}
	"pledge": {"amount": "40", "asset": "USD/2", "fund": "Wells", "donor": "Ben", "due": "2026-12-01"}
	"commit": {"amount": "50", "account": "Bank", "fund": "Wells", "due": "2026-12-02"}
	"commit": {"amount": "2", "account": "Bank", "fund": "Zakat", "due": "2026-12-03"}
	"release": "PROMISE 2026-12-03"
	"post": {"type": "payment", "promise": "PROMISE 2026-12-02", "amount": "15", "date": "2026-01-27"}
	"retire": "Tin"
	"retire": "Appeal"
	"fund": {"label": "Appeal", "restricted": true}
	"assert": {"account": "Cash", "date": "2026-01-31", "amount": "26"}
	"close": "2026-01-31"`,

	`"post": {"type": "payment", "ref": "Z3", "from": "Bank", "fund": "Zakat", "amount": "8", "category": "amil", "date": "2026-03-01"}
	"post": {"type": "payment", "ref": "A3", "from": "Bank", "fund": "Alms", "amount": "5", "category": "amil", "date": "2026-03-01"}
	"post": {"type": "payment", "ref": "Z4", "from": "Bank", "fund": "Zakat", "amount": "1", "category": "rent", "date": "2026-03-02"}
	"post": {"type": "refund", "ref": "R3", "target": "R2", "amount": "12", "date": "2026-03-03"}
	"post": {"type": "payment", "promise": "PROMISE 2026-12-02", "amount": "5", "date": "2026-03-04"}
	"post": {"type": "donation", "promise": "PROMISE 2026-12-01", "from": "Gifts", "to": "Bank", "amount": "10", "date": "2026-03-05"}
	"post": {"debt": "repay", "settles": "B1", "from": "Bank", "amount": "4", "date": "2026-03-06"}
	"post": {"template": "Usual", "date": "2026-03-07"}
	"rename": {"of": "Wells", "label": "Water"}
	"assert": {"account": "Euros", "date": "2026-03-31", "amount": "10"}`,

	`"post": {"type": "payment", "ref": "R4", "from": "Cash", "fund": "Roof", "amount": "3", "purpose": "tiles", "date": "2026-06-01"}
	"post": {"type": "refund", "ref": "A4", "target": "A1", "amount": "1", "date": "2026-06-02"}
	"correct": {"ref": "Z3", "cancel": true}
	"batch": [{"post": {"type": "payment", "ref": "A5", "from": "Bank", "fund": "Alms", "amount": "1", "category": "amil", "date": "2026-06-03"}}]
	"post": {"type": "payment", "ref": "Z5", "from": "Bank", "fund": "Zakat", "amount": "1", "category": "amil", "date": "2026-06-04"}
	"post": {"debt": "collect", "settles": "I1", "to": "Bank", "amount": "7", "date": "2026-06-05"}
	"post": {"type": "payment", "promise": "PROMISE 2026-12-02", "amount": "30", "date": "2026-06-06"}
	"close": "2026-06-30"`,
}

// carriedMotion implements [books.Motions] with one motion that was carried.
type carriedMotion struct{}

func (carriedMotion) Of(context.Context, string, problem.Progress) ([]books.Motion, error) {
	return []books.Motion{{Citation: book.Citation{Ballot: record.ContentID{1}, Question: "q1"}, Title: "AGM", State: books.MotionCarried}}, nil
}

// play has alice write one act per line, and returns the breaches that she was warned of. In a line,
// "PROMISE date" stands for the ID of the open promise that is due on that date.
func (n *network) play(lines string) (warned []books.BookBreach) {
	n.t.Helper()
	writer := n.books["alice"].WithMotions(carriedMotion{})
	for line := range strings.Lines(lines) {
		if strings.Contains(line, "PROMISE") {
			for _, p := range n.balance("alice").Promises {
				line = strings.Replace(line, "PROMISE "+p.Due.String(), p.ID.String(), 1)
			}
		}

		done, err := writer.Act(n.t.Context(), parseAct(n.t, line), nil)
		if err != nil {
			n.t.Fatalf("%s: %v", line, err)
		}
		warned = append(warned, done.Breaches...)
		for _, one := range done.Batch {
			warned = append(warned, one.Breaches...)
		}
	}
	return warned
}

// writeBody has alice write an event without the checks of a request, as another program could.
func (n *network) writeBody(body any) {
	n.t.Helper()
	payload, err := book.Payload(n.balance("alice").ID, body)
	nodetest.Must(n.t, err)
	toMake := records.ToMake{Kind: book.KindOf(body), Payload: payload}
	_, err = n.parties["alice"].WriteOne(n.t.Context(), records.Make(n.t.Context(), n.genesis, toMake))
	nodetest.Must(n.t, err)
}

// fullBook returns a network whose book is ready for everyEvent. It has the events that need other
// parties, other books or other programs.
func fullBook(t *testing.T) *network {
	n := reliefNetwork(t)
	n.play(everyAccountAndFund)
	id := map[string]record.ContentID{}
	for _, a := range n.balance("alice").Accounts {
		id[a.Label] = a.ID
	}
	for _, f := range n.balance("alice").Funds {
		id[f.Label] = f.ID
	}

	n.writeBody(&book.Account{
		Label:  "Credit line",
		Class:  book.Holding,
		Asset:  "USD/2",
		Limit:  book.Limit{Least: -500, Refuse: true},
		Except: map[record.ContentID]book.Limit{id["Wells"]: {Least: -900, Refuse: true}, id["Appeal"]: {}},
	})
	n.writeBody(&book.Transaction{Ref: "net", Date: 20260110, Type: book.Donation, Moves: []book.Move{
		{From: id["Gifts"], To: id["Bank"], Fund: id["Wells"], Units: 1000},
		{From: id["Bank"], To: id["Aid"], Fund: id["Wells"], Units: 30},
	}})
	n.writeBody(&book.Template{Label: "Broken", Type: book.Payment, Moves: []book.Move{
		{From: record.ContentID{1}, To: id["Aid"], Fund: id["Wells"], Units: 1},
	}})
	n.play(`"post": {"type": "transfer", "from": "Credit line", "to": "Bank", "fund": "Wells", "amount": "8", "date": "2026-01-10"}
		"propose": {"type": "payment", "from": "Bank", "fund": "Wells", "amount": "85"}`)
	n.play(fmt.Sprintf(`"post": {"proposal": "%v", "date": "2026-01-10"}`, n.approve().ID))

	n.act("alice", books.BookAct{Create: &books.NewBook{Title: "Partner"}},
		books.BookAct{Book: "Partner", Batch: append(slices.Clone(reliefAccounts), posting("donation", "", "2026-01-09", "9"))},
		parseAct(t, `"book": "Partner", "post": {"type": "payment", "amount": "9", "pays": "Relief", "date": "2026-01-09"}`))
	inbox, err := n.books["alice"].Inbox(t.Context(), books.BookQuestion{Book: "Relief"}, nil)
	nodetest.Must(t, err)
	n.play(fmt.Sprintf(`"post": {"type": "donation", "source": "%v", "from": "Gifts", "to": "Bank", "fund": "Wells", "date": "2026-01-10"}`, inbox[0].Hash))
	return n
}

// networkSpecific matches the IDs and places in an answer, which differ between networks.
var networkSpecific = regexp.MustCompile(`,"ended":"\w+"|"ended":"\w+",|"seq":\d+|12D3\w+/\d+|\b[0-9a-f]{12,}\b`)

// readAll returns everything that a trustee can read about the book, by the name of the question.
func (n *network) readAll() map[string]string {
	n.sync()
	t, ctx := n.t, n.t.Context()
	reader := n.books["dave"].WithMotions(carriedMotion{})
	q := books.BookQuestion{Book: "Relief"}
	year := books.Period{Since: "2026-01-01", Until: "2026-12-31"}

	all := map[string]string{}
	add := func(name string, answer any, err error) {
		t.Helper()
		nodetest.Must(t, err)
		text, err := json.Marshal(answer)
		nodetest.Must(t, err)
		all[name] = networkSpecific.ReplaceAllString(string(text), "")
	}

	b := n.balance("dave")
	add("balance", []any{b.BookName, b.Rules, b.Closed, b.YearStart, b.Approver, b.Templates, b.Bookings, b.Breaches, b.Held}, nil)
	for _, one := range b.Balances {
		add(fmt.Sprint("balance of ", one.Account, one.Fund, one.Asset), one, nil)
	}
	for _, p := range b.Promises {
		add("promise due "+p.Due.String(), p, nil)
	}
	for _, f := range b.Funds {
		add(fmt.Sprint("fund ", f.Label, f.Retired), f, nil)
	}
	for _, a := range b.Accounts {
		s, err := reader.Statement(ctx, books.StatementQuestion{BookQuestion: q, Of: a.ID.String()}, nil)
		add(fmt.Sprint("account ", a.Label, a.Asset), []any{a, s}, err)
	}

	for _, ask := range []books.ReportQuestion{
		{Kind: books.ReceiptsReport}, {Kind: books.IncomeReport}, {Kind: books.SpendingReport}, {Kind: books.BudgetReport},
		{Kind: books.OwedReport}, {Kind: books.AnnualReport, Basis: books.AccrualBasis}, {Kind: books.AnnualReport, Basis: books.CashBasis, Currency: "USD"},
	} {
		ask.BookQuestion, ask.Period = q, year
		r, err := reader.Report(ctx, ask, nil)
		nodetest.Must(t, err)
		slices.SortStableFunc(r.Lines, func(a, b books.ReportLine) int { // a report orders accounts by ID
			return cmp.Or(cmp.Compare(a.What, b.What), cmp.Compare(a.Of, b.Of))
		})
		add("report "+ask.Kind+ask.Basis, r, nil)
	}

	c, err := reader.Check(ctx, q, nil)
	add("check", c, err)
	add("findings", c.Findings(), nil)
	nodetest.Must(t, reader.Transactions(ctx, books.TransactionsQuestion{BookQuestion: q, Traced: true}, nil, func(tx *books.BookTransaction) error {
		add("transaction "+tx.Ref, tx, nil)
		return nil
	}))
	return all
}

// sameAnswers reports each question that two results of readAll answer differently.
func sameAnswers(t *testing.T, when string, got, want map[string]string) {
	t.Helper()
	if len(got) != len(want) {
		t.Errorf("%s: %d answers, want %d", when, len(got), len(want))
	}
	for _, name := range slices.Sorted(maps.Keys(want)) {
		if got[name] != want[name] {
			t.Errorf("%s, %s:\n got %s\nwant %s", when, name, got[name], want[name])
		}
	}
}

// A change of parties alters no report and no finding, neither at once nor for later entries.
func TestEveryKindOfStateSurvivesTwoChanges(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	whole, split := fullBook(t), fullBook(t)
	for i, acts := range everyEvent {
		if i > 0 {
			before := split.readAll()
			split = split.carried()
			sameAnswers(t, fmt.Sprintf("after change %d", i), split.readAll(), before)
		}

		if got, want := split.play(acts), whole.play(acts); !slices.Equal(got, want) {
			t.Errorf("period %d: warned of %+v, want %+v", i+1, got, want)
		}
		sameAnswers(t, fmt.Sprintf("after period %d", i+1), split.readAll(), whole.readAll())
	}

	var overCap []string
	for _, b := range split.check("dave").Breaches {
		if b.Kind == book.OverCap {
			overCap = append(overCap, b.Ref)
		}
	}
	if want := []string{"Z3", "Z5"}; !slices.Equal(overCap, want) {
		t.Errorf("%q exceed the cap, want %q", overCap, want)
	}
}

// Release 0.6.0 crashed on an open commitment, after it had written the accounts and funds. Commands
// could still write to that book while the node was down.
func TestHalfMadeBookIsCompleted(t *testing.T) {
	t.Parallel()
	first := reliefNetwork(t)
	first.play(`"commit": {"amount": "80", "account": "Bank"}`)
	old := first.balance("alice")

	for name, c := range map[string]struct {
		meanwhile string
		promises  int
		held      books.HeldAmount
	}{
		"untouched": {promises: 1, held: books.HeldAmount{Asset: "USD/2", Balance: "100.00", Available: "20.00"}},
		"written to": {
			meanwhile: `"post": {"type": "donation", "amount": "5", "date": "2026-02-01"}
				"pledge": {"amount": "40"}
				"close": "2026-02-28"`,
			promises: 2,
			held:     books.HeldAmount{Asset: "USD/2", Balance: "105.00", Available: "25.00"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := first.next(&handover.Terms{}, everybody...)
			n.act("alice", books.BookAct{Create: &books.NewBook{Title: "Relief", Trustees: []string{"bob", "carol", "dave"}, Approver: "bob", Above: []string{"80.00 USD/2"}}})
			n.act("alice", books.BookAct{Forward: &books.BookForward{Network: first.genesis.Network(), Book: old.ID, UpTo: old.UpTo}})
			n.act("alice", reliefAccounts...)
			n.play(`"account": {"label": "Brought forward", "class": "equity", "asset": "USD/2"}`)
			n.play(c.meanwhile)
			halfMade := n.balance("alice")

			n.carry("alice")
			b := n.balance("bob")
			if b.ID != halfMade.ID || !b.Forward.Joined || len(b.Promises) != c.promises || b.Held[0] != c.held {
				t.Errorf("got %+v, %+v", b, b.Forward)
			}
		})
	}
}

func TestPromiseOfRetiredFundOrAccountLapses(t *testing.T) {
	t.Parallel()
	n := reliefNetwork(t)
	n.play(`"fund": {"label": "Appeal"}
		"account": {"label": "Tin", "class": "holding", "asset": "USD"}
		"pledge": {"amount": "40", "fund": "Appeal"}
		"commit": {"amount": "5", "account": "Tin", "fund": "Wells"}
		"retire": "Appeal"
		"retire": "Tin"`)

	if b := n.carried().balance("bob"); !b.Forward.Joined || len(b.Promises) > 0 {
		t.Errorf("got %+v, %+v", b.Promises, b.Forward)
	}
}
