package election

import (
	"pyvnode/ledger/count"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
)

// walk is the state derived from reading the registrar's log in order: the registrations, the
// opening and the closing (rule V7).
type walk struct {
	next int // number of the ballot's events processed

	regs []voterReg
	// byName maps a registration's number to its index in regs plus one.
	byName []int32
	// newest maps a voter ID to the index plus one of its newest registration; see [walk.active].
	newest map[string]int32
	// desks maps a voter ID to its desk registrations. It is filled only if original clients may
	// vote.
	desks map[string][]int32
	roll  Amount // active registrations, up to the opening
	proxies

	opened, closing *count.ID
	key             *ceremony.KeyState // a sealed ballot's key, once it is opened
	ready           []Place            // see readyPlaces
	weight          int64              // total weight of all eligible voters
	told            []fate             // the verdicts that the walk has assigned, by event

	cards  map[CardKey]int32 // newest registration by card; built lazily
	carded int               // number of registrations in cards

	severalElectronic map[string]bool   // voter IDs with several electronic IDs
	electronicIDs     electronicIDIndex // see flags
	flagged           int               // number of registrations in electronicIDs

	revoked int // see [CardState]
}

// voterReg is an accepted registration.
type voterReg struct {
	*Registration
	event     uint32
	number    uint32
	class     VoterClass
	voter     int32 // index in voters; -1 if removed from the roll
	older     int32 // the registration it replaced after the opening, or -1
	newer     int32 // the registration that replaced it, or -1
	contested bool
	standing  regStatus // the outcome of its events when it was last counted
}

// regStatus is the stored resolution of a registration's events.
type regStatus struct {
	last                int32 // the winning event or one of its carriers; -1 if none
	used                int32 // see resolution
	annulled, withdrawn bool
}

// decides reports whether a registration determines its voter's vote. Withdrawing a replaced
// registration ends only that registration.
func (s regStatus) decides(newest bool) bool {
	endsOnlyItself := s.withdrawn && !newest
	return s.annulled || (s.last >= 0 && !endsOnlyItself)
}

// newWalk returns an empty walk with capacity for the given number of registrations.
func newWalk(ev *Events, registrations int) walk {
	return walk{regs: make([]voterReg, 0, registrations), byName: make([]int32, len(ev.regs)), newest: make(map[string]int32, registrations),
		desks: map[string][]int32{}, proxies: proxies{holds: map[string]int{}}, severalElectronic: map[string]bool{}, told: make([]fate, len(ev.list))}
}

// registration returns the index of the accepted registration with the given number, or -1.
func (w *walk) registration(number uint32) int32 {
	if int(number) >= len(w.byName) {
		return -1
	}
	return w.byName[number] - 1
}

// active returns the index of a voter ID's registration on the roll, or -1.
func (w *walk) active(voterID string) int32 {
	if n := w.newest[voterID] - 1; n >= 0 && w.regs[n].voter >= 0 {
		return n
	}
	return -1
}

// noteFate records an event's verdict.
func (w *walk) noteFate(i uint32, out fate) {
	for int(i) >= len(w.told) {
		w.told = append(w.told, undecided)
	}
	w.told[i] = out
}

func (w *walk) tellsOf(i uint32) fate {
	if int(i) >= len(w.told) {
		return undecided
	}
	return w.told[i]
}

// advanceWalk advances along the accepted part of the registrar's branch. It pauses after a closing,
// because later entries need citations in time.
func (t *tally) advanceWalk() {
	for ; t.next < len(t.ballot.events); t.next++ {
		i := t.ballot.events[t.next]
		e := &t.ev.list[i]
		if t.g.Log(e.id) != t.log || !t.onBranch(e.id) || !t.ofRegistrar(e) {
			continue
		}
		if !t.countsOnBranch(e.id) {
			return
		}
		if t.checkStateless(e) != undecided {
			continue
		}
		out := t.step(i, e)
		t.noteFate(i, out)
		if out == announces {
			t.next++
			return
		}
	}
}

// countsOnBranch reports whether an entry on the branch counts.
func (t *tally) countsOnBranch(id count.ID) bool {
	return (t.tip != nil && t.closing == nil) || t.inTime(id)
}

// ofRegistrar reports whether an event is judged by its order in the registrar's log.
func (t *tally) ofRegistrar(e *event) bool {
	switch e.action {
	case doesRegister, doesOpen, doesClosing:
		return true
	case doesWithdraw:
		return t.editsRoll(e)
	}
	return false
}

// ofOwnDesk reports whether the registrar wrote a withdrawal in its other role as the
// registration's desk.
func (t *tally) ofOwnDesk(e *event) bool {
	n := t.registration(e.reg)
	if e.is(original) {
		return true // Original clients write only through a desk.
	}
	registrarIsDesk := n >= 0 && t.regs[n].Desk == t.def.Registrar
	return t.opened != nil && registrarIsDesk && t.serves(e.id)
}

