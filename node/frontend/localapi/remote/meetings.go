package remote

import (
	"context"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/base/problem"
	"pyvnode/node/frontend/localapi"
)

// State implements [ballots.Meetings].
func (e electionsClient) State(ctx context.Context, in ballots.MeetingQuestion, p problem.Progress) (*ballots.MeetingState, error) {
	return localapi.Call(ctx, e.c, ballotops.MeetingState, in, p)
}

// Meeting implements [ballots.Meetings].
func (e electionsClient) Meeting(ctx context.Context, in ballots.MeetingQuestion, p problem.Progress) (*ballots.MeetingStatus, error) {
	return localapi.Call(ctx, e.c, ballotops.Meeting, in, p)
}

// Attendees implements [ballots.Meetings].
func (e electionsClient) Attendees(ctx context.Context, in ballots.AttendeesQuestion, p problem.Progress) ([]ballots.Attendee, error) {
	return localapi.Call(ctx, e.c, ballotops.Attendees, in, p)
}

// Attend implements [ballots.Meetings].
func (e electionsClient) Attend(ctx context.Context, in ballots.Attending, p problem.Progress) (*ballots.MeetingStatus, error) {
	return localapi.Call(ctx, e.c, ballotops.Attend, in, p)
}

// Chair implements [ballots.Meetings].
func (e electionsClient) Chair(ctx context.Context, in ballots.Chairing, p problem.Progress) (*ballots.MeetingStatus, error) {
	return localapi.Call(ctx, e.c, ballotops.Chair, in, p)
}
