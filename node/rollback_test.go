package node

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/p2p/netstatus"
)

// consequences describes the office's safeguards after a rollback, as its users see them.
type consequences struct {
	Paused      string
	Readers     string // see [readersRig.admitted]
	ReadWarning string
	Asks        bool // the node asks whether anything was lost
	Notice      bool // the meeting warns of lost votes
	Signed      bool // the notice of lost votes is in the ledger
}

const allReaders = "stranger link card"

func (r *readersRig) consequences() consequences {
	n := r.nodes[0]
	s := n.Status()
	c := consequences{
		Paused:  s.Paused,
		Readers: r.admitted(0),
		Asks:    slices.ContainsFunc(s.Warnings, func(w health.Warning) bool { return w.Reason == health.MayHaveLost }),
		Notice:  len(n.elections.Office(nil).Gaps(r.id)) > 0,
		Signed:  len(n.elections.Tally().Gaps(r.id)) > 0,
	}
	if w := n.core.RollbackWarning(); w != nil {
		c.ReadWarning = w.Reason
	}
	return c
}

func (r *readersRig) awaitConsequences(want consequences) {
	r.Helper()
	var got consequences
	defer func() {
		if got != want {
			r.Errorf("got %+v, want %+v", got, want)
		}
	}()
	r.until("the safeguards are as expected", func() bool {
		got = r.consequences()
		return got == want
	})
}

// whileStopped stops the office, changes its data directory, and starts it again.
func (r *readersRig) whileStopped(change func(data string)) {
	r.stop(0)
	change(r.options[0].Data)
	r.start(0)
}

// putBack makes the office's files look like a copy, whether or not the file system has stable IDs.
func (r *readersRig) putBack() {
	r.whileStopped(func(data string) { must(r, os.Truncate(filepath.Join(data, datadir.FingerprintFile), 1)) })
}

// startAfresh gives the office a new data directory with its old key, and imports an export if there is one.
func (r *readersRig) startAfresh(export *bytes.Buffer) {
	g := r.genesis()
	r.whileStopped(func(old string) {
		data := old + "-new"
		r.options[0].Data = data
		must(r, os.Mkdir(data, 0o700))
		must(r, os.Rename(filepath.Join(old, identity.File), filepath.Join(data, identity.File)))
		_, err := DataDir(data).Join(r.Context(), g)
		must(r, err)
		if export == nil {
			return
		}

		n, err := OpenForImport(r.Context(), Options{Data: data})
		must(r, err)
		_, err = n.ImportEntries(r.Context(), export, nil)
		must(r, err)
		must(r, n.Close())
	})
}

func (r *readersRig) answer(lost bool) {
	_, err := datadir.AnswerDoubt(r.Context(), r.options[0].Data, datadir.DoubtAnswer{Lost: lost})
	must(r, err)
}

func TestEveryRollbackHasTheSameConsequences(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	for name, way := range map[string]struct {
		cause string
		apply func(*readersRig)
	}{
		"restore":        {netstatus.PauseRestored, func(r *readersRig) { r.backUp()() }},
		"files put back": {netstatus.PauseCopied, (*readersRig).putBack},
		"marked as a copy": {netstatus.PauseCopied, func(r *readersRig) {
			r.whileStopped(func(data string) { must(r, datadir.MarkCopied(r.Context(), data)) })
		}},
		"new directory that syncs": {netstatus.PauseRebuilt, func(r *readersRig) { r.startAfresh(nil) }},
		"new directory that imports": {netstatus.PauseRebuilt, func(r *readersRig) {
			var export bytes.Buffer
			_, err := r.nodes[0].host.Reader.ExportEntries(r.Context(), &export, nil)
			must(r, err)
			r.startAfresh(&export)
		}},
		"rebuild": {netstatus.PauseRebuilt, func(r *readersRig) {
			r.whileStopped(func(data string) {
				must(r, os.Truncate(filepath.Join(data, store.WatermarkFile), 1))
				_, err := datadir.Rebuild(r.Context(), datadir.RebuildOptions{Options: Options{Data: data}})
				must(r, err)
			})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newReadersRig(t, 3)
			r.awaitAdmitted(1, allReaders)
			r.awaitConsequences(consequences{Readers: allReaders})
			certain := way.cause == netstatus.PauseRestored

			r.stop(2)
			way.apply(r)
			r.until("one party has answered", func() bool {
				s := r.nodes[0].Status()
				return s.Confirmable && s.Paused != ""
			})
			r.awaitConsequences(consequences{Paused: way.cause, ReadWarning: health.MayBeBehind, Asks: !certain, Notice: true})
			if certain {
				r.answer(false) // which must not clear the notice
			}

			r.start(2)
			r.awaitConsequences(consequences{Readers: allReaders, Notice: certain, Signed: certain})
		})
	}
}

