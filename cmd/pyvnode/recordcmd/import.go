package recordcmd

import (
	"bufio"
	"context"
	"io"
	"iter"
	"os"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/original"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/maintenance/catchup"
)

func newImportCmd(a *cli.App) *cobra.Command {
	var kind string
	cmd := &cobra.Command{
		Use:   "import FILE",
		Short: "Import ledger entries or records from a file",
		Long: `Detects the format of FILE and imports it; "-" is standard input.

An entry file, from "pyvnode export --raw", is verified, and its entries keep their authors and signatures. It must
belong to this node's chain of networks. The node also takes any earlier ledgers and handovers that it lacks. To import
into a new data directory, first run "pyvnode network join FILE".

JSON lines, from "pyvnode export", are added to this node's own log, as with "pyvnode put". So are the records in a chain
file of the original server (chain/KIND/initial.pydb). Records that do not name their kind need --kind. Lines that are
marked as dropped are skipped.`,
		Example: `  pyvnode import backup.entries
  pyvnode import ledger.ndjson
  pyvnode import --kind vote dataroot/chain/vote/initial.pydb`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if args[0] == "-" {
				return importFrom(cmd.Context(), a, a.Stdin, standardInput, 0, kind)
			}
			return terminal.WithFile(args[0], func(f *os.File) error {
				var size uint64
				if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
					size = uint64(info.Size())
				}
				return importFrom(cmd.Context(), a, f, args[0], size, kind)
			})
		},
	}
	terminal.AddSettings(cmd.Flags(), terminal.OfWriting)
	cmd.Flags().StringVar(&kind, "kind", "", "kind for records that do not specify one")
	return cmd
}

// standardInput is the name of standard input in messages.
const standardInput = "standard input"

// importFrom imports from r. size is its length in bytes, or 0 if unknown; name is used in
// messages.
func importFrom(ctx context.Context, a *cli.App, r io.Reader, name string, size uint64, kind string) error {
	in := bufio.NewReaderSize(r, 256<<10)
	format, err := intake.DetectFormat(in)
	if err != nil {
		return records.OfSource(name, err)
	}
	switch format {
	case intake.EntryFormat:
		if kind != "" {
			return terminal.UsageError("--kind cannot be used with an entry file: its entries name their kinds", "")
		}
		in, switched, err := catchup.FollowFile(ctx, a.Caller(), node.DataDir(a.Config.Data()), in)
		if err != nil {
			return err
		}
		if switched {
			a.Talk("The parties have changed: this node has switched to the file's network.")
		}
		return a.WithImporter(ctx, func(i cli.Importer) error {
			return operations.ImportRecords.Do(ctx, a.Caller(), name, func(n *operations.Note) error {
				n.Detail = string(format)
				return importEntries(ctx, a, i, name, in, size)
			})
		})
	case intake.ChainFormat:
		return importChain(ctx, a, r, name, kind)
	}
	return a.WithWriter(ctx, func(w *intake.Writer) error {
		return importRecords(ctx, a, w, name, format, kind, records.Lines(in, kind))
	})
}

// importChain imports a chain file. It reads the file twice, because only the newest record with
// each key counts.
func importChain(ctx context.Context, a *cli.App, r io.Reader, name, kind string) error {
	f, ok := r.(io.ReadSeeker)
	if ok {
		_, err := f.Seek(0, io.SeekStart)
		ok = err == nil // a pipe has a Seek method that fails
	}
	if !ok {
		return terminal.UsageError("a chain file of the original server cannot come from standard input: it is read twice", "give the name of the file")
	}
	if kind == "" {
		return terminal.UsageError("a chain file of the original server does not say the kind of its records", "give it with --kind; it is the name of the folder that the file is in")
	}
	index, err := intake.IndexChain(ctx, f)
	if err != nil {
		return err
	}
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		return err
	}
	if n := index.Older(); n > 0 {
		a.Talk("left out, as in the original server: %s with a newer one of the same header", problem.Plural(n, "record", "records"))
	}
	return a.WithWriter(ctx, func(w *intake.Writer) error {
		if original.ReadPersonalPolicy(a.Config.Data()) == original.PersonalRefused {
			w = w.Guarding(intake.NoPersonalVotes)
		}
		return importRecords(ctx, a, w, name, intake.ChainFormat, kind, index.Inputs(f, kind))
	})
}

