package treasury_test

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/uuid"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
)

const (
	importNote = "import of a bank statement"
	lineNote   = "line of a bank statement"
)

type object = map[string]any

// storeAs040 rewrites the imports and lines as release 0.4.0 stored them. Each of the downloads gets
// its own copy of any line that an earlier file worded differently.
func (y *importer) storeAs040(downloads []*download) {
	y.t.Helper()
	y.t.Log("store as 0.4.0")
	b, err := y.Books.Balance(y.t.Context(), relief, nil)
	nodetest.Must(y.t, err)

	var erase []uuid.UUID
	var notes []vault.Entry
	write := func(name, number string, value any) {
		text, err := json.Marshal(value)
		nodetest.Must(y.t, err)
		notes = append(notes, vault.NewEntry(b.ID.String(), vault.Person{Name: name, Number: number, Notes: string(text)}))
	}

	stored := map[string]bool{}
	for e, err := range y.Vault.Named(lineNote, b.VaultKeys()...) {
		nodetest.Must(y.t, err)
		erase = append(erase, e.ID)
		var l object
		nodetest.Must(y.t, json.Unmarshal([]byte(e.Person.Notes), &l))
		state := l["state"].(object)
		delete(state, "aligned")
		if state["repeats"] != nil {
			delete(state, "repeats")
			state["question"] = "another file had a waiting line"
		}
		if stored[e.Person.Number] = true; state["left_out"] == nil {
			write(lineNote, e.Person.Number, l)
		}
	}

	wordings := map[string]string{} // of each line's first file
	for e, err := range y.Vault.Named(importNote, b.VaultKeys()...) {
		nodetest.Must(y.t, err)
		erase = append(erase, e.ID)
		var r struct {
			Account string
			Closing any
			Rows    []string
		}
		nodetest.Must(y.t, json.Unmarshal([]byte(e.Person.Notes), &r))
		id, file := e.Person.Number, new(download)
		if at := slices.IndexFunc(downloads, func(d *download) bool { return d.id == id }); at >= 0 {
			file = downloads[at]
		}
		if r.Closing != nil {
			write(importNote, id, object{"account": r.Account, "refs": nil, "closing": r.Closing})
		}

		for i, row := range r.Rows {
			cells := strings.Split(row, ",")
			ref := cells[0]
			switch first, listed := wordings[ref]; {
			case !listed:
				wordings[ref] = file.wording
				if !stored[ref] {
					write(importNote, id, object{"account": r.Account, "refs": []string{ref}})
				}
			case first == file.wording || file.rows == nil:
				write(importNote, id, object{"account": r.Account, "refs": nil, "shared": []string{ref}})
			default:
				state := object{"source": object{"import": id, "account": r.Account}, "guarded": true, "resembles": ref}
				if stored[ref] {
					state["question"] = "another file had a waiting line"
				} else if i%2 == 0 {
					state["matched"] = []string{ref}
				}
				day, err := strconv.Atoi(cells[1])
				nodetest.Must(y.t, err)
				one := file.rows[i]
				copied := object{"line": i + 2, "dates": []int{day}, "units": 100 * one.dollars, "texts": object{"text": file.words(one)}, "state": state}
				write(lineNote, y.deriver.Ref(id, strconv.Itoa(i)), copied)
			}
		}
	}
	_, err = y.Vault.Replace(y.t.Context(), erase, notes)
	nodetest.Must(y.t, err)
}

// transactions returns the number of transactions in the ledger.
func (y *importer) transactions() (n int) {
	nodetest.Must(y.t, y.Books.Transactions(y.t.Context(), books.TransactionsQuestion{BookQuestion: relief}, nil, func(*books.BookTransaction) error {
		n++
		return nil
	}))
	return n
}

