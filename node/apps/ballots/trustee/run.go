package trustee

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
)

// Options configures [Run].
type Options struct {
	Secrets   *Secrets
	Elections *livetally.Elections
	Own       ledger.Origin
	// Write appends a record to this node's log. The entry cites each log in cite at the given
	// sequence number or later.
	Write func(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error
	// MaySign returns an error if this node may not sign yet, for example because it has not
	// recovered the end of its own log.
	MaySign func() error
	// Ended reports whether the network has ended, and so takes no more proofs. It may be nil.
	Ended func() bool
	// Again is the interval for retrying, and for noticing secrets added by another process; 0
	// means [DefaultAgain].
	Again  time.Duration
	Logger *slog.Logger
}

// DefaultAgain is the default retry interval.
const DefaultAgain = 10 * time.Second

// Run performs this node's trustee duties until ctx is done. While it has no secrets, it only
// watches for one.
func Run(ctx context.Context, o Options) {
	if o.Again == 0 {
		o.Again = DefaultAgain
	}
	r := &runner{Options: o, over: map[record.ContentID]bool{}, told: map[record.ContentID]string{}}
	again := time.NewTicker(o.Again)
	defer again.Stop()
	for {
		kept, changed := o.Secrets.Changed(), o.Elections.Changed()
		if waits := r.turn(ctx); !waits {
			changed = nil // avoid waking for every entry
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

// Advance publishes the messages that are due in one ballot, and returns. It may be called while [Run]
// is running with the same Secrets.
func Advance(ctx context.Context, o Options, ballot record.ContentID) error {
	return (&runner{Options: o, over: map[record.ContentID]bool{}}).ballot(ctx, ballot)
}

// runner holds the state of [Run] between turns.
type runner struct {
	Options
	over map[record.ContentID]bool   // ballots that need no more work
	told map[record.ContentID]string // the last error logged for each ballot
}

// turn publishes the messages that are due, and reports whether any ballot may need more later.
func (r *runner) turn(ctx context.Context) (waits bool) {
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

// logFailure logs an error, unless it repeats the ballot's previous one.
func (r *runner) logFailure(id record.ContentID, err error) {
	var text string
	if err != nil {
		text = err.Error()
	}
	if text != "" && text != r.told[id] {
		r.Logger.Warn("trustee step failed; will retry", "ballot", id, "error", err)
	}
	r.told[id] = text
}

// ballot publishes the messages that are due in one ballot.
func (r *runner) ballot(ctx context.Context, id record.ContentID) error {
	r.Secrets.stepping.Lock()
	defer r.Secrets.stepping.Unlock()
	for {
		if done, err := r.destroySpentKey(ctx, id); done || err != nil {
			return err
		}
		secret, err := r.Secrets.Of(id)
		if errors.Is(err, fs.ErrNotExist) { // destroyed meanwhile
			return nil
		}
		if err != nil {
			return err
		}
		if err := r.noteOpening(ctx, secret); err != nil {
			return err
		}
		if _, step, _, err := r.nextStep(ctx, secret); err != nil || step.Action == "" {
			return err
		}
		// Recompute the step from everything in the store. Once MaySign succeeds, the node's own
		// log is complete, so it repeats no message even after being restored from an old backup.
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

// noteOpening records in a secret that voting has begun, which makes the node back up.
func (r *runner) noteOpening(ctx context.Context, secret *Secret) error {
	if secret.Opened || secret.Item {
		return nil
	}
	course, err := r.Elections.Course(ctx, secret.Ballot)
	if err != nil || !course.Opened {
		return err
	}
	return r.Secrets.noteOpened(ctx, secret.Ballot)
}

// destroySpentKey destroys a trustee's key share once the close and its proved decryption of the totals
// are confirmed, along with its shares for the ballots that this one superseded. It reports whether
// nothing else is to be done now.
func (r *runner) destroySpentKey(ctx context.Context, id record.ContentID) (done bool, err error) {
	def, err := r.Elections.Definition(ctx, id)
	if errors.As(err, new(*election.UnknownBallotError)) {
		return false, nil
	}
	if err == nil && def.Item != nil {
		spent, idle, err := r.itemState(ctx, def)
		if err != nil || !spent {
			return idle, err
		}
		if err := r.Secrets.Forget(ctx, id); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return false, fmt.Errorf("destroy the key share: %w", err)
		}
		return true, nil
	}
	if err != nil {
		return false, err
	}
	if spent, err := r.isSpent(ctx, def); !spent || err != nil {
		return false, err
	}
	for _, ballot := range append(slices.Clone(def.Amends), id) {
		newest, err := r.Elections.Newest(ctx, ballot)
		if err == nil && newest == id {
			err = r.Secrets.Forget(ctx, ballot)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return false, fmt.Errorf("destroy the key: %w", err)
		}
	}
	r.Logger.Info("destroyed the key of a counted ballot", "ballot", id)
	return true, nil
}

// isSpent reports whether a ballot is counted, and needs no proof from this node any more.
func (r *runner) isSpent(ctx context.Context, def *election.Definition) (bool, error) {
	seen, err := Look(ctx, r.Elections, &Secret{Ballot: def.ID})
	if err != nil || seen.decrypted() == nil {
		return false, err
	}
	if !seen.decrypted().Confirmed && !def.SoleTrustee() {
		return false, nil
	}
	owed, err := r.owesProof(ctx, def, seen, seen.decrypted())
	return !owed && err == nil, err
}

// IsSpent reports whether [Run] would destroy this node's key share of a ballot, if it had that share.
func IsSpent(ctx context.Context, o Options, ballot record.ContentID) (bool, error) {
	newest, err := o.Elections.Newest(ctx, ballot)
	if err != nil {
		return false, err
	}
	def, err := o.Elections.Definition(ctx, newest)
	if err != nil || def.Sealed == nil {
		return false, err
	}
	return (&runner{Options: o}).isSpent(ctx, def)
}

// decrypted returns the count whose totals are public, or nil.
func (s *Seen) decrypted() *Count {
	for i := range s.Counts {
		if c := &s.Counts[i]; c.decrypted() {
			return c
		}
	}
	return nil
}

// nextStep determines this node's next step in a ballot.
func (r *runner) nextStep(ctx context.Context, secret *Secret) (*election.Definition, Step, *Seen, error) {
	def, err := r.Elections.Definition(ctx, secret.Ballot)
	if errors.As(err, new(*election.UnknownBallotError)) { // the definition has not arrived yet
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
	if c := seen.decrypted(); c != nil {
		seen.Counts = []Count{*c} // a second sum is never decrypted
		// Totals as of another entry than the close are never confirmed, so their officer destroys the share.
		destroysKey := def.SoleTrustee() || def.Item != nil || secret.Counted == nil
		own := sentMessages{seen.Said.Records, secret.Trustee}
		r.over[secret.Ballot] = !destroysKey && !own.mayGive(c.Sum, secret)
	}
	return def, Next(seen, secret), seen, nil
}

// Look loads the trustees' progress in a ballot.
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
		if errors.As(err, new(*livetally.NotFoundError)) { // removed by a fork of the registrar's log
			continue
		}
		if err != nil {
			return nil, err
		}
		if r.Close == nil && (secret.Counted == nil || at != *secret.Counted) {
			continue
		}
		c, err := CountOf(ctx, e, r, r.Close != nil && e.Certainty(*r.Close) == livetally.Final, secret)
		if err != nil {
			return nil, err
		}
		if c != nil {
			seen.Counts = append(seen.Counts, *c)
		}
	}
	return seen, nil
}
