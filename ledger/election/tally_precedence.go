package election

import (
	"pyvnode/ledger"
)

// candidateEvent is an eligible event of one registration: a valid statement by its card or an event by its
// desk that is in time and has valid choices.
type candidateEvent struct {
	n           uint64 // statement number, or the position of a desk's event
	action      actionNumber
	eval        uint32 // for a cast: index of the evaluated choices
	event       uint32 // the event, or a carrier of the statement
	statementID ledger.Hash
	out         fate
}

// resolution is the result of resolving a registration's events.
type resolution struct {
	last      int // index of the winning cast, uncast or withdrawal; -1 if none
	annulled  bool
	withdrawn bool
	used      int // statement numbers consumed by casts and uncasts
}

// resolveEvents picks the winner among a registration's events, which must be sorted by n, and
// assigns verdicts to all of them (rule V19). limit is how often a vote may be replaced, or -1 for
// no limit. For a sealed ballot, holds verifies the proofs of a cast. It is called last, and only
// for votes within the limit, to prevent denial of service.
func resolveEvents(events []candidateEvent, limit int, holds func(*candidateEvent) bool) resolution {
	h := resolution{last: -1}
	end := -1 // the effective withdrawal, which has the lowest n
	for i := range events {
		if events[i].action != doesWithdraw {
			continue
		}
		if end < 0 {
			end, events[i].out = i, withdrawn
		} else {
			events[i].out = unchanged
		}
	}
	for from := 0; from < len(events); {
		to := from
		votes := 0
		for ; to < len(events) && events[to].n == events[from].n; to++ {
			if events[to].action != doesWithdraw {
				votes++
			}
		}
		group := events[from:to]
		switch {
		case votes == 0:
		case end >= 0 && events[from].n > events[end].n:
			setVerdicts(group, refusedWithdrawn)
		case votes == 1 && singleVote(group).action == doesUncast && (h.last < 0 || events[h.last].action == doesUncast):
			setVerdicts(group, unchanged)
		case limit >= 0 && h.used > limit:
			setVerdicts(group, overwriteLimit)
		case votes == 1 && holds != nil && singleVote(group).action == doesCast && !holds(singleVote(group)):
			h.used++
			singleVote(group).out = badProof
		default:
			h.used++
			if h.last >= 0 {
				events[h.last].out = superseded
			}
			h.last, h.annulled = -1, votes > 1
			if h.annulled {
				setVerdicts(group, equivocation)
				break
			}
			for i := from; i < to; i++ {
				if events[i].action != doesWithdraw {
					h.last = i
				}
			}
		}
		from = to
	}
	if end >= 0 {
		if h.last >= 0 {
			events[h.last].out = superseded
		}
		return resolution{last: end, withdrawn: true, used: h.used}
	}
	if h.last >= 0 {
		if events[h.last].out = counted; events[h.last].action == doesUncast {
			events[h.last].out = isUncast
		}
	}
	return h
}

// setVerdicts assigns one verdict to every event in a group except withdrawals.
func setVerdicts(group []candidateEvent, out fate) {
	for i := range group {
		if group[i].action != doesWithdraw {
			group[i].out = out
		}
	}
}

// singleVote returns the single event in a group that is not a withdrawal.
func singleVote(group []candidateEvent) *candidateEvent {
	for i := range group {
		if group[i].action != doesWithdraw {
			return &group[i]
		}
	}
	return nil
}
