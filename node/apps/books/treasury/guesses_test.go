package treasury_test

import (
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/nodetest"
)

// onlyGuess returns the inbox's only guess.
func (y *importer) onlyGuess() treasury.Guess {
	y.t.Helper()
	guesses := y.inbox().Guesses
	if len(guesses) != 1 {
		y.t.Fatalf("the guesses are %+v, want one", guesses)
	}
	return guesses[0]
}

func (y *importer) expectNoGuess() {
	y.t.Helper()
	if guesses, locked := y.inbox().Guesses, y.lockedWarnings(); len(guesses) > 0 || strings.Contains(locked, "guess") {
		y.t.Errorf("the guesses are %+v, and the warnings %q", guesses, locked)
	}
}

func TestGuessLastsUntilItIsChecked(t *testing.T) {
	t.Parallel()
	const topUp = statementHeadings + "2025-04-01,,Top-up,500.00\n"
	endings := map[string]func(*importer, treasury.Guess){
		"confirmed": func(y *importer, g treasury.Guess) { y.decide(treasury.Decisions{Accept: []string{g.ID}}) },
		"amended": func(y *importer, g treasury.Guess) {
			y.act(books.BookAct{Correct: &books.NewCorrection{Ref: g.Entries[0].Ref, Fund: "Roof"}})
		},
		"cancelled": func(y *importer, g treasury.Guess) { y.cancel(g.Entries[0].Ref) },
		"undone":    func(y *importer, _ treasury.Guess) { y.undo("Bank", topUp) },
	}
	for name, end := range endings {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newDebtor(t)
			in := treasury.Importing{Account: "Bank", ForPlan: true}
			in.Answers = y.planOf(in, topUp, treasury.FillGuesses)
			y.importWithPlan(in, topUp)

			g := y.onlyGuess()
			y.expectInbox("")
			if locked := y.lockedWarnings(); !strings.Contains(locked, g.Entries[0].Ref) {
				t.Errorf("with a locked vault, the warnings are %q", locked)
			}

			end(y, g)
			y.expectNoGuess()
		})
	}
}

func TestRejectedGuessReturnsItsLine(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.withPayee("Ben Stone", books.NewTransaction{Type: "payment", From: "Bank", Date: "2025-04-01", Amount: "45"})
	y.review("Bank", statementHeadings+"2025-04-02,Stone Quarry,gravel,-45.00\n")
	y.decide(treasury.Decisions{Accept: []string{y.inbox().Groups[0].ID}})
	y.expectInbox("")

	g := y.onlyGuess()
	y.decide(treasury.Decisions{Reject: []string{g.ID}})
	y.expectNoGuess()

	nodetest.Must(t, y.bookPlan(y.planWithoutGuesses().edit("Quarry", "what=payment")))
	y.expectTotals(map[string]int64{"Bank": 4910})
}

func TestNamesakeIsAGuess(t *testing.T) {
	t.Parallel()
	for creditor, payee := range map[string]string{"Ann Lee": "MARY ANN LEE", "Mrs B Jones": "MR B JONES"} {
		y := newDebtor(t)
		y.withPayee(creditor, books.NewTransaction{Debt: books.DebtBill, Ref: "B9", Date: "2025-03-01", Amount: "61"})
		y.review("Bank", statementHeadings+"2025-04-02,"+payee+",thanks,-61.00\n")
		if g := y.onlyGuess(); !strings.Contains(g.Why, "name differs") {
			t.Errorf("the guess about %s is %+v", payee, g)
		}
	}
}
