package electioncmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/problem"
)

func newElectionRemindCmd(a *cli.App) *cobra.Command {
	var r rollRegistry
	var dir string
	cmd := &cobra.Command{
		Use:   "remind BALLOT --output DIR",
		Short: "Write reminders to those who have not voted yet",
		Long: `Writes a reminder for each eligible voter who has not voted, in their language, with their name and
address from the vault. It gives the deadline and where to vote, but no card code; replace lost cards with "pyvnode
election reissue".

reminders.csv has one row per voter, for a mail merge in Word, LibreOffice or Thunderbird's Mail Merge add-on. Use
fields such as {{Greeting}} and {{Text}}. letters.html has an A4 letter for each voter without an email address.

Send the reminders before they go out of date. Then delete the directory, because it names people who have not voted.`,
		Example: `  pyvnode election remind 4f1d22 --output reminders`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if dir == "" {
				return terminal.UsageError("name a directory with --output", terminal.HelpHint(cmd))
			}
			ctx := cmd.Context()
			r.findPage(ctx, a)
			return r.open(ctx, a, true, readOpener(ctx, a), func(office *registry.Registry) error {
				p := a.ShowProgress()
				out, err := ballotops.RemindVoters.Run(ctx, a.Caller().Showing(p.Show), office, args[0])
				p.Stop()
				if err == nil && out.Voters > 0 {
					err = out.Write(dir)
				}
				if err != nil {
					return err
				}
				return printReminders(a, out)
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVarP(&dir, "output", "o", "", "directory for the reminders; older ones in it are replaced")
	flags.StringVar(&r.page, "page", "", "address of a page where voters can vote (default: that of the node running here)")
	cli.AddLanguageFlag(flags, &r.language, "those whose language is not in the vault", ofBallot)
	r.addFlags(flags)
	return cmd
}

func printReminders(a *cli.App, out *registry.Reminders) error {
	rows := [][2]string{cli.BallotRow(out.Ballot), {"not voted", problem.Plural(out.Voters, "voter", "voters")}}
	if out.Unknown > 0 {
		rows = append(rows, [2]string{"unknown", problem.Plural(out.Unknown, "other", "others") + ", who are not in the vault"})
	}
	if len(out.Files) > 0 {
		rows = append(rows, [2]string{"mail merge", out.Files[0]}, [2]string{"to print", out.Files[1] + ", for the " + problem.Plural(out.Voters-out.Email, "voter", "voters") + " without an e-mail address"},
			[2]string{"private", "these files say who has not voted; send the reminders soon, since some will vote in the meantime"})
	}
	return a.Show(out, rows...)
}
