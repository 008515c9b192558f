// Package electiontest builds ledgers of any size that contain an election, for tests and
// benchmarks.
//
// This package is internal to pyvnode, and can change with every release.
package electiontest

import (
	"crypto/ed25519"
	"fmt"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// Ledger generates a ledger with one ballot and several parties. The first party is the registrar
// and the second a desk. Card votes are spread over all parties.
type Ledger struct {
	Ballot *election.Definition
	Cards  int // number of card votes
	Voters int // half of them have cards

	tb      testing.TB
	g       *ledger.Genesis
	s       *store.Store
	parties []*party
	batch   []*ledger.Entry
	next    int
	voters  []voter
}

// party is the author of a log.
type party struct {
	key  ed25519.PrivateKey
	log  ledger.Log
	head ledger.Citation
}

// voter is a registration ID and the card's key, or nil for a desk voter. It is kept small so that
// it does not distort memory benchmarks.
type voter struct {
	id  record.ContentID
	key ed25519.PrivateKey
}

// registration returns the registration of voter i.
func (l *Ledger) registration(i int) *election.Registration {
	v := &l.voters[i]
	r := &election.Registration{ID: v.id, Ballot: l.Ballot.ID, BUUID: "u", VoterID: l.VoterID(i),
		ElectronicID: fmt.Sprintf("electronic-%025d", i), Weight: 1, Commit: fmt.Sprintf("%064d", i)}
	if v.key != nil {
		r.Card = election.CardKeyOf(v.key)
	} else {
		r.Desk = l.parties[desk].log.Origin
	}
	return r
}

// VoterID returns the ID of a voter.
func (l *Ledger) VoterID(i int) string { return fmt.Sprintf("voter-%030d", i) }

// New writes a ballot with the given total number of entries to a store.
func New(tb testing.TB, g *ledger.Genesis, s *store.Store, names []string, entries int) *Ledger {
	tb.Helper()
	l := &Ledger{tb: tb, g: g, s: s}
	for _, name := range names {
		key := ledgertest.Key(name)
		l.parties = append(l.parties, &party{key: key, log: ledger.Log{Origin: ledger.OriginOf(key)}})
	}
	l.fill(entries)
	return l
}

// The first two parties of a [Ledger].
const (
	registrar = iota
	desk
)

func (l *Ledger) say(who int, kind string, payload *record.Dict, err error) record.ContentID {
	must(l.tb, err)
	d, err := livecount.Draft(l.tb.Context(), l.g, kind, payload, nil)
	must(l.tb, err)
	var seen []ledger.Citation
	for i, other := range l.parties {
		if i != who && other.log.Size() > 0 {
			seen = append(seen, other.head)
		}
	}
	p := l.parties[who]
	e, err := p.log.Sign(l.g, p.key, d, seen, 0, nil)
	must(l.tb, err)
	p.log.Advance(e)
	p.head = e.Citation()
	if l.batch = append(l.batch, e); len(l.batch) == 1000 {
		l.flush()
	}
	return d.Facts.ContentID
}

func (l *Ledger) flush() {
	_, err := l.s.Ingest(l.tb.Context(), l.batch...)
	must(l.tb, err)
	l.batch = l.batch[:0]
}

func (l *Ledger) fill(entries int) {
	at := l.parties[desk].log.Origin
	l.Ballot = &election.Definition{Registrar: l.parties[registrar].log.Origin, Title: "t", UUID: "u", Voters: election.ByBoth, Overwrite: -1,
		Questions: []election.Question{{ID: "q", Max: 1, Seats: 1, Options: []election.Option{{ID: "a", Label: "A"}, {ID: "b", Label: "B"}}}},
		Desks:     []ledger.Origin{at}}
	payload, err := l.Ballot.Payload()
	l.Ballot.ID = l.say(registrar, election.KindBallot, payload, err)
	payload, err = election.OfficerPayload(election.ActionServe, l.Ballot.ID)
	l.say(desk, election.KindBallot, payload, err)
	for i := range entries * 45 / 100 {
		var v voter
		if i%2 == 0 {
			v.key = ledgertest.Key(fmt.Sprint("voter ", i))
		}
		l.voters = append(l.voters, v)
		payload, err := l.registration(i).Payload()
		l.voters[i].id = l.say(registrar, election.KindVote, payload, err)
	}
	l.Voters = len(l.voters)
	n := int64(l.Voters)
	payload, err = (&election.Open{Registered: n, Weight: n}).Payload(l.Ballot.ID)
	l.say(registrar, election.KindBallot, payload, err)
	for range entries - 3 - len(l.voters) {
		l.vote()
	}
	l.flush()
}

func (l *Ledger) vote() {
	v := l.next % len(l.voters)
	r, key := l.registration(v), l.voters[v].key
	l.next++
	choices := election.Choices{"q": {[]string{"a", "b"}[l.next%2]}}
	if key == nil {
		payload, err := (&election.Vote{Choices: choices}).Payload(election.ActionCast, l.Ballot, r)
		l.say(desk, election.KindVote, payload, err)
		return
	}
	l.Cards++
	s := &election.Statement{Network: l.g.Network(), Ballot: l.Ballot.ID, Reg: r.ID, Action: election.ActionCast, Choices: choices, N: uint64(l.next)}
	must(l.tb, s.Sign(key))
	payload, err := s.Payload(l.Ballot, r)
	l.say(l.next/2%len(l.parties), election.KindVote, payload, err)
}

// Cast writes one vote and stores it immediately.
func (l *Ledger) Cast() {
	l.vote()
	l.flush()
}

func must(tb testing.TB, err error) {
	if err != nil {
		tb.Helper()
		tb.Fatal(err)
	}
}
