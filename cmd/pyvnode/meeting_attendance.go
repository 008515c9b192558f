package main

import (
	"io"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/ballots"
	"pyvnode/node/problem"

	"github.com/spf13/cobra"
)

func newMeetingCheckInCmd(a *app) *cobra.Command {
	return a.attendCommand(true, &cobra.Command{
		Use:   "check-in MEETING VOTER …",
		Short: "Record that members have arrived",
		Long: `Checks members in, by the voter IDs that "pyvnode election voters" lists. Those whose proxies they hold are then present too. If an item
is open, they can still vote in it. Members can also check in with their own cards, unless "pyvnode meeting door" is on.`,
		Example: "  pyvnode meeting check-in 4f1d22 10231 10240",
	})
}

func newMeetingCheckOutCmd(a *app) *cobra.Command {
	return a.attendCommand(false, &cobra.Command{
		Use:     "check-out MEETING VOTER …",
		Short:   "Record that members have left",
		Long:    "Checks members out, with the proxies that they hold. They stay on the roll of an item that is open.",
		Example: "  pyvnode meeting check-out 4f1d22 10231",
	})
}

// attendCommand completes a command whose arguments are a meeting and the members who arrive or leave.
func (a *app) attendCommand(arrive bool, cmd *cobra.Command) *cobra.Command {
	cmd.Args = terminal.Arguments(cobra.MinimumNArgs(2))
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		in := ballots.Attending{Meeting: args[0], Out: args[1:]}
		if arrive {
			in.In, in.Out = in.Out, nil
		}
		print := func(w io.Writer, s *ballots.MeetingStatus) error { return terminal.Pairs(w, meetingRows(s)...) }
		return a.inMeeting(cmd.Context(), print, func(m ballots.Meetings, p problem.Progress) (*ballots.MeetingStatus, error) {
			return m.Attend(cmd.Context(), in, p)
		})
	}
	return cmd
}

func newMeetingDoorCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "door MEETING {on | off}",
		Short: "Let only staff check members in",
		Long: `With door check-in on, a member's own "I am here" has no effect, so nobody can check in from home. Switching it off again applies the
statements that members have made meanwhile.`,
		Example: "  pyvnode meeting door 4f1d22 on",
		Args:    terminal.Arguments(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if args[1] != "on" && args[1] != "off" {
				return terminal.UsageError("want on or off", terminal.HelpHint(cmd))
			}
			return a.chair(cmd.Context(), ballots.Chairing{Meeting: args[0], Action: ballots.ChairDoor, Door: args[1] == "on"})
		},
	}
}

func newMeetingAttendanceCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:     "attendance MEETING",
		Short:   "List the members, and who is present",
		Long:    "Lists each member's voter ID, whether they are present, and whether they have voted in the open item.",
		Example: "  pyvnode meeting attendance 4f1d22",
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			var all []ballots.Attendee
			err := a.withMeetings(cmd.Context(), func(m ballots.Meetings, p problem.Progress) (err error) {
				all, err = m.Attendees(cmd.Context(), ballots.AttendeesQuestion{Meeting: args[0]}, p)
				return err
			})
			if err != nil {
				return err
			}
			if a.JSON() {
				return terminal.PrintJSON(a.Stdout, all)
			}
			rows := make([][2]string, len(all))
			for i := range all {
				rows[i] = [2]string{all[i].VoterID, attendeeText(&all[i])}
			}
			return a.Buffered(func(w io.Writer) error { return terminal.Pairs(w, rows...) })
		},
	}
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
