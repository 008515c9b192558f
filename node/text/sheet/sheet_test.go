package sheet

import (
	"strings"
	"testing"
)

// TestDisarmed: what a spreadsheet would run begins with an apostrophe, and all else is as it was.
func TestDisarmed(t *testing.T) {
	t.Parallel()
	for _, armed := range []string{"=1+1", "+41", "-1+1", "-a", "-1\n", "@SUM(A1)", "\t=1", "\r=1", "\n=1", " =1", "＝1"} {
		if got := Disarmed(armed); got != "'"+armed {
			t.Errorf("%q becomes %q", armed, got)
		}
	}
	for _, plain := range []string{"", "Ana", "a=b", "1-2", "'=1", "-1", "-12.50"} {
		if got := Disarmed(plain); got != plain {
			t.Errorf("%q becomes %q", plain, got)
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
