package ballotops

import (
	"context"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/operations"
)

// The operations on meetings.
var (
	MeetingState = operations.Unary(&Table, ballots.Meetings.State, operations.Spec{
		Socket: "/v1/meetings/state", Route: "GET /meetings/{meeting}/state", Query: "after",
		Summary: "A meeting's current item, attendance and last result. With after, the version or step of an earlier state, it waits up to 25 seconds for a change.",
	})
	Meeting = operations.Unary(&Table, ballots.Meetings.Meeting, operations.Spec{
		Socket: "/v1/meetings/status", Route: "GET /meetings/{meeting}", Needs: users.Officer,
		Summary: "A meeting's state, agenda and trustees. It is defined, given its members and opened like a ballot.",
	})
	Chair = operations.Unary(&Table, chair, operations.Spec{
		Effect: operations.Records, Socket: "/v1/meetings/chair", Route: "POST /meetings/{meeting}", Needs: users.Officer,
		Summary: "Act as the chair: add, topic, edit, move, remove, withdraw, announce, open, close, stop, amend, restate, run-off, note, door or end.",
	})
	Attendees = operations.Unary(&Table, ballots.Meetings.Attendees, operations.Spec{
		Socket: "/v1/meetings/attendees", Route: "GET /meetings/{meeting}/attendance", Needs: users.Officer,
		Summary: "The members, whether each is present, and whether each has voted in the open item. It has no names.",
	})
	Attend = operations.Unary(&Table, ballots.Meetings.Attend, operations.Spec{
		Effect: operations.Records, Socket: "/v1/meetings/attend", Route: "POST /meetings/{meeting}/attendance", Needs: users.Officer,
		Summary: "Check members in and out, or undo check-ins that are not published yet.",
	})
)

func chair(m ballots.Meetings, ctx context.Context, c ballots.Chairing, p problem.Progress) (*ballots.MeetingStatus, error) {
	s, err := m.Chair(ctx, c, p)
	if err == nil {
		s.Warnings = append(s.Warnings, chairEffects(&c).Warnings(c)...)
		for _, d := range c.Drafts {
			s.Warnings = ballots.MergeWarnings(s.Warnings, setByMeeting.Warnings(d))
		}
	}
	return s, err
}

// ParticularsEdit changes the place and the names in a meeting's minutes.
type ParticularsEdit struct {
	Meeting string
	Edit    func(*ballots.Particulars)
}

// The operations on the names in a meeting's minutes.
var (
	EditParticulars = operations.Action(&Table, operations.Changing("meeting names", users.Officer),
		func(ctx context.Context, c *operations.Call, r *registry.Registry, in ParticularsEdit) error {
			c.On = in.Meeting
			return r.EditParticulars(ctx, in.Meeting, in.Edit)
		})
	ExportMeetingNames = operations.Define(&Table, operations.Exporting("meeting attendance", users.Officer),
		func(ctx context.Context, c *operations.Call, r *registry.Registry, meeting string) (*ballots.MeetingNames, error) {
			c.On = meeting
			return r.MeetingNames(ctx, meeting, c.Progress)
		})
)
