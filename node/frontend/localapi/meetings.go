package localapi

import (
	"context"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
	"pyvnode/node/services/operations"
)

// State implements [ballots.Meetings].
func (e remoteElections) State(ctx context.Context, in ballots.MeetingQuestion, p problem.Progress) (*ballots.MeetingState, error) {
	return call(ctx, e.c, operations.MeetingState, in, p)
}

// Meeting implements [ballots.Meetings].
func (e remoteElections) Meeting(ctx context.Context, in ballots.MeetingQuestion, p problem.Progress) (*ballots.MeetingStatus, error) {
	return call(ctx, e.c, operations.Meeting, in, p)
}

// Attendees implements [ballots.Meetings].
func (e remoteElections) Attendees(ctx context.Context, in ballots.AttendeesQuestion, p problem.Progress) ([]ballots.Attendee, error) {
	return call(ctx, e.c, operations.Attendees, in, p)
}

// Attend implements [ballots.Meetings].
func (e remoteElections) Attend(ctx context.Context, in ballots.Attending, p problem.Progress) (*ballots.MeetingStatus, error) {
	return call(ctx, e.c, operations.Attend, in, p)
}

// Chair implements [ballots.Meetings].
func (e remoteElections) Chair(ctx context.Context, in ballots.Chairing, p problem.Progress) (*ballots.MeetingStatus, error) {
	return call(ctx, e.c, operations.Chair, in, p)
}
