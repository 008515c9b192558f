package treasury_test

import (
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/needtest"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/nodetest"
)

const balanceHeadings = "date,description,amount,balance\n"

func assertion(account, date, amount string) books.BookAct {
	return books.BookAct{Assert: &books.NewAssertion{Account: account, Date: date, Amount: amount}}
}

// enter books a gift to Bank by hand, or a payment if the amount has a minus.
func (y *importer) enter(ref, date, amount, fund string) {
	y.t.Helper()
	post := &books.NewTransaction{Type: "donation", Ref: ref, Date: date, Amount: amount, Fund: fund, To: "Bank"}
	if size, out := strings.CutPrefix(amount, "-"); out {
		post = &books.NewTransaction{Type: "payment", Ref: ref, Date: date, Amount: size, Fund: fund, From: "Bank"}
	}
	y.act(books.BookAct{Post: post})
}

func (y *importer) account(label string) books.BookAccount {
	b, err := y.Books.Balance(y.t.Context(), relief, nil)
	nodetest.Must(y.t, err)
	return b.Accounts[slices.IndexFunc(b.Accounts, func(a books.BookAccount) bool { return a.Label == label })]
}

func (y *importer) check() *books.BookCheck {
	c, err := y.Books.Check(y.t.Context(), relief, nil)
	nodetest.Must(y.t, err)
	return c
}

func (y *importer) findings() string {
	var texts []string
	for _, finding := range y.check().Findings() {
		if finding[0] != "overdue" { // that depends on today's date
			texts = append(texts, finding[1])
		}
	}
	return strings.Join(texts, "\n")
}

// expectFindings matches all findings, one on each line, against a pattern.
func (y *importer) expectFindings(pattern string) {
	y.t.Helper()
	if got := y.findings(); !regexp.MustCompile("^" + pattern + "$").MatchString(got) {
		y.t.Errorf("the findings are %q, want %q", got, pattern)
	}
}

func (y *importer) journal() string {
	var text strings.Builder
	q := books.ExportQuestion{BookQuestion: relief, As: books.AsCleared}
	nodetest.Must(y.t, y.Books.Export(y.t.Context(), q, nil, func(part string) error {
		_, err := text.WriteString(part)
		return err
	}))
	return text.String()
}

func hledgerBalance(t *testing.T, journal, account string, options ...string) int64 {
	t.Helper()
	needtest.Program(t, "hledger")
	cmd := exec.CommandContext(t.Context(), "hledger", append([]string{"-f-", "balance", ":" + account + ":", "-Ocsv"}, options...)...)
	cmd.Stdin = strings.NewReader(journal)
	out, err := cmd.CombinedOutput()
	total := regexp.MustCompile(`(?i)"total:?","([-0-9.]+)`).FindSubmatch(out)
	if err != nil || total == nil {
		t.Fatalf("hledger: %v: %s", err, out)
	}
	units, err := books.ParseBalance(dollars, string(total[1]))
	nodetest.Must(t, err)
	return units
}

func TestLateChequeReconciles(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.importAnswered("Bank", balanceHeadings+"2025-03-01,Ann,90.00,90.00\n2025-03-31,Ben,10.00,100.00\n")
	y.enter("Q", "2025-03-20", "-35.50", "General")

	in := treasury.Reconciling{BookQuestion: relief, Account: y.account("Bank").ID}
	c, err := y.Treasury.Compare(t.Context(), in)
	nodetest.Must(t, err)
	if c.Date != 20250331 || c.Closing != 10000 || c.Uncleared != -3550 || c.Difference() != 0 {
		t.Fatalf("proposed %+v", c)
	}
	if y.Treasury.Reconcile(t.Context(), in) == nil {
		t.Error("a comparison that nobody saw was recorded")
	}
	in.Digest = c.Digest
	nodetest.Must(t, y.Treasury.Reconcile(t.Context(), in))
	y.expectFindings(`entry Q .* has still not cleared \(2025-03-20, 35.50 USD, payment\)`)
	t.Run("hledger", func(t *testing.T) {
		if got := hledgerBalance(t, y.journal(), "Bank", "--cleared"); got != 10000 {
			t.Errorf("cleared: %d", got)
		}
	})

	// The line does not say that it is a cheque.
	const april = balanceHeadings + "2025-04-20,000104,-35.50,64.50\n"
	y.importOnly("Bank", april)
	y.answer("000104", model.Answer{Settles: "Q"})
	y.act(books.BookAct{Correct: &books.NewCorrection{Ref: "Q", Category: new("Printing")}})
	y.expectFindings("")
	if a := y.check().Assertions[0]; a.Off != "35.50" || a.Uncleared == nil || (*a.Uncleared)[0].Ref != "Q/2" {
		t.Errorf("March: %+v", a)
	}

	y.undo("Bank", april)
	y.expectFindings(`entry Q/2 .* has still not cleared \(2025-03-20, 35.50 USD, Printing\)`)
}

