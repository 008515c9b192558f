package terminal

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
	"unicode/utf8"
)

// FuzzPrintable checks that lines are broken and lose nothing, and that JSON stays the same JSON.
func FuzzPrintable(f *testing.F) {
	f.Add("a\nb\x1b\u202e\xff")
	f.Fuzz(func(t *testing.T, text string) {
		got := Printable(text)
		for _, line := range Wrap(got, 20) {
			if ColumnsOf(line) > 20 && strings.Contains(line, " ") {
				t.Fatalf("%q has a line of %d columns: %q", got, ColumnsOf(line), line)
			}
		}
		if joined := strings.Join(Wrap(got, 20), " "); strings.ReplaceAll(joined, " ", "") != strings.ReplaceAll(got, " ", "") {
			t.Fatalf("%q is wrapped to %q", got, joined)
		}
		if !utf8.ValidString(text) {
			return
		}
		var b bytes.Buffer
		if err := PrintJSON(&b, text); err != nil {
			t.Fatal(err)
		}
		var back string
		if err := json.Unmarshal(b.Bytes(), &back); err != nil || back != text {
			t.Fatalf("%q is printed as the JSON %s, which says %q, %v", text, b.Bytes(), back, err)
		}
	})
}

func TestColumnsOf(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]int{"": 0, "abc": 3, "é": 1, "e\u0301": 1, "選挙": 4, "ｱ": 1, "Ａ": 2, "🗳a": 2, "😀": 2} {
		if got := ColumnsOf(text); got != want {
			t.Errorf("%q takes %d columns, want %d", text, got, want)
		}
	}
}

func TestColumns(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("k", 64)
	for _, c := range []struct {
		cells []string
		want  string
	}{
		{[]string{"a", "b", "c"}, "a         b         c\n"},
		{[]string{"選挙選挙選挙選挙", "b", "c"}, "選挙選挙選挙選挙\n          b         c\n"},
		{[]string{"選挙選挙", "b", "c"}, "選挙選挙  b         c\n"},
		{[]string{"e\u0301", "b", "c"}, "e\u0301         b         c\n"},
		{[]string{"a", long, "c"}, "a         " + long + "\n                    c\n"},
		{[]string{"a\nb", "\x1b", ""}, `a\nb      \u001b` + "\n"},
		{[]string{"a", "b", "some words " + long}, "a         b         some words\n    " + long + "\n"},
	} {
		var b strings.Builder
		if err := Columns(&b, []int{8, 8, 0}, c.cells...); err != nil || b.String() != c.want {
			t.Errorf("%q are printed as %q, %v; want %q", c.cells, b.String(), err, c.want)
		}
	}
}

// TestPairsLongName: a long name takes no room from the values of others, and has its own below it.
func TestPairsLongName(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	long := strings.Repeat("name ", 14) + "end"
	if err := Pairs(&out, [2]string{"book", "Relief"}, [2]string{long, "0.00 → 5.00 USD"}); err != nil {
		t.Fatal(err)
	}
	if want := "book  Relief\n" + long + "\n      0.00 → 5.00 USD\n"; out.String() != want {
		t.Errorf("%q, want %q", out.String(), want)
	}
}
