package book_test

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/needtest"
)

// program is another accounting program, which computes balances by itself.
type program struct {
	name     string
	seeds    int // of histories; some programs take a second for each book
	write    func(io.Writer, *book.Book, map[string]string) error
	balances func(t *testing.T, journal string) map[string]string // by account and asset
}

var programs = []program{
	{"hledger", 5, report.WriteHledger, func(t *testing.T, journal string) map[string]string {
		t.Helper()
		all := map[string]string{}
		for _, row := range asked(t, "hledger", "-f", journal, "bal", "--flat", "-E", "-N", "-O", "csv", "--layout", "bare")[1:] {
			all[row[0]+" "+row[1]] = strings.TrimSuffix(row[2], ".")
		}
		return all
	}},
	{"bean-query", 2, report.WriteBeancount, func(t *testing.T, journal string) map[string]string {
		t.Helper()
		all := map[string]string{}
		for _, row := range asked(t, "bean-query", "-f", "csv", journal, "SELECT account, currency, sum(number) GROUP BY account, currency")[1:] {
			all[row[0]+" "+strings.TrimSpace(row[1])] = strings.TrimSpace(row[2])
		}
		return all
	}},
}

// asked runs a program that prints a table. What it says besides is an error of the journal.
func asked(t *testing.T, name string, args ...string) [][]string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Env = []string{"LANG=C.UTF-8", "PATH=" + os.Getenv("PATH")}
	var said bytes.Buffer
	cmd.Stderr = &said
	out, err := cmd.Output()
	if err != nil || said.Len() > 0 {
		t.Fatalf("%s: %v\n%s", name, err, &said)
	}
	rows, err := csv.NewReader(bytes.NewReader(out)).ReadAll()
	must(t, err)
	return rows
}

// TestOtherPrograms: hledger and beancount come to the same balances as the book, for each account and fund.
func TestOtherPrograms(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	for _, p := range programs {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			needtest.Program(t, p.name)
			books, cells := 0, 0
			for seed := range uint64(p.seeds) {
				newHistory(t, seed, 500).eachBookOf(t, func(v *book.Book) {
					books++
					cells += p.agrees(t, v)
				})
			}
			if books < 2*p.seeds || cells < 30*p.seeds {
				t.Errorf("only %d books with %d balances were compared", books, cells)
			}
		})
	}
}

// eachBookOf adds what would trap a program to a history, and calls do with its books.
func (h *history) eachBookOf(t *testing.T, do func(*book.Book)) {
	t.Helper()
	k := h.books[0]
	const trap = "date:2026-13-40\n2026-01-01 a \"trap\\\n    a:b  5.00 USD\n    c\n\u2028; type:X"
	for _, label := range []string{trap, "صندوق الآبار", "ÉTÉ  été", "General", "general", "…", "9 wells"} { // several have one name but for a suffix
		fund := h.write(k.writer, k.id, &book.Fund{Label: label}).event.Content
		h.post(k.writer, k, &book.Transaction{Type: book.Donation, Purpose: trap, Moves: []book.Move{{From: k.accounts[book.Income][0], To: k.accounts[book.Holding][1], Fund: fund, Units: 7}}})
	}
	for _, asset := range []book.Asset{"usd/2", "Usd/2", "USD/3", "7/0"} { // and so have these
		account := h.write(k.writer, k.id, &book.Account{Label: "Tin", Class: book.Holding, Asset: asset}).event.Content
		from := h.write(k.writer, k.id, &book.Account{Label: "Gifts", Class: book.Income, Asset: asset}).event.Content
		h.post(k.writer, k, &book.Transaction{Type: book.Donation, Moves: []book.Move{{From: from, To: account, Fund: k.funds[0], Units: 9}}})
	}
	h.write(k.writer, k.id, &book.Rate{Date: 20261231, Of: first, In: other, Quantity: "0.92"})
	f := newFed(h)
	for _, e := range h.items {
		f.add(t, e)
	}
	f.eachBook(t, do)
}

// agrees holds the balances of a book against those of the program, and returns how many there are.
func (p *program) agrees(t *testing.T, v *book.Book) int {
	t.Helper()
	file := filepath.Join(t.TempDir(), "journal")
	var journal bytes.Buffer
	must(t, p.write(&journal, v, nil))
	must(t, os.WriteFile(file, journal.Bytes(), 0o600))
	want, names := map[string]string{}, report.NamesOf(v)
	for at, b := range v.Balances() {
		if asset := v.Account(at.Account).Asset; b.Units != 0 {
			want[names.Account(at)+" "+names.Asset(asset)] = asset.Text(b.Units)
		}
	}
	got := p.balances(t, file)
	for at, amount := range got {
		if strings.Trim(amount, "-0.") == "" {
			delete(got, at)
		}
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("book %v: %s says\n%v, want\n%v", v.ID, p.name, got, want)
	}
	return len(want)
}
