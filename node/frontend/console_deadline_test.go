package frontend_test

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/node"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/frontend/reach"
	"pyvnode/node/frontend/web"
	"pyvnode/node/maintenance/recovery"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/node/nodetest/webtest"
)

// elections returns the node's ballots as commands reach them.
func (l *laptop) elections() ballots.Elections {
	client, err := localapi.Dial(l.t.Context(), l.Dir)
	nodetest.Must(l.t, err)
	l.t.Cleanup(client.Close)
	return remote.Elections(client)
}

func (l *laptop) statusOf(path string) *ballots.BallotStatus {
	s, err := l.elections().Status(l.t.Context(), ballots.BallotQuestion{Ballot: strings.TrimPrefix(path, "/elections/")}, nil)
	nodetest.Must(l.t, err)
	return s
}

func TestNewVotesCloseAtTheirDeadline(t *testing.T) {
	t.Parallel()
	l := newLaptop(t)
	ballot := lastPage(t, l.open(l.draft("closes", "2099-01-18T20:00", "zone", "Asia/Tokyo")))
	const promise = "Voting closes on 18 January 2099, 20:00 Asia/Tokyo."
	l.wantOpenedOnce(ballot)
	sent := l.smtp.Messages()
	if text := sent[len(sent)-1].Text; !strings.Contains(text, promise) || !l.statusOf(ballot).Definition.ClosesItself() {
		t.Errorf("the deadline does not end voting, or the email does not say so:\n%s", text)
	}

	endless := l.statusOf(l.DefineVote(l.officer, "title", "Endless", "q0-list", "Ana\nBo", "votes", "recorded", "zone", "Asia/Tokyo")).Definition
	if endless.ClosesItself() || endless.Zone != "Asia/Tokyo" {
		t.Errorf("without a deadline, autoclose is %v and the zone is %q", endless.ClosesItself(), endless.Zone)
	}
}

// The scheduler closes a ballot with an automatic end as soon as its closing is written, and so can overtake
// the console, which has the officer's approval to decrypt.
func TestApprovalCountsAfterTheSchedulerHasClosed(t *testing.T) {
	t.Parallel()
	l := newLaptop(t)
	ballot := lastPage(t, l.open(l.draft("cards", "paper", "closes", "2099-01-18T20:00")))
	form := l.page(ballot+"/do/closing", "you also agree to decrypt").FilledForm(t, "sure", "yes")

	ballottest.Act(t, l.elections(), ballots.Act{Action: election.ActionClosing, Ballot: strings.TrimPrefix(ballot, "/elections/")})
	l.WaitFor(l.officer, ballot, "Agree to decrypt the totals")

	l.Post(l.officer, ballot+"/do/close", form...).Want(t, http.StatusSeeOther)
	l.WaitFor(l.officer, ballot, "Nobody is elected.")
}

// TestOutageHoldsBackTheClosing switches a laptop off over the deadline of three votes: two from the
// console, and one from a command.
func TestOutageHoldsBackTheClosing(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	l := newLaptop(t)
	counted := lastPage(t, l.open(l.draft("cards", "paper", "closes", "2099-01-18T20:00")))
	e := l.elections()

	own := l.Node.Status().ID.String()
	extended := l.DefineVote(l.officer, "title", "Desk", "q0-list", "Ana\nBo", "votes", "recorded", "desk", own, "closes", "2099-01-18T20:00")
	ballottest.VoteAtDesk(t, e, "Desk", ballottest.Choosing("ana", "")...)

	command := ballottest.Roof()
	command.Closes = "2099-01-18T20:00:00Z"
	ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: command})
	ballottest.VoteAtDesk(t, e, command.Title, ballottest.Choosing("yes")...)

	l.restart(func() {
		letDeadlinesPass(t, l.Dir, strings.TrimPrefix(counted, "/elections/"), "Desk", command.Title)
		backdateLastRun(t, l.Dir)
	})

	for _, ballot := range []string{counted, extended, "/elections/" + l.statusOf(command.Title).ID.String()} {
		l.WaitFor(l.officer, ballot, "Voting has been on hold")
		l.page(ballot, "Voting has been on hold since the deadline", "Extend the deadline", "Count the votes now")
		if s := l.statusOf(ballot); !s.ClosingHeld || s.Phase != election.PhaseOpen || s.Decryption != "" {
			t.Errorf("%s: held is %v, the phase %q and the decryption %q", s.Title, s.ClosingHeld, s.Phase, s.Decryption)
		}
	}

	vote := ballots.Act{Action: election.ActionCast, Ballot: "Desk", Voter: "v1", Chosen: []string{"bo"}}
	if _, err := l.elections().Act(t.Context(), vote, nil); err == nil || !strings.Contains(err.Error(), "voting closed at the deadline") {
		t.Errorf("a late vote: %v", err)
	}
	l.Step(l.officer, extended+"/do/reschedule?closes=2099-01-18T21:00&autoclose=on")
	ballottest.Act(t, l.elections(), vote)

	l.Post(l.officer, counted+"/do/closing", l.page(counted+"/do/closing").FilledForm(t, "sure", "yes")...).Want(t, http.StatusSeeOther)
	l.WaitFor(l.officer, counted, "Nobody is elected.")

	l.WaitFor(l.officer, counted+"/count", "Sign this result")
	l.Step(l.officer, counted+"/do/certify")
	l.WaitFor(l.officer, counted+"/count", "Save the certificate")
}

