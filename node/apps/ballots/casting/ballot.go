package casting

import (
	"fmt"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/core/records"
)

// ballot holds the decoded entries of a ballot and of one card in it.
type ballot struct {
	definition   *election.Definition
	registration *election.Registration // nil without one
	open         *election.Open         // nil if it is not open

	registered, opened *ledger.Entry // the entries of registration and open
}

// readBallot decodes a ballot's entries; open and registration may be nil. It checks that each
// entry has the expected type and belongs to the same ballot and registrar. It does not verify
// signatures or logs.
func readBallot(definition, open, registration *ledger.Entry, decode func(*ledger.Entry) (election.Event, error)) (*ballot, error) {
	b := new(ballot)
	ev, err := decode(definition)
	switch {
	case err != nil:
		return nil, fmt.Errorf("the definition: %w", err)
	case ev.Definition == nil:
		return nil, fmt.Errorf("the definition: its record defines no ballot")
	}
	b.definition = ev.Definition
	of := func(e *ledger.Entry, what string) (election.Event, error) {
		ev, err := decode(e)
		switch {
		case err != nil:
		case e.Header.Origin != b.definition.Registrar:
			err = fmt.Errorf("it is in the log of %v, not in that of the registrar %v", e.Header.Origin, b.definition.Registrar)
		case ev.Ballot != b.definition.ID:
			err = fmt.Errorf("it belongs to ballot %v", ev.Ballot)
		}
		if err != nil {
			err = fmt.Errorf("%s: %w", what, err)
		}
		return ev, err
	}
	if open != nil {
		ev, err := of(open, "the opening")
		if err == nil && ev.Open == nil {
			err = fmt.Errorf("the opening: its record opens nothing")
		}
		if err != nil {
			return nil, err
		}
		b.open, b.opened = ev.Open, open
	}
	if registration != nil {
		ev, err := of(registration, "the registration")
		if err == nil && ev.Registration == nil {
			err = fmt.Errorf("the registration: its record registers nobody")
		}
		if err != nil {
			return nil, err
		}
		b.registration, b.registered = ev.Registration, registration
	}
	return b, nil
}

// eventOf decodes an entry's record. Definitions and openings are cached, and must not be modified.
func (s *Server) eventOf(e *ledger.Entry) (election.Event, error) {
	if e.Header.Kind != election.KindBallot {
		return eventOf(e)
	}
	return s.events.get(e.Hash, func() (election.Event, error) { return eventOf(e) })
}

// eventOf decodes the record of an entry.
func eventOf(e *ledger.Entry) (election.Event, error) {
	r, err := record.Parse(e.Record)
	if err != nil {
		return election.Event{}, err
	}
	ev := election.Decode(e.Header.Kind, r)
	if ev.Malformed != "" {
		return ev, fmt.Errorf("its record is malformed: %s", ev.Malformed)
	}
	return ev, nil
}

// entries returns the entries that a vote depends on: the registration and the opening.
func (b *ballot) entries() (all []*ledger.Entry) {
	for _, e := range []*ledger.Entry{b.registered, b.opened} {
		if e != nil {
			all = append(all, e)
		}
	}
	return all
}

// cite returns the position in the registrar's log that a carrier must cite.
func (b *ballot) cite() map[ledger.Origin]uint64 {
	to := uint64(0)
	for _, e := range b.entries() {
		to = max(to, e.Header.Seq)
	}
	return map[ledger.Origin]uint64{b.definition.Registrar: to}
}

// places returns the positions of the entries that a vote depends on.
func (b *ballot) places() (all []records.Place) {
	for _, e := range b.entries() {
		all = append(all, records.PlaceOf(e))
	}
	return all
}
