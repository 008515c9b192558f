package sheet

import (
	"strings"
	"testing"
)

func TestEscape(t *testing.T) {
	t.Parallel()
	cases := map[string]string{
		"thanks;=6+6;": "thanks;'=6+6;", "a; @b;-1": "a;' @b;'-1", "a\t+1": "a\t'+1", "a\r\n=1": "a\r\n'=1", `a;"=1"`: `a;'"=1"`,
		"a;＝1": "a;'＝1", "a;'=1": "a;''=1", "=a;;=b": "'=a;;'=b", "\t=1": "'\t'=1", "\n=1": "'\n'=1",
	}
	for _, formula := range []string{"=1+1", "+41", "-1+1", "-a", "-1\n", "@SUM(A1)", " =1", "＝1"} {
		cases[formula] = "'" + formula
	}
	for _, plain := range []string{"", "Ana", "a=b", "1-2", "-1", "-12.50", "a; b", "a;'b", "'a"} {
		cases[plain] = plain
	}
	for cell, want := range cases {
		if got := Escape(cell); got != want || Unescape(got) != cell {
			t.Errorf("%q becomes %q, and then %q; want %q", cell, got, Unescape(got), want)
		}
	}
}

// TestTable is the bytes of a small table.
func TestTable(t *testing.T) {
	t.Parallel()
	var b strings.Builder
	w, err := New(&b, "voter", "said")
	if err == nil {
		err = w.Row("=cmd|' /C calc'!A0", "two\nlines, \"quoted\"")
	}
	if err == nil {
		err = w.Flush()
	}
	if want := "\ufeffvoter,said\r\n'=cmd|' /C calc'!A0,\"two\r\nlines, \"\"quoted\"\"\"\r\n"; err != nil || b.String() != want {
		t.Fatalf("%v\n%q, want\n%q", err, b.String(), want)
	}
}