func TestHeldClosingSurvivesARestartAndARestore(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	l := newLaptop(t)
	ballot := lastPage(t, l.open(l.draft("cards", "paper", "closes", "2099-01-18T20:00")))
	wantHeld := func(after, nextStep string) {
		t.Helper()
		if s := l.statusOf(ballot); !s.ClosingHeld || s.Phase != election.PhaseOpen {
			t.Fatalf("after %s, held is %v and the phase is %q", after, s.ClosingHeld, s.Phase)
		}
		l.page(ballot, "On hold", nextStep, "Count the votes now")
	}

	l.restart(func() {
		letDeadlinesPass(t, l.Dir, strings.TrimPrefix(ballot, "/elections/"))
		backdateLastRun(t, l.Dir)
	})
	wantHeld("the outage", "Extend the deadline")

	l.restart(func() {})
	wantHeld("a restart", "Extend the deadline")

	l.restart(func() { replaceByBackup(t, l.Dir) })
	wantHeld("a restore", "Extend the deadline")
}

// A backup that is older than a ballot has no record of the time at which the node last served it.
func TestRestoreHoldsBackTheClosingWithoutAnOutage(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	l := newLaptop(t)
	ballot := lastPage(t, l.open(l.draft("cards", "paper", "closes", "2099-01-18T20:00")))
	l.restart(func() {
		letDeadlinesPass(t, l.Dir, strings.TrimPrefix(ballot, "/elections/"))
		replaceByBackup(t, l.Dir)
		nodetest.Must(t, os.RemoveAll(filepath.Join(l.Dir, reach.StateFile)))
		backdateBackup := func(s *health.RestoreState) { s.Gap.From = time.Now().Add(-time.Hour) }
		nodetest.Must(t, health.UpdateRestoreState(l.Dir, backdateBackup))
	})
	if s := l.statusOf(ballot); !s.ClosingHeld || s.Phase != election.PhaseOpen {
		t.Fatalf("held is %v and the phase is %q", s.ClosingHeld, s.Phase)
	}
	l.page(ballot, "On hold", "Extend the deadline", "Count the votes now")

	// A new deadline makes up for the restore.
	l.restart(func() { letDeadlinesPass(t, l.Dir, strings.TrimPrefix(ballot, "/elections/")) })
	if lost := l.statusOf(ballot).TimeLostToRestore(); lost != 0 {
		t.Errorf("after the deadline was moved, %v are still lost", lost)
	}
}

// TestRestoreGetsOneNotice restores a secret vote that an outage has put on hold. The backup lacks its
// key, and may lose votes and changes to its roll.
func TestRestoreGetsOneNotice(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	l := newLaptop(t)
	ballot := lastPage(t, l.open(l.draft("cards", "paper", "closes", "2099-01-18T20:00", "zone", "Asia/Tokyo")))
	l.restart(func() {
		letDeadlinesPass(t, l.Dir, strings.TrimPrefix(ballot, "/elections/"))
		backdateLastRun(t, l.Dir)
		replaceByBackup(t, l.Dir)
		loseKeyShares(t, l.Dir)
	})
	l.WaitFor(l.officer, "/", "These votes were unfinished")

	closing := l.page(ballot+"/do/closing", "cannot be counted without it").Text
	for _, promise := range []string{"then decrypts the totals", "agree to decrypt", "needs your approval"} {
		if strings.Contains(closing, promise) {
			t.Errorf("without the key, the confirmation says %q", promise)
		}
	}

	for path, want := range map[string]struct {
		boxes int
		step  string
	}{
		"/":               {0, "until a saved copy is restored"},
		ballot:            {1, "Restore the key"},
		ballot + "/count": {1, "may be missing"},
	} {
		page := l.page(path, want.step).Text
		if boxes := strings.Count(page, `<div class="note warn"`); boxes != want.boxes {
			t.Errorf("%s has %d warning boxes, want %d", path, boxes, want.boxes)
		}
		if n := strings.Count(page, "was restored from"); n != 1 {
			t.Errorf("%s mentions the restore %d times", path, n)
		}
		for _, claim := range []string{"are kept", "holds the only key", " held, "} {
			if strings.Contains(page, claim) {
				t.Errorf("%s says %q", path, claim)
			}
		}
		if path != "/" && strings.Contains(page, " UTC") {
			t.Errorf("%s has a time outside the vote's zone", path)
		}
	}
}

