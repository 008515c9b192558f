//go:build linux

package e2e

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"pyvnode/ledger/ledgertest"
)

// BenchmarkImports imports a bank statement and a voter list of PYVNODE_ENTRIES rows, each in a
// process of its own, and reports that process's peak resident size and processor time. The program
// in PYVNODE_RELEASE, if any, imports both too.
func BenchmarkImports(b *testing.B) {
	rows := ledgertest.Number(b, "PYVNODE_ENTRIES", 1000)
	statement := writeRows(b, rows, "Date,Name,Description,Amount", func(i int) string {
		return fmt.Sprintf("2025-%02d-%02d,Donor %d Surname%d,Gift number %[3]d for the well,%[5]d.%02d", 1+i/28%12, 1+i%28, i, i%977, 1+i*37%997, i%100)
	})
	relief := []string{
		"book create Relief",
		"book fund Relief General",
		"book account Relief Bank --class holding --asset EUR/2",
		"book account Relief Gifts --class income --asset EUR/2",
	}
	load := []string{"book", "import", "Relief", statement, "--account", "Bank", "--left", "-"}
	ruled := append(slices.Clip(relief), "book rules Relief --key-file key --read "+writeRows(b, 1, "says,way,what", func(int) string { return "*,in,gift" }))
	booked := fmt.Sprintf("%d booked", rows)
	b.Run("statement", func(b *testing.B) { benchmarkImport(b, "pyvnode", ruled, booked, load...) })
	release := os.Getenv("PYVNODE_RELEASE")
	if release != "" {
		b.Run("statement-release", func(b *testing.B) { benchmarkImport(b, release, ruled, booked, load...) })
	}

	// Without a rule, the lines wait. The flag tells benchmarkImport so.
	review := slices.Concat(load, []string{"--review"})
	waiting := fmt.Sprintf("%d to answer", rows)
	b.Run("review", func(b *testing.B) { benchmarkImport(b, "pyvnode", relief, waiting, review...) })
	if release != "" {
		b.Run("review-release", func(b *testing.B) { benchmarkImport(b, release, relief, waiting, review...) })
	}
	b.Run("inbox", func(b *testing.B) {
		setup := append(slices.Clip(relief), strings.Join(review, " ")+" --key-file key")
		benchmarkImport(b, "pyvnode", setup, fmt.Sprintf("%d waiting lines", rows), strings.Fields(ruled[len(relief)])...)
	})
	roll := func(b *testing.B, program string) {
		file := writeRows(b, rows, "Name,Number,Email,Street,City", func(i int) string {
			return fmt.Sprintf("Member%d Surname%d,%d,m%[1]d@example.org,%[4]d Road%d,Town%d", i, i%977, i+1, i%300, i%1013, i%40)
		})
		benchmarkImport(b, program, []string{"election define --recorded --title Roof --option Yes --option No --voters both --desk this"},
			fmt.Sprintf("card: %d", rows), "election", "roll", file, "--ballot", "Roof", "--cards", "cards", "--otherwise", "card", "--page", "https://vote.example.org/")
	}
	b.Run("roll", func(b *testing.B) { roll(b, "pyvnode") })
	if release != "" {
		b.Run("roll-release", func(b *testing.B) { roll(b, release) })
	}
}

// writeRows writes a CSV file and returns its path.
func writeRows(b *testing.B, rows int, headings string, row func(int) string) string {
	text := []byte(headings + "\n")
	for i := range rows {
		text = append(text, row(i)+"\n"...)
	}
	path := filepath.Join(b.TempDir(), "rows.csv")
	if err := os.WriteFile(path, text, 0o600); err != nil {
		b.Fatal(err)
	}
	return path
}

// benchmarkImport runs the setup commands on a new node with a vault, and then measures the command
// args, whose output must contain want.
func benchmarkImport(b *testing.B, program string, setup []string, want string, args ...string) {
	for b.Loop() {
		b.StopTimer()
		dir := b.TempDir()
		run := func(args ...string) (*os.ProcessState, []byte) {
			cmd := exec.CommandContext(b.Context(), program, append([]string{"--quiet", "--data", filepath.Join(dir, "data")}, args...)...)
			cmd.Dir, cmd.Env = dir, []string{"HOME=" + dir} // without GOGC and the like
			out, err := cmd.CombinedOutput()
			if waits := slices.Contains(args, "--review") && cmd.ProcessState.ExitCode() == 4; err != nil && !waits {
				b.Fatalf("%q: %v\n%.2000s", args, err, out)
			}
			return cmd.ProcessState, out
		}
		for _, line := range append([]string{"identity --create", "init --name town --strength 1", "vault init --key-file key"}, setup...) {
			run(strings.Fields(line)...)
		}
		b.StartTimer()
		state, out := run(append(args, "--key-file", "key")...)
		if !bytes.Contains(out, []byte(want)) {
			b.Fatalf("the output lacks %q:\n%.2000s", want, out)
		}
		b.ReportMetric(float64(state.SysUsage().(*syscall.Rusage).Maxrss)*1024/1e6, "peak-MB")
		b.ReportMetric((state.UserTime() + state.SystemTime()).Seconds(), "cpu-s")
	}
}
