package electioncmd

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots"
)

func newMeetingAddCmd(a *cli.App) *cobra.Command {
	var d draftFlags
	var names *namesFlags
	c := ballots.Chairing{Action: ballots.ChairAdd}
	cmd := &cobra.Command{
		Use:   "add MEETING {FILE … | --title TITLE …}",
		Short: "Add items to the agenda",
		Long: `Adds items to the agenda, before or during the meeting. The agenda is kept on this node. An item is published only when it is
announced or opened. Its votes are secret unless you give --recorded, or the meeting was defined with --none-secret.

Each FILE is a draft as for "pyvnode election define", of which title, questions, sealed, recorded, unopposed and overwrite are used. An item with
one question needs no file. A threshold or turnout of "registered" refers to the members present, and one of "members" to all members.`,
		Example: `  pyvnode meeting add 4f1d22 --title "Approve the accounts" --motion --recorded
  pyvnode meeting add 4f1d22 --title "New statutes" --motion --threshold 1/2:members
  pyvnode meeting add 4f1d22 --title "Chair" --option Ana --option Ben --before 2`,
		Args: terminal.Arguments(cobra.MinimumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			c.Meeting = args[0]
			if c.Drafts, err = d.readItems(a, cmd, args[1:]); err != nil {
				return err
			}
			return names.addItems(cmd.Context(), a, c)
		},
	}
	d.addItemFlags(cmd.Flags())
	cmd.Flags().StringVar(&c.Before, "before", "", "item that follows them (default: none)")
	names = addNamesFlags(cmd, "mover", "seconder")
	return cmd
}

// addItemFlags adds the flags that describe an item of a meeting.
func (d *draftFlags) addItemFlags(flags *pflag.FlagSet) {
	d.addQuestionFlags(flags)
	flags.BoolVar(&d.sealed, "sealed", false, "encrypt votes, which is the default: only the totals are decrypted, by the meeting's trustees")
	flags.VisitAll(func(f *pflag.Flag) { d.says = append(d.says, f.Name) })
	d.addRecordedFlag(flags)
}

// readItems returns the drafts in the files or, without any, the one that the flags describe.
func (d *draftFlags) readItems(a *cli.App, cmd *cobra.Command, files []string) (drafts []ballots.BallotDraft, err error) {
	for i := range max(len(files), 1) {
		draft, err := d.read(a, cmd, files[i:min(i+1, len(files))])
		if err != nil {
			return nil, err
		}
		drafts = append(drafts, *draft)
	}
	return drafts, nil
}