func TestConversionListsDoubledEntries(t *testing.T) {
	t.Parallel()
	const first = statementHeadings + "2025-03-01,Kim King,,12\n2025-03-02,Leo Lane,,7\n"
	const second = statementHeadings + "2025-03-01,FP KING K,,12\n2025-03-02,FP LANE L,,7\n"
	y := newCharity(t)
	y.importAnswered("Bank", first)
	y.fileAnswered(treasury.Importing{Account: "Bank", Alike: true}, bank.Mapping{}, second)
	y.storeAs040(nil)

	before := y.transactions()
	doubled := y.inbox().Doubled
	if len(doubled) != 2 || y.transactions() != before || !strings.Contains(y.lockedWarnings(), "2 imported entries may be") {
		t.Fatalf("got %+v and %d new transactions, want two doubled entries and none", doubled, y.transactions()-before)
	}

	slices.SortFunc(doubled, func(a, b treasury.DoubledEntry) int { return int(a.Date - b.Date) })
	y.decide(treasury.Decisions{Accept: []string{doubled[0].ID}, Reject: []string{doubled[1].ID}})
	y.importAnswered("Bank", second)
	y.expectTotals(map[string]int64{"Bank": 26})
	y.undo("Bank", first)
	y.expectTotals(map[string]int64{"Bank": 19})
	if left := y.inbox(); left.Waiting+len(left.Doubled) > 0 {
		t.Errorf("still open: %+v", left)
	}
}

// Release 0.4.0 kept only a rule for a line that was skipped as a duplicate.
func TestSkippedDuplicateWaitsAfterAnUndo(t *testing.T) {
	t.Parallel()
	const first = statementHeadings + "2025-03-01,Kim King,,12\n"
	const second = statementHeadings + "2025-03-01,FP KING K,,12\n2025-03-02,FP LANE L,,7\n"
	y := newCharity(t)
	y.importOnly("Bank", second)
	y.answerLine("KING", model.AsSkipped)
	y.bookAsGift("LANE")
	y.storeAs040(nil)
	y.importAnswered("Bank", first)
	y.undo("Bank", first)

	for range 2 {
		out := y.importOnly("Bank", second)
		if states(out) != "wrong known" || !strings.Contains(out.Lines[0].Why, "you left it out before") {
			t.Fatalf("got %q with the reason %q", states(out), out.Lines[0].Why)
		}
	}
	y.bookAsGift("KING")
	y.expectTotals(map[string]int64{"Bank": 19})
}

func TestSkippedLineIsNoOpeningBalance(t *testing.T) {
	t.Parallel()
	const file = balanceHeadings + "2025-03-01,Kim King,20,20\n2025-03-02,Leo Lane,5,25\n"
	y := newCharity(t)
	y.importOnly("Bank", file)
	y.answerLine("Leo", model.AsSkipped)
	y.bookAsGift("Kim")
	y.storeAs040(nil)
	if gaps := y.inbox().Gaps; len(gaps) != 1 || gaps[0].Opening {
		t.Fatalf("got %+v, want one gap that is not blamed on the opening balance", gaps)
	}

	y.importAnswered("Bank", file)
	y.acceptAll()
	y.expectGaps("")
	y.expectTotals(map[string]int64{"Bank": 20})
}

var errCrash = errors.New("the process ends here")

// crashingBooks fails when the conversion reaches its second account.
type crashingBooks struct {
	books.Books
	statements int
}

func (b *crashingBooks) Statement(ctx context.Context, q books.StatementQuestion, p problem.Progress) (*books.BookStatement, error) {
	if b.statements++; b.statements > 1 {
		return nil, errCrash
	}
	return b.Books.Statement(ctx, q, p)
}

