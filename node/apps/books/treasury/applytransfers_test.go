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
	balances map[string]int64    // the changes in dollars, by account
}

var busyAccounts = []string{"Bank", "Savings", "Reserve"}

// newBusyDays returns events that overdraw no account of [newSaver]. Each day's lines are listed in any order.
func newBusyDays(rng *rand.Rand) *busyDays {
	d := &busyDays{lines: map[string][]string{}, answers: map[string][]string{}, balances: map[string]int64{"Bank": 10000}}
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
		dollars := 100*(30+rng.Int64N(60)) + int64(event) + 1 // No two amounts are equal.

		switch {
		case d.balances[from] < dollars, rng.IntN(4) == 0:
			add(from, day, dollars, "what=gift", "fund="+[]string{"General", "Roof"}[rng.IntN(2)])
		default:
			add(from, day, -dollars, "what=transfer", "account="+to)
			add(to, day, dollars, "what=transfer", "account="+from)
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

func (y *importer) bookFilePlan(account, statement string, p *planTable) {
	y.t.Helper()
	y.file(treasury.Importing{Account: account, Review: true, Answers: p.answers(y.t)}, bank.Mapping{}, statement)
}

func TestAnsweredTransfersNeverWait(t *testing.T) {
	t.Parallel()
	ways := map[string]func(*importer, *busyDays){
		"inbox": func(y *importer, d *busyDays) {
			for _, account := range busyAccounts {
				if d.lines[account] != nil {
					y.review(account, d.statement(account))
				}
			}
			nodetest.Must(y.t, y.bookPlan(d.answer(y.planWithoutGuesses())))
		},
		"files": func(y *importer, d *busyDays) {
			for _, account := range busyAccounts {
				if statement := d.statement(account); d.lines[account] != nil {
					y.bookFilePlan(account, statement, d.answer(y.filePlan(account, statement)))
				}
			}
		},
	}

	for seed := range uint64(12) {
		for name, book := range ways {
			t.Run(fmt.Sprint(name, seed), func(t *testing.T) {
				t.Parallel()
				y := newSaver(t)
				y.act(books.BookAct{Account: &books.NewAccount{Label: "Reserve", Class: "holding", Asset: "USD/2"}})
				d := newBusyDays(rand.New(rand.NewPCG(seed, 0)))

				book(y, d)
				y.expectInbox("")
				y.expectTotals(d.balances)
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