func TestReconciliationNoticesChanges(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.enter("G", "2025-03-01", "100", "General")
	y.act(assertion("Bank", "2025-03-31", "100"))
	y.act(books.BookAct{Correct: &books.NewCorrection{Ref: "G", Date: "2025-03-02"}})
	y.enter("later", "2025-04-01", "5", "General")
	y.expectFindings("")

	y.enter("P", "2025-03-10", "-20", "General")
	y.expectFindings(`.*now off by 20.00.*entry P \(2025-03-10, 20.00 USD, payment\)`)
	y.enter("H", "2025-03-10", "20", "General")
	y.expectFindings(`.*cancel out; see entries P, H \(.*payment; .*donation\)`)
	y.act(assertion("Bank", "2025-03-31", "100"))
	y.expectFindings("")

	y.act(books.BookAct{Clear: &books.NewClearing{Account: "Bank", Of: "H", Date: "2025-04-02"}})
	y.expectFindings(`.*now off by 20.00.*entry H \(2025-03-10, 20.00 USD, donation\)`)
}

func TestBackdatingHidesNoShortfall(t *testing.T) {
	t.Parallel()
	move := func(amount string) func(*importer) {
		return func(y *importer) {
			y.act(books.BookAct{Account: &books.NewAccount{Label: "Capital", Class: "equity", Asset: "USD/2"}})
			y.act(books.BookAct{Post: &books.NewTransaction{
				Type: "fund-change", Ref: "X", Date: "2025-03-05", Amount: amount, From: "Bank", Fund: "General", ToFund: "Zakat",
			}})
		}
	}
	correct := func(c books.NewCorrection) func(*importer) {
		return func(y *importer) { y.act(books.BookAct{Correct: &c}) }
	}
	const covered = ".*Zakat was overspent by 30.00 USD on 2025-03-10.*covered afterwards by entry "
	for name, c := range map[string]struct {
		cover func(*importer)
		want  string
	}{
		"fund change":       {move("30"), covered + "X,.*"},
		"partial":           {move("29"), ".*is overspent by up to 1.00.*\n" + covered + "X,.*"},
		"payment corrected": {correct(books.NewCorrection{Ref: "P", Fund: "General"}), covered + "P/corrected,.*"},
		"gift corrected":    {correct(books.NewCorrection{Ref: "H", Fund: "Zakat"}), covered + "H/2,.*"},
		"gift entered again": {func(y *importer) {
			correct(books.NewCorrection{Ref: "H", Cancel: true})(y)
			y.enter("X", "2025-03-02", "40", "Zakat")
		}, covered + "X,.*"},
		"gift cleared late": {func(y *importer) {
			y.enter("X", "2025-03-05", "30", "Zakat")
			y.act(books.BookAct{Clear: &books.NewClearing{Account: "Bank", Of: "X", Date: "2025-03-20"}})
		}, covered + "X,.*"},
		"gift in time": {func(y *importer) {
			y.enter("X", "2025-03-05", "30", "Zakat")
			y.expectFindings(covered + "X,.*") // until it is reconciled
		}, ""},
		"later gift": {func(y *importer) { y.enter("X", "2025-03-15", "30", "Zakat") }, ".*from 2025-03-10 to 2025-03-14"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newCharity(t)
			y.enter("G", "2025-03-01", "100", "General")
			y.enter("H", "2025-03-02", "40", "General")
			y.enter("P", "2025-03-10", "-30", "Zakat")
			c.cover(y)
			y.act(assertion("Bank", "2025-03-31", y.account("Bank").Balance))
			y.expectFindings(c.want)
			if len(y.check().Shortfalls) == 0 {
				t.Error("the shortfall has disappeared")
			}
		})
	}
}

func TestBorrowingRestrictedMoney(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.enter("Z", "2025-03-01", "100", "Zakat")
	y.enter("S", "2025-03-02", "-40", "Zakat")
	y.act(books.BookAct{Correct: &books.NewCorrection{Ref: "Z", Purpose: new("Ramadan")}})
	y.expectFindings("")

	y.enter("P", "2025-03-03", "-70", "General")
	y.expectFindings("restricted money was borrowed.* 60.00 USD.*\nBank is overdrawn by up to 10.00 USD.*")
	y.enter("G", "2025-03-01", "70", "General")
	y.expectFindings("restricted money was borrowed.*covered afterwards by entry G,.*")
}
