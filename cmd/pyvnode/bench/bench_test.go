package bench

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestMet(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		r    Result
		want bool
	}{
		"no target":         {Result{Value: 1}, true},
		"above":             {Result{Value: 3, Target: 2}, true},
		"below":             {Result{Value: 1, Target: 2}, false},
		"at most, below":    {Result{Value: 1, Target: 2, AtMost: true}, true},
		"at most, above":    {Result{Value: 3, Target: 2, AtMost: true}, false},
		"ratio to a limit":  {Result{Value: 100, Limit: "x", Ratio: 0.5, Target: 0.8}, false},
		"a ratio that does": {Result{Value: 0.1, Limit: "x", Ratio: 0.9, Target: 0.8}, true},
	} {
		if got := c.r.Met(); got != c.want {
			t.Errorf("%s: met %v, want %v", name, got, c.want)
		}
	}
}

// TestIngest reads back what was made: whole batches and the rest.
func TestIngest(t *testing.T) {
	t.Parallel()
	b := &bench{Options: Options{Dir: t.TempDir(), Stage: func(string) {}}, ctx: t.Context()}
	const entries = 300
	m, err := b.makeFile(entries)
	if err != nil {
		t.Fatal(err)
	}
	s, err := openNew(t.Context(), filepath.Join(b.Dir, "ledger"), m.genesis)
	if err != nil {
		t.Fatal(err)
	}
	if n, err := b.ingest(s.Store, m); err != nil || n != entries {
		t.Errorf("took %d entries, want %d: %v", n, entries, err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
}

func TestRunRefuses(t *testing.T) {
	t.Parallel()
	if err := Run(t.Context(), Options{Dir: t.TempDir()}); err == nil || !strings.Contains(err.Error(), "at least one") {
		t.Errorf("a ledger of no entries: %v", err)
	}
}
