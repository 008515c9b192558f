package treasury_test

import (
	"strings"
	"testing"

	"pyvnode/node/books"
	"pyvnode/node/books/treasury"
	"pyvnode/node/nodetest"
	"pyvnode/node/vault"
)

// storeLinesAs030 rewrites the stored lines without the field that release 0.3.0 lacked.
func (y *importer) storeLinesAs030() {
	y.t.Helper()
	b, err := y.Books.Balance(y.t.Context(), relief, nil)
	nodetest.Must(y.t, err)

	var older []vault.Entry
	for e, err := range y.Vault.Named("line of a bank statement", books.VaultKeys(b)...) {
		nodetest.Must(y.t, err)
		e.Person.Notes = strings.Replace(e.Person.Notes, `,"guarded":true`, "", 1)
		older = append(older, vault.NewEntry(b.ID.String(), e.Person))
	}

	_, err = y.Vault.Put(y.t.Context(), older...)
	nodetest.Must(y.t, err)
}

// bookAsGift books the waiting line whose text contains a word.
func (y *importer) bookAsGift(word string) {
	y.t.Helper()
	plan := map[string]treasury.Answer{}
	for _, g := range y.inbox().Groups {
		for _, l := range g.Lines {
			if strings.Contains(l.Said, word) {
				plan[l.BankRef()] = treasury.Answer{What: treasury.AsGift}
			}
		}
	}
	y.decide(treasury.Decisions{Plan: plan})
}

func TestWaitingLineOfABookedCopy(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.review("Bank", statementHeadings+"2025-03-01,Ann Lee,thanks,5\n2025-03-01,Tom Reed,thanks,5\n")
	y.review("Bank", "Date,Description,Amount\n2025-03-01,CREDIT 0042,5\n")
	y.bookAsGift("0042")
	y.expectInbox("2 gift, Gifts, General") // the treasurer was asked, and said that it is other money

	y.storeLinesAs030()
	y.acceptFirst("1 skip duplicate; 1 gift, Gifts, General")
	y.acceptFirst("1 gift, Gifts, General")
	y.expectTotals(map[string]int64{"Gifts": 10})
}

func TestLinesOfOneFileAreNoCopies(t *testing.T) {
	t.Parallel()
	const ann, tom = "2025-03-01,Ann Lee,thanks,5\n", "2025-03-01,Tom Reed,roof,5\n"

	t.Run("the entry's file has both", func(t *testing.T) {
		t.Parallel()
		y := newCharity(t)
		y.review("Bank", statementHeadings+ann+tom)
		y.review("Bank", statementHeadings+tom)
		y.bookAsGift("Ann")

		y.storeLinesAs030()
		y.expectInbox("1 gift, Gifts, General")
	})

	t.Run("the line's file has both", func(t *testing.T) {
		t.Parallel()
		y := newCharity(t)
		y.script("Bank", statementHeadings+ann)
		y.review("Bank", statementHeadings+ann+tom)

		y.storeLinesAs030()
		y.expectInbox("1 gift, Gifts, General")
	})
}

func TestWaitingLinesExplainTheBalance(t *testing.T) {
	t.Parallel()
	const headings = "Date,Name,Amount,Balance\n"
	y := newCharity(t)
	y.script("Bank", headings+"2025-02-01,Ann Lee,20,20\n2025-03-01,Ann Lee,5,25\n")

	for _, step := range []struct {
		name, lines string
		want        treasury.HeldOff
	}{
		{"a duplicate and a new line", "2025-03-01,CREDIT 0042,5,25\n2025-03-02,Tom Reed,7,32\n", treasury.OffByLines},
		{"an earlier file's lines still wait", "2025-04-01,Tom Reed,1,33\n2025-04-02,Tom Reed,2,35\n", treasury.OffByLines},
		{"a month is missing", "2025-06-01,Tom Reed,1,101\n2025-06-02,Tom Reed,2,103\n", treasury.OffBefore},
	} {
		if got := y.review("Bank", headings+step.lines).Held; got.Why != step.want {
			t.Errorf("%s: got %+v, want the reason %q", step.name, got, step.want)
		}
	}
}