func TestSolePartyNeverSettlesItsDoubt(t *testing.T) {
	t.Parallel()
	inDoubt := consequences{Readers: "card", ReadWarning: health.MayHaveLost, Asks: true, Notice: true}
	unanswered := inDoubt
	unanswered.Signed = true

	for name, c := range map[string]struct {
		act  func(*readersRig)
		want consequences
	}{
		"restart":      {func(r *readersRig) { r.whileStopped(func(string) {}) }, inDoubt},
		"nothing lost": {func(r *readersRig) { r.answer(false) }, consequences{Readers: allReaders}},
		"lost": {func(r *readersRig) {
			r.answer(true)
			if s := r.nodes[0].Status(); s.Paused != netstatus.PauseCopied {
				r.Fatalf("the running node does not pause at once: %+v", s)
			}
			must(r, r.nodes[0].core.ConfirmOnlyCopy(r.Context(), true))
		}, consequences{Readers: "card", Notice: true, Signed: true}},
		"an item closes": {func(r *readersRig) {
			r.add(motion("Roof", false))
			r.attend(voterIDs(0, 1), nil)
			r.open()
			r.chair(ballots.Chairing{Action: ballots.ChairClose})
		}, unanswered},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newReadersRig(t, 1)
			r.putBack()
			r.awaitConsequences(inDoubt)

			c.act(r)
			r.awaitConsequences(c.want)
		})
	}
}

func TestPartnerInDoubtSignsItsNoticeWhenVotingEnds(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	r := newReadersRig(t, 3)
	r.stop(2)
	r.stop(1)
	must(t, datadir.MarkCopied(t.Context(), r.options[1].Data))
	r.start(1)
	r.until("the partner may write", func() bool { return r.nodes[1].core.ConfirmOnlyCopy(r.Context(), true) == nil })

	r.act(0, ballots.Act{Action: election.ActionClosing, Ballot: r.id.String()})
	r.until("the office has the partner's notice", func() bool {
		_, signed := r.nodes[0].elections.Tally().Gaps(r.id)[r.nodes[1].host.Own]
		return signed
	})
}

func TestPartiesPutBackTogetherKeepTheirDoubt(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	r := newReadersRig(t, 2)
	r.awaitAdmitted(1, allReaders)
	for i := range 2 {
		r.stop(i)
	}
	for i := range 2 {
		must(t, datadir.MarkCopied(t.Context(), r.options[i].Data))
		r.start(i)
	}
	inDoubt := consequences{Readers: allReaders, ReadWarning: health.MayHaveLost, Asks: true, Notice: true}
	r.awaitConsequences(inDoubt)

	// The partner is still behind after it has dealt with its own loss.
	partner := r.options[1].Data
	_, err := datadir.AnswerDoubt(t.Context(), partner, datadir.DoubtAnswer{Lost: true})
	must(t, err)
	r.until("the office has the partner's notice", func() bool { return r.consequences().Signed })
	_, err = health.DismissRestoreReport(partner)
	must(t, err)

	r.whileStopped(func(string) {})
	r.until("the office can write", func() bool { return r.nodes[0].Status().Signing == netstatus.SigningReady })
	if !r.consequences().Asks {
		t.Error("the partner has settled the office's doubt")
	}
}

func TestOwnCheckInsWaitUntilNothingIsKnownToBeLost(t *testing.T) {
	t.Parallel()
	r := &readersRig{meetingRig: newMeetingRig(t, 1, true)}
	r.convene(ballots.BallotDraft{Meeting: &ballots.DraftMeeting{Recorded: true}}, 2, nil)
	r.chair(ballots.Chairing{Action: ballots.ChairDoor, Door: true})
	must(t, r.send(0, r.key(voterID(0)), true, election.ActionCast, election.AttendancePresent))

	r.whileStopped(func(data string) { // simulate a copy from before staff-only check-in was set
		must(t, os.RemoveAll(filepath.Join(data, ballots.AgendaDir)))
		must(t, health.UpdateRestoreState(data, func(s *health.RestoreState) { s.Doubt.Until = time.Now() }))
	})
	r.until("the node may write", func() bool { return r.nodes[0].host.MayWrite() == nil })
	r.attend([]string{voterID(1)}, nil)
	s, err := r.meetings(0).State(t.Context(), ballots.MeetingQuestion{Meeting: r.id.String()}, nil)
	must(t, err)
	if !s.Door || s.Attendance.Present.Number != 1 {
		t.Fatalf("got staff-only check-in %v and %d present, want true and 1", s.Door, s.Attendance.Present.Number)
	}

	r.answer(false)
	r.follow(0, func(s *ballots.MeetingState) bool { return !s.Door && s.Attendance.Present.Number == 2 })
}
