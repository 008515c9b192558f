package treasury_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
)

const (
	importNote = "import of a bank statement"
	lineNote   = "line of a bank statement"
)

type object = map[string]any

// storeAs040 rewrites the imports and lines as release 0.4.0 stored them. If a file is among downloads, and
// words a line differently from the first that has it, it gets its own copy of that line.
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
	for e, err := range y.Vault.Named(lineNote, books.VaultKeys(b)...) {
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
	for e, err := range y.Vault.Named(importNote, books.VaultKeys(b)...) {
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
	y.script("Bank", first)
	y.file(treasury.Importing{Account: "Bank", Alike: true}, bank.Mapping{}, second)
	y.storeAs040(nil)

	before := y.transactions()
	doubled := y.inbox().Doubled
	if len(doubled) != 2 || y.transactions() != before || !strings.Contains(y.lockedWarnings(), "2 imported entries may be") {
		t.Fatalf("got %+v and %d new transactions, want two doubled entries and none", doubled, y.transactions()-before)
	}

	slices.SortFunc(doubled, func(a, b treasury.DoubledEntry) int { return int(a.Date - b.Date) })
	y.decide(treasury.Decisions{Accept: []string{doubled[0].ID}, Reject: []string{doubled[1].ID}})
	y.script("Bank", second)
	y.expectTotals(map[string]int64{"Bank": 26})
	y.undo("Bank", first)
	y.expectTotals(map[string]int64{"Bank": 19})
	if left := y.inbox(); left.Waiting+len(left.Doubled) > 0 {
		t.Errorf("still open: %+v", left)
	}
}

func TestConversionKeepsDecisions(t *testing.T) {
	t.Parallel()
	const file = statementHeadings + "2025-03-01,Ann,,5\n2025-03-02,Ben,,6\n2025-03-03,Cy,,7\n2025-03-04,Dee,,8\n2025-03-05,Eve,,9\n"
	y := newCharity(t)
	y.typeIn("donation", "2025-03-01", "5")
	y.review("Bank", file)
	y.answerLine("Ann", treasury.AsSkipped) // it is the typed entry
	y.answerLine("Ben", treasury.AsSkipped)
	y.answerLine("Cy", treasury.AsGift)
	y.answerLine("Dee", treasury.AsGift)
	cancelled := y.review("Bank", file).Lines[3].Ref
	y.act(books.BookAct{Post: &books.NewTransaction{Type: string(book.Correction), Target: cancelled}})
	y.storeAs040(nil)

	var old []vault.Entry
	for e, err := range y.Vault.All() {
		nodetest.Must(t, err)
		old = append(old, e)
	}
	for range 2 { // the second time, after the old vault was adopted again
		y.expectInbox("1 gift, Gifts, General")
		var states []string
		for _, l := range y.review("Bank", file).Lines {
			states = append(states, l.State)
		}
		if got := fmt.Sprint(states); got != "[alike skipped known known wrong]" {
			t.Errorf("got the states %s", got)
		}
		_, err := y.Vault.Put(t.Context(), old...)
		nodetest.Must(t, err)
	}
	y.undo("Bank", file)
	y.expectInbox("")
	y.expectTotals(map[string]int64{"Bank": 5})
}
