package treasury_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// importer imports statements into the account Cash of a test book.
type importer struct {
	*treasury.Treasury
	t       *testing.T
	deriver vault.Deriver
	writer  records.Writer
}

var relief = books.BookQuestion{Book: "Relief"}

const statementHeadings = "date,payee,description,amount\n"

func newImporter(t *testing.T, acts ...books.BookAct) *importer {
	t.Helper()
	d, err := vault.NewDeriver([]byte("the seed of a key"))
	nodetest.Must(t, err)
	n := nodetest.NewNode(t)
	y := &importer{treasurytest.On(t, n), t, d, n.Writer}
	for _, a := range acts {
		y.act(a)
	}
	return y
}

func (y *importer) act(a books.BookAct) {
	y.t.Helper()
	a.Book = "Relief"
	_, err := y.Books.Act(y.t.Context(), a, nil)
	nodetest.Must(y.t, err)
}

func (y *importer) try(in treasury.Importing, m bank.Mapping, lines string) (*treasury.ImportedStatement, error) {
	in.BookQuestion, in.Account, in.Fund = relief, "Cash", "General"
	return y.Import(y.t.Context(), in, strings.NewReader(statementHeadings+lines), m, &y.deriver, nil)
}

// expect imports lines and checks the state, type and fund of each.
func (y *importer) expect(in treasury.Importing, lines, want string) *treasury.ImportedStatement {
	y.t.Helper()
	out, err := y.try(in, bank.Mapping{}, lines)
	if out == nil {
		y.t.Fatal(err)
	}
	var got []string
	for _, l := range out.Lines {
		got = append(got, strings.TrimSpace(fmt.Sprint(l.State, " ", l.Answer.What, " ", l.Answer.Fund)))
	}
	if got := strings.Join(got, "; "); got != want {
		y.t.Errorf("%q: got %s, want %s", lines, got, want)
	}
	return out
}

// answer books one line as a gift to a fund.
func (y *importer) answer(line, fund string) {
	y.t.Helper()
	out, err := y.try(dryRun, bank.Mapping{}, line)
	if out == nil {
		y.t.Fatal(err)
	}
	l := &out.Lines[0]
	a := model.Answer{What: model.AsGift, Who: l.Answer.Who, Account: "Gifts", Fund: fund}.Since(l.Mark)
	y.expect(treasury.Importing{Answers: map[string]model.Answer{l.BankRef: a}}, line, "booked gift "+fund)
}

var dryRun = treasury.Importing{DryRun: true}

func TestLineNamesFund(t *testing.T) {
	t.Parallel()
	y := newImporter(t, books.BookAct{Fund: &books.NewFund{Label: "Zakat", Restricted: true}},
		books.BookAct{Fund: &books.NewFund{Label: "Roof appeal", Restricted: true}},
		books.BookAct{Pledge: &books.NewPromise{Amount: "77", Asset: "USD/2", Fund: "General"}})
	for line, want := range map[string]string{
		"Oden,ZAKAT,4":             "booked gift Zakat",
		"Oden,for the roof,4":      "booked gift Roof appeal",
		"Oden,zakat,77":            "booked gift Zakat", // not the pledge of that amount
		"Oden,thanks,4":            "booked gift General",
		"Oden,ZAKAT2026,4":         "wrong gift",
		"Oden,sadaqah not zakat,4": "wrong gift",
		"Oden,zakat and roof,4":    "wrong gift",
		"Zakat Trust,grant,4":      "wrong gift",
		"Tiler,roof,-4":            "wrong payment",
	} {
		y.expect(dryRun, "2026-11-02,"+line+"\n", want)
	}

	// A plan that is booked unedited does not answer the question.
	const unclear = "2026-11-02,Oden,ZAKAT2026,4\n"
	var plan bytes.Buffer
	nodetest.Must(t, y.expect(dryRun, unclear, "wrong gift").Plan(&plan))
	answers, err := treasury.ReadPlan(sheet.File{Reader: &plan})
	nodetest.Must(t, err)
	y.expect(treasury.Importing{Answers: answers}, unclear, "wrong gift")

	// A fund chosen because of the text is not remembered for the donor.
	y.answer(unclear, "Zakat")
	y.expect(dryRun, "2026-11-20,Oden,thanks,5\n", "booked gift General")

	// The text outranks the donor's last fund.
	y.answer("2026-11-03,Mira,thanks,6\n", "Roof appeal")
	y.expect(dryRun, "2026-11-20,Mira,again,7\n2026-11-21,Mira,zakat,8\n2026-11-22,Mira,general,9\n", "booked gift Roof appeal; booked gift Zakat; booked gift General")

	// A name that resembles a fund is asked about once.
	y.answer("2026-11-04,Ann Roof,thanks,10\n", "General")
	y.expect(dryRun, "2026-11-20,Ann Roof,thanks,11\n2026-11-21,Ann Roof,zakat,12\n", "booked gift General; wrong gift")
}

func TestEqualGiftsOfDifferentDonors(t *testing.T) {
	t.Parallel()
	y := newImporter(t)
	gift := books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "donation", Amount: "25", Date: "2026-11-01"}}
	_, err := y.Act(t.Context(), gift, treasury.Private{Donor: &vault.Person{Name: "Mira Tolvan"}}, nil)
	nodetest.Must(t, err)
	for line, want := range map[string]string{
		"Lio Berrin,gift":          "booked gift General",
		"TOLVAN M,gift":            "alike skip",
		"Payments Ltd,Mira Tolvan": "alike skip",
		"Ben Tolvan,gift":          "wrong gift General",
		",from Lio Berrin":         "wrong gift General",
	} {
		y.expect(dryRun, "2026-11-02,"+line+",25\n", want)
	}
	y.expect(treasury.Importing{}, "2026-11-01,Lio Berrin,gift,25\n2026-11-03,Mira Tolvan,gift,25\n", "booked gift General; alike skip")
}

func TestInterestIsNoGift(t *testing.T) {
	t.Parallel()
	y := newImporter(t, books.BookAct{Fund: &books.NewFund{Label: "Wells"}})
	const lines = "2026-11-30,Town Bank,Gross interest,0.40\n2026-11-30,Town Bank,Zinsgutschrift,0.50\n"
	y.expect(dryRun, lines, "wrong income General; wrong income General")
	y.answer("2026-11-01,Town Bank,sponsoring,100\n", "Wells")
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Interest", Class: "income", Asset: "USD/2", Income: "interest"}})
	y.expect(dryRun, lines, "booked income General; booked income General")
}

func TestPlanListsUnreadableLines(t *testing.T) {
	t.Parallel()
	y := newImporter(t)
	out := y.expect(dryRun, "2026-11-02,Ann,gift,5\n2026-11-31,Ben,gift,6\n", "wrong; booked gift General")
	var plan bytes.Buffer
	nodetest.Must(t, out.Plan(&plan))
	if bad := out.Unreadable(); len(bad) != 1 || !strings.Contains(plan.String(), bad[0].Why) {
		t.Errorf("unreadable lines %+v, plan:\n%s", bad, &plan)
	}
	if answers, err := treasury.ReadPlan(sheet.File{Reader: &plan}); err != nil || len(answers) != 1 {
		t.Errorf("%d answers, %v; want 1", len(answers), err)
	}
}
