package book_test

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"testing"

	"pyvnode/ledger/book"
)

var updateDocs = flag.Bool("update-docs", false, "write the table of verdicts into docs/design/books.md")

// TestVerdictTable holds the table in docs/design/books.md against the catalogue.
func TestVerdictTable(t *testing.T) {
	t.Parallel()
	const file = "../../docs/design/books.md"
	raw, err := os.ReadFile(file)
	must(t, err)
	begin, end := []byte("<!-- verdicts -->\n"), []byte("<!-- /verdicts -->")
	before, rest, ok := bytes.Cut(raw, begin)
	old, after, ok2 := bytes.Cut(rest, end)
	if !ok || !ok2 {
		t.Fatalf("%s has no place for the table", file)
	}
	table := []byte("| class | reason | what it says |\n| --- | --- | --- |\n")
	for _, w := range book.Catalogue {
		table = fmt.Appendf(table, "| %s | %s | %s |\n", w.Class, w.Reason, w.Text)
		if book.Explain(w.Class, w.Reason) != w.Text {
			t.Errorf("%s, %s is explained otherwise", w.Class, w.Reason)
		}
	}
	if bytes.Equal(old, table) {
		return
	}
	if !*updateDocs {
		t.Fatalf("the table in %s is old: run this test with -update-docs", file)
	}
	must(t, os.WriteFile(file, bytes.Join([][]byte{before, begin, table, end, after}, nil), 0o644))
}
