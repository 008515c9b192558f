package treasury_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
)

var newLineFields = regexp.MustCompile(`,"guarded":true|,"resembles":"[^"]*"`)

// storeLinesAs030 rewrites the stored lines without the fields that release 0.3.0 lacked.
func (y *importer) storeLinesAs030() {
	y.t.Helper()
	y.editStoredLines(func(note string) string { return newLineFields.ReplaceAllString(note, "") })
}

// editStoredLines rewrites the JSON of each stored line.
func (y *importer) editStoredLines(edit func(string) string) {
	y.t.Helper()
	b, err := y.Books.Balance(y.t.Context(), relief, nil)
	nodetest.Must(y.t, err)

	var older []vault.Entry
	for e, err := range y.Vault.Named("line of a bank statement", books.VaultKeys(b)...) {
		nodetest.Must(y.t, err)
		e.Person.Notes = edit(e.Person.Notes)
		older = append(older, vault.NewEntry(b.ID.String(), e.Person))
	}

	_, err = y.Vault.Put(y.t.Context(), older...)
	nodetest.Must(y.t, err)
}

// skipAs030 removes the stored line with a name as release 0.3.0 did, which left its copy marked.
func (y *importer) skipAs030(name string) {
	y.t.Helper()
	y.storeLinesAs030()
	b, err := y.Books.Balance(y.t.Context(), relief, nil)
	nodetest.Must(y.t, err)

	var skipped []uuid.UUID
	for e, err := range y.Vault.Named("line of a bank statement", books.VaultKeys(b)...) {
		nodetest.Must(y.t, err)
		if strings.Contains(e.Person.Notes, name) {
			skipped = append(skipped, e.ID)
		}
	}

	_, err = y.Vault.Forget(y.t.Context(), skipped...)
	nodetest.Must(y.t, err)
}

// bookAsGift books the waiting line whose text contains a word.
func (y *importer) bookAsGift(word string) {
	y.t.Helper()
	y.answerLine(word, treasury.AsGift)
}

