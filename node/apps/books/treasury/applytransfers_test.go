package treasury_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/nodetest"
)

// busyDays holds the statements of a few days with many transfers, and the answers to their lines.
type busyDays struct {
	lines    map[string][]string // by account
	answers  map[string][]string // by the text of a line
	balances map[string]int64    // in dollars, by account
	roof     map[string]int64    // the restricted part of those balances, which no transfer needs
}

var busyAccounts = []string{"Bank", "Savings", "Reserve"}

// newBusyDays returns events that overdraw no account of [newSaver]. Each day's lines are listed in any order.
func newBusyDays(rng *rand.Rand) *busyDays {
	d := &busyDays{
		lines:    map[string][]string{},
		answers:  map[string][]string{},
		balances: map[string]int64{"Bank": 10000},
		roof:     map[string]int64{"Bank": 5000},
	}
	add := func(account string, day int, dollars int64, answer ...string) {
		text := "REF" + strings.Repeat(string(rune('A'+len(d.answers))), 3)
		d.lines[account] = append(d.lines[account], fmt.Sprintf("2025-04-%02d,,%s,%d.00\n", day, text, dollars))
		d.answers[text] = answer
		d.balances[account] += dollars
	}

	for event := range 10 {
		day := 10 + event/5
		order := rng.Perm(len(busyAccounts))
		from, to := busyAccounts[order[0]], busyAccounts[order[1]]
		dollars := 100*(10+rng.Int64N(40)) + int64(event) + 1 // No two amounts are equal.

		switch {
		case d.balances[from]-d.roof[from] >= dollars && rng.IntN(5) > 0:
			add(from, day, -dollars, "what=transfer", "account="+to, "fund=")
			add(to, day, dollars, "what=transfer", "account="+from, "fund=")
		case rng.IntN(2) == 0:
			add(from, day, dollars, "what=gift", "fund=General")
		default:
			add(from, day, dollars, "what=gift", "fund=Roof")
			d.roof[from] += dollars
		}
	}

	for _, account := range busyAccounts {
		lines := d.lines[account]
		for range 3 * len(lines) {
			i, j := rng.IntN(len(lines)), rng.IntN(len(lines))
			if lines[i][:len("2025-04-10")] == lines[j][:len("2025-04-10")] {
				lines[i], lines[j] = lines[j], lines[i]
			}
		}
	}
	return d
}

func (d *busyDays) statement(account string) string {
	return statementHeadings + strings.Join(d.lines[account], "")
}

func (d *busyDays) answer(p *planTable) *planTable {
	for text, changes := range d.answers {
		p.edit(text, changes...)
	}
	return p
}

// filePlan does what "book import --review --dry-run --output --no-guesses" does.
func (y *importer) filePlan(account, statement string) *planTable {
	y.t.Helper()
	tried := y.file(treasury.Importing{Account: account, Review: true, DryRun: true}, bank.Mapping{}, statement)
	treasury.DropGuesses(tried.Lines)

	var written strings.Builder
	nodetest.Must(y.t, tried.Plan(&written))
	return parsePlan(y.t, written.String())
}

func (y *importer) bookFilePlan(account, statement string, p *planTable) (warnings []string) {
	y.t.Helper()
	return y.file(treasury.Importing{Account: account, Review: true, Answers: p.answers(y.t)}, bank.Mapping{}, statement).Warnings
}

func TestAnsweredTransfersNeitherWaitNorMoveRestrictedMoneySilently(t *testing.T) {
	t.Parallel()
	ways := map[string]func(*importer, *busyDays) (warnings []string){
		"inbox": func(y *importer, d *busyDays) []string {
			for _, account := range busyAccounts {
				if d.lines[account] != nil {
					y.review(account, d.statement(account))
				}
			}
			return y.decide(treasury.Decisions{Plan: d.answer(y.planWithoutGuesses()).answers(y.t)}).Warnings
		},
		"files": func(y *importer, d *busyDays) (warnings []string) {
			for _, account := range busyAccounts {
				if statement := d.statement(account); d.lines[account] != nil {
					warnings = append(warnings, y.bookFilePlan(account, statement, d.answer(y.filePlan(account, statement)))...)
				}
			}
			return warnings
		},
	}

	for seed := range uint64(12) {
		for name, book := range ways {
			t.Run(fmt.Sprint(name, seed), func(t *testing.T) {
				t.Parallel()
				y := newSaver(t)
				y.act(books.BookAct{Account: &books.NewAccount{Label: "Reserve", Class: "holding", Asset: "USD/2"}})
				d := newBusyDays(rand.New(rand.NewPCG(seed, 0)))

				warnings := strings.Join(book(y, d), "\n")
				y.expectInbox("")
				y.expectTotals(d.balances)

				isWarned := strings.Contains(warnings, "takes money of Roof")
				for _, account := range busyAccounts {
					if cents := y.totals()[account+" Roof"]; cents != 100*d.roof[account] && !isWarned {
						t.Errorf("%s has %d cents of Roof, want %d dollars; warnings: %q", account, cents, d.roof[account], warnings)
					}
				}
			})
		}
	}
}

