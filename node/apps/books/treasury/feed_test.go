package treasury_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/balances"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
)

// TestAlignment imports two files with a command. Each row is "day,name,dollars", and then the further columns.
func TestAlignment(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		columns, first, second string
		states, warning        string
	}{
		"other words, by count":    {"", "1,Ann Lee,5;2,Tom Reed,5;2,Kim King,5;3,Ann Lee,9", "1,CR 1,5;2,CR 2,5;2,CR 3,5;2,CR 4,5;3,CR 5,9", "alike alike alike booked alike", ""},
		"words choose the new row": {"", "1,Ann Lee,5;2,Tom Reed,5;3,Ann Lee,9", "1,LEE A,5;2,REED A,5;2,REED T,5;3,LEE A,9", "alike booked alike alike", ""},
		"whole day repeated":       {"", "1,Ann Lee,5;2,Tom Reed,5", "2,REED T,5;2,KING K,5;3,LEE A,9", "alike booked booked", ""},
		"divided day, two people":  {"", "1,Ann Lee,5;2,Tom Reed,5", "2,Kim King,5;3,Ann Lee,9", "wrong booked", ""},
		"divided day, one person":  {"", "1,Ann Lee,5;2,Kim King,3;2,Tom Reed,5", "2,Tom Reed,5;3,Ann Lee,9", "wrong booked", ""},
		"divided day, two numbers": {"", "1,Ann Lee,5;2,Member 12,5", "2,Member 13,5;3,Ann Lee,9", "wrong booked", ""},
		"complementary, by chance": {"", "1,Ann Lee,5;2,Ida Voss,6;3,Kim King,7", "1,Tom Reed,5;2,Tom Reed,6;3,Tom Reed,7", "wrong wrong wrong", ""},
		"divided day, balances":    {",Balance", "1,Ann Lee,5,5;2,Tom Reed,5,10", "2,Tom Reed,5,15;3,Ann Lee,9,24", "booked booked", ""},
		"shared day, balances":     {",Balance", "1,Ann Lee,5,5;2,Tom Reed,5,10", "2,CR 1,5,10;3,Ann Lee,9,19", "alike booked", ""},
		"divided day, IDs":         {",Transaction ID", "1,Ann Lee,5,A1;2,Tom Reed,5,A2", "2,Kim King,5,A3;3,Ann Lee,9,A4", "booked booked", ""},
		"new or renumbered ID":     {",Transaction ID", "1,Ann Lee,5,A1;2,Tom Reed,5,A2", "2,Tom Reed,5,A3;3,Ann Lee,9,A4", "wrong booked", ""},
		"renumbered IDs":           {",Transaction ID", "1,Ann Lee,5,A1;2,Tom Reed,5,A2", "1,Ann Lee,5,B1;2,Tom Reed,5,B2", "known known", ""},
		"reused IDs":               {",Transaction ID", "1,Ann Lee,5,A1;2,Tom Reed,5,A2", "3,Ann Lee,5,A1;4,Tom Reed,6,A2", "booked booked", ""},
		"redated, with an ID":      {",Transaction ID", "1,Ann Lee,5,A1;2,Hall,-3,A2;5,Ann Lee,9,A3", "1,Ann Lee,5,A1;4,Hall,-3,A2;5,Ann Lee,9,A3", "known known known", ""},
		"redated":                  {"", "1,Ann Lee,5;2,Hall,-3;5,Ann Lee,9", "1,Ann Lee,5;4,Hall,-3;5,Ann Lee,9", "known wrong known", ""},
		"withdrawn":                {",Balance", "1,Ann Lee,5,5;2,Hall,-3,2;5,Ann Lee,9,11", "1,Ann Lee,5,5;5,Ann Lee,9,14", "known known", "this file lacks 1 line"},
		"complementary":            {"", "1,Ann Lee,5;3,Ann Lee,6;4,Ann Lee,7;9,Ann Lee,8", "1,Tom Reed,1;2,Tom Reed,2;4,Tom Reed,7;9,Tom Reed,3", "booked booked wrong booked", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := func(rows string) string {
				return "Date,Name,Amount" + c.columns + strings.ReplaceAll(";"+rows, ";", "\n2025-03-0")
			}
			y := newCharity(t)
			y.importAnswered("Bank", file(c.first))
			out := y.importAnswered("Bank", file(c.second))

			warnings := out.Warnings
			if states(out) != c.states || !strings.Contains(fmt.Sprint(warnings), c.warning) || (c.warning == "" && len(warnings) > 0) {
				t.Errorf("got %q with the warnings %q, want %q with %q", states(out), warnings, c.states, c.warning)
			}

			before := y.transactions()
			y.importAnswered("Bank", file(c.second))
			y.importAnswered("Bank", file(c.first))
			if n := y.transactions() - before; n > 0 {
				t.Errorf("importing both again wrote %d transactions", n)
			}
		})
	}
}

