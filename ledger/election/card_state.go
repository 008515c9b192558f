package election

import (
	"cmp"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/sealed"
)

// CardState is the state of a ballot and of one card in it. It reveals nothing about other votes.
type CardState struct {
	Definition Place
	Opened     *Place // nil if not opened
	// Closed reports that no further vote can count, because enough cosigners have published their
	// views or the close exists.
	Closed       bool
	Registration *Place // newest accepted registration of the card; nil if none
	Replaced     bool   // replaced by another registration
	Withdrawn    bool   // withdrawn by the card, or by the registrar before the opening
	Spent        bool   // the vote was replaced as often as the ballot allows
	// Revoked counts the registrations in the whole ballot that the registrar replaced or took off
	// the roll.
	Revoked int
	// Carriers holds one entry for each valid statement of the card, highest number first. Entries
	// with the opening in their causal past are preferred.
	Carriers []Carrier
	// Election holds the public parameters that the votes of a sealed ballot are encrypted with.
	// Ready lists the entries in which the trustees confirmed them, in trustee order. Both are nil
	// until the ballot is opened.
	Election *sealed.Election
	Ready    []Place
}

// Carrier is an entry that carries a statement.
type Carrier struct {
	Place
	Opened bool // the opening is in the entry's causal past
}

// Card returns the state of the ballot and of a card in it. Pass the zero key for the ballot alone.
// It fails like [Live.Brief].
func (l *Live) Card(card CardKey) (CardState, error) {
	t, err := l.current()
	if err != nil {
		return CardState{}, err
	}
	s := t.card(card)
	s.Closed, s.Revoked = t.over(), t.revoked
	return s, nil
}

// Verdict returns the verdict on the vote in an entry, which is a desk's vote or a card's
// statement. It reports false if the domain has no such vote. It fails like [Live.Brief].
func (l *Live) Verdict(id count.ID) (v count.Verdict, ok bool, err error) {
	t, err := l.current()
	if err != nil || !t.plain.Has(id) || !t.ev.known(id) {
		return v, false, err
	}
	e := t.ev.event(id)
	if !e.is(vote) || t.checkStateless(e) != undecided {
		return v, false, nil
	}
	n := t.registrationOf(e)
	if n < 0 {
		return v, false, nil
	}
	if v.Event = e.hash; e.is(carrier) {
		v.Event = e.statementID
	}
	events, _ := t.resolve(n)
	i := slices.IndexFunc(events, func(h candidateEvent) bool { return h.statementID == v.Event })
	if i < 0 {
		return v, false, nil
	}
	v.Class, v.Reason = fates[events[i].out].class, fates[events[i].out].reason
	return v, true, nil
}

// VoteBasis lists the entries on which a vote relies.
type VoteBasis struct {
	Registration, Opened Place
	Carriers             []Place // the entries through which a card's statement can count; none for a desk's vote
}

// Basis returns the basis of the vote in an entry. It reports false if the entry has no vote, or the
// domain lacks its registration or the opening. It fails like [Live.Brief].
func (l *Live) Basis(id count.ID) (b VoteBasis, ok bool, err error) {
	t, err := l.current()
	if err != nil || t.opened == nil || !t.ev.known(id) {
		return b, false, err
	}
	e := t.ev.event(id)
	if !e.is(vote) || t.checkStateless(e) != undecided {
		return b, false, nil
	}
	n := t.registrationOf(e)
	if n < 0 {
		return b, false, nil
	}

	b.Registration = t.entryOf(t.ev.list[t.regs[n].event].id)
	b.Opened = t.entryOf(*t.opened)
	for _, c := range t.votesOf(&t.regs[n]) {
		same := e.is(carrier) && c.is(carrier) && c.statementID == e.statementID
		if !same || t.checkStateless(c) != undecided {
			continue
		}
		if castBeforeOpening := c.action == doesCast && !t.hasOpen(c.id); !castBeforeOpening {
			b.Carriers = append(b.Carriers, t.entryOf(c.id))
		}
	}
	return b, true, nil
}

