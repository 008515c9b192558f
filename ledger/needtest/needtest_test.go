package needtest

import (
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
)

// recorder notes how a test would have ended.
type recorder struct {
	testing.TB
	outcome string
}

func (r *recorder) Name() string          { return "TestBalances" }
func (r *recorder) Skip(...any)           { r.end("skipped") }
func (r *recorder) Fatalf(string, ...any) { r.end("failed") }

func (r *recorder) end(outcome string) {
	r.outcome = outcome
	runtime.Goexit()
}

func TestMissingProgramIsReportedOrFailsCI(t *testing.T) {
	for _, test := range []struct{ ci, outcome, report string }{
		{"", "skipped", "hledger (apt-get install hledger)\tTestBalances\n"},
		{"true", "failed", ""},
	} {
		path := filepath.Join(t.TempDir(), "skipped")
		t.Setenv(reportVariable, path)
		t.Setenv("PATH", t.TempDir())
		t.Setenv("CI", test.ci)

		r := &recorder{TB: t}
		var wg sync.WaitGroup
		wg.Go(func() { Program(r, "hledger") })
		wg.Wait()

		report, _ := os.ReadFile(path) // absent if nothing was skipped
		if r.outcome != test.outcome || string(report) != test.report {
			t.Errorf("CI=%q: %s with report %q, want %s with %q", test.ci, r.outcome, report, test.outcome, test.report)
		}
	}
}
