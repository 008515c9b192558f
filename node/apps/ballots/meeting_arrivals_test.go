package ballots_test

import (
	"strings"
	"testing"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/explain"
	"pyvnode/node/nodetest"
)

func TestUndoneCheckInIsNeverPublished(t *testing.T) {
	t.Parallel()
	o := newMortalOffice(t)
	o.attend([]string{"v0", "v1", "v2"}, nil)

	undo := ballots.Attending{Meeting: "Meeting", Undo: []string{"v0"}} // v0 holds the proxy of v5
	_, err := ballots.MeetingsOf(o.e).Attend(t.Context(), undo, nil)
	nodetest.Must(t, err)
	o.chair(ballots.Chairing{Action: ballots.ChairEnd})

	s, err := ballots.SummaryOf(t.Context(), o.e, ballots.BallotQuestion{Ballot: "Meeting"}, nil)
	nodetest.Must(t, err)
	if attended := s.Document.Meeting.Attended.Number; attended != 2 {
		t.Errorf("%d attended, want 2", attended)
	}
}

func TestRepeatedCheckInIsReported(t *testing.T) {
	t.Parallel()
	o := newMortalOffice(t)
	o.attend([]string{"v1"}, nil)

	s, err := ballots.MeetingsOf(o.e).Attend(t.Context(), ballots.Attending{Meeting: "Meeting", In: []string{"v1", "v2"}}, nil)
	nodetest.Must(t, err)
	warnings := strings.Join(s.Warnings, "\n")
	if !strings.Contains(warnings, "voter v1 was already checked in") || strings.Contains(warnings, "voter v2") {
		t.Errorf("warnings = %q, want one about v1 alone", s.Warnings)
	}
}

func TestOnlyQueuedCheckInsCanBeUndone(t *testing.T) {
	t.Parallel()
	o := newMortalOffice(t)
	o.attend([]string{"v1"}, nil)
	o.chair(chairElection())
	o.chair(ballots.Chairing{Action: ballots.ChairAnnounce})
	o.attend([]string{"v0", "v1", "v2"}, nil) // v1 is checked in for the second time
	meetings := ballots.MeetingsOf(o.e)

	for _, c := range []struct {
		request      ballots.Attending
		reason, hint string
	}{
		{ballots.Attending{Undo: []string{"v2", "v1"}}, "not-queued", "check the member out, and add a note"},
		{ballots.Attending{Undo: []string{"v3"}}, "not-queued", "add a note"},
		{ballots.Attending{Undo: []string{"v5"}}, "represented", ""},
		{ballots.Attending{Undo: []string{"nobody"}}, "not-registered", ""},
		{ballots.Attending{Undo: []string{"v2"}, In: []string{"v2"}}, "usage", ""},
		{ballots.Attending{Undo: []string{"v2"}, Out: []string{"v2"}}, "usage", ""},
	} {
		c.request.Meeting = "Meeting"
		_, err := meetings.Attend(t.Context(), c.request, nil)
		if err == nil {
			t.Errorf("%+v was accepted", c.request)
		} else if p := explain.Error(err); p.Reason != c.reason || !strings.Contains(p.Hint, c.hint) {
			t.Errorf("%+v: got %s with the hint %q, want %s", c.request, p.Reason, p.Hint, c.reason)
		}
	}

	members, err := meetings.Attendees(t.Context(), ballots.AttendeesQuestion{Meeting: "Meeting"}, nil)
	nodetest.Must(t, err)
	for _, a := range members {
		if want := a.VoterID == "v0" || a.VoterID == "v2" || a.VoterID == "v5"; a.Queued != want {
			t.Errorf("%s is queued: %v, want %v", a.VoterID, a.Queued, want)
		}
	}
}
