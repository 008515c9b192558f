package electioncmd

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/base/problem"
)

func newMeetingCmd(a *cli.App) *cobra.Command {
	cmd := cli.Group("meeting", "Hold a general meeting: agenda, attendance, and one card for all votes")
	cmd.Long = `A meeting is a ballot whose roll is the membership, so "pyvnode election roll", "reissue", "proxy" and
"amend" apply to it. Each item is a ballot of the members present, and works with "pyvnode election tally" and "decide".

MEETING is the meeting's title or a prefix of its ID. ITEM is an agenda number, such as 2 or 2a.`

	cmd.AddCommand(
		newMeetingDefineCmd(a), newMeetingConsentCmd(a), newMeetingAddCmd(a), newMeetingTopicCmd(a),
		newMeetingEditCmd(a), newMeetingMoveCmd(a), newMeetingRemoveCmd(a),
		newMeetingStartCmd(a), newMeetingCheckInCmd(a), newMeetingCheckOutCmd(a), newMeetingDoorCmd(a), newMeetingAttendanceCmd(a),
		newMeetingOpenCmd(a), newMeetingCloseCmd(a), newMeetingStopCmd(a), newMeetingAmendCmd(a), newMeetingRunOffCmd(a),
		newMeetingWithdrawCmd(a), newMeetingNoteCmd(a), newMeetingEndCmd(a), newMeetingStatusCmd(a),
		newMeetingAnnounceCmd(a), newMeetingNamesCmd(a),
	)
	terminal.GroupCommands(cmd, meetingGroups)
	return cmd
}

// withMeetings calls do with the node's meetings, through the running node if there is one. Even a
// query needs the node itself, because the agenda is not in the ledger.
func withMeetings(ctx context.Context, a *cli.App, do func(ballots.Meetings, problem.Progress) error) error {
	return writingElections(ctx, a, func(e ballots.Elections) error {
		p := a.ShowProgress()
		defer p.Stop()
		return do(ballots.MeetingsOf(e), p.Show)
	})
}

// inMeeting calls do, and prints the status that it returns with print.
func inMeeting(
	ctx context.Context, a *cli.App, print func(io.Writer, *ballots.MeetingStatus) error, do func(ballots.Meetings, problem.Progress) (*ballots.MeetingStatus, error),
) error {
	var s *ballots.MeetingStatus
	err := withMeetings(ctx, a, func(m ballots.Meetings, p problem.Progress) (err error) {
		s, err = do(m, p)
		return err
	})
	if err != nil {
		return err
	}
	return showMeeting(a, print, s)
}

func showMeeting(a *cli.App, print func(io.Writer, *ballots.MeetingStatus) error, s *ballots.MeetingStatus) error {
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, s)
	}
	return a.Buffered(func(w io.Writer) error { return print(w, s) })
}

// chair performs one of the chair's actions, and prints the meeting's status.
func chair(ctx context.Context, a *cli.App, c ballots.Chairing) error {
	print := printMeeting
	if c.Action == ballots.ChairClose {
		print = printClosedItem
	}
	return inMeeting(ctx, a, print, func(m ballots.Meetings, p problem.Progress) (*ballots.MeetingStatus, error) {
		return ballotops.Chair.Run(ctx, a.Caller().Showing(p), m, c)
	})
}

// chairCommand completes a command whose arguments are a meeting and, optionally, an item.
func chairCommand(a *cli.App, c *ballots.Chairing, action ballots.ChairAction, least, most int, cmd *cobra.Command) *cobra.Command {
	cmd.Args = terminal.Arguments(cobra.RangeArgs(least, most))
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if c.Action, c.Meeting = action, args[0]; len(args) > 1 {
			c.Item = args[1]
		}
		return chair(cmd.Context(), a, *c)
	}
	return cmd
}

// meetingAct completes a command that writes one record about a meeting.
func meetingAct(a *cli.App, act *ballots.Act, cmd *cobra.Command) *cobra.Command {
	var w cli.ActionFlags
	cmd.Args = terminal.Arguments(cobra.ExactArgs(1))
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		act.Ballot = args[0]
		return runAction(a, cmd, &w, *act)
	}
	w.AddFlags(cmd.Flags())
	return cmd
}

func newMeetingConsentCmd(a *cli.App) *cobra.Command {
	return meetingAct(a, &ballots.Act{Action: election.ActionConsent}, &cobra.Command{
		Use:   "consent MEETING",
		Short: "Agree that this node is a trustee of a meeting's secret items",
		Long: `Lets this node generate a key with the other trustees for each secret item, help to decrypt its totals,
and destroy its key share, all without asking again. Keep the node running during the meeting. The office consents by
defining the meeting.

Totals can reveal individual votes, so the node waits for "pyvnode election trustee count" if fewer than three people
voted. It also waits if the votes have different weights and fewer than ten people used one of them, unless the chair
has accepted that risk.`,
		Example: "  pyvnode meeting consent 4f1d22",
	})
}

