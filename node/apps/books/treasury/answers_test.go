package treasury_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// TestAnswers: a treasurer answers a month's lines in a spreadsheet, and the next month has the answers already.
func TestAnswers(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	d, err := vault.NewDeriver([]byte("the seed of a key"))
	nodetest.Must(t, err)
	q := books.BookQuestion{Book: "Relief"}
	for _, a := range []books.BookAct{
		{Account: &books.NewAccount{Label: "Bank", Class: "holding", Asset: "USD/2"}}, {Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}},
		{Account: &books.NewAccount{Label: "Office", Class: "spending", Asset: "USD/2"}}, {Fund: &books.NewFund{Label: "Wells"}},
		{Pledge: &books.NewPromise{Amount: "50", Asset: "USD/2", Fund: "Wells"}},
	} {
		a.Book = "Relief"
		_, err := y.Books.Act(t.Context(), a, nil)
		nodetest.Must(t, err)
	}
	take := func(in treasury.Importing, text string) (*treasury.ImportedStatement, string) {
		t.Helper()
		in.BookQuestion = q
		out, err := y.Import(t.Context(), in, strings.NewReader("date,payee,description,amount\n"+text), bank.Mapping{Out: "-"}, &d, nil)
		if out == nil {
			t.Fatal(err)
		}
		got := ""
		for _, l := range out.Lines {
			got += fmt.Sprintf("%d %s %s; ", l.Line, l.State, strings.Join([]string{l.Answer.What, l.Answer.Who, l.Answer.Account, l.Answer.Fund, l.Answer.Category}, ","))
		}
		return out, got
	}
	same := func(got, want string) {
		t.Helper()
		if got != want {
			t.Errorf("%s; want %s", got, want)
		}
	}

	const november = "2026-11-02,PAYPAL 7781,gift,20\n2026-11-03,City Energy,bill,-8\n2026-11-04,=1+1,gift,5\n2026-11-05,Amex,collection,-3\n2026-11-06,Somebody,error of the bank,1\n2026-11-07,Ann,as promised,50\n2026-11-08,City Energy,second bill,-0.50\n"
	out, got := take(treasury.Importing{Account: "Bank", DryRun: true}, november)
	same(got, "2 wrong gift,PAYPAL 7781,Gifts,,; 3 wrong payment,City Energy,,,; 4 wrong gift,=1+1,Gifts,,; 5 wrong payment,Amex,,,; 6 wrong gift,Somebody,Gifts,,; 7 booked gift,Ann,Gifts,Wells,; 8 wrong payment,City Energy,,,; ")
	var plan bytes.Buffer
	nodetest.Must(t, out.Plan(&plan))
	answered := plan.String()
	for _, edit := range [][2]string{
		{",gift,PAYPAL 7781,Gifts,", ",gift,Amina Haddad,Gifts,Wells"}, {",payment,City Energy,,,", ",payment,City Energy,Office,General,energy"},
		{",gift,'=1+1,Gifts,", ",gift,'=1+1,Gifts,General"}, {",payment,Amex,,,", ",transfer,Amex,Card,General,"}, {",gift,Somebody,Gifts,,", ",skip,Somebody,,,"},
	} {
		if !strings.Contains(answered, edit[0]) {
			t.Fatalf("the plan has no %q:\n%s", edit[0], answered)
		}
		answered = strings.Replace(answered, edit[0], edit[1], 1)
	}
	answers, err := treasury.ReadPlan(sheet.File{Reader: strings.NewReader(strings.ReplaceAll(answered, ",", ";"))}) // as spreadsheets elsewhere save it
	nodetest.Must(t, err)
	_, got = take(treasury.Importing{Account: "Bank", Answers: answers, LeaveRest: true}, november+"2026-11-08,Late,gift,9\n")
	same(got, "2 booked gift,Amina Haddad,Gifts,Wells,; 3 booked payment,City Energy,Office,General,energy; 4 booked gift,=1+1,Gifts,General,; 5 booked transfer,Amex,Card,General,; 6 skipped skip,Somebody,,,; 7 booked gift,Ann,Gifts,Wells,; 8 booked payment,City Energy,Office,General,energy; 9 skipped skip,Late,,,; ")
	other := treasury.Importing{BookQuestion: q, Account: "Bank", Answers: answers, LeaveRest: true}
	if _, err := y.Import(t.Context(), other, strings.NewReader("date,payee,amount\n2026-11-09,Ann,2\n"), bank.Mapping{}, &d, nil); err == nil || !strings.Contains(err.Error(), "the plan is of another statement") {
		t.Errorf("answers to other lines: %v", err)
	}

	// The next month says the same of who says the same. What was skipped once is only that.
	_, got = take(treasury.Importing{Account: "Bank", Fund: "General", DryRun: true}, "2026-11-06,Somebody,error of the bank,1\n2026-12-02,paypal 7781,gift,30\n2026-12-03,City Energy,bill,-9\n2026-12-06,Somebody,gift,1\n2026-12-07,City Energy,back,9\n")
	same(got, "2 skipped skip,Somebody,,,; 3 booked gift,Amina Haddad,Gifts,Wells,; 4 booked payment,City Energy,Office,General,energy; 5 booked gift,Somebody,Gifts,General,; 6 booked gift,City Energy,Gifts,General,; ")
	of, err := treasurytest.Activity(t.Context(), y.Books, y.Vault, q, "Amina Haddad")
	nodetest.Must(t, err)
	if len(of.Transactions) != 1 {
		t.Errorf("Amina has %d gifts", len(of.Transactions))
	}

	// The rules are a table too.
	rules, err := y.Rules(t.Context(), q, nil)
	nodetest.Must(t, err)
	var table bytes.Buffer
	nodetest.Must(t, rules.Page().CSV(&table))
	changed := strings.Replace(table.String(), "City Energy,out,payment,,Office,General,energy", "*energy*,out,payment,,Aid,Wells,light", 1)
	if changed == table.String() {
		t.Fatalf("the rules have no such rule:\n%s", changed)
	}
	changeRules := func(table string) (*classify.Rules, error) {
		edit, err := treasury.ReadRules(sheet.File{Reader: strings.NewReader(table)})
		if err != nil {
			return nil, err
		}
		edit.BookQuestion = q
		return y.EditRules(t.Context(), edit, nil)
	}
	if _, err := changeRules(strings.Replace(changed, ",out,", ",up,", 1)); err == nil {
		t.Error("a rule for no way was taken")
	}
	rules, err = changeRules(changed)
	nodetest.Must(t, err)
	again, err := y.Rules(t.Context(), q, nil)
	nodetest.Must(t, err)
	if len(rules.Rules) == 0 || len(again.Rules) != len(rules.Rules) {
		t.Errorf("%d rules were read, and %d are kept", len(rules.Rules), len(again.Rules))
	}
	_, got = take(treasury.Importing{Account: "Bank", DryRun: true}, "2026-12-03,Town Energy Ltd,bill,-9\n")
	same(got, "2 booked payment,Town Energy Ltd,Aid,Wells,light; ")

	// What was bought with a card is owed to it, and its bill is one transaction, whichever side comes first.
	_, got = take(treasury.Importing{Account: "Card", To: "Aid", Fund: "General"}, "2026-11-01,Stationer,paper,-3\n2026-11-05,,PAYMENT RECEIVED - THANK YOU,3\n")
	same(got, "2 booked payment,Stationer,Aid,General,; 3 alike skip,,,,; ")
	s, err := y.Books.Statement(t.Context(), books.StatementQuestion{BookQuestion: q, Of: "Card"}, nil)
	nodetest.Must(t, err)
	if got := s.Totals[0].Closing; got != "0.00" {
		t.Errorf("the card is owed %s", got)
	}

	// A payment that comes back is a refund of it, and not more than once.
	_, got = take(treasury.Importing{Account: "Bank", Fund: "General"}, "2026-11-20,City Energy,refund,2\n2026-11-21,City Energy,refund,7\n")
	same(got, "2 booked refund,City Energy,,,; 3 wrong income,City Energy,Refunds received,General,; ")
	s, err = y.Books.Statement(t.Context(), books.StatementQuestion{BookQuestion: q, Of: "Bank"}, nil)
	nodetest.Must(t, err)
	if last := s.Lines[len(s.Lines)-1]; last.Type != book.Refund || last.Amount != "2.00" {
		t.Errorf("what came back is %+v", last)
	}
}