func TestRedatedEntryIsMerged(t *testing.T) {
	t.Parallel()
	const rows = statementHeadings + "2025-03-01,Ann,,50\n2025-03-0%d,Elm Hall,rent,-20\n2025-03-08,Ida,,5\n"
	first, second := fmt.Sprintf(rows, 4), fmt.Sprintf(rows, 6)
	y := newCharity(t)
	y.importAnswered("Bank", first)
	y.importAnswered("Bank", second)
	y.expectTotals(map[string]int64{"Bank": 35})

	y.acceptFirst("1 candidates")
	y.importAnswered("Bank", second)
	y.undo("Bank", first)
	y.expectTotals(map[string]int64{"Bank": 35})
	y.undo("Bank", second)
	y.expectTotals(map[string]int64{"Bank": 0})
}

func TestRedatedRowDoesNotDoubleATypedEntry(t *testing.T) {
	t.Parallel()
	const rows = statementHeadings + "2025-03-01,Ann,,50\n2025-03-0%d,Kim King,,20\n2025-03-08,Ida,,5\n"
	first, second := fmt.Sprintf(rows, 4), fmt.Sprintf(rows, 5)
	y := newCharity(t)
	y.typeIn("donation", "2025-03-04", "20")
	y.importAnswered("Bank", first)
	y.importAnswered("Bank", second)
	y.expectTotals(map[string]int64{"Bank": 75})

	y.undo("Bank", first)
	y.acceptAll()
	y.expectTotals(map[string]int64{"Bank": 75})
}

func TestLineWithAnOpenQuestionIsNotMissing(t *testing.T) {
	t.Parallel()
	const headings = "Date,Name,Amount,Transaction ID\n"
	y := newCharity(t)
	y.importAnswered("Bank", headings+"2025-03-02,Ann,1,A1\n2025-03-03,Tom,2,A2\n")
	y.importAnswered("Bank", headings+"2025-03-03,Tom,2,B1\n2025-03-04,Ida,3,B2\n2025-03-05,Kim,4,B3\n2025-03-06,Leo,5,B4\n")
	out := y.importAnswered("Bank", headings+"2025-03-02,Ann,1,C1\n2025-03-03,Tom,2,C2\n2025-03-04,Ida,3,C3\n2025-03-05,Kim,4,C4\n2025-03-06,Leo,5,C5\n")
	if len(out.Warnings) > 0 || y.inbox().Waiting != 1 {
		t.Errorf("got the warnings %q, want none and one open question", out.Warnings)
	}
}

func TestLeftOutLineStaysOut(t *testing.T) {
	t.Parallel()
	const first = balanceHeadings + "2025-03-01,Kim King,20,20\n2025-03-02,Leo Lane,5,25\n"
	const second = balanceHeadings + "2025-03-01,FP KING K,20,20\n2025-03-02,FP LANE L,5,25\n"
	y := newCharity(t)
	y.importOnly("Bank", first)
	y.answerLine("Kim King", model.AsSkipped)
	if got := states(y.importAnswered("Bank", second)); got != "skipped booked" {
		t.Errorf("got %q", got)
	}

	y.undo("Bank", first)
	y.importAnswered("Bank", first)
	y.expectTotals(map[string]int64{"Bank": 5})
	y.expectGaps("")
}

