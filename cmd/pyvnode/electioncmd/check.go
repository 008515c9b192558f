package electioncmd

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

func newElectionCheckCmd(a *cli.App) *cobra.Command {
	var (
		s         cli.Source
		q         ballots.BallotQuestion
		key       cli.KeySource
		withVault bool
	)
	cmd := &cobra.Command{
		Use:   "check [BALLOT]",
		Short: "Find duplicate voters and votes",
		Long: `Shows duplicates in a ballot side by side: voters registered twice, a voter ID with two electronic IDs
or the reverse, a card or person with two voter IDs, and repeated votes, with the one that counts. Cases that need a
decision come first.

Without a ballot, it lists and explains votes that belong to no ballot, such as those that the original server accepted
earlier.

--vault also finds people stored twice in this node's vault with the same name, and the same birth date, email
address or street. This shows names, and needs the vault's passphrase or key file.`,
		Example: `  pyvnode election check
  pyvnode election check 4f1d22
  pyvnode election check 4f1d22 --vault`,
		Args: terminal.Arguments(cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			withVault = withVault || key.File != "" || key.Passphrase.File != ""
			if len(args) == 0 {
				if withVault || q.At != "" {
					return terminal.UsageError("--vault and --at require a ballot", "name it; see: pyvnode election list")
				}
				return printStrays(a, cmd, s)
			}
			q.Ballot = args[0]
			look := func(v *vault.Vault) error {
				return a.WithElections(cmd.Context(), s, func(e ballots.Elections) error {
					p := a.ShowProgress()
					defer p.Stop()
					c, err := registry.CheckBallot(cmd.Context(), e, q, v, p.Show)
					p.Stop()
					if err != nil {
						return err
					}
					c = c.With(cli.CommandOf)
					if a.JSON() {
						return terminal.PrintJSON(a.Stdout, c)
					}
					return a.Buffered(func(w io.Writer) error { return printCheck(w, c) })
				})
			}
			if !withVault {
				return look(nil)
			}
			return a.WithVault(cmd.Context(), &key, look)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&q.At, "at", "", "check as of this ledger entry: its place (ORIGIN/SEQ) or a hash prefix")
	flags.BoolVar(&withVault, "vault", false, "also look for people who are in the vault twice")
	key.AddFlags(flags)
	s.AddFlags(flags)
	return cmd
}

// printStrays lists the votes that belong to no ballot.
func printStrays(a *cli.App, cmd *cobra.Command, s cli.Source) error {
	return a.WithElections(cmd.Context(), s, func(e ballots.Elections) error {
		p := a.ShowProgress()
		defer p.Stop()
		strays, err := e.Strays(cmd.Context(), ballots.ListBallots{}, p.Show)
		p.Stop()
		if err != nil {
			return err
		}
		return a.Buffered(func(w io.Writer) error {
			if a.JSON() {
				return terminal.EachJSON(w, strays)
			}
			if len(strays) == 0 {
				return terminal.PrintLine(w, "every vote that is held belongs to a ballot")
			}
			var err error
			for _, one := range strays {
				err = errors.Join(err, terminal.Pairs(w, [2]string{fmt.Sprint(one.Votes), problem.PluralWord(one.Votes, "vote", "votes") + " " + one.Text},
					[2]string{"", "in the log of " + one.Log.String()}, [2]string{"", "such as record " + one.Example.String()}))
			}
			return err
		})
	})
}

// printCheck prints the findings, each with its records side by side.
func printCheck(w io.Writer, c *registry.BallotCheck) error {
	looked := fmt.Sprintf("%s and %s", problem.Plural(c.Voters, "voter", "voters"), problem.Plural(c.Votes, "vote", "votes"))
	if c.People != nil {
		looked += fmt.Sprintf(", %s in the vault", problem.Plural(*c.People, "person", "people"))
	}
	wrong := 0
	for _, f := range c.Findings {
		if f.Wrong {
			wrong++
		}
	}
	found := "nothing is there twice"
	if len(c.Findings) > 0 {
		found = fmt.Sprintf("%s to decide, %d to know", problem.Plural(wrong, "thing", "things"), len(c.Findings)-wrong)
	}
	err := terminal.Pairs(w, cli.BallotRow(c.BallotName), [2]string{"looked at", looked}, [2]string{"found", found})
	for i := range c.Findings {
		f := &c.Findings[i]
		mark := "to know"
		if f.Wrong {
			mark = "TO DECIDE"
		}
		rows := [][2]string{{mark, f.Text}}
		if f.Hint != "" {
			rows = append(rows, [2]string{"", "To do: " + f.Hint + "."})
		}
		err = errors.Join(err, terminal.PrintLine(w, ""), terminal.Pairs(w, rows...), printBeside(w, f.Sides()))
	}
	return err
}

// printBeside prints records side by side, two at a time.
func printBeside(w io.Writer, sides []registry.Facts) error {
	const label, wide = 13, 31
	var err error
	for len(sides) > 0 {
		pair := sides[:min(2, len(sides))]
		sides = sides[len(pair):]
		for row := range pair[0] {
			lines := [2][]string{}
			for i := range pair {
				lines[i] = wrapText(terminal.Printable(pair[i][row][1]), wide)
			}
			for n := range max(len(lines[0]), len(lines[1])) {
				cells := []string{"", "", ""}
				if n == 0 {
					cells[0] = "  " + pair[0][row][0]
				}
				for i := range pair {
					if n < len(lines[i]) {
						cells[i+1] = lines[i][n]
					}
				}
				if strings.Join(cells[1:], "") != "" {
					err = errors.Join(err, terminal.Columns(w, []int{label, wide, wide}, cells...))
				}
			}
		}
		if len(sides) > 0 {
			err = errors.Join(err, terminal.PrintLine(w, "  …"))
		}
	}
	return err
}

// wrapText wraps text to the given width, breaking after a space, hyphen or comma if possible.
func wrapText(text string, columns int) (lines []string) {
	for terminal.ColumnsOf(text) > columns {
		end, good := 0, 0
		for i, r := range text {
			if terminal.ColumnsOf(text[:i+len(string(r))]) > columns {
				break
			}
			end = i + len(string(r))
			if r == ' ' || r == '-' || r == ',' {
				good = end
			}
		}
		if good == 0 {
			good = end
		}
		lines, text = append(lines, strings.TrimSpace(text[:good])), text[good:]
	}
	return append(lines, text)
}