// TestExchange: money that is changed between accounts is one transaction, whichever bank says it first, and nobody's gift.
func TestExchange(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	d, err := vault.NewDeriver([]byte("the seed of a key"))
	nodetest.Must(t, err)
	for _, a := range []books.NewAccount{{Label: "Euros", Class: "holding", Asset: "EUR/2"}, {Label: "Over", Class: "equity", Asset: "USD/2"}, {Label: "Over", Class: "equity", Asset: "EUR/2"}} {
		_, err := y.Books.Act(t.Context(), books.BookAct{Book: "Relief", Account: &a}, nil)
		nodetest.Must(t, err)
	}
	for _, c := range []struct{ account, lines, want string }{
		{"Cash", "2026-11-01,Ann,gift,100\n2026-11-02,,\"Converted 50.00 USD to 45.00 EUR\",-50\n", "booked gift; booked exchange; "},
		{"Euros", "2026-11-03,,\"Converted 50.00 USD to 45.00 EUR\",45\n2026-11-04,,Exchanged to EUR,7\n", "alike skip; wrong exchange; "},
	} {
		out, err := y.Import(t.Context(), treasury.Importing{BookQuestion: books.BookQuestion{Book: "Relief"}, Account: c.account}, strings.NewReader("date,payee,description,amount\n"+c.lines), bank.Mapping{}, &d, nil)
		if out == nil {
			t.Fatal(err)
		}
		got := ""
		for _, l := range out.Lines {
			got += l.State + " " + l.Answer.What + "; "
		}
		if got != c.want {
			t.Errorf("%s: %s, %v; want %s", c.account, got, err, c.want)
		}
	}
}