func TestFeedSurvivesErasureAndANewKey(t *testing.T) {
	t.Parallel()
	const file = balanceHeadings + "2025-03-01,Kim King,20,20\n2025-03-02,Kim King,5,25\n2025-03-03,Kim King,7,32\n"
	y := newCharity(t)
	y.typeIn("donation", "2025-03-02", "5")
	lines := y.importOnly("Bank", file).Lines
	y.decide(treasury.Decisions{Rows: map[string]model.Answer{
		lines[0].BankRef: {What: model.AsGift, Who: "Kim King"},
		lines[1].BankRef: {Settles: lines[1].Candidates[0].Ref, Seen: lines[1].Seen()},
	}})

	var erase []uuid.UUID
	var blanked []vault.Entry
	for e, err := range y.Vault.All() {
		nodetest.Must(t, err)
		if strings.Contains(e.Person.Name+e.Person.Notes, "King") {
			erase = append(erase, e.ID)
			if rest, ok := treasury.WithoutDetails(e); ok && !strings.Contains(rest.Person.Notes, "King") {
				blanked = append(blanked, rest)
			}
		}
	}
	_, err := y.Vault.Replace(t.Context(), erase, blanked)
	nodetest.Must(t, err)
	y.expectGaps("")

	y.deriver, err = vault.NewDeriver([]byte("the key of the next treasurer"))
	nodetest.Must(t, err)
	y.importAnswered("Bank", file)
	y.acceptAll()
	y.expectTotals(map[string]int64{"Bank": 32})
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

// answerTruthfully empties the inbox, and picks a candidate only if it names the line's donor.
func (y *importer) answerTruthfully() {
	for lines := y.waiting(""); len(lines) > 0; lines = y.waiting("") {
		l := lines[0]
		a := model.Answer{What: model.AsGift, Who: l.Answer.Who, Settles: model.None, Seen: l.Seen()}
		for _, c := range l.Candidates {
			if donorIn(c.Who) == donorIn(l.Said) {
				a = model.Answer{Settles: c.Ref, Seen: l.Seen()}
			}
		}
		y.decide(treasury.Decisions{Rows: map[string]model.Answer{l.BankRef: a}})
	}
}

// Each export has four of five equal gifts, in any order, and some lines are booked in between.
func TestEachDonorIsBookedOnce(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	for seed := range uint64(8) {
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
				y.importOnly("Bank", statementHeadings+file.String())

				for _, donor := range donors {
					now := i == 0 && !booked[donor] && random.IntN(3) == 0
					if now {
						y.bookAsGift(names[donor])
					}
					booked[donor] = booked[donor] || now
				}
			}
			if upgraded {
				y.storeAs040(nil)
			}

			y.answerTruthfully()
			y.expectTotals(map[string]int64{"Gifts": 7 * int64(len(booked))})
		})
	}
}

func TestWaitingLinesExplainTheBalance(t *testing.T) {
	t.Parallel()
	const headings = "Date,Name,Amount,Balance\n"
	y := newCharity(t)
	y.importAnswered("Bank", headings+"2025-02-01,Ann Lee,20,20\n2025-03-01,Ann Lee,5,25\n")

	for _, step := range []struct {
		name, lines string
		want        balances.HeldOff
		unexplained string
	}{
		{"a repeat and a new line", "2025-03-01,CREDIT 0042,5,25\n2025-03-02,Tom Reed,7,32\n", balances.OffByLines, ""},
		{"an earlier file's lines still wait", "2025-04-01,Tom Reed,1,33\n2025-04-02,Tom Reed,2,35\n", balances.OffByLines, ""},
		{"a month is missing", "2025-06-01,Tom Reed,1,101\n2025-06-02,Tom Reed,2,103\n", balances.OffBefore, "65.00"},
		{"so is an earlier gift", "2025-02-10,Kim King,1,25\n2025-02-11,Kim King,2,27\n", balances.OffBefore, "4.00"},
	} {
		if got := y.importOnly("Bank", headings+step.lines).Held; got.Why != step.want || got.Unexplained != step.unexplained {
			t.Errorf("%s: got %+v, want the reason %q and %q unexplained", step.name, got, step.want, step.unexplained)
		}
	}
}
