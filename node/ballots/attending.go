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
	"pyvnode/node/access/authority"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
)

// AttendOptions are the options of [Attend].
type AttendOptions struct {
	Elections Elections // of [NewElections]; it writes what is due
	// MaySign says why this node may not sign, and nil if it may. Before it knows its own log to the end, it does not
	// know what it has said.
	MaySign func() error
	// Write writes a record as the node itself.
	Write func(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error
	// LostShares receives the current list of lost key shares after every check; it may be nil.
	LostShares func([]ShareLoss)
	// Again is how long it takes until it looks again; 0 means [DefaultAgain].
	Again  time.Duration
	Logger *slog.Logger
}

// DefaultAgain is how long a node waits until it looks again for what it has to do in ballots by itself, unless something changes.
// Between two looks there is a pause.
const (
	DefaultAgain = 10 * time.Second
	pause        = time.Second
)

// Attend does what officers of this node have decided before, until ctx ends. As the registrar it ends ballots that are to close
// by themselves, and goes on with the roll of one that was amended. What it accepted in a ballot that was amended then, as a desk or
// as one of the same trustees, it accepts in the one that takes its place. What is due follows from the ledger alone, so a node that
// was off does it when it is back.
func Attend(ctx context.Context, o AttendOptions) {
	if o.Again == 0 {
		o.Again = DefaultAgain
	}
	of, _ := o.Elections.(*office) // which NewElections makes
	a := &attending{AttendOptions: o, office: of, whole: map[record.ContentID]bool{}, told: map[record.ContentID]string{}, closing: map[record.ContentID]bool{}}
	a.shares = shareWatcher{office: of, report: a.reportShare}
	defer a.running.Wait()
	for {
		changed := a.b.Changed()
		next := a.turn(ctx)
		for _, ring := range []<-chan struct{}{nil, changed} { // at first nothing, so that a busy ledger is not looked at all the time
			wait := pause
			if ring != nil {
				wait = min(o.Again, time.Until(next))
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

// attending is what [Attend] remembers from turn to turn.
type attending struct {
	AttendOptions
	*office
	whole  map[record.ContentID]bool // ballots that were amended, of which nothing is left to do before the opening
	shares shareWatcher

	running sync.WaitGroup // closes, which wait for others
	mu      sync.Mutex
	closing map[record.ContentID]bool
	told    map[record.ContentID]string // what was said in the log last
}

// turn does what is due, and returns when something will be at the latest.
func (a *attending) turn(ctx context.Context) (next time.Time) {
	next = time.Now().Add(a.Again)
	if a.r.Store().Count(election.KindBallot) == 0 {
		return next
	}
	if a.LostShares != nil {
		if losses, err := a.shares.check(ctx); err == nil { // otherwise the next turn tries again
			a.LostShares(losses)
		}
	}
	if own, _ := a.r.Own(); a.r.Store().Held().Undisputed(own) == 0 { // nobody here decided anything
		return next
	}
	all, err := a.b.Ballots(ctx)
	if err != nil {
		return next
	}
	for i := range all {
		b := &all[i]
		if b.Standing != livetally.Official || b.Newest != b.ID || b.Phase == election.PhaseClosed {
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

// due returns what is due in a ballot; or nothing, and when something will be.
func (a *attending) due(ctx context.Context, b *livetally.Ballot) (act election.Action, at time.Time, err error) {
	def, err := a.b.Definition(ctx, b.ID)
	if err != nil {
		return "", at, err
	}
	if b.Phase == election.PhaseDefined {
		if len(def.Amends) == 0 || a.whole[b.ID] {
			return "", at, nil
		}
		act, err = a.dueAmended(ctx, def)
		return act, at, err
	}
	own, _ := a.r.Own()
	if def.Registrar != own {
		return "", at, nil
	}
	course, err := a.b.Course(ctx, b.ID)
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
	return election.ActionClosing, at, nil
}

// dueAmended returns what is due in a ballot that took the place of another one.
func (a *attending) dueAmended(ctx context.Context, def *election.Definition) (election.Action, error) {
	own, _ := a.r.Own()
	if def.Registrar == own {
		if left, err := a.leftBehind(ctx, def); err != nil || len(left) > 0 {
			return ActionAmend, err
		}
	}
	former := def.Amends[len(def.Amends)-1]
	before, err := a.b.Definition(ctx, former)
	if err != nil || !def.Replaces(before) {
		return "", err
	}
	if slices.Contains(def.Desks, own) && slices.Contains(before.Desks, own) {
		was, err := a.b.Course(ctx, former)
		if err != nil {
			return "", err
		}
		if is, err := a.b.Course(ctx, def.ID); err != nil || was.Serves(own) && !is.Serves(own) {
			return election.ActionServe, err
		}
	}
	if number := def.Trustee(own); number > 0 && sameTrustees(before.Sealed, def.Sealed) {
		// The officer's consent is the offer on the ledger. A key share file alone is not.
		was, err := a.b.Key(ctx, former)
		if err != nil || was.Stage == ceremony.AwaitsOffers && slices.Contains(was.Waits, number) {
			return "", err
		}
		if secret, err := a.secret(former); err != nil || secret == nil {
			return "", err
		}
		key, err := a.b.Key(ctx, def.ID)
		if err != nil || key.Stage == ceremony.AwaitsOffers && slices.Contains(key.Waits, number) {
			return election.ActionKeyOffer, err
		}
	}
	a.whole[def.ID] = def.Registrar == own && len(def.Desks) == 0 && def.Sealed == nil // others may still accept the former one
	return "", nil
}

// reportShare writes a report on this node's key share.
func (a *attending) reportShare(ctx context.Context, ballot record.ContentID, payload *record.Dict) {
	err := a.MaySign()
	if err == nil {
		err = a.Write(ctx, authority.KindKeyShare, payload, nil)
	}
	a.logOutcome(ctx, ballot, authority.KindKeyShare, err)
}

// act does something in a ballot. A close waits for others, and nothing else waits for it.
func (a *attending) act(ctx context.Context, ballot record.ContentID, what election.Action) {
	if err := a.MaySign(); err != nil {
		a.logOutcome(ctx, ballot, what, err)
		return
	}
	do := func() {
		_, err := a.Elections.Act(ctx, Act{Action: what, Ballot: ballot.String()}, nil)
		if err != nil && explain.Error(err).Reason == "already" { // an officer was first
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

// logOutcome writes into the log what was done, or why it could not be; the latter once as long as that stays so.
func (a *attending) logOutcome(ctx context.Context, ballot record.ContentID, what election.Action, err error) {
	if ctx.Err() != nil {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if err == nil {
		a.Logger.Info("this node did by itself what an officer had decided", "ballot", ballot, "action", what)
		delete(a.told, ballot)
		return
	}
	if text := problem.MessageOf(err); text != a.told[ballot] {
		a.told[ballot] = text
		a.Logger.Warn("what an officer decided could not be done; it is tried again", "ballot", ballot, "action", what, "error", err)
	}
}
