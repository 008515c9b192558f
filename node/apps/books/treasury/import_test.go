package treasury_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// TestImportStatement: a bank's statement is booked once however often it comes, also after an
// interruption; and a line that is wrong holds up itself.
func TestImportStatement(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	treasurytest.AddCatchAlls(t, y)
	d, err := vault.NewDeriver([]byte("the seed of a key"))
	nodetest.Must(t, err)
	q := books.BookQuestion{Book: "Relief"}
	take := func(ctx context.Context, text string, p problem.Progress) (string, error) {
		out, err := y.Import(ctx, treasury.Importing{BookQuestion: q, Account: "Cash"}, strings.NewReader("date,payee,description,amount\n"+text), bank.Mapping{}, &d, p)
		if err != nil && (out == nil || out.Wrong == 0) {
			return "", err
		}
		states := ""
		for _, l := range out.Lines {
			states += fmt.Sprintf("%d %s", l.Line, l.State)
			if l.Fee {
				states += " fee"
			}
			states += "; "
		}
		return states, nil
	}
	same := func(text, want string) {
		t.Helper()
		if got, err := take(t.Context(), text, nil); err != nil || got != want {
			t.Errorf("%s, %v; want %s", got, err, want)
		}
	}
	balance := func(want string) {
		t.Helper()
		s, err := y.Books.Statement(t.Context(), books.StatementQuestion{BookQuestion: q, Of: "Cash"}, nil)
		nodetest.Must(t, err)
		if got := s.Totals[0].Closing; got != want {
			t.Errorf("the account has %s, want %s", got, want)
		}
	}
	const first = "2026-12-02,Amina,a gift,30.00\n2026-12-03,Amina,a gift,20.00\n2026-12-03,Shop,bread,-5.00\n2026-12-03,Ben,x,1.00\n2026-12-03,Ben,x,1.00\n"

	ctx, cancel := context.WithCancel(t.Context())
	if _, err := take(ctx, first, func(w problem.Work) {
		if w.What == books.Booking {
			cancel()
		}
	}); err != nil && !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	cancel()
	if _, err := take(ctx, first, nil); err == nil {
		t.Error("it was interrupted, and says nothing")
	}
	_, err = take(t.Context(), first, nil) // the rest, if any was left
	nodetest.Must(t, err)
	same(first+"2026-12-03,Eve,x,2.00\n", "2 known; 3 known; 4 known; 5 known; 6 known; 7 booked; ")
	balance("49.00")
	same(first+"2026-12-04,Shop,bread,-900.00\n", "2 known; 3 known; 4 known; 5 known; 6 known; 7 wrong; ") // which holds up itself
	balance("49.00")
	same(first+"2026-12-04,Ben,x,1.00\n", "2 known; 3 known; 4 known; 5 known; 6 known; 7 booked; ")
	balance("50.00")
	const charge = "2026-12-05,Savings Bank,Service charge,-0.50\n"
	same(charge, "2 wrong; ") // Words only suggest, even against a rule for every line.
	inbox, err := y.ListInbox(t.Context(), q, nil)
	nodetest.Must(t, err)
	fee := slices.IndexFunc(inbox.Groups, func(g treasury.InboxGroup) bool { return g.Suggestion.What == model.AsFee })
	_, err = y.Decide(t.Context(), treasury.Decisions{BookQuestion: q, Accept: []string{inbox.Groups[fee].ID}, Deriver: &d}, nil)
	nodetest.Must(t, err)
	balance("49.50")
	out, err := y.Import(t.Context(), treasury.Importing{BookQuestion: q, Account: "Cash"}, strings.NewReader("date,payee,description,amount\n"+first), bank.Mapping{Columns: map[string]bank.Column{"description": bank.Ignore}}, &d, nil)
	nodetest.Must(t, err)
	for _, l := range out.Lines {
		if l.State != model.LineAlike {
			t.Errorf("a line that reads otherwise now is %s", l.State)
		}
	}
	balance("49.50")
	s, err := y.Books.Statement(t.Context(), books.StatementQuestion{BookQuestion: q, Of: "Cash"}, nil)
	nodetest.Must(t, err)
	if last := s.Lines[len(s.Lines)-1]; last.Type != book.Fee {
		t.Errorf("what the bank took is booked as a %s", last.Type)
	}
	of, err := treasurytest.Activity(t.Context(), y.Books, y.Vault, q, "Amina")
	nodetest.Must(t, err)
	if len(of.Transactions) != 2 {
		t.Errorf("Amina has %d gifts, want 2", len(of.Transactions))
	}
}

