package trustee

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
)

// Options are the options of [Run].
type Options struct {
	Secrets   *Secrets
	Elections *livetally.Elections
	Own       ledger.Origin
	// Write writes a record of a kind into this node's log. The entry cites some logs, each at a sequence
	// number or a later one.
	Write func(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error
	// MaySign says why this node may not sign, and nil if it may. Before it knows its own log to the end, it does
	// not know what it has said.
	MaySign func() error
	// Again is how long it takes until something is tried again, and until a secret is noticed that another process
	// put here; 0 means [DefaultAgain].
	Again  time.Duration
	Logger *slog.Logger
}

// DefaultAgain is how long a trustee's node waits before it tries something again.
const DefaultAgain = 10 * time.Second

// Run says what this node owes as a trustee, until ctx ends. As long as it keeps no secret of a ballot, it
// does nothing but look for one.
func Run(ctx context.Context, o Options) {
	if o.Again == 0 {
		o.Again = DefaultAgain
	}
	r := &running{Options: o, over: map[record.ContentID]bool{}, told: map[record.ContentID]string{}}
	again := time.NewTicker(o.Again)
	defer again.Stop()
	for {
		kept, changed := o.Secrets.Changed(), o.Elections.Changed()
		if waits := r.turn(ctx); !waits {
			changed = nil // which costs something with every entry
		}
		select {
		case <-kept:
		case <-changed:
		case <-again.C:
		case <-ctx.Done():
			return
		}
	}
}

// running is what [Run] remembers from turn to turn.
type running struct {
	Options
	over map[record.ContentID]bool   // ballots in which nothing will be owed any more
	told map[record.ContentID]string // what was said in the log last
}

// turn says what is due, and reports whether there is a ballot in which something can become due.
func (r *running) turn(ctx context.Context) (waits bool) {
	ballots, err := r.Secrets.Ballots()
	if err != nil {
		r.Logger.Error("the secrets of this trustee cannot be read", "error", err)
	}
	maps.DeleteFunc(r.over, func(id record.ContentID, _ bool) bool { return !slices.Contains(ballots, id) })
	for _, id := range ballots {
		if r.over[id] {
			continue
		}
		err := r.ballot(ctx, id)
		if ctx.Err() != nil {
			return false
		}
		r.logFailure(id, err)
		waits = waits || !r.over[id]
	}
	return waits
}

// logFailure writes into the log why something could not be done, once as long as that stays so.
func (r *running) logFailure(id record.ContentID, err error) {
	var text string
	if err != nil {
		text = err.Error()
	}
	if text != "" && text != r.told[id] {
		r.Logger.Warn("what this node owes as a trustee could not be done; it is tried again", "ballot", id, "error", err)
	}
	r.told[id] = text
}

// ballot says what is due in one ballot.
func (r *running) ballot(ctx context.Context, id record.ContentID) error {
	for {
		secret, err := r.Secrets.Of(id)
		if err != nil {
			return err
		}
		if _, step, _, err := r.nextStep(ctx, secret); err != nil || step.Action == "" {
			return err
		}
		// What is owed is found out once more, from all that the store holds. If this node may sign before that, its
		// own log is there to the end: then it says nothing twice, also if it was put back from an old copy.
		if err := r.MaySign(); err != nil {
			return err
		}
		if err := r.Elections.Update(ctx); err != nil {
			return err
		}
		def, step, seen, err := r.nextStep(ctx, secret)
		if err != nil || step.Action == "" {
			return err
		}
		if step.Action == election.ActionCountShare {
			if secret, err = r.Secrets.Give(ctx, id, step.Count.Sum); err != nil {
				return err
			}
		}
		says, err := secret.Say(step, def.Ceremony(secret.Network), seen.Key)
		if err != nil {
			return err
		}
		if err := r.Write(ctx, election.KindBallot, says.Payload(id), nil); err != nil {
			return fmt.Errorf("%s: %w", step.Action, err)
		}
		r.Logger.Info("this node did its part as a trustee", "ballot", id, "action", step.Action)
		if err := r.Elections.Update(ctx); err != nil {
			return err
		}
	}
}

// nextStep finds out what this node says next in a ballot.
func (r *running) nextStep(ctx context.Context, secret *Secret) (*election.Definition, Step, *Seen, error) {
	def, err := r.Elections.Definition(ctx, secret.Ballot)
	if errors.As(err, new(*election.UnknownBallotError)) { // its definition is on its way
		return nil, Step{}, nil, nil
	}
	if err != nil {
		return nil, Step{}, nil, err
	}
	if def.Trustee(r.Own) != secret.Trustee {
		return nil, Step{}, nil, fmt.Errorf("the secret kept here is that of trustee %d, and this node is not", secret.Trustee)
	}
	seen, err := Look(ctx, r.Elections, secret)
	if err != nil {
		return nil, Step{}, nil, err
	}
	if slices.ContainsFunc(seen.Counts, func(c Count) bool { return c.Opening.Stage == ceremony.Opened }) {
		r.over[secret.Ballot] = true
		return def, Step{}, seen, nil
	}
	return def, Next(seen, secret), seen, nil
}

// Look finds out how far the trustees of a ballot are.
func Look(ctx context.Context, e *livetally.Elections, secret *Secret) (*Seen, error) {
	seen := new(Seen)
	var err error
	if seen.Key, err = e.Key(ctx, secret.Ballot); err != nil {
		return nil, err
	}
	if seen.Said, err = e.Said(ctx, secret.Ballot); err != nil {
		return nil, err
	}
	course, err := e.Course(ctx, secret.Ballot)
	if err != nil {
		return nil, err
	}
	places := course.Closes
	if secret.Counted != nil {
		places = append(places, *secret.Counted)
	}
	for _, at := range places {
		r, err := e.CountAt(ctx, secret.Ballot, at, nil)
		if errors.As(err, new(*livetally.NotFoundError)) { // a fork of the registrar's log took it away
			continue
		}
		if err != nil {
			return nil, err
		}
		if r.Close == nil && (secret.Counted == nil || at != *secret.Counted) {
			continue
		}
		c, err := CountOf(ctx, e, r, r.Close != nil && e.Certainty(*r.Close) == livetally.Final)
		if err != nil {
			return nil, err
		}
		if c != nil {
			seen.Counts = append(seen.Counts, *c)
		}
	}
	return seen, nil
}
