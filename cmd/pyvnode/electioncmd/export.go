package electioncmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

func newElectionExportCmd(a *cli.App) *cobra.Command {
	var (
		s         cli.Source
		q         ballots.BallotQuestion
		key       cli.KeySource
		tables    string
		original  registry.ToOriginal
		withVault bool
		as        string
	)
	cmd := &cobra.Command{
		Use:   "export BALLOT {--tables DIR | --original DIR | --as belenios | --as blt}",
		Short: "Write tables for spreadsheets, or files for other programs",
		Long: `--tables writes three tables into a directory, each as CSV and as JSON: "results"; "events", with the verdict on each;
and "participation", which says who took part but not how they voted. Excel opens the CSV files as they are: they are in
UTF-8 with a byte order mark, and commas separate the cells. Cells that look like formulas are
prefixed with an apostrophe.

--original writes ballots.pydb and voters.pydb for one desk, which the original server's desktop programs read (pyvvote,
pyvballot, pyvpeople). pyvvote copies parts of them into each vote, where they are public. So voters have a number
instead of a name, and no birth date, unless the ballot was defined with --personal. With --vault, on the registrar's
node, "names.csv" says who has which number. Give that file to the people at the desk, and to nobody else.

--as blt writes the counted votes of each ranked question into the current directory, in the BLT format that other counting
programs read. Candidates without a vote are marked as withdrawn, unless the ballot lets them be elected.

--as belenios writes two files into the current directory, once a secret ballot's totals are decrypted: a
.bel archive with the encrypted votes and their proofs, and a .proofs.json file with the proofs of decryption. The archive
alone does not prove the totals. Check both files with the Python verifier, which "pyvnode help verifier" describes:

  python3 verify.py count FILE.bel --require-proof

belenios-tool, an independent program, checks the votes and their sum faster, but does not read the second file. The archive is for
Belenios 3, which Debian 13 has; version 2 cannot read it. Run these commands in the directory of the file:

  export LWT_ASYNC_METHOD=none
  belenios-tool election verify
  belenios-tool election compute-encrypted-tally | head -n 1 | tr -d '\n' | sha256sum
  belenios-tool election compute-checksums

The second must end without an error. The third adds up the votes and prints a hash, which the fourth must show as encrypted_tally, and
the result document as sum. Run all four: by itself "verify" can miss votes that were left out, and false proofs.`,
		Example: `  pyvnode election export 4f1d22 --tables board-2026
  pyvnode election export 4f1d22 --original ~/pyvserver --desk this
  pyvnode election export 4f1d22 --as belenios
  pyvnode election export 4f1d22 --as blt`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			q.Ballot, original.Ballot = args[0], args[0]
			withVault = withVault || key.File != "" || key.Passphrase.File != ""
			ways := 0
			for _, way := range []string{tables, original.Dir, as} {
				if way != "" {
					ways++
				}
			}
			switch {
			case ways != 1:
				return terminal.UsageError("one of --tables DIR, --original DIR or --as FORMAT is required", terminal.HelpHint(cmd))
			case as != "" && as != "belenios" && as != "blt":
				return terminal.UsageError("--as: there is no such format; want belenios or blt", terminal.HelpHint(cmd))
			case as != "" && (withVault || original.Desk != ""):
				return terminal.UsageError("--desk and --vault require --original", "these files have no names")
			case as != "":
				return exportAs(a, cmd, s, q, as, original.Force)
			case tables != "" && (withVault || original.Desk != ""):
				return terminal.UsageError("--desk and --vault require --original", "tables have no names")
			case original.Dir != "" && q.At != "":
				return terminal.UsageError("--at requires --tables or --as", "")
			case !withVault:
				return exportElection(a, cmd, s, q, tables, &original)
			}
			return a.WithVault(cmd.Context(), &key, func(v *vault.Vault) error {
				original.Vault = v
				return exportElection(a, cmd, s, q, tables, &original)
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&tables, "tables", "", "directory for results, events and participation")
	flags.StringVar(&original.Dir, "original", "", "data directory of the original server's desktop programs")
	flags.StringVar(&as, "as", "", "format to write into the current directory: belenios for a secret ballot, blt for ranked votes")
	flags.StringVar(&original.Desk, "desk", "", "with --original: peer ID of the desk (default: this node)")
	flags.BoolVar(&original.Force, "force", false, "replace existing files")
	flags.BoolVar(&withVault, "vault", false, "with --original: also write the voters' names, from this node's vault")
	flags.StringVar(&q.At, "at", "", "with --tables or --as: count as of this ledger entry: its place (ORIGIN/SEQ) or a hash prefix")
	key.AddFlags(flags)
	s.AddFlags(flags)
	return cmd
}

func exportElection(a *cli.App, cmd *cobra.Command, s cli.Source, q ballots.BallotQuestion, tables string, original *registry.ToOriginal) error {
	return a.WithElections(cmd.Context(), s, func(e ballots.Elections) error {
		p := a.ShowProgress()
		defer p.Stop()
		if tables != "" {
			files, err := ballots.WriteTables(cmd.Context(), e, q, tables, original.Force, p.Show)
			p.Stop()
			if err != nil {
				return err
			}
			return printExported(cmd.Context(), a, e, q, files)
		}
		out, err := ballotops.ExportToOriginal.Run(cmd.Context(), a.Caller().Showing(p.Show), e, *original)
		p.Stop()
		if err != nil {
			return err
		}
		if a.JSON() {
			return terminal.PrintJSON(a.Stdout, out)
		}
		return a.Buffered(func(w io.Writer) error { return printForOriginal(w, out) })
	})
}

// exportAs writes a ballot in the format of other programs.
func exportAs(a *cli.App, cmd *cobra.Command, s cli.Source, q ballots.BallotQuestion, format string, force bool) error {
	return a.WithElections(cmd.Context(), s, func(e ballots.Elections) (err error) {
		p := a.ShowProgress()
		defer p.Stop()
		var files []string
		if format == "blt" {
			files, err = ballots.WriteBLTFiles(cmd.Context(), e, q, force, p.Show)
		} else {
			files, err = ballots.WriteArchiveFiles(cmd.Context(), e, q, force, p.Show)
		}
		p.Stop()
		if err != nil {
			return err
		}
		return printExported(cmd.Context(), a, e, q, files)
	})
}

// printExported lists the files of a count, after the warnings that they have no place for.
func printExported(ctx context.Context, a *cli.App, e ballots.Reader, q ballots.BallotQuestion, files []string) error {
	t, err := e.Tally(ctx, ballots.TallyQuestion{BallotQuestion: q, Sums: true}, nil)
	if err != nil {
		return err
	}
	a.WarnBesideFile(t.Warnings)
	return printFiles(a, files)
}

// printFiles lists the files that were written.
func printFiles(a *cli.App, files []string) error {
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, map[string][]string{"files": files})
	}
	var err error
	for _, file := range files {
		err = errors.Join(err, terminal.PrintLine(a.Stdout, "wrote %s", terminal.Printable(file)))
	}
	return err
}

func printForOriginal(w io.Writer, out *registry.ForOriginal) error {
	rows := [][2]string{cli.BallotRow(out.BallotName), {"desk", out.Desk.String()}, {"voters", fmt.Sprint(out.Voters)}}
	if len(out.Files) > 2 {
		rows = append(rows, [2]string{"names", fmt.Sprintf("of %d of them", out.Named)})
	}
	if n := len(out.NoUUID); n > 0 {
		const few = 5
		text := fmt.Sprintf("pyvvote takes no vote for %s whose ID is not a UUID: %s", problem.Plural(n, "voter", "voters"), strings.Join(out.NoUUID[:min(n, few)], ", "))
		if n > few {
			text += ", …"
		}
		rows = append(rows, [2]string{"warning", text + ". They can vote with: pyvnode election cast"})
	}
	for _, file := range out.Files {
		rows = append(rows, [2]string{"wrote", file})
	}
	return terminal.Pairs(w, rows...)
}
