package election_test

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"testing"

	"pyvnode/ledger/election"
)

var updateDocs = flag.Bool("update-docs", false, "write the table of verdicts into docs/design/elections.md")

// TestVerdictTable holds the table in docs/design/elections.md against the catalogue.
func TestVerdictTable(t *testing.T) {
	t.Parallel()
	const file = "../../docs/design/elections.md"
	raw, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	begin, end := []byte("<!-- verdicts -->\n"), []byte("<!-- /verdicts -->")
	before, rest, ok := bytes.Cut(raw, begin)
	old, after, ok2 := bytes.Cut(rest, end)
	if !ok || !ok2 {
		t.Fatalf("%s has no place for the table", file)
	}
	table := []byte("| class | reason | what it says |\n| --- | --- | --- |\n")
	seen := map[election.Words]bool{}
	for _, w := range election.Catalogue {
		table = fmt.Appendf(table, "| %s | %s | %s |\n", w.Class, w.Reason, w.Text)
		key := election.Words{Class: w.Class, Reason: w.Reason}
		if seen[key] {
			t.Errorf("%s, %s stands twice in the catalogue", w.Class, w.Reason)
		}
		seen[key] = true
		if election.Explain(w.Class, w.Reason) != w.Text {
			t.Errorf("%s, %s is explained otherwise", w.Class, w.Reason)
		}
	}
	if bytes.Equal(old, table) {
		return
	}
	if !*updateDocs {
		t.Fatalf("the table in %s is old: run this test with -update-docs", file)
	}
	whole := bytes.Join([][]byte{before, begin, table, end, after}, nil)
	if err := os.WriteFile(file, whole, 0o644); err != nil {
		t.Fatal(err)
	}
}
