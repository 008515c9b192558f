package election

import (
	"pyvnode/ledger/count"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
)

// walk is what the registrar's log says, in its order: who is registered, when the ballot was
// opened and its closing announced (rule 3).
type walk struct {
	next int // how many of the ballot's events have been looked at

	regs   []voterReg
	byName []int32            // by number: one more than the index of the registration
	newest map[string]int32   // by voter ID: likewise, of the newest; see active
	desks  map[string][]int32 // by voter ID: registrations for desks, where programs of the original vote
	roll   Amount             // what is active, until the ballot is opened
	proxies

	opened, closing *count.ID
	key             *ceremony.KeyState // of a sealed ballot, once it is opened
	ready           []Place            // see readyPlaces
	weight          int64              // of all who can vote
	told            []fate             // by event: what was decided on the way

	cards  map[CardKey]int32 // newest registration by card; nil before somebody asks for a card
	carded int               // registrations that are in it

	severalElectronic map[string]bool // voter IDs with several electronic IDs
	electronicIDs     companions      // see flags
	flagged           int             // registrations that are in them
}

// voterReg is a registration that was accepted.
type voterReg struct {
	*Registration
	event     uint32
	number    uint32
	class     VoterClass
	voter     int32 // index; -1 if it was taken off the roll
	older     int32 // what it replaced after the opening; -1 if nothing
	newer     int32 // what replaced it
	contested bool
	standing  standing // as last counted
}

// standing is what became of a registration's events.
type standing struct {
	last                int32 // the event that holds, or a carrier of it; -1 if there is none
	used                int32 // see holding
	annulled, withdrawn bool
}

// decides reports whether a registration decides for its voter. A withdrawal of an old one ended
// that only.
func (s standing) decides(newest bool) bool {
	return s.annulled || s.last >= 0 && (!s.withdrawn || newest)
}

// newWalk returns a walk that has not begun, with room for that many registrations.
func newWalk(ev *Events, registrations int) walk {
	return walk{regs: make([]voterReg, 0, registrations), byName: make([]int32, len(ev.regs)), newest: make(map[string]int32, registrations),
		desks: map[string][]int32{}, proxies: proxies{holds: map[string]int{}}, severalElectronic: map[string]bool{}, told: make([]fate, len(ev.list))}
}

// registration returns the index of an accepted registration by its number; -1 if there is none.
func (w *walk) registration(number uint32) int32 {
	if int(number) >= len(w.byName) {
		return -1
	}
	return w.byName[number] - 1
}

// active returns the index of the registration by which a voter ID is on the roll; -1 if there is none.
func (w *walk) active(voterID string) int32 {
	if n := w.newest[voterID] - 1; n >= 0 && w.regs[n].voter >= 0 {
		return n
	}
	return -1
}

// noteFate notes the fate of an event.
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

// walkOn goes on along the registrar's branch as far as it stands. It stops after a closing, because
// what follows needs citations in time.
func (t *tally) walkOn() {
	for ; t.next < len(t.ballot.events); t.next++ {
		i := t.ballot.events[t.next]
		e := &t.ev.list[i]
		if t.g.Log(e.id) != t.log || !t.onBranch(e.id) || !t.ofRegistrar(e) {
			continue
		}
		if !t.countsOnBranch(e.id) {
			return
		}
		if t.general(e) != undecided {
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

// countsOnBranch reports whether an entry of the branch counts.
func (t *tally) countsOnBranch(id count.ID) bool {
	return t.tip != nil && t.closing == nil || t.inTime(id)
}

// ofRegistrar reports whether an event is one that the registrar's log decides in its order.
func (t *tally) ofRegistrar(e *event) bool {
	switch e.action {
	case doesRegister, doesOpen, doesClosing:
		return true
	case doesWithdraw:
		return t.editsRoll(e)
	}
	return false
}

// ofOwnDesk reports whether a withdrawal in the registrar's log is that of the registration's desk,
// which the registrar is too.
func (t *tally) ofOwnDesk(e *event) bool {
	n := t.registration(e.reg)
	return e.is(original) || t.opened != nil && n >= 0 && t.regs[n].Desk == t.def.Registrar && t.serves(e.id)
}

// step decides one event of the registrar.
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

// register takes up a registration.
func (t *tally) register(i uint32, e *event) fate {
	r := voterReg{Registration: t.ev.regs[e.reg].registration, event: i, number: e.reg, class: OnRoll, voter: -1, older: -1, newer: -1, standing: standing{last: -1}}
	old, out := t.replacedBy(e)
	if out != undecided {
		return out
	}
	out = registered
	switch {
	case old < 0 && t.active(r.VoterID) >= 0 || t.def.Sealed != nil && t.ofAnother(r.Card, old):
		return duplicateRegistration
	case t.def.Sealed != nil && old < 0 && r.Weight > sealed.MaxWeight-t.weight:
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

// replacedBy returns the index of the registration that a new one replaces, -1 if it replaces none,
// and why it may not.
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

// ofAnother reports whether a card is that of another voter than the one whose registration is replaced;
// -1 if none is. Who hands in somebody else's key cannot vote with it, but nobody could tell the two apart
// in a sealed ballot that is checked by card.
func (t *tally) ofAnother(card CardKey, old int32) bool {
	n := t.ofCard(card)
	return n >= 0 && t.regs[n].voter >= 0 && (old < 0 || t.regs[n].voter != t.regs[old].voter)
}

// take adds a registration, in the place of an old one unless that is -1.
func (t *tally) take(r voterReg, old int32) {
	index := int32(len(t.regs))
	if t.hold(t.def, r.Registration, 1); old >= 0 {
		t.hold(t.def, t.regs[old].Registration, -1)
	}
	switch {
	case old < 0:
		r.voter = t.addVoter(index)
		t.weight += r.Weight
		if t.opened == nil {
			t.roll.Add(Amount{1, r.Weight})
		}
	case t.opened == nil: // only the roll is edited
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

// withdraw is the registrar's: before the opening it edits the roll, after it it changes nothing.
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
	r.voter, r.class = -1, OffRoll
	t.roll.Sub(Amount{1, r.Weight})
	t.weight -= r.Weight
	return withdrawnBeforeOpen
}