func TestTransferFromAnAccountWithoutItsOpeningBalance(t *testing.T) {
	t.Parallel()
	y := newSaver(t)
	y.review("Savings", statementHeadings+"2025-04-03,Tom Hale,thanks,20.00\n2025-04-10,,TO BANK,-900.00\n")
	plan := y.planWithoutGuesses().edit("Tom", "what=gift").edit("TO BANK", "what=transfer", "account=Bank")

	done := y.decide(treasury.Decisions{Plan: plan.answers(t)})
	y.expectTotals(map[string]int64{"Bank General": 5900})
	if warnings := strings.Join(done.Warnings, "\n"); !strings.Contains(warnings, "less than this in Savings") {
		t.Errorf("the warnings are %q", warnings)
	}
}

func TestFilePlanBooksATransferThatIsListedBeforeItsMoney(t *testing.T) {
	t.Parallel()
	y := newSaver(t)
	text := statementHeadings + "2025-04-10,,TO SAVINGS,-12000.00\n2025-04-10,Lottery,grant,10000.00\n"
	plan := y.filePlan("Bank", text).edit("Lottery", "what=gift").edit("SAVINGS", "what=transfer", "account=Savings")

	y.bookFilePlan("Bank", text, plan)
	y.expectTotals(map[string]int64{"Savings General": 12000})
	y.expectFindings("")
}

func TestReturnTransferOfTheSameDayLeavesRestrictedMoney(t *testing.T) {
	t.Parallel()
	y := newSaver(t)
	y.openFund("Savings", "Roof", "2024-12-31", "900")
	text := statementHeadings + "2025-04-10,,TO SAVINGS,-500.00\n2025-04-10,,FROM SAVINGS,47.00\n"

	y.bookFilePlan("Bank", text, y.filePlan("Bank", text).edit("SAVINGS", "what=transfer", "account=Savings", "fund="))
	y.expectTotals(map[string]int64{"Savings General": 453, "Savings Roof": 900})
}

func TestTransferThatEmptiesAnAccountLeavesALaterGift(t *testing.T) {
	t.Parallel()
	y := newSaver(t)
	text := statementHeadings + "2025-04-10,,TO SAVINGS,-10000.00\n2025-04-10,Lottery,grant,20000.00\n"
	plan := y.filePlan("Bank", text).edit("Lottery", "what=gift").edit("SAVINGS", "what=transfer", "account=Savings", "fund=")

	y.bookFilePlan("Bank", text, plan)
	y.expectTotals(map[string]int64{"Savings General": 5000, "Savings Roof": 5000})
}

func TestEmptyFundTakesRestrictedMoneyOnlyWithAWarning(t *testing.T) {
	t.Parallel()
	y := newSaver(t)
	y.review("Bank", statementHeadings+"2025-04-10,,TO SAVINGS,-8000.00\n")
	plan := y.planWithoutGuesses().edit("SAVINGS", "what=transfer", "account=Savings", "fund=")

	done := y.decide(treasury.Decisions{Plan: plan.answers(t)})
	if warnings := strings.Join(done.Warnings, "\n"); !strings.Contains(warnings, "takes money of Roof") {
		t.Errorf("the warnings are %q", warnings)
	}
}

