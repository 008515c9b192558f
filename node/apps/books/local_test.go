package books_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// refusedFor fails unless an act is refused, with some words.
func refusedFor(t *testing.T, b books.Books, a books.BookAct, words string) {
	t.Helper()
	_, err := b.Act(t.Context(), a, nil)
	if refused := new(problem.RefusedError); !errors.As(err, &refused) || !strings.Contains(refused.Error(), words) {
		t.Errorf("want a refusal for %q, got %v", words, err)
	}
}

// TestOneLine: what people call things fits a line, in every field.
func TestOneLine(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	refusedFor(t, b, books.BookAct{Create: &books.NewBook{Title: "Relief\nfund"}}, "title has a line break")
	for words, a := range map[string]books.BookAct{
		"label":   {Account: &books.NewAccount{Label: "Tin\r", Class: "holding", Asset: "USD/2"}},
		"terms":   {Fund: &books.NewFund{Label: "Zakat", Categories: []string{"poor", "ne\u2028edy"}}},
		"ref":     {Post: &books.NewTransaction{Type: "donation", Amount: "1", Ref: "1\x00"}},
		"purpose": {Post: &books.NewTransaction{Type: "donation", Amount: "1", Purpose: "\x1b[2J"}},
	} {
		a.Book = "Relief"
		refusedFor(t, b, a, words+" has a line break or a control character")
	}
}

// TestOwed: what is owed is more than nothing in reports, and for who compares it with what others say.
func TestOwed(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	for _, a := range []books.BookAct{
		{Account: &books.NewAccount{Label: "Invoices", Class: "payable", Asset: "USD/2"}},
		{Post: &books.NewTransaction{Type: "payment", From: "Invoices", To: "Aid", Amount: "40"}},
		{Assert: &books.NewAssertion{Account: "Invoices", Date: "2999-12-31", Amount: "45"}},
	} {
		a.Book = "Relief"
		_, err := b.Act(t.Context(), a, nil)
		nodetest.Must(t, err)
	}
	q := books.BookQuestion{Book: "Relief"}
	balance, err := b.Balance(t.Context(), q, nil)
	nodetest.Must(t, err)
	for _, f := range balance.Balances {
		if f.Balance != "40.00" {
			t.Errorf("%s has %s", f.Account, f.Balance)
		}
	}
	s, err := b.Statement(t.Context(), books.StatementQuestion{BookQuestion: q, Of: "Invoices"}, nil)
	nodetest.Must(t, err)
	if s.Totals[0].Closing != "40.00" || s.Totals[0].In != "40.00" {
		t.Errorf("statement: %+v", s.Totals[0])
	}
	c, err := b.Check(t.Context(), q, nil)
	nodetest.Must(t, err)
	if a := c.Assertions[0]; a.Asserted != "45.00" || a.Off != "5.00" {
		t.Errorf("asserted %s, off by %s", a.Asserted, a.Off)
	}
}

// TestPool: what nobody has cannot be used or given back, also if nobody else could be meant.
func TestPool(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	_, err := books.DefineResource(t.Context(), b, books.NewResource{Title: "Lathe", Unit: "hours"}, nil)
	nodetest.Must(t, err)
	issue := books.NewTransaction{Type: "opening", From: books.ResourceIssued, To: books.ResourcePool, Amount: "10"}
	_, err = b.Act(t.Context(), books.BookAct{Book: "Lathe", Post: &issue}, nil)
	nodetest.Must(t, err)
	for _, from := range []string{"", "pool"} {
		refusedFor(t, b, books.BookAct{Book: "Lathe", Post: &books.NewTransaction{Type: "payment", From: from, To: books.ResourceUsed, Amount: "1", Holder: books.HolderGives}}, "no account")
	}
}

