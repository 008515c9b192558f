package legacycmd

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/record"
	"pyvnode/legacy/dataroot"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
)

func newCheckCmd(a *cli.App) *cobra.Command {
	strength := record.DefaultStrength
	cmd := &cobra.Command{
		Use:   "check DATAROOT",
		Short: "Check a data directory of the original server, changing nothing",
		Long: `Checks a PyvServer data directory (usually ~/pyvserver): each chain's file format and indexes, and each
record's header, hash, proof of work and link. It also checks the users, site ID, key pairs, replication hosts and
users' files. Stop the server first, because writes in progress look like damage.

Each finding shows the file, the position and, if known, the record's header. At most 1,000 per file and 10,000 in total
are printed; the rest are counted. The exit code is 4 if there are any. A damaged record is never treated as intact.

The report ends with the items that an import would skip ("not taken") and a summary of the contents. These items are
not findings. Nor are deleted or superseded records, which are only counted; the original server hides them too.
It also counts the votes that contain a name or birth date, and warns of non-ASCII text, which PyvServer cannot verify.`,
		Example: `  pyvnode legacy check ~/pyvserver
  pyvnode --format json legacy check /srv/pyvserver`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if strength < 0 || strength > record.MaxStrength {
				return terminal.UsageError(fmt.Sprintf("--strength is %d; 0 to %d are allowed", strength, record.MaxStrength), "")
			}
			root, err := dataroot.Open(args[0])
			if err != nil {
				return err
			}
			defer func() { _ = root.Close() }()
			p := a.Progress("checking", "records", 0)
			var report *dataroot.Report
			err = a.Buffered(func(w io.Writer) (err error) {
				var printing error
				report, err = dataroot.Check(cmd.Context(), root, dataroot.Options{
					Strength: strength,
					Found: func(f dataroot.Finding) {
						if printing == nil {
							printing = printFinding(a, w, "finding", f)
						}
					},
					Unused: func(f dataroot.Finding) {
						if printing == nil {
							printing = printFinding(a, w, "not taken", f)
						}
					},
					Personal: isPersonal,
					Progress: p.Set,
				})
				p.Stop()
				if err == nil {
					err = printing
				}
				if err != nil {
					return err
				}
				return printCheck(a, w, args[0], report)
			})
			if err != nil {
				return err
			}
			warnOfNonASCII(a, report.NonASCII)
			if report.Findings > 0 {
				return &terminal.Failure{Code: terminal.ExitBad, Reason: "check-findings", Message: fmt.Sprintf("%s: %s", args[0], problem.Plural(report.Findings, "finding", "findings")),
					Hint: "keep an unmodified copy; pyvnode legacy import imports the intact records"}
			}
			return nil
		},
	}
	cmd.Flags().IntVar(&strength, "strength", strength, "proof of work that every record must have, in zero hex digits")
	return cmd
}

// warnOfNonASCII warns if a data directory has records that the original server cannot verify.
func warnOfNonASCII(a *cli.App, records uint64) {
	if records == 0 {
		return
	}
	a.PrintWarning(health.Warning{
		Reason:  "non-ascii",
		Message: problem.Plural(records, "record has", "records have") + " non-ASCII text, which PyvServer 1.1.0 can read but cannot verify",
		Hint:    "expect errors from its rcheck, and from its replication. To look for real damage, use: pyvnode legacy check",
	})
}

// printFinding prints a finding on one line, labelled with what.
func printFinding(a *cli.App, w io.Writer, what string, f dataroot.Finding) error {
	if a.JSON() {
		return terminal.PrintJSON(w, map[string]dataroot.Finding{strings.ReplaceAll(what, " ", "_"): f})
	}
	_, err := fmt.Fprintf(w, "%s: %s\n", what, terminal.Printable(strings.ReplaceAll(f.String(), "\n", "; ")))
	return err
}

func printCheck(a *cli.App, w io.Writer, path string, r *dataroot.Report) error {
	limits := []string{"whether a chain was rewritten or its newest records removed: its records are not signed"}
	if a.JSON() {
		return terminal.PrintJSON(w, struct {
			*dataroot.Report
			NotChecked []string `json:"not_checked"`
		}{r, limits})
	}

	rows := [][2]string{{"checked", path}}
	var records uint64
	for _, name := range slices.Sorted(maps.Keys(r.Kinds)) {
		k := r.Kinds[name]
		text := fmt.Sprintf("%s, %d sound", problem.Plural(k.Shown, "record", "records"), k.Sound)
		for _, part := range []struct {
			n    uint64
			what string
		}{{k.Linked, "linked"}, {k.Deleted, "deleted"}, {k.Older, "replaced by newer ones"}, {k.Damaged, "damaged places"}} {
			if part.n > 0 {
				text += fmt.Sprintf(", %d %s", part.n, part.what)
			}
		}
		rows = append(rows, [2]string{"kind " + terminal.Printable(name), text})
		records += k.Shown + k.Older + k.Deleted
	}
	if r.Personal > 0 {
		rows = append(rows, [2]string{"personal votes", fmt.Sprintf("%d with a name or birth date. Decide whether the node may publish them: "+
			"pyvnode legacy personal-votes", r.Personal)})
	}
	site := r.Site
	if site == "" {
		site = "-"
	}
	rows = append(rows,
		[2]string{"users", fmt.Sprint(r.Users)},
		[2]string{"site ID", site},
		[2]string{"key pairs", fmt.Sprint(r.Keys)},
		[2]string{"hosts", fmt.Sprint(len(r.Hosts))},
		[2]string{"users' files", fmt.Sprintf("%d, %d bytes", r.Files, r.Bytes)},
		[2]string{"time", fmt.Sprintf("%v, %.0f records per second", r.Duration.Round(time.Millisecond), float64(records)/max(r.Duration.Seconds(), 1e-6))},
	)
	rows = append(rows, cli.NotCheckedRows(limits)...)
	if err := terminal.Pairs(w, rows...); err != nil {
		return err
	}
	result := "nothing found: everything is as it must be"
	if r.Findings > 0 {
		result = problem.Plural(r.Findings, "finding", "findings")
	}
	_, err := fmt.Fprintln(w, result)
	return err
}
