package ballots_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/health"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// recordRestore adds a restore to the office's restore history, without writing a notice to the
// ledger.
func (o *mortalOffice) recordRestore(at time.Time) {
	o.Helper()
	nodetest.Must(o.T, health.RecordRestore(o.data, health.PastRestore{Gap: health.Gap{Until: at}}))
}

// wantStaffOnly restarts the office, checks that staff-only check-in is as wanted, and returns the
// meeting's warnings.
func (o *mortalOffice) wantStaffOnly(when string, want bool) string {
	o.Helper()
	o.restart()
	s, err := ballots.MeetingsOf(o.e).Meeting(o.Context(), ballots.MeetingQuestion{Meeting: o.id.String()}, nil)
	nodetest.Must(o.T, err)
	if s.Door != want {
		o.Errorf("%s: staff-only check-in is %v, want %v", when, s.Door, want)
	}
	return fmt.Sprint(s.Warnings)
}

func TestEachRestoreTurnsOnStaffOnlyCheckIn(t *testing.T) {
	t.Parallel()
	o := defineMeeting(t, &ballots.DraftMeeting{Recorded: true})
	o.recordRestore(time.Now().Add(-time.Hour))
	if warnings := o.wantStaffOnly("defined after a restore", false); warnings != "[]" {
		t.Errorf("a meeting that was defined after the restore warns: %s", warnings)
	}

	for i := range 2 {
		o.recordRestore(time.Now().Add(time.Duration(i+1) * time.Minute))
		o.chair(chairElection())
		if warnings := o.wantStaffOnly("restored", true); !strings.Contains(warnings, "check in themselves") {
			t.Errorf("the warnings do not say how to switch back: %s", warnings)
		}

		o.chair(ballots.Chairing{Action: ballots.ChairDoor, Door: false})
		warnings := o.wantStaffOnly("switched back", false)
		if strings.Contains(warnings, "check in themselves") || !strings.Contains(warnings, "as of the backup") {
			t.Errorf("want a warning about the agenda only, got %s", warnings)
		}
	}
}

func TestSetStaffOnlyKeepsTheAgenda(t *testing.T) {
	t.Parallel()
	o := defineMeeting(t, &ballots.DraftMeeting{Recorded: true})
	o.chair(chairElection())

	nodetest.Must(t, ballots.SetStaffOnly(o.data, ballots.AgendaDir+"/"+o.id.String()+".json"))
	o.wantStaffOnly("set", true)
	if s, _ := o.chair(ballots.Chairing{Action: ballots.ChairDoor, Door: false}); s.Door || len(s.Agenda) != 1 {
		t.Errorf("got staff-only check-in %v and %d items, want false and 1", s.Door, len(s.Agenda))
	}
}

// announceRestore writes the notice of a restore into the unfinished ballots, as a restored node does.
func (o *mortalOffice) announceRestore() {
	o.Helper()
	o.restart()
	nodetest.Must(o.T, o.e.(*ballots.Office).AnnounceGap(o.Context(), health.Gap{Until: time.Now()}))
}

func TestRestoreKeepsQueuedCheckIns(t *testing.T) {
	t.Parallel()
	o := newMortalOffice(t)
	o.queue("v1")
	o.attend(nil, []string{"v1"})
	o.attend([]string{"v1", "v2", "v3"}, nil)
	restore := o.backUpAgenda()
	o.attend(nil, []string{"v3"}) // partners return this record
	restore()
	o.announceRestore()

	all, err := ballots.MeetingsOf(o.e).Attendees(t.Context(), ballots.AttendeesQuestion{Meeting: "Meeting"}, nil)
	nodetest.Must(t, err)
	for _, a := range all {
		if want := a.VoterID == "v1" || a.VoterID == "v2"; a.Present != want {
			t.Errorf("%s is present: %v, want %v", a.VoterID, a.Present, want)
		}
	}
}

func TestCopiedSoleTrusteeWaitsForApproval(t *testing.T) {
	t.Parallel()
	o := newMortalOffice(t)
	o.attend([]string{"v0", "v1", "v2"}, nil)
	o.chair(chairElection())
	s, _ := o.chair(ballots.Chairing{Action: ballots.ChairOpen})
	o.vote(s.Item.Ballot, "ana", "ana", "ben")
	o.announceRestore() // the key file is as it was, as in a copy of the data directory

	s, _ = o.chair(ballots.Chairing{Action: ballots.ChairClose})
	if s.Result != nil || !s.Item.NeedsApproval {
		t.Fatalf("the item is %s, want it to wait for approval", s.Item.Phase)
	}
	done := ballottest.Act(t, o.e, ballots.Act{Action: election.ActionCountSum, Ballot: "Chair"})
	if !strings.Contains(fmt.Sprint(done.Warnings), "the difference between two totals") {
		t.Errorf("the approval has the warnings %q", done.Warnings)
	}
	if tallyOf(t, o.e, "Chair").Sealed.Hides() {
		t.Error("the approved totals are not decrypted")
	}
}