// TestSameAsset: what differs from an asset of the book by a slip of the pen would be another one for ever.
func TestSameAsset(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	_, err := b.Act(t.Context(), books.BookAct{Create: &books.NewBook{Title: "Above", Approver: "12D3KooWQsdGzXa6TUVtyWyoNzquRmyvXW9ACskEN4La8sK7fzbp", Above: []string{"500 eur/2"}}}, nil)
	nodetest.Must(t, err)
	refusedFor(t, b, books.BookAct{Book: "Above", Account: &books.NewAccount{Label: "Giro", Class: "holding", Asset: "EUR/2"}}, "has eur/2 already")
	for _, a := range []books.BookAct{
		{Account: &books.NewAccount{Label: "Till", Class: "holding", Asset: "usd/2"}}, {Account: &books.NewAccount{Label: "Till", Class: "holding", Asset: "USD/0"}},
		{Fund: &books.NewFund{Label: "Wells", Budget: []string{"100 Usd/2"}}}, {Pledge: &books.NewPromise{Amount: "5", Asset: "usd/2"}},
	} {
		a.Book = "Relief"
		refusedFor(t, b, a, "has USD/2 already")
	}
	for _, a := range []books.BookAct{ // what is there in both spellings goes on
		{Create: &books.NewBook{Title: "Both", Approver: "12D3KooWQsdGzXa6TUVtyWyoNzquRmyvXW9ACskEN4La8sK7fzbp", Above: []string{"500 eur/2", "500 EUR/2"}}},
		{Book: "Both", Account: &books.NewAccount{Label: "Giro", Class: "holding", Asset: "EUR/2"}},
	} {
		_, err := b.Act(t.Context(), a, nil)
		nodetest.Must(t, err)
	}
}

// TestAsListed: a category of a fund's terms is that also if it is written with other letters.
func TestAsListed(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	_, err := b.Act(t.Context(), books.BookAct{Book: "Relief", Fund: &books.NewFund{Label: "Zakat", Categories: []string{"poor"}}}, nil)
	nodetest.Must(t, err)
	_, err = b.Act(t.Context(), books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "donation", Fund: "Zakat", Amount: "5"}}, nil)
	nodetest.Must(t, err)
	done, err := b.Act(t.Context(), books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "payment", Fund: "Zakat", Amount: "5", Category: "Poor"}}, nil)
	nodetest.Must(t, err)
	if len(done.Warnings) > 0 {
		t.Errorf("warnings: %q", done.Warnings)
	}
	for _, n := range []books.NewTransaction{{Type: "correction", Target: done.Ref}, {Type: "payment", Fund: "Zakat", Amount: "5", Category: "office", Ref: "wrong"}, {Type: "correction", Target: "wrong"}} {
		_, err := b.Act(t.Context(), books.BookAct{Book: "Relief", Post: &n}, nil)
		nodetest.Must(t, err)
	}
	refusedFor(t, b, books.BookAct{Book: "Relief", Fund: &books.NewFund{Label: "Wells", Administration: "office", Cap: "8/1"}}, "more than the whole")
	c, err := b.Check(t.Context(), books.BookQuestion{Book: "Relief"}, nil)
	nodetest.Must(t, err)
	if len(c.Breaches) != 1 || !strings.HasSuffix(c.Breaches[0].Text, "corrected since") {
		t.Errorf("breaches: %+v", c.Breaches)
	}
}

// TestGiveBack: without an amount all that is left of a gift is given back; and who asks for more is told what is left.
func TestGiveBack(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	post := func(n books.NewTransaction) {
		t.Helper()
		_, err := b.Act(t.Context(), books.BookAct{Book: "Relief", Post: &n}, nil)
		nodetest.Must(t, err)
	}
	refund := func(of, amount string) books.BookAct {
		return books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "refund", Target: of, Amount: amount}}
	}
	post(books.NewTransaction{Type: "donation", Amount: "100", Ref: "17"})
	post(*refund("17", "40").Post)
	refusedFor(t, b, refund("17", "60.01"), "of 17 only 60.00 USD can be given back")
	post(*refund("17", "").Post)
	refusedFor(t, b, refund("17", ""), "all of 17 was given back")
	post(books.NewTransaction{Type: "donation", Amount: "1", Ref: "18"})
	post(books.NewTransaction{Type: "correction", Target: "18", Ref: "19"})
	refusedFor(t, b, refund("19", ""), "is a correction")
	for ref, want := range map[string]string{"17": "", "18": "it was corrected", "19": "it is a correction"} {
		trace, err := b.Trace(t.Context(), books.TraceQuestion{BookQuestion: books.BookQuestion{Book: "Relief"}, Ref: ref}, nil)
		nodetest.Must(t, err)
		if why, _, _ := strings.Cut(trace.Undone, ","); why != want {
			t.Errorf("the trace of %s is left out since %q", ref, trace.Undone)
		}
	}
	refusedFor(t, b, books.BookAct{Book: "Relief", Post: &books.NewTransaction{Proposal: "4f1d22", Amount: "7"}}, "amount")
}