func importEntries(ctx context.Context, a *cli.App, to cli.Importer, name string, in io.Reader, size uint64) error {
	p := a.Progress("importing", "bytes", size)
	verifying := false
	sum, err := to.ImportEntries(ctx, in, func(now intake.ImportProgress) {
		if now.Verified > 0 && !verifying {
			verifying = true
			p.Stop()
			p = a.Progress("checking signatures", "entries", uint64(now.Entries))
		}
		if verifying {
			p.Set(now.Verified)
		} else {
			p.Set(uint64(now.Offset))
		}
	})
	p.Stop()
	if sum.Evidence > 0 {
		a.Talk("evidence against %s is new, and freezes the log of each: see pyvnode evidence list", problem.Plural(sum.Evidence, "origin", "origins"))
	}
	if sum.Uncited > 0 {
		a.Talk("left out: %s that no undisputed entry leads to", problem.Plural(sum.Uncited, "disputed entry", "disputed entries"))
	}
	if printing := printImported(a, intake.ImportedEntries(sum, err)); err == nil {
		err = printing
	}
	if err == nil && sum.Read == 0 && sum.Proofs == 0 {
		err = problem.Empty(problem.ClassBad, name, "nothing was imported: it has no entries")
	}
	return err
}

func importRecords(ctx context.Context, a *cli.App, w *intake.Writer, name string, format intake.InputFormat, kind string, inputs iter.Seq2[records.Input, error]) error {
	if kind != "" {
		if err := w.CheckWritable(kind); err != nil {
			return err
		}
	}
	p := a.Progress("importing", "records", 0)
	var out intake.Imported
	var sum records.Summary
	var skipped int
	err := operations.ImportRecords.Do(ctx, a.Caller(), name, func(n *operations.Note) (err error) {
		n.Detail = string(format)
		out, sum, err = w.ImportRecords(ctx, format, records.WithoutDropped(inputs, &skipped), p.Set)
		return err
	})
	p.Stop()
	if skipped > 0 {
		a.PrintWarning(health.Warning{
			Reason:  "dropped-skipped",
			Message: "skipped " + problem.Plural(skipped, "line that is", "lines that are") + " marked as dropped",
			Hint: `to store such a record again in this node's name, remove the key "dropped" from its line. ` +
				"If it was put with a key, first check that the key's history has no newer record",
		})
	}
	if printing := printImported(a, out); printing != nil {
		return printing
	}
	if err != nil {
		return err
	}
	if sum.Total() == 0 && skipped == 0 {
		return problem.Empty(problem.ClassBad, name, "nothing was imported: it has no records")
	}
	return sum.Err()
}

func printImported(a *cli.App, out intake.Imported) error {
	if a.JSON() {
		problems := []putResult{}
		for _, p := range out.Problems {
			problems = append(problems, putResultOf(p))
		}
		return terminal.PrintJSON(a.Stdout, struct {
			intake.Imported
			Problems []putResult `json:"problems"`
		}{out, problems})
	}
	unit := "line"
	if out.Format == intake.ChainFormat {
		unit = "record"
	}
	return a.Buffered(func(w io.Writer) error {
		for _, p := range out.Problems {
			if p.Line == 0 {
				// A problem without a line is reported by the command's error.
				continue
			}
			if err := terminal.PrintLine(w, "%s %s %d: %s", p.Fate, unit, p.Line, p.Why); err != nil {
				return err
			}
		}
		if bad := out.Conflicts + out.Refused + out.Failed; bad > len(out.Problems) {
			if err := terminal.PrintLine(w, "and %d more", bad-len(out.Problems)); err != nil {
				return err
			}
		}
		return terminal.PrintLine(w, "%d new, %s, %s, %d refused, %d failed",
			out.New, problem.Plural(out.Duplicates, "duplicate", "duplicates"), problem.Plural(out.Conflicts, "conflict", "conflicts"), out.Refused, out.Failed)
	})
}