// TestPassedDeadlineIsNotCalledOpen restores a vote after its deadline, without any record of outages. The node was
// off at the deadline, so the vote waits for its officer.
func TestPassedDeadlineIsNotCalledOpen(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	l := newLaptop(t)
	ballot := lastPage(t, l.open(l.draft("cards", "paper", "closes", "2099-01-18T20:00")))
	nodetest.Must(t, l.Node.Close())
	letDeadlinesPass(t, l.Dir, strings.TrimPrefix(ballot, "/elections/"))
	replaceByBackup(t, l.Dir)
	nodetest.Must(t, os.RemoveAll(filepath.Join(l.Dir, reach.StateFile)))

	s := webtest.RunSite(t, l.Dir, web.Options{})
	page := s.Get(s.Officer("petra", users.Officer), ballot).Want(t, http.StatusOK, "Voting has been on hold")
	wantUnseen(t, page, "Voting is open")
}

// backdateLastRun makes a stopped node believe that it has been off for an hour.
func backdateLastRun(t *testing.T, data string) {
	t.Helper()
	lastSeen := []byte(`{"uptime": {"seen": "` + time.Now().Add(-time.Hour).Format(time.RFC3339) + `"}}`)
	nodetest.Must(t, os.WriteFile(filepath.Join(data, reach.StateFile), lastSeen, 0o600))
}

// replaceByBackup backs up a stopped node, deletes its data directory, and restores it.
func replaceByBackup(t *testing.T, data string) {
	t.Helper()
	const passphrase = "four words of a friend"
	disk := filepath.Join(t.TempDir(), "backup")

	n, err := node.OpenForReading(t.Context(), node.Options{Data: data})
	nodetest.Must(t, err)
	_, err = recovery.Backup(t.Context(), n.Reader, recovery.BackupOptions{
		Stores:  node.Stores,
		Dir:     disk,
		Data:    data,
		Options: backup.Options{Passphrase: passphrase, WorkFactor: 10},
	})
	nodetest.Must(t, errors.Join(err, n.Close()))

	nodetest.Must(t, os.RemoveAll(data))
	_, err = recovery.Restore(t.Context(), disk, recovery.RestoreOptions{
		Stores:  node.Stores,
		Options: node.Options{Data: data},
		Unlock:  backup.UnlockWith(passphrase),
	})
	nodetest.Must(t, err)
}

// loseKeyShares deletes a stopped node's key shares, as a restore from a backup of 0.9.0 does.
func loseKeyShares(t *testing.T, data string) {
	t.Helper()
	nodetest.Must(t, os.RemoveAll(filepath.Join(data, trustee.Dir)))
}

// letDeadlinesPass moves deadlines to the next seconds, and waits for them. The node must be stopped,
// so that it cannot close a ballot meanwhile.
func letDeadlinesPass(t *testing.T, data string, names ...string) {
	t.Helper()
	n, err := node.OpenForWriting(t.Context(), node.Options{Data: data, Alone: true}, nil)
	nodetest.Must(t, err)
	defer func() { nodetest.Must(t, n.Close()) }()

	var end time.Time
	for _, name := range names {
		for lead := 2 * time.Second; ; lead *= 2 { // a slow machine can miss a deadline
			end = time.Now().Add(lead).Truncate(time.Second)
			move := ballots.Act{Action: election.ActionReschedule, Ballot: name, Closes: end.Format(time.RFC3339)}
			if _, err = n.Elections(n.Writer).Act(t.Context(), move, nil); err == nil || time.Now().Before(end) {
				break
			}
		}
		nodetest.Must(t, err)
		time.Sleep(time.Until(end))
	}
}