// answerLine answers the waiting line whose text contains a word.
func (y *importer) answerLine(word, what string) {
	y.t.Helper()
	plan := map[string]treasury.Answer{}
	for _, g := range y.inbox().Groups {
		for _, l := range g.Lines {
			if strings.Contains(l.Said, word) {
				plan[l.BankRef()] = treasury.Answer{What: what, Who: l.Answer.Who}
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

// expectDuplicate checks that exactly one line is a suspected duplicate, and that both it and its
// suggested match have a name.
func (y *importer) expectDuplicate(name string) {
	y.t.Helper()
	g := y.inbox().Groups[0]
	l := g.Lines[0]
	named := strings.Contains(strings.ToUpper(l.Said), name) && strings.Contains(strings.ToUpper(l.Evidence), name)
	if g.Doubt != treasury.DoubtDuplicate || len(g.Lines) != 1 || !named {
		y.t.Errorf("got %d lines, of which %q may match %q; want one duplicate with %s", len(g.Lines), l.Said, l.Evidence, name)
	}
}

func TestCopiesArePairedByTheirWords(t *testing.T) {
	t.Parallel()
	const (
		both = statementHeadings + "2025-03-01,Kim King,FP,12\n2025-03-01,Leo Lane,FP,12\n"
		one  = statementHeadings + "2025-03-01,FP LANE L,,12\n"
	)
	for name, steps := range map[string]func(*importer){
		"one entry, two lines": func(y *importer) {
			y.script("Bank", one)
			y.script("Bank", both)
		},
		"two entries, one line": func(y *importer) {
			y.script("Bank", both)
			y.script("Bank", one)
		},
		"one waiting line, two lines": func(y *importer) {
			y.review("Bank", one)
			y.review("Bank", both)
		},
		"two waiting lines, one line": func(y *importer) {
			y.review("Bank", both)
			y.review("Bank", one)
		},
		"the copy was booked by 0.3.0": func(y *importer) {
			y.review("Bank", both)
			y.review("Bank", one)
			y.bookAsGift("LANE L")
			y.storeLinesAs030()
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newCharity(t)
			steps(y)
			y.expectDuplicate("LANE")
		})
	}
}

// The donors of TestEachDonorIsBookedOnce, as each of two exports words them.
var exportedDonors = [2][]string{
	{"Pat Smith", "Sam Smith", "Ivy Irons", "Jack Jones", "Fred Ford"},
	{"FP SMITH P", "FP SMITH S", "FP IRONS I", "FP JONES J", "FP FORD F"},
}

func donorIn(text string) int {
	named := func(name string) bool { return strings.Contains(text, name) }
	return max(slices.IndexFunc(exportedDonors[0], named), slices.IndexFunc(exportedDonors[1], named))
}

// answerTruthfully empties the inbox, and accepts a match only if it names the line's donor.
func (y *importer) answerTruthfully() {
	for inbox := y.inbox(); inbox.Waiting > 0; inbox = y.inbox() {
		g := inbox.Groups[0]
		l := g.Lines[0]
		d := treasury.Decisions{Only: []string{l.BankRef()}}
		if g.IsMatch() && donorIn(l.Evidence) != donorIn(l.Said) {
			d.Reject = []string{g.ID}
		} else {
			d.Accept = []string{g.ID}
		}
		y.decide(d)
	}
}

// Each export has four of five equal gifts, in any order, and some lines are booked in between.
func TestEachDonorIsBookedOnce(t *testing.T) {
	t.Parallel()
	for seed := range uint64(24) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 0))
			upgraded := seed%2 == 0
			y := newCharity(t)

			booked := map[int]bool{} // has a key for each donor in a file
			for i, export := range random.Perm(2) {
				names := exportedDonors[export]
				donors := random.Perm(len(names))[1:]
				var file strings.Builder
				for _, donor := range donors {
					fmt.Fprintf(&file, "2025-03-01,%s,,7\n", names[donor])
				}
				y.review("Bank", statementHeadings+file.String())

				for _, donor := range donors {
					now := (i == 0 || upgraded) && !booked[donor] && random.IntN(3) == 0
					if now {
						y.bookAsGift(names[donor])
					}
					booked[donor] = booked[donor] || now
				}
			}
			if upgraded {
				y.storeLinesAs030()
			}

			y.answerTruthfully()
			y.expectTotals(map[string]int64{"Gifts": 7 * int64(len(booked))})
		})
	}
}

// answerFirstLine imports a file again, with a plan that answers its first line.
func (y *importer) answerFirstLine(file, what string) {
	y.t.Helper()
	lines := y.review("Bank", file).Lines
	plan := map[string]treasury.Answer{lines[0].BankRef(): {What: what}}
	y.file(treasury.Importing{Account: "Bank", Review: true, Answers: plan}, bank.Mapping{}, file)
}

// acceptAll empties the inbox, and takes every suggestion.
func (y *importer) acceptAll() {
	for inbox := y.inbox(); inbox.Waiting > 0; inbox = y.inbox() {
		var d treasury.Decisions
		for _, g := range inbox.Groups {
			d.Accept = append(d.Accept, g.ID)
		}
		y.decide(d)
	}
}

