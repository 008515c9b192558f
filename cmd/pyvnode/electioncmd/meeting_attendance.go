package electioncmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
)

func newMeetingAttendanceCmd(a *cli.App) *cobra.Command {
	var r rollRegistry
	var named bool
	cmd := &cobra.Command{
		Use:     "attendance MEETING",
		Short:   "List the members, and who is present",
		Long:    "Lists each member's voter ID, whether they are present, and whether they have voted in the open item.",
		Example: "  pyvnode meeting attendance 4f1d22",
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if named {
				names, err := r.meetingNames(cmd.Context(), a, args[0])
				if err != nil {
					return err
				}
				return names.WriteCSV(a.Stdout)
			}
			var all []ballots.Attendee
			err := withMeetings(cmd.Context(), a, func(m ballots.Meetings, p problem.Progress) (err error) {
				all, err = m.Attendees(cmd.Context(), ballots.AttendeesQuestion{Meeting: args[0]}, p)
				return err
			})
			if err != nil {
				return err
			}
			rows := make([][2]string, len(all))
			for i := range all {
				rows[i] = [2]string{all[i].VoterID, attendeeText(&all[i])}
			}
			return a.Show(all, rows...)
		},
	}
	cmd.Flags().BoolVar(&named, "names", false, "instead, print everybody who attended as CSV, with names from the vault and no voter IDs")
	r.key.AddFlags(cmd.Flags())
	return cmd
}

func attendeeText(a *ballots.Attendee) string {
	text := "absent"
	if a.Present {
		text = "present"
	}
	if a.Proxy != "" {
		text += ", represented by " + a.Proxy
	}
	if a.Voted {
		text += ", has voted"
	} else if a.OnRoll {
		text += ", has not voted"
	}
	return text
}
