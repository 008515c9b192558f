package records

import (
	"context"
	"fmt"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
)

// State says how far the cosigners of a network vouch for an entry; see docs/confirmed.md.
type State string

// The states, from the least on.
const (
	Recorded  State = "recorded"
	Backed    State = "backed"
	Confirmed State = "confirmed"
)

// rank orders the states.
func (s State) rank() int {
	switch s {
	case Backed:
		return 1
	case Confirmed:
		return 2
	}
	return 0
}

// AtLeast reports whether a state is another one or more.
func (s State) AtLeast(other State) bool { return s.rank() >= other.rank() }

// Standing says how an entry stands.
type Standing struct {
	State     State `json:"state"`
	Lapsed    bool  `json:"lapsed,omitempty"` // it was confirmed, as far as this node knows, until a confirmer was frozen
	Backers   int   `json:"backers"`          // how many cosigners vouch for it
	Quorum    int   `json:"quorum"`
	Cosigners int   `json:"cosigners"`
}

func (s Standing) String() string {
	switch {
	case s.State == Confirmed:
		return string(Confirmed)
	case s.Lapsed:
		return fmt.Sprintf("confirmed, by what this node holds; a confirmer was frozen since. %d of %d cosigners vouch for it", s.Backers, s.Cosigners)
	case s.State == Backed:
		return fmt.Sprintf("%s: %d of %d cosigners vouch for it", s.State, s.Backers, s.Cosigners)
	}
	return fmt.Sprintf("%s: %d of %d cosigners vouch for it; %d make it backed", s.State, s.Backers, s.Cosigners, s.Quorum)
}

// Place names one entry exactly.
type Place struct {
	Origin ledger.Origin `json:"origin"`
	Seq    uint64        `json:"seq"`
	Hash   ledger.Hash   `json:"hash"`
}

// PlaceOf returns the place of an entry.
func PlaceOf(e *ledger.Entry) Place {
	return Place{Origin: e.Header.Origin, Seq: e.Header.Seq, Hash: e.Hash}
}

// MaxPlaces is of how many entries is asked at once.
const MaxPlaces = 256

// Vouching says how far the cosigners of a network vouch for entries.
type Vouching interface {
	// Standings returns how up to [MaxPlaces] entries stand, in their order.
	Standings(ctx context.Context, places []Place) ([]Standing, error)
	// Wait waits until an entry is in a state or a later one, or the context ends, and returns how
	// it stands then.
	Wait(ctx context.Context, at Place, want State) (Standing, error)
}

// counting counts in this process.
type counting struct {
	l *livecount.Ledger
	// asked says that nothing keeps the count up to date, so that every question does.
	asked bool
}

// Counting answers from a count that is kept up to date elsewhere.
func Counting(l *livecount.Ledger) Vouching { return &counting{l: l} }

// Standings implements [Vouching].
func (c *counting) Standings(ctx context.Context, places []Place) ([]Standing, error) {
	if c.asked {
		if _, err := c.l.Update(ctx, time.Now()); err != nil {
			return nil, err
		}
	}
	standings := make([]Standing, len(places))
	for i, p := range places {
		standings[i] = c.standing(c.l.Standing(p.Origin, p.Seq, p.Hash))
	}
	return standings, nil
}

// Wait implements [Vouching].
func (c *counting) Wait(ctx context.Context, at Place, want State) (Standing, error) {
	s, err := c.l.Wait(ctx, at.Origin, at.Seq, at.Hash, func(s livecount.Standing) bool { return stateOf(s).AtLeast(want) })
	return c.standing(s), err
}

func (c *counting) standing(s livecount.Standing) Standing {
	r := c.l.Rules()
	return Standing{State: stateOf(s), Lapsed: s.Lapsed, Backers: s.Backers, Quorum: r.Quorum, Cosigners: len(r.Cosigners)}
}

func stateOf(s livecount.Standing) State {
	switch {
	case s.Confirmed:
		return Confirmed
	case s.Backed:
		return Backed
	}
	return Recorded
}
