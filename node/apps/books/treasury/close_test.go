package treasury_test

import (
	"errors"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/problem"
)

// reasonOf returns the reason of a refusal, or "" for no error.
func reasonOf(t *testing.T, err error) string {
	t.Helper()
	refused, ok := errors.AsType[*problem.RefusedError](err)
	if ok {
		return refused.Reason
	}
	if err != nil {
		t.Fatal(err)
	}
	return ""
}

// expectClose closes a period with a request of its own, or else checks that a batch is refused too.
func (y *importer) expectClose(day, wantReason string) {
	y.t.Helper()
	acts := []books.BookAct{{Book: "Relief", Close: day}}
	if wantReason != "" {
		acts = append(acts, books.BookAct{Book: "Relief", Batch: []books.BookAct{{Close: day}}})
	}
	for _, a := range acts {
		if _, err := y.checker().Act(y.t.Context(), a, nil); reasonOf(y.t, err) != wantReason {
			y.t.Fatalf("closing %s: got %v, want the reason %q", day, err, wantReason)
		}
	}
}

func TestFutureDayIsNotClosed(t *testing.T) {
	t.Parallel()
	newCharity(t).expectClose("2099-11-30", "usage")
}

func TestCloseWaitsForThePeriodsLines(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.importOnly("Bank", statementHeadings+"2025-03-01,Ann,thanks,5\n")
	y.expectClose("2025-02-28", "")
	y.expectClose("2025-03-01", "wrong-lines")

	y.bookAsGift("Ann")
	y.expectClose("2025-03-01", "")
}

func TestCloseWaitsForUnreadableRows(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.importAnswered("Bank", statementHeadings+"2025-03-01,Ann,thanks,5\n2025-03-02,Ben,thanks,five\n2025-03-03,Cal,thanks,6\n")
	y.expectClose("2025-03-31", "unreadable-lines")

	y.decide(treasury.Decisions{Accept: []string{y.inbox().Unread[0].ID}})
	y.expectClose("2025-03-31", "")
}

func TestCloseRefusesADifferenceInThePeriod(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	y.openFund("Bank", "General", "2024-12-31", "100")
	y.act(assertion("Bank", "2025-02-28", "70"))
	y.expectClose("2025-01-31", "") // The missing entry may be February's.
	y.expectClose("2025-02-28", "differs")

	y.enter("rent", "2025-02-10", "-30", "General")
	y.expectClose("2025-02-28", "")
}

func TestCloseWaitsForAMissingStatement(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	const headings = "date,payee,amount,balance\n"
	y.importAnswered("Bank", headings+"2025-01-05,Ann,60.00,60.00\n2025-01-28,Ben,-10.00,50.00\n")
	y.importAnswered("Bank", headings+"2025-03-05,Ann,50.00,140.00\n2025-03-28,Ben,-10.00,130.00\n")
	y.expectClose("2025-03-31", "differs")
	y.expectClose("2025-01-31", "differs")

	y.act(assertion("Bank", "2025-01-31", "50"))
	y.expectClose("2025-01-31", "")
	y.expectClose("2025-02-28", "differs")

	y.importAnswered("Bank", headings+"2025-02-05,Ann,50.00,100.00\n2025-02-28,Ben,-10.00,90.00\n")
	y.expectClose("2025-03-31", "")
}
