package ballots

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/ledger/store"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
)

// SchedulerOptions configures [RunScheduler].
type SchedulerOptions struct {
	Elections *Office // writes the records that are due
	// MaySign returns an error if this node may not sign yet, for example because it has not
	// recovered the end of its own log.
	MaySign func() error
	// Write writes a record on the node's own behalf.
	Write func(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error
	// LostShares receives the current list of lost key shares after every check; it may be nil.
	LostShares func([]ShareLoss)
	// Interval is the time between checks; 0 means [DefaultInterval].
	Interval time.Duration
	Logger   *slog.Logger
}

// DefaultInterval is the time between the scheduler's checks while the ledger is idle. pause is the
// minimum time between two checks.
const (
	DefaultInterval = 10 * time.Second
	pause           = time.Second
)

// RunScheduler carries out earlier decisions of this node's officers until ctx is done. As the
// registrar, it closes ballots with an automatic end, unless [Holds] delays the closing, and finishes
// carrying over the roll of an amended ballot. If the node accepted a ballot as a desk or trustee, it
// also accepts the amended version, provided that the trustees are unchanged. Due work is derived
// from stored state alone, so a node catches up after being offline.
func RunScheduler(ctx context.Context, o SchedulerOptions) {
	if o.Interval == 0 {
		o.Interval = DefaultInterval
	}
	a := &scheduler{SchedulerOptions: o, Office: o.Elections, whole: map[record.ContentID]bool{}, told: map[record.ContentID]string{}, closing: map[record.ContentID]bool{}}
	a.shares = shareWatcher{OfficeReader: o.Elections.OfficeReader, report: a.reportShare}
	a.noShares = store.NewIdleMark(a.reader.Store(), "key-shares", authority.KindKeyShare)
	a.checked = map[int64]bool{}
	defer a.running.Wait()
	for {
		changed := a.tallies.Changed()
		next := a.turn(ctx)
		for _, ring := range []<-chan struct{}{nil, changed} { // pause first, so that a busy ledger does not cause constant checks
			wait := pause
			if ring != nil {
				wait = min(o.Interval, time.Until(next))
			}
			timer := time.NewTimer(wait)
			select {
			case <-timer.C:
			case <-ring:
			case <-ctx.Done():
			}
			if timer.Stop(); ctx.Err() != nil {
				return
			}
		}
	}
}

// scheduler holds the state of [RunScheduler] between checks.
type scheduler struct {
	SchedulerOptions
	*Office
	whole    map[record.ContentID]bool // amended ballots that need no more work before they open
	shares   shareWatcher
	noShares *store.IdleMark // set while no key share is held or lost
	began    time.Time       // of the current turn
	checked  map[int64]bool  // the deadlines, in Unix time, that were checked for an outage

	running sync.WaitGroup // closes in progress, which wait for other parties
	mu      sync.Mutex
	closing map[record.ContentID]bool
	told    map[record.ContentID]string // the last error logged for each ballot
}

// turn performs the actions that are due and returns the time of the next check.
func (a *scheduler) turn(ctx context.Context) (next time.Time) {
	a.began = time.Now()
	next = a.began.Add(a.Interval)
	if a.reader.Store().Count(election.KindBallot) == 0 || (livetally.Idle(a.tallies) && a.noShares.Idle()) {
		return next
	}
	if a.LostShares != nil {
		a.checkShares(ctx)
	}
	if own, _ := a.reader.Own(); a.reader.Store().Held().Undisputed(own) == 0 { // this node has written nothing, so nothing is due
		return next
	}
	all, err := a.tallies.Ballots(ctx)
	if err != nil {
		return next
	}
	for i := range all {
		b := &all[i]
		if b.Standing != livetally.Official || b.Newest != b.ID || b.ItemOf != nil || b.Phase == election.PhaseClosed {
			continue
		}
		act, at, err := a.due(ctx, b)
		switch {
		case err != nil:
			a.logOutcome(ctx, b.ID, "", err)
		case act == "" && !at.IsZero() && at.Before(next):
			next = at
		case act != "":
			a.act(ctx, b.ID, act)
		}
	}
	return next
}

// checkShares reports lost key shares. They matter even after a ballot has closed, until it is decrypted.
func (a *scheduler) checkShares(ctx context.Context) {
	inputs := a.noShares.Inputs()
	losses, err := a.shares.check(ctx)
	if err != nil {
		return // the next turn tries again
	}
	a.LostShares(losses)

	if a.secrets != nil {
		held, err := a.secrets.Ballots()
		a.noShares.Set(inputs, err == nil && len(held) == 0 && len(losses) == 0)
	}
}

// due returns the action that is due in a ballot or, if there is none, the time when one will be.
func (a *scheduler) due(ctx context.Context, b *livetally.Ballot) (act election.Action, at time.Time, err error) {
	def, err := a.tallies.Definition(ctx, b.ID)
	if err != nil {
		return "", at, err
	}
	if b.Phase == election.PhaseDefined {
		if owed, err := a.owesOffer(ctx, def); owed || err != nil { // the node stopped right after the definition
			return election.ActionKeyOffer, at, err
		}
		if len(def.Amends) == 0 || a.whole[b.ID] {
			return "", at, nil
		}
		act, err = a.dueAmended(ctx, def)
		return act, at, err
	}
	own, _ := a.reader.Own()
	if def.Registrar != own {
		return "", at, nil
	}
	course, err := a.tallies.Course(ctx, b.ID)
	if err != nil {
		return "", at, err
	}
	plan := (&ballotState{Definition: def, course: course}).plan()
	end, unplanned := time.Parse(time.RFC3339, plan.Closes)
	switch {
	case !plan.Autoclose || unplanned != nil:
		return "", at, nil
	case b.Phase == election.PhaseClosing:
		return election.ActionClose, at, nil
	case time.Now().Before(end):
		return "", end, nil
	}

	if err := a.checkDeadline(ctx, end); err != nil {
		return "", at, err
	}
	if err := a.MaySign(); err != nil { // a paused node does not show yet that a restore holds the closing
		return "", at, err
	}
	status, err := a.Status(ctx, BallotQuestion{Ballot: b.ID.String()}, nil)
	if err != nil || status.ClosingHeld || !status.DeadlinePassed() { // an officer may just have extended the deadline
		return "", at, err
	}
	return election.ActionClosing, at, nil
}

// checkDeadline checks, once per deadline, whether the deadline passed during an outage.
func (a *scheduler) checkDeadline(ctx context.Context, end time.Time) error {
	if a.outages == nil || a.checked[end.Unix()] {
		return nil
	}
	a.checked[end.Unix()] = true
	a.outages.CheckDeadline(ctx, end, a.began)
	return ctx.Err() // an interrupted test proves nothing
}

// dueAmended returns the action that is due in a ballot that replaced an earlier one.
func (a *scheduler) dueAmended(ctx context.Context, def *election.Definition) (election.Action, error) {
	own, _ := a.reader.Own()
	if def.Registrar == own {
		if left, err := a.leftBehind(ctx, def); err != nil || len(left) > 0 {
			return ActionAmend, err
		}
	}
	former := def.Amends[len(def.Amends)-1]
	before, err := a.tallies.Definition(ctx, former)
	if err != nil || !def.Replaces(before) {
		return "", err
	}
	if slices.Contains(def.Desks, own) && slices.Contains(before.Desks, own) {
		was, err := a.tallies.Course(ctx, former)
		if err != nil {
			return "", err
		}
		if is, err := a.tallies.Course(ctx, def.ID); err != nil || (was.Serves(own) && !is.Serves(own)) {
			return election.ActionServe, err
		}
	}
	if number := def.Trustee(own); number > 0 && sameTrustees(before.Sealed, def.Sealed) {
		// The officer's consent is the offer on the ledger. A key share file alone is not.
		was, err := a.tallies.Key(ctx, former)
		if err != nil || (was.Stage == ceremony.AwaitsOffers && slices.Contains(was.Waits, number)) {
			return "", err
		}
		if secret, err := a.secret(former); err != nil || secret == nil {
			return "", err
		}
		key, err := a.tallies.Key(ctx, def.ID)
		if err != nil || (key.Stage == ceremony.AwaitsOffers && slices.Contains(key.Waits, number)) {
			return election.ActionKeyOffer, err
		}
	}
	a.whole[def.ID] = def.Registrar == own && len(def.Desks) == 0 && def.Sealed == nil // otherwise a consent to the former ballot may still arrive
	return "", nil
}

// reportShare writes a report on this node's key share.
func (a *scheduler) reportShare(ctx context.Context, ballot record.ContentID, payload *record.Dict) {
	err := a.MaySign()
	if err == nil {
		err = a.Write(ctx, authority.KindKeyShare, payload, nil)
	}
	a.logOutcome(ctx, ballot, authority.KindKeyShare, err)
}

// act performs an action in a ballot. A close waits for other parties, so it runs in the
// background.
func (a *scheduler) act(ctx context.Context, ballot record.ContentID, what election.Action) {
	if err := a.MaySign(); err != nil {
		a.logOutcome(ctx, ballot, what, err)
		return
	}
	do := func() {
		_, err := a.Elections.Act(ctx, Act{Action: what, Ballot: ballot.String()}, nil)
		if err != nil && explain.Error(err).Reason == "already" { // an officer did it first
			err = nil
		}
		a.logOutcome(ctx, ballot, what, err)
	}
	if what != election.ActionClose {
		do()
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.closing[ballot] {
		return
	}
	a.closing[ballot] = true
	a.running.Go(func() {
		do()
		a.mu.Lock()
		defer a.mu.Unlock()
		delete(a.closing, ballot)
	})
}

// logOutcome logs the outcome of an action. A repeated error is logged only once.
func (a *scheduler) logOutcome(ctx context.Context, ballot record.ContentID, what election.Action, err error) {
	if ctx.Err() != nil {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if err == nil {
		a.Logger.Info("performed a scheduled ballot action", "ballot", ballot, "action", what)
		delete(a.told, ballot)
		return
	}
	if text := problem.MessageOf(err); text != a.told[ballot] {
		a.told[ballot] = text
		a.Logger.Warn("scheduled ballot action failed; will retry", "ballot", ballot, "action", what, "error", err)
	}
}