// Two files have the same two gifts. Whichever copy the treasurer keeps, accepting the remaining
// suggestions must book each gift once.
func TestSuggestionsBookEachGiftOnce(t *testing.T) {
	t.Parallel()
	const (
		first  = statementHeadings + "2025-03-01,Kim King,,12\n2025-03-01,Leo Lane,,12\n"
		second = statementHeadings + "2025-03-01,FP KING K,,12\n2025-03-01,FP LANE L,,12\n"
		third  = statementHeadings + "2025-03-01,BGC L LANE,,12\n2025-03-01,BGC K KING,,12\n"
	)
	for name, steps := range map[string]func(*importer){
		"an original is skipped": func(y *importer) {
			y.answerLine("Kim King", treasury.AsSkipped)
		},
		"an original and the other copy are skipped": func(y *importer) {
			y.answerLine("Kim King", treasury.AsSkipped)
			y.answerLine("FP LANE", treasury.AsSkipped)
		},
		"an original is skipped, and the other is booked": func(y *importer) {
			y.answerLine("Kim King", treasury.AsSkipped)
			y.bookAsGift("Leo Lane")
		},
		"an original is skipped in its file's plan": func(y *importer) {
			y.answerLine("FP LANE", treasury.AsSkipped)
			y.answerFirstLine(first, treasury.AsSkipped)
		},
		"an original with two copies is skipped": func(y *importer) {
			y.review("Bank", third)
			y.answerLine("Kim King", treasury.AsSkipped)
		},
		"a copy is left for later": func(y *importer) {
			y.answerFirstLine(second, treasury.AsLater)
		},
		"a plan omits an original": func(y *importer) {
			lines := y.review("Bank", first).Lines
			plan := map[string]treasury.Answer{lines[0].BankRef(): {What: treasury.AsGift, Who: "Kim King"}}
			y.file(treasury.Importing{Account: "Bank", Review: true, Answers: plan, LeaveRest: true}, bank.Mapping{}, first)
		},
		"the first file is undone, and imported again": func(y *importer) {
			y.undo("Bank", first)
			y.review("Bank", first)
		},
		"the first of three files is undone": func(y *importer) {
			y.review("Bank", third)
			y.undo("Bank", first)
		},
		"0.3.0 skipped an original, and the other copy is skipped": func(y *importer) {
			y.skipAs030("Kim King")
			y.answerLine("FP LANE", treasury.AsSkipped)
		},
		"0.3.0 suggested the wrong entry": func(y *importer) {
			king := y.review("Bank", first).Lines[0].BankRef()
			y.bookAsGift("Kim King")
			y.storeLinesAs030()
			y.editStoredLines(func(note string) string {
				if !strings.Contains(note, "FP LANE") {
					return note
				}
				return strings.Replace(note, `"question":`, `"resembles":"`+king+`","question":`, 1)
			})
		},
		"0.3.0 stored the lines": func(y *importer) {
			y.storeLinesAs030()
			y.answerLine("Kim King", treasury.AsSkipped)
			y.answerLine("FP LANE", treasury.AsSkipped)
		},
		"0.3.0 skipped an original": func(y *importer) {
			y.skipAs030("Kim King")
		},
		"0.3.0 skipped an original, and booked the other": func(y *importer) {
			y.bookAsGift("Leo Lane")
			y.skipAs030("Kim King")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newCharity(t)
			y.review("Bank", first)
			y.review("Bank", second)
			steps(y)

			y.acceptAll()
			y.expectTotals(map[string]int64{"Gifts": 24})
		})
	}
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
		unexplained string
	}{
		{"a duplicate and a new line", "2025-03-01,CREDIT 0042,5,25\n2025-03-02,Tom Reed,7,32\n", treasury.OffByLines, ""},
		{"an earlier file's lines still wait", "2025-04-01,Tom Reed,1,33\n2025-04-02,Tom Reed,2,35\n", treasury.OffByLines, ""},
		{"a month is missing", "2025-06-01,Tom Reed,1,101\n2025-06-02,Tom Reed,2,103\n", treasury.OffBefore, "60.00"},
		{"so is an earlier gift", "2025-02-10,Kim King,1,25\n2025-02-11,Kim King,2,27\n", treasury.OffBefore, "4.00"},
	} {
		if got := y.review("Bank", headings+step.lines).Held; got.Why != step.want || got.Unexplained != step.unexplained {
			t.Errorf("%s: got %+v, want the reason %q and %q unexplained", step.name, got, step.want, step.unexplained)
		}
	}
}

func TestSkippedCopiesDoNotUpsetTheBalance(t *testing.T) {
	t.Parallel()
	const (
		headings = "Date,Name,Amount,Balance\n"
		copied   = headings + "2025-03-01,FP KING K,20,20\n2025-03-02,FP LANE L,5,25\n"
	)
	y := newCharity(t)
	y.review("Bank", headings+"2025-03-01,Kim King,20,20\n2025-03-02,Leo Lane,5,25\n")
	y.review("Bank", copied)
	y.answerLine("FP ", treasury.AsSkipped)
	y.bookAsGift("Kim King")

	got := y.review("Bank", copied+"2025-03-03,FP REED T,7,32\n").Held
	if got.Why != treasury.OffByLines {
		t.Errorf("got %+v, want the waiting lines to explain the difference", got)
	}
}
