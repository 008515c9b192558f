package reach

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/health"
)

func TestOutages(t *testing.T) {
	t.Parallel()
	s := New(Options{Dir: t.TempDir()})
	at := func(minute int) time.Time { return time.Date(2020, 1, 1, 0, minute, 0, 0, time.UTC) }
	up := &health.Address{Kind: health.AddressLAN}
	down := &health.Address{Kind: health.AddressLAN, Problem: noLAN()}
	check := func(a *health.Address, voting bool, minutes ...int) {
		for _, minute := range minutes {
			s.noteUptime(a, voting, at(minute))
		}
	}

	check(up, false, 0, 60) // asleep before the vote
	check(up, true, 61, 120)
	check(down, true, 121) // too brief to report
	check(up, true, 122)
	check(down, true, 123, 124, 125, 126)

	want := []Outage{
		{From: at(61), Until: at(120), Asleep: true},
		{From: at(122), Until: at(126)},
		{From: at(126), Until: at(200), Asleep: true}, // no check has run since
	}
	if got := s.Outages(at(0), at(200)); !slices.Equal(got, want) {
		t.Errorf("outages = %v, want %v", got, want)
	}
}

func TestStaysAwakeOnlyDuringVoting(t *testing.T) {
	t.Parallel()
	var closed, awake atomic.Bool
	s := start(t, Options{
		Voting: func(context.Context) bool { return !closed.Load() },
		StayAwake: func(ctx context.Context) error {
			awake.Store(true)
			<-ctx.Done()
			awake.Store(false)
			return nil
		},
	})
	choose(t, s, "http://"+freeAddress(t).String())
	s.wakeUp()
	eventually(t, "the request to stay awake", awake.Load)

	closed.Store(true)
	s.wakeUp()
	eventually(t, "its end", func() bool { return !awake.Load() })
}

func TestLostTimeSinceTheDeadlineMoved(t *testing.T) {
	t.Parallel()
	s := New(Options{Dir: t.TempDir()})
	at := func(minute int) time.Time { return time.Date(2020, 1, 1, 0, minute, 0, 0, time.UTC) }
	s.state.Uptime.Outages = []Outage{{From: at(10), Until: at(30)}}
	for _, c := range []struct {
		period ballots.Period
		want   time.Duration
	}{
		{ballots.Period{Opened: at(0), Until: at(60)}, 20 * time.Minute},
		{ballots.Period{Opened: at(0), Moved: at(40), Until: at(60)}, 0},
		{ballots.Period{Opened: at(0), Moved: at(29), Until: at(60)}, 0},
		{ballots.Period{Opened: at(0), Moved: at(20), Until: at(60)}, 10 * time.Minute},
		{ballots.Period{Opened: at(0), Moved: at(20), Until: at(21), Over: true}, time.Minute},
	} {
		if got := s.LostTime(c.period); got != c.want {
			t.Errorf("%+v: lost %v, want %v", c.period, got, c.want)
		}
	}
}

func TestReportsAMissingSleepLock(t *testing.T) {
	t.Parallel()
	var closed atomic.Bool
	s := start(t, Options{
		Voting:    func(context.Context) bool { return !closed.Load() },
		StayAwake: func(context.Context) error { return errors.ErrUnsupported },
	})
	choose(t, s, "http://"+freeAddress(t).String())
	s.wakeUp()
	eventually(t, "the report", s.MaySleep)

	closed.Store(true)
	s.wakeUp()
	eventually(t, "its end", func() bool { return !s.MaySleep() })
}

func TestShortOutageAtTheDeadline(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		offline bool
		ago     time.Duration // of the deadline
		late    time.Duration // until it was noticed
		lost    bool
	}{
		"working": {},
		"offline": {offline: true, lost: true},
		"asleep":  {late: 20 * time.Second, lost: true},
		"stopped": {ago: 10 * time.Minute, lost: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var offline atomic.Bool
			findLAN := func() (netip.Addr, bool) {
				if offline.Load() {
					return netip.Addr{}, false
				}
				return netip.MustParseAddr("127.0.0.1"), true
			}
			s := start(t, Options{Config: Config{Listen: freeAddress(t).String(), FindLAN: findLAN}})
			choose(t, s, "lan")
			s.wakeUp()
			eventually(t, "the first check", func() bool {
				s.mu.Lock()
				defer s.mu.Unlock()
				return s.neededLocked()
			})

			offline.Store(c.offline)
			deadline := time.Now().Add(-c.ago)
			s.CheckDeadline(t.Context(), deadline, deadline.Add(c.late))

			period := ballots.Period{Opened: deadline.Add(-time.Hour), Until: deadline, Over: true}
			if lost := s.LostTime(period); (lost > 0) != c.lost {
				t.Errorf("lost %v", lost)
			}
			period.Moved = time.Now()
			period.Until = period.Moved.Add(time.Hour)
			if lost := s.LostTime(period); lost > 0 {
				t.Errorf("lost %v after an extension", lost)
			}
		})
	}
}

func TestStoppedNodeWithoutAnAddressHasAnOutageAtTheDeadline(t *testing.T) {
	t.Parallel()
	s := start(t, Options{})
	deadline := time.Now().Add(-10 * time.Minute)
	s.CheckDeadline(t.Context(), deadline, time.Now())

	if s.LostTime(ballots.Period{Opened: deadline.Add(-time.Hour), Until: deadline, Over: true}) == 0 {
		t.Error("no time was lost")
	}
}
