package nodecmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/bench"
	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/gctune"
	"pyvnode/cmd/pyvnode/terminal"
)

func newBenchCmd(a *cli.App) *cobra.Command {
	var o bench.Options
	cmd := &cobra.Command{
		Use:   "bench",
		Short: "Measure the speed of this machine, and of the ledger on it",
		Long: `Benchmarks this machine's signatures, hashes and fsync, and compares them with the ledger's minting,
durable puts, bulk ingest, audit, opening and lookups. It uses generated records in a temporary directory under --dir,
never your ledgers. 1,000,000 entries take a few minutes and about 5 GB of disk.`,
		Example: "  pyvnode bench --entries 1000000",
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			out := a.Stdout
			text := a.Config.Format() != "json"
			if text {
				if err := terminal.Columns(out, benchColumns, "WHAT", "FIGURE", "UNIT"); err != nil {
					return err
				}
			}
			o.Stage = func(stage string) {
				if !a.Quiet {
					a.Log.Info(stage)
				}
			}
			o.Result = func(r bench.Result) {
				if !text {
					line, _ := json.Marshal(r) // cannot fail: only numbers and strings
					fmt.Fprintf(out, "%s\n", line)
					return
				}
				printBenchResult(out, r)
			}
			o.Probe = probeInProcess
			return bench.Run(cmd.Context(), o)
		},
	}
	cmd.Flags().IntVar(&o.Entries, "entries", 100_000, "size of the large ledger")
	cmd.Flags().StringVar(&o.Dir, "dir", "", "directory to work in (default: the system's temporary directory)")
	cmd.AddCommand(&cobra.Command{
		Use:    "probe DIRECTORY",
		Hidden: true, // run in a child process, so that memory is measured from a clean start
		Args:   terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			gctune.PaceNode()
			p, err := bench.Probe(cmd.Context(), args[0])
			if err != nil {
				return err
			}
			return json.NewEncoder(a.Stdout).Encode(p)
		},
	})
	return cmd
}

func printBenchResult(out interface{ Write([]byte) (int, error) }, r bench.Result) {
	figure := fmt.Sprintf("%.0f", r.Value)
	if r.Value < 100 {
		figure = fmt.Sprintf("%.3f", r.Value)
	}
	var beside []string
	if r.Limit != "" {
		beside = append(beside, fmt.Sprintf("%.2f of: %s", r.Ratio, r.Limit))
	}
	if r.Target != 0 {
		sign, met := "≥", "met"
		if r.AtMost {
			sign = "≤"
		}
		if !r.Met() {
			met = "MISSED"
		}
		beside = append(beside, fmt.Sprintf("target %s %g, %s", sign, r.Target, met))
	}
	err := terminal.Columns(out, benchColumns, r.Name, figure, r.Unit)
	for _, line := range append(beside, r.Comment) {
		if line != "" {
			err = errors.Join(err, terminal.Indented(out, line))
		}
	}
	_ = err // a failed write must not stop the benchmark
}

var benchColumns = []int{50, 10, 0}

func probeInProcess(ctx context.Context, dir string) (p bench.ProbeResult, err error) {
	self, err := os.Executable()
	if err != nil {
		return p, err
	}
	out, err := exec.CommandContext(ctx, self, "bench", "probe", dir).Output()
	if err != nil {
		if exit, ok := errors.AsType[*exec.ExitError](err); ok {
			err = fmt.Errorf("%w: %s", err, exit.Stderr)
		}
		return p, err
	}
	err = json.Unmarshal(out, &p)
	return p, err
}
