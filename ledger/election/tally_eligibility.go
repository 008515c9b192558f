package election

import (
	"cmp"
	"iter"
	"slices"

	"pyvnode/ledger/count"
)

// resolve returns a registration's candidate events with their verdicts, and the resolution. The slice
// is valid until the next call.
func (t *tally) resolve(r int32) ([]candidateEvent, resolution) {
	if t.def.Sealed == nil {
		return t.resolveWith(r, nil)
	}
	return t.resolveWith(r, func(h *candidateEvent) bool { return t.proofOf(r, h).holds(t.ev.curve) })
}

// resolveWith is like resolve, but calls holds to verify the proofs of a sealed vote.
func (t *tally) resolveWith(r int32, holds func(*candidateEvent) bool) ([]candidateEvent, resolution) {
	t.work = t.work[:0]
	reg := &t.regs[r]
	if reg.Card != (CardKey{}) {
		t.statements(reg)
	} else {
		t.deskEvents(r)
	}
	slices.SortFunc(t.work, func(a, b candidateEvent) int {
		return cmp.Or(cmp.Compare(a.out, b.out), cmp.Compare(a.n, b.n), a.statementID.Compare(b.statementID))
	})
	part := t.work // undecided events sort first
	for i := range part {
		if part[i].out != undecided {
			part = part[:i]
			break
		}
	}
	return t.work, resolveEvents(part, t.def.Overwrite, holds)
}

// collect finds the votes by original clients for this ballot in the domain.
func (t *tally) collect() {
	for _, i := range t.ev.byUUID[t.def.UUID] {
		t.collectOne(i)
	}
	for _, i := range t.ballot.events {
		if t.ev.list[i].is(original) {
			t.collectOne(i)
		}
	}
}

func (t *tally) collectOne(i uint32) {
	e := &t.ev.list[i]
	if t.def.Original && e.is(original) && t.plain.Has(e.id) && t.serves(e.id) {
		t.free[e.more.labels.VoterID] = append(t.free[e.more.labels.VoterID], i)
	}
}

// statements collects a card's distinct valid statements, and assigns verdicts to the ineligible
// ones.
func (t *tally) statements(reg *voterReg) {
	for i, e := range t.votesOf(reg) {
		if !e.is(carrier) || e.action == doesChallenge || t.voteFate(e) != isCarrier {
			continue
		}
		t.work = append(t.work, candidateEvent{n: e.n, action: e.action, event: i, statementID: e.statementID, out: t.carried(e)})
	}
	if len(t.work) > 1 { // keep the best carrier of each statement
		slices.SortFunc(t.work, func(a, b candidateEvent) int {
			return cmp.Or(a.statementID.Compare(b.statementID), cmp.Compare(a.out.rank(), b.out.rank()))
		})
		t.work = slices.CompactFunc(t.work, func(a, b candidateEvent) bool { return a.statementID == b.statementID })
	}
	for i := range t.work {
		t.choose(&t.work[i])
	}
}

// rank orders the verdicts that carriers give a statement, best first. A carrier must be in time,
// and should also follow the opening.
func (o fate) rank() int {
	switch o {
	case undecided:
		return 0
	case beforeOpen:
		return 1
	}
	return 2
}

// carried returns the verdict that one carrier implies for its statement (rule V17). In a forked
// log, both branches may carry statements if they are backed in time.
func (t *tally) carried(e *event) fate {
	switch {
	case !t.inTime(e.id):
		return notInTime
	case e.action == doesCast && !t.hasOpen(e.id):
		return beforeOpen
	}
	return undecided
}

// choose evaluates the choices of a cast.
func (t *tally) choose(h *candidateEvent) {
	if h.out != undecided || h.action != doesCast || t.def.Sealed != nil {
		return
	}
	if h.eval = t.evaluation(&t.ev.list[h.event]); t.evals[h.eval].bad {
		h.out = badChoice
	}
}

// deskEvents collects the events that a registration's desk recorded for it.
func (t *tally) deskEvents(r int32) {
	reg := &t.regs[r]
	take := func(i uint32, e *event) {
		if e.is(carrier) || e.action == doesChallenge || t.voteFate(e) != undecided {
			return
		}
		h := candidateEvent{n: t.g.Seq(e.id), action: e.action, event: i, statementID: e.hash, out: t.deskTime(e)}
		t.choose(&h)
		t.work = append(t.work, h)
	}
	for i, e := range t.votesOf(reg) {
		take(i, e)
	}
	for _, i := range t.free[reg.VoterID] {
		if e := &t.ev.list[i]; t.plain.Has(e.id) && t.registrationOf(e) == r {
			take(i, e)
		}
	}
}

// votesOf iterates over a registration's authorized events in the domain. It skips those that refer
// to a different ballot.
func (t *tally) votesOf(r *voterReg) iter.Seq2[uint32, *event] {
	return func(yield func(uint32, *event) bool) {
		t.ev.acting(r.number, func(i uint32, e *event) bool {
			return e.ballot != t.number || !t.plain.Has(e.id) || yield(i, e)
		})
	}
}

// deskTime judges the timing of a desk's event (rule V17).
func (t *tally) deskTime(e *event) fate {
	switch {
	case !t.inTime(e.id) || t.afterFork(e.id):
		return t.tooLate(e.id)
	case e.action == doesCast && !t.hasOpen(e.id):
		return beforeOpen
	case t.shuts.before(t.g, e.id):
		return afterShut
	}
	return undecided
}

func (t *tally) hasOpen(id count.ID) bool { return t.opened != nil && t.hasSeen(id, *t.opened) }

// evaluation returns the index in evals for a cast's choices.
func (t *tally) evaluation(e *event) uint32 {
	if e.is(original) && e.choices == 0 {
		return t.primEvaluation(e.more.labels.Prim)
	}
	for len(t.evalOf) <= int(e.choices) {
		t.evalOf = append(t.evalOf, 0)
	}
	if t.evalOf[e.choices] == 0 {
		t.evals = append(t.evals, t.def.evaluate(t.ev.chosen[e.choices]))
		t.evalOf[e.choices] = uint32(len(t.evals))
	}
	return t.evalOf[e.choices] - 1
}

func (t *tally) primEvaluation(prim string) uint32 {
	if n, ok := t.prims[prim]; ok {
		return n
	}
	option, blank, ok := t.def.originalChoice(prim)
	e := evaluation{bad: !ok}
	switch {
	case blank:
		e = t.def.evaluate(nil)
	case ok:
		e = t.def.evaluate(Choices{t.def.Questions[0].ID: {option}})
	}
	n := uint32(len(t.evals))
	t.evals, t.prims[prim] = append(t.evals, e), n
	return n
}