func TestBothEndsAgreeWithTwoUnrestrictedFunds(t *testing.T) {
	t.Parallel()
	y := newSaver(t)
	y.act(books.BookAct{Fund: &books.NewFund{Label: "Reserve"}})
	y.review("Bank", statementHeadings+"2025-04-09,Tom Hale,thanks,200.00\n2025-04-10,,TO SAVINGS,-5100.00\n")
	y.review("Savings", statementHeadings+"2025-04-10,,FROM BANK,5100.00\n")

	nodetest.Must(t, y.bookPlan(y.planWithoutGuesses().edit("Tom", "what=gift", "fund=General")))
	y.expectTotals(map[string]int64{"Savings General": 5100})
}

func TestPlanWithGuessesSplitsAPayoutThatIsListedBeforeItsGifts(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.review("Stripe", statementHeadings+"2025-04-10,,TO BANK,-160.00\n2025-04-10,Sara Lind,slates,100.00\n2025-04-10,Tom Hale,thanks,60.00\n")
	y.review("Bank", statementHeadings+"2025-04-10,,FROM STRIPE,160.00\n")

	nodetest.Must(t, y.bookPlan(y.planWithGuesses().edit("Sara", "fund=Roof")))
	y.expectTotals(map[string]int64{"Stripe General": 0, "Stripe Roof": 0, "Bank Roof": 100})
}

// planWithGuesses does what "book inbox --output" does.
func (y *importer) planWithGuesses() *planTable {
	y.t.Helper()
	inbox := y.inbox()
	for _, g := range inbox.Groups {
		treasury.FillGuesses(g.Lines)
	}

	var written strings.Builder
	nodetest.Must(y.t, inbox.Plan(&written))
	return parsePlan(y.t, written.String())
}

// Such a row's fund was chosen without the lines that wait in the paying account.
func TestPlanWithGuessesWarnsOfATransferThatOnlyItsReceiverLists(t *testing.T) {
	t.Parallel()
	for want, c := range map[string]struct{ fund, waiting string }{
		"takes money of Roof": {"Roof", "2025-04-01,Tom Hale,thanks,400.00\n"},
		"may have spent":      {"General", "2025-04-01,Landlord,rent,-850.00\n"},
	} {
		y := newSaver(t)
		y.openFund("Savings", c.fund, "2024-12-31", "900")
		y.review("Savings", statementHeadings+c.waiting)
		y.review("Bank", statementHeadings+"2025-04-02,,Transfer from Savings,300.00\n")

		done := y.decide(treasury.Decisions{Plan: y.planWithGuesses().answers(t)})
		if warnings := strings.Join(done.Warnings, "\n"); !strings.Contains(warnings, want) {
			t.Errorf("the warnings are %q, want %q", warnings, want)
		}
	}
}

func TestFilePlanWithGuessesWarnsOfRestrictedMoney(t *testing.T) {
	t.Parallel()
	expectWarning := func(y *importer, statement string, edit ...string) {
		y.t.Helper()
		answers := y.planOf(treasury.Importing{}, statement, treasury.FillGuesses, edit...)
		done := y.importWithPlan(treasury.Importing{Answers: answers}, statement)
		if warnings := strings.Join(done.Warnings, "\n"); !strings.Contains(warnings, "takes money of Roof") {
			y.t.Errorf("the warnings are %q", warnings)
		}
	}

	t.Run("an edited gift splits the transfer", func(t *testing.T) {
		statement := statementHeadings + "2025-04-09,Lottery,grant,9000.00\n2025-04-10,,Transfer to Savings,-8000.00\n"
		expectWarning(newSaver(t), statement, "Lottery,Gifts,,", "Lottery,Gifts,Roof,")
	})

	t.Run("the transfer only seems to empty the statement's account", func(t *testing.T) {
		y := newSaver(t)
		y.review("Bank", statementHeadings+"2025-04-01,Tom Hale,thanks,9000.00\n")
		expectWarning(y, statementHeadings+"2025-04-02,,Transfer to Savings,-10000.00\n")
	})

	t.Run("the transfer only seems to empty another account", func(t *testing.T) {
		y := newSaver(t)
		y.openFund("Savings", "Roof", "2024-12-31", "300")
		y.review("Savings", statementHeadings+"2025-04-01,Tom Hale,thanks,400.00\n")
		expectWarning(y, statementHeadings+"2025-04-02,,Transfer from Savings,300.00\n")
	})
}