// over reports whether it is too late for new votes to count. That is so once k cosigners have
// published their views, because fewer than k remain whose citations are in time. Without
// cosigners, the close decides.
func (t *tally) over() bool {
	if t.closing == nil || t.k > 0 {
		return t.closing != nil && len(t.viewed) >= t.k
	}
	return slices.ContainsFunc(t.ballot.closes, func(i uint32) bool {
		e := &t.ev.list[i]
		return t.plain.Has(e.id) && t.isClose(e)
	})
}

// card returns the state of a card.
func (t *tally) card(card CardKey) (s CardState) {
	for _, id := range t.ballot.official {
		if t.plain.Has(id) {
			s.Definition = t.entryOf(id)
			break
		}
	}
	if t.opened != nil {
		opened := t.entryOf(*t.opened)
		s.Opened = &opened
	}
	if t.key != nil {
		s.Election, s.Ready = t.key.Election, t.readyPlaces()
	}
	n := t.ofCard(card)
	if n < 0 {
		return s
	}
	r := &t.regs[n]
	at := t.entryOf(t.ev.list[r.event].id)
	s.Registration, s.Replaced, s.Withdrawn = &at, r.newer >= 0, r.newer < 0 && r.class == OffRoll
	_, counts := t.resolve(n)
	s.Spent = t.def.Overwrite >= 0 && counts.used > t.def.Overwrite
	statements := t.statementsOf(r)
	for _, e := range statements {
		s.Withdrawn = s.Withdrawn || e.action == doesWithdraw
		s.Carriers = append(s.Carriers, Carrier{t.entryOf(e.id), t.hasOpen(e.id)})
	}
	return s
}

func (t *tally) entryOf(id count.ID) Place {
	return Place{t.g.Origin(id), t.g.Seq(id), t.ev.event(id).hash}
}

// readyPlaces returns the entry in which each trustee confirmed the key of an opened ballot.
func (t *tally) readyPlaces() []Place {
	if t.ready != nil {
		return t.ready
	}
	t.ready = make([]Place, len(t.key.ReadyIDs))
	for _, i := range t.ballot.trustees {
		e := &t.ev.list[i]
		trustee := slices.Index(t.key.ReadyIDs, e.content)
		if trustee >= 0 && t.g.Origin(e.id) == t.def.Sealed.Trustees[trustee] && t.plain.Has(e.id) {
			t.ready[trustee] = t.entryOf(e.id)
		}
	}
	return t.ready
}

// ofCard returns the newest registration of a card, or -1.
func (w *walk) ofCard(card CardKey) int32 {
	if w.cards == nil {
		w.cards = map[CardKey]int32{}
	}
	for ; w.carded < len(w.regs); w.carded++ {
		if c := w.regs[w.carded].Card; c != (CardKey{}) {
			w.cards[c] = int32(w.carded)
		}
	}
	if n, ok := w.cards[card]; ok {
		return n
	}
	return -1
}

// statementsOf returns the preferred carrier of each valid statement by a registration's card,
// highest number first.
func (t *tally) statementsOf(r *voterReg) (statements []*event) {
	best := map[ledger.Hash]*event{}
	for _, e := range t.votesOf(r) {
		if !e.is(carrier) || t.checkStateless(e) != undecided {
			continue
		}
		// Votes come newest first, so the oldest carrier wins.
		if before := best[e.statementID]; before == nil || !t.hasOpen(before.id) || t.hasOpen(e.id) {
			best[e.statementID] = e
		}
	}
	for _, e := range best {
		statements = append(statements, e)
	}
	slices.SortFunc(statements, func(a, b *event) int { return cmp.Or(cmp.Compare(b.n, a.n), a.statementID.Compare(b.statementID)) })
	return statements
}