// TestDefineResource: a resource whose definition was interrupted is made whole, and no other book becomes one.
func TestDefineResource(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	for _, a := range []books.BookAct{{Create: &books.NewBook{Title: "Lathe"}}, {Book: "Lathe", Fund: &books.NewFund{Label: "Use"}}} {
		_, err := b.Act(t.Context(), a, nil)
		nodetest.Must(t, err)
	}
	made, err := books.DefineResource(t.Context(), b, books.NewResource{Title: "Lathe", Unit: "hours"}, nil)
	nodetest.Must(t, err)
	if got := strings.Join(made.Made, " "); got != "Issued Pool Used" {
		t.Errorf("made %s", got)
	}
	if _, err := books.DefineResource(t.Context(), b, books.NewResource{Title: "Relief", Holders: []string{"North"}}, nil); err == nil {
		t.Error("a charity's book has become a resource")
	}
}

// TestProposeBack: what was given wrongly can be so much that taking it out needs an approval too, and who approves it
// sees how much that is.
func TestProposeBack(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	act := func(a books.BookAct) *books.BookActed {
		t.Helper()
		if a.Create == nil {
			a.Book = "Board"
		}
		done, err := b.Act(t.Context(), a, nil)
		nodetest.Must(t, err)
		return done
	}
	act(books.BookAct{Create: &books.NewBook{Title: "Board", Approver: "12D3KooWQsdGzXa6TUVtyWyoNzquRmyvXW9ACskEN4La8sK7fzbp", Above: []string{"500 USD/2", "500 EUR/2"}}})
	act(books.BookAct{Fund: &books.NewFund{Label: "General"}})
	for label, class := range map[string]string{"Dinar": "holding", "Dinar gifts": "income"} {
		act(books.BookAct{Account: &books.NewAccount{Label: label, Class: class, Asset: "KWD/3"}})
	}
	for label, class := range map[string]string{"Bank": "holding", "Gifts": "income", "Before": "equity"} {
		act(books.BookAct{Account: &books.NewAccount{Label: label, Class: class, Asset: "USD/2"}})
	}
	act(books.BookAct{Account: &books.NewAccount{Label: "Giro", Class: "holding", Asset: "EUR/2"}})
	act(books.BookAct{Account: &books.NewAccount{Label: "Vorher", Class: "equity", Asset: "EUR/2"}})
	act(books.BookAct{Post: &books.NewTransaction{Type: "donation", Amount: "5000 USD", Ref: "17"}})
	refusedFor(t, b, books.BookAct{Book: "Board", Post: &books.NewTransaction{Type: "donation", Amount: "1.250"}}, "several to choose from") // dinars, or a thousand dollars
	act(books.BookAct{Post: &books.NewTransaction{Type: "donation", Amount: "1.250 KWD"}})
	wrong := books.NewTransaction{Type: "correction", Target: "17"}
	_, err := b.Act(t.Context(), books.BookAct{Book: "Board", Post: &wrong}, nil)
	if err == nil || !slices.Contains(explain.Error(err).ToDo.On, "17") {
		t.Errorf("a correction of 5000: %v", err)
	}
	for want, n := range map[string]books.NewTransaction{
		"correction of 17: 5000.00 USD from Bank to Gifts, for General":                                      wrong,
		"refund of 17: 700.00 USD from Bank to Gifts, for General":                                           {Type: "refund", Target: "17", Amount: "700"},
		"exchange: 600.00 USD from Bank to Before, for General; 550.00 EUR from Vorher to Giro, for General": {Type: "exchange", Amount: "600 USD", Gets: "550 EUR"},
	} {
		if n.Type == "exchange" {
			n.From = "Bank"
		}
		if got := act(books.BookAct{Propose: &n}).What; got != want && !strings.HasPrefix(got, want+"; entry 17 was (") {
			t.Errorf("%s; want %s", got, want)
		}
	}
	act(books.BookAct{Pledge: &books.NewPromise{Amount: "5 EUR"}})
	refusedFor(t, b, books.BookAct{Book: "Board", Pledge: &books.NewPromise{Amount: "5"}}, "several assets")
	refusedFor(t, b, books.BookAct{Book: "Board", Propose: &books.NewTransaction{Type: "correction", Target: "17", Amount: "4950"}}, "reverses all of 17")
}
