package electioncmd

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
)

func newMeetingStatusCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:     "status MEETING",
		Short:   "Show a meeting's attendance and agenda",
		Long:    "Shows the attendance, the trustees, and each item with its ballot and outcome. Nodes other than the office know only the items that were opened.",
		Example: "  pyvnode meeting status 4f1d22",
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return inMeeting(cmd.Context(), a, printMeeting, func(m ballots.Meetings, p problem.Progress) (*ballots.MeetingStatus, error) {
				return m.Meeting(cmd.Context(), ballots.MeetingQuestion{Meeting: args[0]}, p)
			})
		},
	}
}

// meetingRows describes a meeting's phase and attendance.
func meetingRows(s *ballots.MeetingStatus) [][2]string {
	a := s.Attendance
	present := fmt.Sprintf("%d of %s", a.Present.Number, problem.Plural(uint64(a.Members.Number), "member", "members"))
	if s.Definition.Weights {
		present += fmt.Sprintf(", with the weight %d of %d", a.Present.Weight, a.Members.Weight)
	}
	if a.ByProxy.Number > 0 {
		present += fmt.Sprintf(" (%d by proxy)", a.ByProxy.Number)
	}
	rows := [][2]string{{"meeting", s.Title + " (" + s.Short() + ")"}, {"status", cmp.Or(s.EndedAs, string(s.Phase))}, {"present", present}}
	if a.Quorum > 0 && a.QuorumMet {
		rows = append(rows, [2]string{"quorum", fmt.Sprintf("%d, met", a.Quorum)})
	} else if a.Quorum > 0 {
		rows = append(rows, [2]string{"quorum", fmt.Sprintf("%d, not met", a.Quorum)})
	}
	if s.Door {
		rows = append(rows, [2]string{"check-in", `by staff only; "pyvnode meeting door" changes that`})
	}
	return rows
}

func printMeeting(w io.Writer, s *ballots.MeetingStatus) error {
	rows := meetingRows(s)
	for _, t := range s.Trustees {
		text := t.Name
		if !t.Consented {
			text += ", has not consented"
		} else if !t.Reachable {
			text += ", offline"
		}
		rows = append(rows, [2]string{"trustee", text})
	}
	for i := range s.Agenda {
		rows = append(rows, [2]string{"item " + s.Agenda[i].Number, itemText(s, &s.Agenda[i])})
	}
	for _, note := range s.Notes {
		rows = append(rows, [2]string{"note", note})
	}
	for _, warning := range s.Warnings {
		rows = append(rows, [2]string{"warning", warning})
	}
	return terminal.Pairs(w, rows...)
}

// printClosedItem prints the result of the item that was just closed or, without one, the status.
func printClosedItem(w io.Writer, s *ballots.MeetingStatus) error {
	if s.Item == nil || s.Item.Phase != ballots.ItemCounted {
		return printMeeting(w, s)
	}
	t := *s.Result
	t.Warnings = ballots.MergeWarnings(slices.Clone(t.Warnings), s.Warnings)
	return printTally(w, &t)
}

// itemText describes an agenda item and its progress.
func itemText(s *ballots.MeetingStatus, item *ballots.AgendaItem) string {
	text := item.Draft.Title
	if item.Ballot != nil {
		text += " (" + ballots.BallotName{ID: *item.Ballot}.Short() + ")"
	}
	if item.Secret {
		text += ", secret"
	}
	if item.Draft.By != "" {
		text += ", by " + string(item.Draft.By)
	}
	current := s.Item != nil && item.Ballot != nil && s.Item.Ballot == *item.Ballot
	switch {
	case item.Result != nil:
		return text + ": " + outcomeSummary(item.Result)
	case item.Awaits != "":
		return text + ": waits for the count of amendment " + item.Awaits
	case item.Outdated:
		return text + ": outdated; restate or withdraw it"
	case current && item.Phase == ballots.ItemOpen && item.Draft.By == "":
		text += fmt.Sprintf(": open, %d of %d have voted", s.Item.Voted, s.Item.Registered)
		if s.Unassisted > 0 {
			text += fmt.Sprintf("; %d of the others may have no phone", s.Unassisted)
		}
		return text
	case item.NeedsApproval:
		return text + ": the totals could reveal votes, so decrypting needs " + cli.CommandOf(problem.Do(problem.CountTrustee, ballots.BallotName{ID: *item.Ballot}.Short()))
	case item.Next && item.Phase == ballots.ItemWaiting:
		return text + ": next"
	}
	return text + ": " + string(item.Phase)
}

// outcomeSummary describes the outcome of an item in one line.
func outcomeSummary(t *ballots.Tally) string {
	var parts []string
	for i := range t.Outcomes {
		parts = append(parts, questionSummary(t, i)...)
	}
	if a := t.Item.Attendance; !a.QuorumMet {
		parts = append(parts, "without a quorum")
	}
	if t.Decryption.Doubtful() {
		parts = append(parts, "totals "+string(t.Decryption))
	}
	if n := len(t.Warnings); n > 0 {
		parts = append(parts, problem.Plural(n, "warning", "warnings")+" in its tally")
	}
	return strings.Join(parts, "; ")
}

// questionSummary describes the outcome of the question at an index, in a few words for each part.
func questionSummary(t *ballots.Tally, question int) (parts []string) {
	if t.InDoubt() {
		return []string{string(ballots.Undetermined)}
	}

	q, o := &t.Definition.Questions[question], t.OutcomeOf(question)
	list := func(word string, ids []string) {
		if len(ids) > 0 {
			parts = append(parts, word+" "+strings.Join(q.Labels(ids), ", "))
		}
	}
	r := t.ResultOf(question)
	switch {
	case o.Motion != "":
		parts = append(parts, t.MotionOutcome(r))
	case len(o.Elected) > 0:
		list(string(t.StandingOf(r, o.Elected[0])), o.Elected) // All winners have the same standing.
	case len(o.Tied)+len(o.RunOff) == 0:
		parts = append(parts, "nobody elected")
	}
	list("tie between", o.Tied)
	list("run-off between", o.RunOff)
	return parts
}
