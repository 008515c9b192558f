package proof

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"pyvnode/ledger"
)

// Existence says by when a record existed, according to the clocks that its receipt carries.
// docs/design/formats/receipts.md specifies the rule.
type Existence struct {
	// By is a time before which the record existed, unless all of Parties lied or had a slow clock.
	// It is zero, and proves nothing, if it would be after the year 9999.
	By time.Time
	// Parties are the writer and then the earliest cosigners, which include a quorum. If the writer
	// is alone, no other party vouches for the time.
	Parties []PartyTime

	// Seen has the cosigners with a sighting, and the times of their sightings.
	Seen []PartyTime
	// NotShown has the other cosigners, except the writer, without times. A missing sighting proves
	// nothing. NotShown is empty if the receipt was made without a search for sightings.
	NotShown []PartyTime
}

// PartyTime is a time before which a party had a record, by that party's own clock.
type PartyTime struct {
	Origin ledger.Origin
	Party  string    // the party's name, or its peer ID if it has none
	Time   time.Time // zero if it would be after the year 9999
}

// Existence verifies the sightings of a receipt, and returns by when its record existed. g must be the
// network against which the receipt was verified. seen is the member "seen" of a JSON receipt, a list
// of [Sighting] values, and is nil if the receipt has none. The error is a [*ReceiptError].
func (p *Proven) Existence(g *ledger.Genesis, seen json.RawMessage) (*Existence, error) {
	sightings, err := parseSightings(seen)
	if err != nil {
		return nil, &ReceiptError{ReasonSeen, err}
	}
	sighted, err := verifySightings(g, p.Entry, sightings)
	if err != nil {
		return nil, &ReceiptError{ReasonSeen, err}
	}

	// The writer's own time counts even if the writer is no cosigner. The result is then right if
	// any one of the named clocks is.
	writer := clockOf(p.Entry)
	latest := writer.second
	e := &Existence{Parties: []PartyTime{writer.describe(g)}}
	for _, c := range p.earliestQuorum(g, sighted) {
		latest = max(latest, c.second)
		if c.origin != writer.origin {
			e.Parties = append(e.Parties, c.describe(g))
		}
	}
	e.By = endOfSecond(latest)

	for _, o := range g.Cosigners {
		if c, ok := sighted[o]; ok {
			e.Seen = append(e.Seen, c.describe(g))
		} else if sightings != nil && o != writer.origin {
			e.NotShown = append(e.NotShown, PartyTime{Origin: o, Party: g.Parties.Of(o)})
		}
	}
	return e, nil
}

// verifySightings verifies sightings of e, and returns the clock in each, by cosigner.
func verifySightings(g *ledger.Genesis, e *ledger.Entry, sightings []Sighting) (map[ledger.Origin]clock, error) {
	sighted := map[ledger.Origin]clock{}
	for i, s := range sightings {
		c := clockOf(s.Citing)
		if _, repeated := sighted[c.origin]; repeated {
			return nil, fmt.Errorf("sighting %d: %s already has one", i+1, g.Parties.Of(c.origin))
		}
		if err := s.Verify(g, e); err != nil {
			return nil, fmt.Errorf("sighting %d: %w", i+1, err)
		}
		sighted[c.origin] = c
	}
	return sighted, nil
}

// earliestQuorum returns the quorum of cosigners that signed the earliest times, each with its own
// earliest. Ties keep the order of the genesis document.
func (p *Proven) earliestQuorum(g *ledger.Genesis, sighted map[ledger.Origin]clock) []clock {
	var clocks []clock
	for _, o := range g.Cosigners {
		var seconds []uint64
		if at, ok := p.Checkpoint.Cosigned[o]; ok {
			seconds = append(seconds, uint64(at.Unix()))
		}
		if c, ok := sighted[o]; ok {
			seconds = append(seconds, c.second)
		}
		if o == p.Entry.Header.Origin {
			seconds = append(seconds, clockOf(p.Entry).second)
		}
		if len(seconds) > 0 {
			clocks = append(clocks, clock{origin: o, second: slices.Min(seconds)})
		}
	}

	slices.SortStableFunc(clocks, func(a, b clock) int { return cmp.Compare(a.second, b.second) })
	return clocks[:g.Quorum] // a verified checkpoint has that many cosignatures
}

// clock is a signed reading of a party's clock. It is no [time.Time], because a party can sign
// values at which that type overflows.
type clock struct {
	origin ledger.Origin
	second uint64 // Unix time, rounded down
}

// clockOf returns the clock in an entry's header.
func clockOf(e *ledger.Entry) clock {
	return clock{origin: e.Header.Origin, second: e.Header.Time / 1000}
}

func (c clock) describe(g *ledger.Genesis) PartyTime {
	return PartyTime{Origin: c.origin, Party: g.Parties.Of(c.origin), Time: endOfSecond(c.second)}
}

// endOfSecond returns the time at which a Unix second ends, or zero if that is after the year 9999.
// Clocks are rounded down, so only the end of their second is an upper bound.
func endOfSecond(second uint64) time.Time {
	const year10000 = 253402300800
	if second+1 >= year10000 {
		return time.Time{}
	}
	return time.Unix(int64(second+1), 0).UTC()
}