func newMeetingStartCmd(a *cli.App) *cobra.Command {
	act := &ballots.Act{Action: election.ActionOpen}
	cmd := meetingAct(a, act, &cobra.Command{
		Use:   "start MEETING",
		Short: "Open a meeting for check-in",
		Long: `Opens the meeting, so that members can check in. From then on members can be added but not removed, the meeting's rules are fixed,
and its items keep their numbers.`,
		Example: "  pyvnode meeting start 4f1d22",
	})
	cmd.Flags().BoolVar(&act.AcceptRisk, "accept-risk", false, "start it although its roll was restored")
	return cmd
}

func newMeetingCheckInCmd(a *cli.App) *cobra.Command {
	return attendCommand(a, true, &cobra.Command{
		Use:   "check-in MEETING VOTER …",
		Short: "Record that members have arrived",
		Long: `Checks members in, by the voter IDs that "pyvnode election voters" lists. Members they represent by
proxy also count as present. If an item is open, they can still vote in it. Members can also check in with their own
cards, unless "pyvnode meeting door" is on.

If you checked in the wrong member, repeat the command with --undo, so that the minutes do not list them. This works
for a check-in between items, until the next item is announced or opened.`,
		Example: `  pyvnode meeting check-in 4f1d22 10231 10240
  pyvnode meeting check-in 4f1d22 10240 --undo`,
	})
}

func newMeetingCheckOutCmd(a *cli.App) *cobra.Command {
	return attendCommand(a, false, &cobra.Command{
		Use:   "check-out MEETING VOTER …",
		Short: "Record that members have left",
		Long: `Checks members out, with the proxies that they hold. They stay on the roll of an item that is open, and the
minutes list them as having attended. For a member who was checked in by mistake, use "pyvnode meeting check-in --undo".`,
		Example: "  pyvnode meeting check-out 4f1d22 10231",
	})
}

// attendCommand completes a command whose arguments are a meeting and the members who arrive or leave.
func attendCommand(a *cli.App, arrive bool, cmd *cobra.Command) *cobra.Command {
	cmd.Args = terminal.Arguments(cobra.MinimumNArgs(2))
	var r rollRegistry
	r.key.AddFlags(cmd.Flags())
	named := cmd.Flags().Bool("names", false, "also accept members' names and numbers, from the vault")
	var undo bool
	if arrive {
		cmd.Flags().BoolVar(&undo, "undo", false, "take back a mistaken check-in that is not published yet")
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if *named {
			if err := r.resolveMembers(cmd.Context(), a, args[0], args[1:]); err != nil {
				return err
			}
		}
		in := ballots.Attending{Meeting: args[0]}
		switch {
		case undo:
			in.Undo = args[1:]
		case arrive:
			in.In = args[1:]
		default:
			in.Out = args[1:]
		}
		print := func(w io.Writer, s *ballots.MeetingStatus) error { return terminal.Pairs(w, meetingRows(s)...) }
		return inMeeting(cmd.Context(), a, print, func(m ballots.Meetings, p problem.Progress) (*ballots.MeetingStatus, error) {
			return ballotops.Attend.Run(cmd.Context(), a.Caller().Showing(p), m, in)
		})
	}
	return cmd
}

func newMeetingDoorCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "door MEETING {on | off}",
		Short: "Let only staff check members in",
		Long: `With door check-in on, a member's own "I am here" has no effect, so nobody can check in from home. Switching it off again applies the
check-ins and departures that members have sent meanwhile.`,
		Example: "  pyvnode meeting door 4f1d22 on",
		Args:    terminal.Arguments(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if args[1] != "on" && args[1] != "off" {
				return terminal.UsageError("want on or off", terminal.HelpHint(cmd))
			}
			return chair(cmd.Context(), a, ballots.Chairing{Meeting: args[0], Action: ballots.ChairDoor, Door: args[1] == "on"})
		},
	}
}

func newMeetingTopicCmd(a *cli.App) *cobra.Command {
	c := ballots.Chairing{Action: ballots.ChairTopic}
	cmd := &cobra.Command{
		Use:   "topic MEETING TITLE",
		Short: "Add an item without a vote to the agenda",
		Long: `Adds a report or a discussion, before, during or after the meeting. Its title stays on this node, and appears in
"pyvnode election minutes --names". Write its text with "pyvnode meeting names --notes".`,
		Example: `  pyvnode meeting topic 4f1d22 "Report of the chair" --before 2`,
		Args:    terminal.Arguments(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			c.Meeting, c.Text = args[0], args[1]
			return chair(cmd.Context(), a, c)
		},
	}
	cmd.Flags().StringVar(&c.Before, "before", "", "item that follows it (default: none)")
	return cmd
}