// Each account is converted in one write, and the vault's tests show that a write is atomic. So a crash can
// only leave some accounts converted, and those may share transfers with the others.
func TestConversionResumesAfterACrash(t *testing.T) {
	t.Parallel()
	const bankFile = statementHeadings + "2025-03-01,Kim King,,50\n2025-03-02,,to PayPal,-20\n2025-03-03,Leo Lane,,7\n"
	const payPalFile = statementHeadings + "2025-03-02,,from Bank,20\n2025-03-04,Ida Voss,,3\n"
	y := newCharity(t)
	transfer := func(account string) model.Answer {
		return model.Answer{What: model.AsTransfer, Account: account, Fund: "General"}
	}
	lines := y.importOnly("Bank", bankFile).Lines
	y.bookAsGift("Kim")
	y.decide(treasury.Decisions{Rows: map[string]model.Answer{lines[1].BankRef: transfer("PayPal")}})
	y.importAnswered("PayPal", payPalFile)
	y.storeAs040(nil)
	before := y.transactions()

	crashing := *y.Treasury
	crashing.Books = &crashingBooks{Books: y.Books}
	if _, err := crashing.ListInbox(t.Context(), relief, nil); !errors.Is(err, errCrash) {
		t.Fatalf("got %v, want the crash", err)
	}
	converted := map[bool]int{}
	for e, err := range y.Vault.All() {
		nodetest.Must(t, err)
		if e.Person.Name == importNote {
			converted[strings.Contains(e.Person.Notes, `"revision"`)]++
		}
	}
	if converted[true] == 0 || converted[false] == 0 {
		t.Fatalf("got %v, want both converted and old records", converted)
	}

	y.expectInbox("1")
	got := states(y.importOnly("Bank", bankFile)) + "; " + states(y.importOnly("PayPal", payPalFile))
	if got != "known known wrong; alike known" || y.transactions() != before {
		t.Errorf("got %q and %d new transactions", got, y.transactions()-before)
	}
	y.undo("PayPal", payPalFile)
	y.expectTotals(map[string]int64{"Bank": 30, "PayPal": 20})
	y.undo("Bank", bankFile)
	y.expectTotals(map[string]int64{"Bank": 0, "PayPal": 0})
	y.expectInbox("")
}

func TestConversionKeepsDecisions(t *testing.T) {
	t.Parallel()
	const file = statementHeadings + "2025-03-01,Ann,,5\n2025-03-02,Ben,,6\n2025-03-03,Cy,,7\n2025-03-04,Dee,,8\n2025-03-05,Eve,,9\n"
	y := newCharity(t)
	y.typeIn("donation", "2025-03-01", "5")
	y.importOnly("Bank", file)
	y.answer("Ann", model.Answer{Settles: y.waiting("Ann")[0].Candidates[0].Ref})
	y.answerLine("Ben", model.AsSkipped)
	y.answerLine("Cy", model.AsGift)
	y.answerLine("Dee", model.AsGift)
	cancelled := y.importOnly("Bank", file).Lines[3].Ref
	y.cancelAsOlderRelease(cancelled, "")
	y.storeAs040(nil)

	var old []vault.Entry
	for e, err := range y.Vault.All() {
		nodetest.Must(t, err)
		old = append(old, e)
	}
	// The skipped line is asked about once. The second round follows the adoption of the old vault.
	for _, want := range []string{"alike wrong known known wrong", "alike skipped known known wrong"} {
		y.expectInbox("1")
		if got := states(y.importOnly("Bank", file)); got != want {
			t.Errorf("got the states %q, want %q", got, want)
		}
		if y.waiting("Ben") != nil {
			y.answerLine("Ben", model.AsSkipped)
		}
		_, err := y.Vault.Put(t.Context(), old...)
		nodetest.Must(t, err)
	}
	y.undo("Bank", file)
	y.expectInbox("")
	y.expectTotals(map[string]int64{"Bank": 5})
}

// Release 0.4.0 kept no row for a copy that was skipped.
func TestConversionKeepsTheGiftAfterASkippedCopy(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.importOnly("Bank", statementHeadings+"2025-10-02,FP HALE T,,25\n2025-10-04,FP VOSS I copy,,11\n2025-10-08,FP VOSS I,,10\n2025-10-09,FP HALL E,,30\n")
	y.answerLine("copy", model.AsSkipped)
	y.acceptAll()
	y.fileAnswered(treasury.Importing{Account: "Bank", Alike: true}, bank.Mapping{}, statementHeadings+"2025-10-01,Ann Reed,,20\n2025-10-04,Ida Voss,,10\n")
	y.storeAs040(nil)
	if doubled := y.inbox().Doubled; len(doubled) > 0 {
		t.Errorf("got %+v", doubled)
	}
}
