package electioncmd

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots"
)

func newMeetingCloseCmd(a *cli.App) *cobra.Command {
	var c ballots.Chairing
	var counts []string
	cmd := chairCommand(a, &c, ballots.ChairClose, 1, 1, &cobra.Command{
		Use:   "close MEETING",
		Short: "Close the open item, and show its result",
		Long: `Permanently ends voting, and waits up to 20 seconds for the result. A running node finishes
automatically, even after a restart.

A secret item in which fewer than three people voted is decrypted only after "pyvnode election trustee count".

An item that was opened with --by needs the tellers' figures, with one --count for each question. It lists the votes by
option ID, and may add @blank and @spoilt. If voters choose several options, add the number of @valid papers. In a
weighted meeting, all figures are weights. They cannot be corrected afterwards.`,
		Example: `  pyvnode meeting close 4f1d22
  pyvnode meeting close 4f1d22 --count yes=41,no=7,@spoilt=1
  pyvnode meeting close 4f1d22 --declare carried`,
		PreRunE: func(cmd *cobra.Command, _ []string) error {
			for _, text := range counts {
				figures, ok := parseFigures(text)
				if !ok {
					return terminal.UsageError(fmt.Sprintf("--count %q: want each option once, as in yes=41,no=7", text), terminal.HelpHint(cmd))
				}
				c.Figures = append(c.Figures, figures)
			}
			return nil
		},
	})
	cmd.Flags().BoolVar(&c.NoWait, "no-wait", false, "do not wait for the result")
	cmd.Flags().StringArrayVar(&counts, "count", nil, "the tellers' figures for a question, as OPTION=VOTES,…; repeat for each")
	cmd.Flags().StringVar((*string)(&c.Declared), "declare", "", "carried or rejected, for an unweighted motion by show of hands")
	return cmd
}

func parseFigures(text string) (f ballots.TellersFigures, ok bool) {
	f.Votes = map[string]int64{}
	for part := range strings.SplitSeq(text, ",") {
		name, number, _ := strings.Cut(strings.TrimSpace(part), "=")
		n, err := strconv.ParseInt(number, 10, 64)
		if _, twice := f.Votes[name]; twice || err != nil {
			return f, false
		}
		f.Votes[name] = n
	}
	for name, total := range map[string]*int64{"@valid": &f.Valid, "@blank": &f.Blank, "@spoilt": &f.Spoilt} {
		*total = f.Votes[name]
		delete(f.Votes, name)
	}
	return f, true
}
