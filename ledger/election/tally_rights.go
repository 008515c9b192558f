package election

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
)

// checkStateless applies the checks that do not depend on the ballot's state (rule V6). It returns
// undecided if the event passes.
func (t *tally) checkStateless(e *event) fate {
	switch {
	case !t.g.Sound(e.id):
		return unsound
	case e.is(malformed) || t.contradicts(e) || t.excluded(e):
		return isMalformed
	case !t.mayAct(e):
		return notAuthorised
	case !t.ev.uuidFits(e, t.def):
		return ballotMismatch
	}
	return undecided
}

// contradicts reports whether a vote's labels contradict its registration or its choices.
func (t *tally) contradicts(e *event) bool {
	if !e.is(uncertain) || e.is(original) {
		return false
	}
	n := t.registration(e.reg)
	return n >= 0 && t.regs[n].voter >= 0 && !e.more.labels.fit(t.def, t.regs[n].Registration, e.action, t.ev.chosen[e.choices])
}

// excluded reports whether the ballot does not allow this kind of record: votes by original
// clients, desk or card voters, sealed records in an open ballot and vice versa, or records from
// later rules versions.
func (t *tally) excluded(e *event) bool {
	switch {
	case e.is(original):
		return !t.def.Original // Such a vote refers to the ballot, but to no registration.
	case e.action == doesReschedule:
		return t.def.Rules() < StatutesRulesVersion // older rules lack this record
	case e.action == makesKey || e.action == doesSum || e.action == doesShare:
		return t.def.Sealed == nil
	case e.action == doesCast:
		return (t.def.Sealed != nil) != (e.more != nil && e.more.sealed != nil)
	case e.action != doesRegister:
		return false
	}
	return t.excludesVoter(t.ev.regs[e.reg].registration)
}

// excludesVoter reports whether the ballot does not allow a voter with this registration.
func (t *tally) excludesVoter(r *Registration) bool {
	hasCard := r.Card != CardKey{}
	switch {
	case t.def.Voters == ByCard && !hasCard, t.def.Voters == ByDesk && hasCard:
		return true
	case !t.def.needsSealedRoll():
		return false
	case !t.def.Weights && r.Weight != 1:
		return true
	}
	return !t.ev.curve.validCard(r.Card)
}

// uuidFits reports whether an event's buuid, if it has one, matches the ballot's.
func (ev *Events) uuidFits(e *event, d *Definition) bool {
	return !e.is(uncertain) || e.more.buuid == "" || e.more.buuid == d.UUID
}

// mayAct reports whether the role of an event's author permits its action (rule V6). Votes must also
// pass mayVote.
func (t *tally) mayAct(e *event) bool {
	desk := func() bool { return slices.Contains(t.def.Desks, t.g.Origin(e.id)) }
	switch e.action {
	case doesDefine, doesOpen, doesClosing, doesClose, doesReschedule, doesRegister:
		return t.g.Log(e.id) == t.log
	case doesServe:
		return desk()
	case doesShut:
		return t.serves(e.id)
	case makesKey, doesSum:
		return t.def.trustee(t.rules, t.g.Origin(e.id)) > 0
	case doesView:
		return slices.Contains(t.rules.Cosigners, t.g.Origin(e.id))
	case doesCast, doesUncast:
		return e.is(carrier) || desk()
	case doesWithdraw:
		return e.is(carrier) || t.g.Log(e.id) == t.log || desk()
	}
	return true
}

// hasRight reports whether an event is authorized in the log that contains it.
func (t *tally) hasRight(e *event) bool {
	if !t.g.Sound(e.id) || e.is(malformed) {
		return false
	}
	switch e.action {
	case doesCast, doesUncast, doesWithdraw, doesChallenge:
		if e.action == doesWithdraw && !e.is(carrier) && t.g.Log(e.id) == t.log {
			return true // even if it removed the registration from the roll
		}
		n := t.registrationOf(e)
		return n >= 0 && t.regs[n].voter >= 0 && t.mayVote(n, e)
	}
	return t.mayAct(e)
}

// voteFate judges a vote event in isolation (rule V15). It returns isCarrier for a valid carrier,
// and undecided for a desk's event that is eligible subject to its timing and choices.
func (t *tally) voteFate(e *event) fate {
	if out := t.checkStateless(e); out != undecided {
		return out
	}
	n := t.registrationOf(e)
	switch {
	case n < 0 || (t.regs[n].voter < 0 && !t.editsRoll(e)):
		return notRegistered
	case !t.mayVote(n, e):
		return notAuthorised
	case e.is(carrier):
		return isCarrier
	case e.action == doesChallenge:
		return challenges
	case t.editsRoll(e): // The walk would have judged it if it had reached it.
		if t.regs[n].voter < 0 && t.inLog(e.id) {
			return notRegistered
		}
		return t.tooLate(e.id)
	}
	return undecided
}

// editsRoll reports whether a vote event is a withdrawal by the registrar acting as registrar, not
// as a desk (rule V10).
func (t *tally) editsRoll(e *event) bool {
	return e.action == doesWithdraw && !e.is(carrier) && t.g.Log(e.id) == t.log && !t.ofOwnDesk(e)
}

// registrationOf returns the registration that an event refers to or is bound to (rule V15), or -1.
func (t *tally) registrationOf(e *event) int32 {
	if !e.is(original) {
		return t.registration(e.reg)
	}
	of := t.desks[e.more.labels.VoterID]
	for i := len(of) - 1; i >= 0; i-- {
		if r := &t.regs[of[i]]; r.voter >= 0 && r.Desk == t.g.Origin(e.id) && t.hasSeen(e.id, t.ev.list[r.event].id) {
			return of[i]
		}
	}
	return -1
}

// mayVote reports whether an event is authorized for registration n (rule V15): by the card's
// signature, by being in the desk's or the registrar's log, or by a slip's code.
func (t *tally) mayVote(n int32, e *event) bool {
	r := &t.regs[n]
	if e.is(carrier) {
		return t.ev.signed.Has(count.ID(t.ev.at[e.id] - 1))
	}
	if e.action == doesChallenge {
		return r.Desk != (ledger.Origin{}) && t.hasSlip(n, e.more.code.SlipHash())
	}
	if e.action == doesWithdraw && t.g.Log(e.id) == t.log {
		return true
	}
	return r.Desk != (ledger.Origin{}) && r.Desk == t.g.Origin(e.id) && t.serves(e.id)
}

// hasSlip reports whether the registration's desk issued the given slip.
func (t *tally) hasSlip(n int32, slip ledger.Hash) bool {
	for _, e := range t.votesOf(&t.regs[n]) {
		if e.statementID == slip && e.action == doesCast && !e.is(carrier) && !e.is(malformed) && t.g.Sound(e.id) && t.mayVote(n, e) {
			return true
		}
	}
	return false
}