// TestImportedBalance: the balance in a file is compared with that of the book, and what makes the difference is said.
func TestImportedBalance(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	treasurytest.AddCatchAlls(t, y)
	d, err := vault.NewDeriver([]byte("the seed of a key"))
	nodetest.Must(t, err)
	q := books.BookQuestion{Book: "Relief"}
	for _, c := range []struct{ text, want string }{
		{"2026-12-01,Amina,30.00,130.00\n", "130.00 on 2026-12-01 in the file, and 30.00 in the book: off by 100.00. The book does not have what the account held before"},
		{"2026-12-02,Amina,20.00,50.00\n2026-12-03,Ben,5.00,55.00\n", "55.00 on 2026-12-03, in the file and in the book"},
		{"2026-12-05,Ben,1.00,65.00\n2026-12-04,Amina,9.00,64.00\n", "65.00 on 2026-12-05, in the file and in the book"}, // newest first
		{"2026-12-06,Shop,-900.00,-835.00\n", "The lines that are not booked make up the difference"},
		{"2026-12-07,Ben,1.00,70.00\n", "70.00 on 2026-12-07 in the file, and 66.00 in the book: off by 4.00. Something from before or beside"},
	} {
		out, err := y.Import(t.Context(), treasury.Importing{BookQuestion: q, Account: "Cash", Opening: new(false)}, strings.NewReader("date,payee,amount,balance\n"+c.text), bank.Mapping{Out: "-"}, &d, nil)
		if out == nil || out.Held == nil {
			t.Fatalf("%q: no balance is compared: %v", c.text, err)
		}
		if got := out.Held.String(); !strings.Contains(got, c.want) {
			t.Errorf("%q: %s; want %s", c.text, got, c.want)
		}
	}
}

// TestImportAccounts: a statement is booked between accounts of its currency.
func TestImportAccounts(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	treasurytest.AddCatchAlls(t, y)
	d, err := vault.NewDeriver([]byte("the seed of a key"))
	nodetest.Must(t, err)
	add := func(label, class, asset string) {
		t.Helper()
		_, err := y.Books.Act(t.Context(), books.BookAct{Book: "Relief", Account: &books.NewAccount{Label: label, Class: class, Asset: asset}}, nil)
		nodetest.Must(t, err)
	}
	add("Giro", "holding", "EUR/2")
	add("Spenden", "income", "EUR/2")
	add("Hilfe", "spending", "EUR/2")
	in := treasury.Importing{BookQuestion: books.BookQuestion{Book: "Relief"}, Account: "Giro"}
	take := func() error {
		_, err := y.Import(t.Context(), in, strings.NewReader("date,amount\n2026-12-02,30.00\n2026-12-03,-5.00\n"), bank.Mapping{}, &d, nil)
		return err
	}
	in.DryRun = true
	nodetest.Must(t, take())
	add("Beiträge", "income", "EUR/2")
	if err := take(); err == nil {
		t.Errorf("two accounts fit: %v", err)
	}
	in.From, in.DryRun = "Spenden", false
	nodetest.Must(t, take())
	s, err := y.Books.Statement(t.Context(), books.StatementQuestion{BookQuestion: in.BookQuestion, Of: "Spenden"}, nil)
	nodetest.Must(t, err)
	if got := s.Totals[0].Closing; got != "30.00" {
		t.Errorf("what was given is %s", got)
	}

	// What comes in with one line can leave with the next. What the account does not have is said before anything is written.
	_, err = y.Books.Act(t.Context(), books.BookAct{Book: "Relief", Fund: &books.NewFund{Label: "Zakat", Categories: []string{"poor"}, Administration: "office", Cap: "1/8"}}, nil)
	nodetest.Must(t, err)
	in.Fund, in.DryRun = "Zakat", true
	const lines = "date,amount\n2026-12-04,8\n2026-12-05,-5\n2026-12-06,-5\n"
	for account, want := range map[string]string{
		"Cash": "booked []; booked [the fund Zakat is not for this category]; wrong []; ", // it refuses
		"Giro": "booked []; booked [the fund Zakat is not for this category]; booked [Giro is overdrawn for Zakat the fund Zakat is not for this category]; ",
	} {
		if in.Account, in.From = account, ""; account == "Giro" {
			in.From = "Spenden"
		}
		out, err := y.Import(t.Context(), in, strings.NewReader(lines), bank.Mapping{}, &d, nil)
		if out == nil {
			t.Fatal(err)
		}
		got := ""
		for _, l := range out.Lines {
			got += fmt.Sprint(l.State, " ", l.Breaches, "; ")
		}
		if got != want {
			t.Errorf("%s: %s%v; want %s", account, got, err, want)
		}
	}
	in.Fund, in.From, in.DryRun = "General", "Spenden", false

	add("Card", "payable", "EUR/2") // what comes in there is no gift, which is said of the line
	in.Account = "Card"
	out, err := y.Import(t.Context(), in, strings.NewReader("date,amount\n2026-12-02,30.00\n2026-12-03,-5.00\n"), bank.Mapping{Out: "-"}, &d, nil)
	if out == nil || out.Wrong != 1 || out.Lines[0].State != model.LineWrong {
		t.Errorf("a card's statement: %+v, %v", out, err)
	}
}

func TestEmojiColumnIsNoQuestion(t *testing.T) {
	t.Parallel()
	file := "Date,Name,Emoji,Amount\n"
	for day, emoji := range []string{"🍕", "", "", "🍕", "", "", "🚆", ""} {
		file += fmt.Sprintf("2025-03-%02d,%s,%s,%d.00\n", day+1, memberName(day), emoji, 10+day)
	}
	if out := newCharity(t).importOnly("Bank", file); len(out.Lines) != 8 {
		t.Errorf("the lines are %s", states(out))
	}
}