// step judges one of the registrar's events (rules V7 and V11).
func (t *tally) step(i uint32, e *event) fate {
	switch e.action {
	case doesRegister:
		return t.register(i, e)
	case doesWithdraw:
		return t.withdraw(e)
	case doesOpen:
		switch {
		case t.opened != nil:
			return already
		case *e.more.open != Open{t.roll.Number, t.roll.Weight}:
			return rollMismatch
		case t.def.Sealed != nil:
			if t.key = t.keyOf(e); t.key == nil {
				return keyMismatch
			}
		}
		id := e.id
		t.opened = &id
		return opens
	}
	switch {
	case t.opened == nil:
		return beforeOpen
	case t.closing != nil:
		return already
	}
	id := e.id
	t.closing = &id
	return announces
}

// register judges a registration, and adds it if it is accepted (rule V8).
func (t *tally) register(i uint32, e *event) fate {
	r := voterReg{Registration: t.ev.regs[e.reg].registration, event: i, number: e.reg, class: OnRoll, voter: -1, older: -1, newer: -1, standing: regStatus{last: -1}}
	old, out := t.replacedBy(e)
	if out != undecided {
		return out
	}
	out = registered
	switch {
	case old < 0 && t.active(r.VoterID) >= 0: // The voter is already registered, and this replaces nothing.
		return duplicateRegistration
	case t.def.needsSealedRoll() && t.cardTaken(r.Card, old): // Another voter has this card.
		return duplicateRegistration
	case t.def.needsSealedRoll() && old < 0 && r.Weight > sealed.MaxWeight-t.weight:
		return isMalformed
	case t.opened == nil:
	case old >= 0:
		r.class, out = ReplacedCard, replaced
	case !t.def.Late:
		return refusedLate
	default:
		r.class, out = LateVoter, late
	}
	if refused := t.mayHold(r.Registration, old); refused != undecided {
		return refused
	}
	t.take(r, old)
	return out
}

// replacedBy returns the index of the registration that e replaces, or -1. It returns a verdict if
// the replacement is not allowed.
func (t *tally) replacedBy(e *event) (old int32, out fate) {
	r := t.ev.regs[e.reg].registration
	if r.Replaces == nil {
		return -1, undecided
	}
	old = t.registration(e.more.replaces)
	if old < 0 || t.active(t.regs[old].VoterID) != old {
		return -1, notRegistered
	}
	if o := &t.regs[old]; o.VoterID != r.VoterID || o.ElectronicID != r.ElectronicID || o.Weight != r.Weight {
		return -1, isMalformed
	}
	return old, undecided
}

// cardTaken reports whether a card already belongs to a voter other than that of the replaced
// registration old, which may be -1. Someone who registers another voter's key cannot vote with it,
// but a sealed ballot is verified by card, so the two voters would be indistinguishable.
func (t *tally) cardTaken(card CardKey, old int32) bool {
	n := t.ofCard(card)
	if n < 0 || t.regs[n].voter < 0 {
		return false
	}
	sameVoter := old >= 0 && t.regs[n].voter == t.regs[old].voter
	return !sameVoter
}

// take adds a registration, replacing old unless that is -1.
func (t *tally) take(r voterReg, old int32) {
	index := int32(len(t.regs))
	if t.hold(t.def, r.Registration, 1); old >= 0 {
		t.hold(t.def, t.regs[old].Registration, -1)
		t.revoked++
	}
	switch {
	case old < 0:
		r.voter = t.addVoter(index)
		t.weight += r.Weight
		if t.opened == nil {
			t.roll.Add(Amount{1, r.Weight})
		}
	case t.opened == nil: // this only edits the roll
		o := &t.regs[old]
		r.voter, o.voter, o.class, o.newer = o.voter, -1, OffRoll, index
		t.voters[r.voter].newest = index
	default:
		r.voter, r.older, t.regs[old].newer = t.regs[old].voter, old, index
		t.replaceVoter(r.voter, index)
	}
	if before := t.newest[r.VoterID]; before > 0 && t.regs[before-1].ElectronicID != r.ElectronicID {
		t.severalElectronic[r.VoterID] = true
	}
	t.regs = append(t.regs, r)
	for int(r.number) >= len(t.byName) {
		t.byName = append(t.byName, 0)
	}
	t.byName[r.number], t.newest[r.VoterID] = index+1, index+1
	if t.def.Original && r.Card == (CardKey{}) {
		t.desks[r.VoterID] = append(t.desks[r.VoterID], index)
	}
	t.dirty(index)
}

// withdraw handles a withdrawal by the registrar (rule V10). Before the opening it edits the roll.
// Afterwards it only marks the voter as contested.
func (t *tally) withdraw(e *event) fate {
	n := t.registration(e.reg)
	if n < 0 || t.regs[n].voter < 0 {
		return notRegistered
	}
	r := &t.regs[n]
	if t.opened != nil {
		r.contested = true
		t.dirty(n)
		return contested
	}
	if t.holds[r.VoterID] > 0 {
		return proxyHolder
	}
	t.hold(t.def, r.Registration, -1)
	t.removeVoter(r.voter)
	t.revoked++
	r.voter, r.class = -1, OffRoll
	t.roll.Sub(Amount{1, r.Weight})
	t.weight -= r.Weight
	return withdrawnBeforeOpen
}