func newMeetingEditCmd(a *cli.App) *cobra.Command {
	var d draftFlags
	cmd := &cobra.Command{
		Use:   "edit MEETING ITEM {FILE | --title TITLE …}",
		Short: "Replace an item on the agenda",
		Long: `Replaces the whole of an item that is waiting for its vote. The file and the flags are those of "pyvnode meeting add".
It stays secret or recorded unless you give --sealed or --recorded.`,
		Example: `  pyvnode meeting edit 4f1d22 3 --title "Chair" --option Ana --option Ben --option Chloe`,
		Args:    terminal.Arguments(cobra.RangeArgs(2, 3)),
		RunE: func(cmd *cobra.Command, args []string) error {
			drafts, err := d.readItems(a, cmd, args[2:])
			if err != nil {
				return err
			}
			return chair(cmd.Context(), a, ballots.Chairing{Meeting: args[0], Action: ballots.ChairEdit, Item: args[1], Drafts: drafts})
		},
	}
	d.addItemFlags(cmd.Flags())
	return cmd
}

func newMeetingMoveCmd(a *cli.App) *cobra.Command {
	var c ballots.Chairing
	cmd := chairCommand(a, &c, ballots.ChairMove, 2, 2, &cobra.Command{
		Use:     "move MEETING ITEM [--before ITEM]",
		Short:   "Change the order of the agenda",
		Long:    "Moves an item before another one, or to the end. Until the meeting starts, the items are renumbered.",
		Example: "  pyvnode meeting move 4f1d22 5 --before 3",
	})
	cmd.Flags().StringVar(&c.Before, "before", "", "item that follows it (default: none)")
	return cmd
}

func newMeetingRemoveCmd(a *cli.App) *cobra.Command {
	return chairCommand(a, new(ballots.Chairing), ballots.ChairRemove, 2, 2, &cobra.Command{
		Use:     "remove MEETING ITEM",
		Short:   "Delete an item that was never opened",
		Long:    `Deletes an item from the agenda. The minutes do not mention it; "pyvnode meeting withdraw" adds a note.`,
		Example: "  pyvnode meeting remove 4f1d22 5",
	})
}

func newMeetingWithdrawCmd(a *cli.App) *cobra.Command {
	var c ballots.Chairing
	cmd := chairCommand(a, &c, ballots.ChairWithdraw, 2, 2, &cobra.Command{
		Use:     "withdraw MEETING ITEM",
		Short:   "Withdraw an item, with a note in the minutes",
		Long:    "Takes an item and its amendments off the agenda, and publishes a note that says so. Stop an open item first.",
		Example: `  pyvnode meeting withdraw 4f1d22 3 --reason "by its proposer"`,
	})
	cmd.Flags().StringVar(&c.Text, "reason", "", "public addition to the note")
	return cmd
}

func newMeetingNoteCmd(a *cli.App) *cobra.Command {
	var item string
	cmd := &cobra.Command{
		Use:     "note MEETING TEXT",
		Short:   "Add a note to the minutes",
		Long:    "Publishes a note of up to 500 bytes. It cannot be changed, so it should hold no personal data.",
		Example: `  pyvnode meeting note 4f1d22 "Adjourned for ten minutes"`,
		Args:    terminal.Arguments(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return chair(cmd.Context(), a, ballots.Chairing{Meeting: args[0], Action: ballots.ChairNote, Text: args[1], About: item})
		},
	}
	cmd.Flags().StringVar(&item, "item", "", "item under which the minutes show it (default: none)")
	return cmd
}

func addOpeningFlags(cmd *cobra.Command, c *ballots.Chairing) *cobra.Command {
	cmd.Flags().BoolVar(&c.WithoutQuorum, "without-quorum", false, "open it without a quorum; the result will say so")
	cmd.Flags().BoolVar(&c.AcceptRisk, "accept-risk", false, "open it although a tied amendment is lost, or rare weights can reveal the votes of this and later secret items")
	cmd.Flags().StringVar((*string)(&c.By), "by", "", "hands or paper, if tellers count the votes (default: cards)")
	return cmd
}

