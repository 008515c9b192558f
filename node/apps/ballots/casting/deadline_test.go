package casting

import (
	"errors"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger/election"
)

// TestDeadlineEndsVoting checks a node that has seen no closing, as when the registrar is asleep.
func TestDeadlineEndsVoting(t *testing.T) {
	t.Parallel()
	for _, step := range []struct {
		plan    election.Schedule
		refused bool
	}{
		{election.Schedule{Closes: "2020-01-18T20:00:00Z"}, false},
		{election.Schedule{Closes: "2020-01-18T20:00:00Z", Autoclose: true}, true},
		{election.Schedule{Closes: "2099-01-18T20:00:00Z", Autoclose: true}, false},
	} {
		w, _ := following(t, worldOptions{cards: 1, closed: true})
		w.ballot = definition(w.ballot.Registrar)
		w.ballot.Closes = step.plan.Closes
		w.ballot.Autoclose = step.plan.Autoclose
		payload, err := w.ballot.Payload()
		_, w.ballot.ID = w.put("office", election.KindBallot, payload, err)
		w.register(w.card(0), nil)
		w.open(1)

		_, err = w.send(w.dial(), 0, election.ActionCast, time.Now())
		refusal, refused := errors.AsType[*RefusedError](err)
		switch {
		case refused != step.refused, !refused && err != nil:
			t.Errorf("%+v: %v", step.plan, err)
		case refused && (refusal.Refusal.Reason != RefusedClosed || !strings.Contains(err.Error(), "at the deadline, on 18 January 2020")):
			t.Errorf("the refusal is %+v", refusal.Refusal)
		case refused && !strings.Contains(err.Error(), "may still extend"):
			t.Errorf("the refusal reads as final: %v", err)
		}
	}
}
