package nodecmd

import (
	"cmp"
	"context"
	"errors"
	"io"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/node"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/apps/files"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/localapi"
)

func newDoctorCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "doctor",
		Short: "Show what is wrong with the node, and how to fix it",
		Long: `Lists the node's warnings and how to fix them, the most serious first. The console shows the same
list. The exit code is 1 if there are any. One check is whether the last backup would restore the node
after the loss of its disk. Another reads the files from "pyvnode file add", to find damaged ones.

If the node is stopped, the command checks the data directory and the backup, and always exits with 6.`,
		Example: `  pyvnode doctor`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			err := a.WithClient(cmd.Context(), func(c *localapi.Client) error {
				if err := checkFiles(cmd.Context(), a, c); err != nil {
					return err
				}
				s, err := c.Status(cmd.Context())
				if err != nil {
					return err
				}
				noteOtherVersion(a, s)

				*s = s.With(doctorCommand)
				if err := a.Buffered(func(w io.Writer) error { return printWarnings(a, w, s) }); err != nil {
					return err
				}
				return health.WarningsError(s.Warnings)
			})
			if errors.As(err, new(*localapi.NotRunningError)) {
				return cmp.Or(examineStopped(cmd.Context(), a), err)
			}
			return err
		},
	}
}

// doctorCommand is like [cli.CommandOf], but names both commands that restore a lost key share.
func doctorCommand(do *problem.ToDo) string {
	if do.Task != problem.RestoreTrustee {
		return cli.CommandOf(do)
	}
	fromBackup := cli.CommandOf(problem.Do(problem.RestoreStore, "", trustee.Dir))
	return fromBackup + " (stop the node first), or " + cli.CommandOf(do)
}

// checkFiles has the node hash its files, so that its status includes the damaged ones.
func checkFiles(ctx context.Context, a *cli.App, c *localapi.Client) error {
	if !durable.Exists(filepath.Join(a.Config.Data(), files.Dir)) {
		return nil
	}
	progress := a.ShowProgress()
	defer progress.Stop()
	_, err := localapi.Call(ctx, c, fileops.CheckFiles, operations.None{}, progress.Show)
	return err
}

// noteOtherVersion tells the user if the node has kept running through an upgrade.
func noteOtherVersion(a *cli.App, s *health.Status) {
	if s.Version != a.Version {
		a.Talk("The running node has version %s, but this program is %s. To use this one, stop the node and start it again.",
			s.Version, a.Version)
	}
}

// examineStopped prints the warnings of a stopped node, if the data directory has a ledger.
func examineStopped(ctx context.Context, a *cli.App) error {
	if _, err := records.OwnGenesis(a.Config.Data()); errors.As(err, new(*records.NoLedgerError)) {
		return nil
	}
	s := health.Status{Warnings: node.StoppedWarnings(ctx, a.Config, a.NodeOptions())}.With(doctorCommand)
	if a.JSON() {
		return terminal.EachJSON(a.Stdout, s.Warnings)
	}

	err := terminal.PrintLine(a.Stdout, "The node is stopped, so only its files and its backup were checked: %s.",
		problem.Plural(len(s.Warnings), "warning", "warnings"))
	if err != nil {
		return err
	}
	if err := printLastComparisons(a, s.Warnings); err != nil {
		return err
	}
	return listWarnings(a.Stdout, s.Warnings)
}

// printLastComparisons prints when a stopped node last heard from each party.
func printLastComparisons(a *cli.App, warnings []health.Warning) (err error) {
	parties, _ := a.StoredAnswers() // damaged files have warnings of their own
	if slices.ContainsFunc(warnings, func(w health.Warning) bool { return w.Reason == problem.EarlierMissing }) {
		health.NoteEarlierMissing(parties)
	}

	for _, p := range parties {
		err = errors.Join(err, terminal.Indented(a.Stdout, p.Sentence()))
	}
	return err
}

func printWarnings(a *cli.App, w io.Writer, s *health.Status) error {
	if a.JSON() {
		return terminal.EachJSON(w, s.Warnings)
	}
	_, sentence := s.Sentence()
	if err := terminal.PrintLine(w, "%s", sentence); err != nil {
		return err
	}
	for _, p := range s.Named {
		if p.Own {
			continue
		}
		if err := terminal.Indented(w, s.Parties.Of(p.Origin)+": "+p.State); err != nil {
			return err
		}
	}
	for _, row := range routeRows(s) {
		if row[0] == "route" {
			if err := terminal.Indented(w, row[1]); err != nil {
				return err
			}
		}
	}
	return listWarnings(w, s.Warnings)
}

func listWarnings(w io.Writer, all []health.Warning) error {
	for _, one := range all {
		sign := "!"
		if one.Grave {
			sign = "✗"
		}
		if err := terminal.PrintLine(w, "%s %s", sign, one.Message); err != nil {
			return err
		}
		if err := terminal.Indented(w, one.Hint); err != nil {
			return err
		}
	}
	return terminal.PrintLine(w, "Not checked: hashes, signatures and results. To check them: pyvnode audit --recount")
}
