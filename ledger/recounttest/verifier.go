package recounttest

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/ledgertest"
)

//go:embed serve.py
var serve string

// exitDifference is the exit code of a recount that fails.
const exitDifference = 4

// Seeds returns the seeds of the random histories to compare. PYVNODE_RECOUNTS overrides their usual
// number. PYVNODE_FIRST_SEED sets the first, to replay a failure or to split a long run.
func Seeds(tb testing.TB, usual int) (seeds []uint64) {
	tb.Helper()
	first := ledgertest.Number(tb, "PYVNODE_FIRST_SEED", 0)
	for i := range ledgertest.Number(tb, "PYVNODE_RECOUNTS", usual) {
		seeds = append(seeds, uint64(first+i))
	}
	return seeds
}

// Verifier is a running Python verifier. It is not safe for concurrent use.
type Verifier struct {
	tb      testing.TB
	dir     string
	in      *json.Encoder
	out     *json.Decoder
	reached count.Verdicts
}

// NewVerifier starts the verifier for the duration of a test. If PYVNODE_RECOUNT_CASES names a
// directory, the ledgers and their expected reports are kept there, for testing other programs.
func NewVerifier(tb testing.TB) *Verifier {
	tb.Helper()
	python, source := ledgertest.FindVerifier(tb)
	cmd := exec.CommandContext(tb.Context(), python, "-B", "-c", serve, source)
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	must(tb, err)
	out, err := cmd.StdoutPipe()
	must(tb, err)
	must(tb, cmd.Start())
	tb.Cleanup(func() { _ = cmd.Wait() }) // the test's context has killed it

	dir := os.Getenv("PYVNODE_RECOUNT_CASES")
	if dir == "" {
		dir = tb.TempDir()
	}
	return &Verifier{tb: tb, dir: dir, in: json.NewEncoder(in), out: json.NewDecoder(out)}
}

// Compare fails the test unless both programs give the same report on an entry file, and on the past
// of each given entry that the file has. It returns the report on the whole file.
func (v *Verifier) Compare(name string, file []byte, entries ...ledger.Hash) *Report {
	v.tb.Helper()
	path := filepath.Join(v.dir, name+".entries")
	must(v.tb, os.WriteFile(path, file, 0o600))

	whole := Count(v.tb, file, ledger.Hash{})
	checkRecount(v.tb, name, file, whole)
	v.expect(name, whole, path)
	for _, at := range entries {
		if want := Count(v.tb, file, at); len(want.Networks) > 0 {
			v.expect(name+".at-"+at.String(), want, path, "--at", at.String())
		}
	}
	return whole
}

// CompareFile is like [Verifier.Compare] for a file on disk.
func (v *Verifier) CompareFile(path string, entries ...ledger.Hash) *Report {
	v.tb.Helper()
	file, err := os.ReadFile(path)
	must(v.tb, err)
	name := filepath.Base(path)
	return v.Compare(name[:len(name)-len(filepath.Ext(name))], file, entries...)
}

// CheckVector checks that both programs give the report base.json on the ledger base.entries. If the
// ledger is missing and PYVNODE_NEW_VECTORS is set, it first writes both files from generate. Published
// vectors never change.
func (v *Verifier) CheckVector(base string, generate func() []byte) *Report {
	v.tb.Helper()
	if _, err := os.Stat(base + ".entries"); err != nil && os.Getenv("PYVNODE_NEW_VECTORS") != "" {
		file := generate()
		must(v.tb, os.WriteFile(base+".entries", file, 0o644))
		must(v.tb, os.WriteFile(base+".json", v.encode(Count(v.tb, file, ledger.Hash{})), 0o644))
	}

	report := v.CompareFile(base + ".entries")
	published, err := os.ReadFile(base + ".json")
	must(v.tb, err)
	if got := v.encode(report); !bytes.Equal(got, published) {
		v.tb.Errorf("%s: the report has changed (-published +now):\n%s", base, cmp.Diff(string(published), string(got)))
	}
	return report
}

// Reached counts the verdicts of all comparisons so far.
func (v *Verifier) Reached() count.Tally { return v.reached.Tally() }

func (v *Verifier) expect(name string, want *Report, args ...string) {
	v.tb.Helper()
	must(v.tb, os.WriteFile(filepath.Join(v.dir, name+".json"), v.encode(want), 0o600))
	for _, n := range want.Networks {
		v.reached = append(v.reached, n.BookVerdicts...)
		for _, b := range n.Ballots {
			if b != nil {
				v.reached = append(v.reached, b.Verdicts...)
			}
		}
	}

	var run struct {
		Code     int
		Out, Err string
	}
	must(v.tb, v.in.Encode(slices.Concat([]string{"recount", "--json"}, args)))
	must(v.tb, v.out.Decode(&run))
	var got struct {
		Report
		Differences []string `json:"differences"`
		NotCounted  []string `json:"not_counted"`
	}
	if err := json.Unmarshal([]byte(run.Out), &got); err != nil {
		v.tb.Fatalf("%s: verify.py exits with %d, and prints no report: %v\n%s", name, run.Code, err, run.Err)
	}

	omitSummaries(&got.Report, want)
	if ours, theirs := v.generic(want), v.generic(&got.Report); !reflect.DeepEqual(ours, theirs) {
		v.tb.Fatalf("%s: the programs disagree (-Go +Python):\n%.4000s", name, cmp.Diff(ours, theirs))
	}

	wantCode := 0
	if want.Fails {
		wantCode = exitDifference
	}
	if run.Code != wantCode {
		v.tb.Fatalf("%s: the programs disagree: verify.py exits with %d, want %d: %q", name, run.Code, wantCode,
			slices.Concat(got.Differences, got.NotCounted))
	}
}

// omitSummaries removes a ballot's summary from got if want has none for that ballot.
func omitSummaries(got, want *Report) {
	for i := range min(len(got.Networks), len(want.Networks)) {
		for id, b := range got.Networks[i].Ballots {
			if other := want.Networks[i].Ballots[id]; b != nil && other != nil && other.Summary == nil {
				b.Summary = nil
				b.SummaryDigest = nil
			}
		}
	}
}

func (v *Verifier) encode(r *Report) []byte {
	raw, err := json.MarshalIndent(r, "", " ")
	must(v.tb, err)
	return append(raw, '\n')
}

// generic converts a report to maps and slices, so that the spelling of its JSON does not matter.
func (v *Verifier) generic(r *Report) (value any) {
	d := json.NewDecoder(bytes.NewReader(v.encode(r)))
	d.UseNumber()
	must(v.tb, d.Decode(&value))
	return value
}