func newMeetingOpenCmd(a *cli.App) *cobra.Command {
	var c ballots.Chairing
	return addOpeningFlags(chairCommand(a, &c, ballots.ChairOpen, 1, 2, &cobra.Command{
		Use:   "open MEETING [ITEM]",
		Short: "Open the next item for voting",
		Long: `Opens an item, by default the next one. Its roll is the members present; those who arrive before it
closes are added. For a secret item, the trustees that are online generate a new key. If the command is interrupted, run
it again. Naming a closed item that cannot be decrypted gives up its count, and repeats the vote.`,
		Example: "  pyvnode meeting open 4f1d22\n  pyvnode meeting open 4f1d22 5",
	}), &c)
}

func newMeetingAnnounceCmd(a *cli.App) *cobra.Command {
	return chairCommand(a, new(ballots.Chairing), ballots.ChairAnnounce, 1, 2, &cobra.Command{
		Use:   "announce MEETING [ITEM]",
		Short: "Publish an item before its vote, so that it opens quickly",
		Long: `Permanently publishes an item, by default the next one, and prepares its roll and key. Use it during the
debate in a large meeting, or in one with several parties.`,
		Example: "  pyvnode meeting announce 4f1d22",
	})
}

func newMeetingStopCmd(a *cli.App) *cobra.Command {
	return chairCommand(a, new(ballots.Chairing), ballots.ChairStop, 1, 2, &cobra.Command{
		Use:   "stop MEETING [ITEM]",
		Short: "Abandon the open item without a count",
		Long: `Ends the voting without an outcome. Secret votes are never decrypted. The minutes list the stopped vote,
and the item can be opened again. ITEM can also be a closed item that cannot be decrypted.`,
		Example: "  pyvnode meeting stop 4f1d22",
	})
}

func newMeetingAmendCmd(a *cli.App) *cobra.Command {
	c := ballots.Chairing{Action: ballots.ChairAmend}
	cmd := &cobra.Command{
		Use:   "amend MEETING [ITEM] --wording TEXT",
		Short: "Put an amendment before a motion",
		Long: `Adds an amendment to a motion, by default the open or the next one. If the motion is open, it is stopped.
Open the amendment next, and then the motion. An amendment needs more votes for than against. If it is carried, it replaces
the motion's whole wording and its amount.

Other waiting amendments to that motion are then outdated. Give each a new wording with --restate, or withdraw it.`,
		Example: `  pyvnode meeting amend 4f1d22 --wording "That the roof be patched." --amount "4000 GBP"
  pyvnode meeting amend 4f1d22 2b --restate --wording "That the roof be patched by May." --amount "4000 GBP"`,
		Args: terminal.Arguments(cobra.RangeArgs(1, 2)),
	}
	cmd.Flags().StringVar(&c.Text, "wording", "", "the motion as it would read if amended")
	cmd.Flags().StringVar(&c.Amount, "amount", "", "its spending limit, or none; required if the motion has one")
	restate := cmd.Flags().Bool("restate", false, "ITEM is an amendment, which gets this wording")
	names := addNamesFlags(cmd, "mover", "seconder")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if c.Meeting = args[0]; len(args) > 1 {
			c.Item = args[1]
		}
		if *restate {
			c.Action = ballots.ChairRestate
		}
		return names.addItems(cmd.Context(), a, c)
	}
	return cmd
}

func newMeetingRunOffCmd(a *cli.App) *cobra.Command {
	var c ballots.Chairing
	cmd := chairCommand(a, &c, ballots.ChairRunOff, 1, 2, &cobra.Command{
		Use:   "run-off MEETING [ITEM]",
		Short: "Open a run-off between tied candidates",
		Long: `Records that the tie in an item, by default the last one, goes to a run-off, and opens that. To record a lot or a casting vote instead,
use "pyvnode election decide" with the item's ballot.`,
		Example: "  pyvnode meeting run-off 4f1d22",
	})
	cmd.Flags().StringVar(&c.Question, "question", "", "ID of the question (default: the first with a tie)")
	return addOpeningFlags(cmd, &c)
}

func newMeetingEndCmd(a *cli.App) *cobra.Command {
	return chairCommand(a, new(ballots.Chairing), ballots.ChairEnd, 1, 1, &cobra.Command{
		Use:   "end MEETING",
		Short: "Close a meeting",
		Long: `Closes the meeting permanently. No item may be open, or wait for your approval to decrypt its totals. Trustees destroy
the keys of items that were prepared but never opened.`,
		Example: "  pyvnode meeting end 4f1d22",
	})
}

var meetingGroups = []terminal.CommandGroup{
	{Title: "Prepare a meeting", Commands: "define consent add topic edit move remove names"},
	{Title: "Record who is present", Commands: "start check-in check-out door attendance"},
	{Title: "Take the votes", Commands: "announce open close stop amend run-off withdraw note end status"},
}
