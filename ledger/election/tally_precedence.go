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
//
// The casts and uncasts with one number are judged together. The first case that applies decides:
//
//   - Their number is above that of the first withdrawal: they are refused.
//   - A single uncast has no vote to take back: it changes nothing.
//   - The limit is used up: they are refused.
//   - A single cast has a bad proof: it is refused, but counts towards the limit.
//   - There are several: the voter equivocated, and has no vote until they cast another.
//   - Otherwise the cast or uncast supersedes the previous one.
//
// A withdrawal supersedes whichever remains. For example, with a limit of 1, three casts with the
// numbers 1, 2 and 3 are superseded, counted and refused.
func resolveEvents(events []candidateEvent, limit int, holds func(*candidateEvent) bool) resolution {
	h := resolution{last: -1}
	withdrawal := resolveWithdrawals(events)

	for from, to := 0, 0; from < len(events); from = to {
		to = endOfGroup(events, from)
		group := events[from:to]
		votes, last := votesIn(group)
		if votes == 0 {
			continue
		}
		vote := &group[last]
		isSingleCast := votes == 1 && vote.action == doesCast
		isSingleUncast := votes == 1 && vote.action == doesUncast

		switch {
		case withdrawal >= 0 && vote.n > events[withdrawal].n:
			setVerdicts(group, refusedWithdrawn)
		case isSingleUncast && !h.hasVote(events):
			vote.out = unchanged
		case limit >= 0 && h.used > limit:
			setVerdicts(group, overwriteLimit)
		case isSingleCast && holds != nil && !holds(vote):
			h.used++
			vote.out = badProof
		case votes > 1:
			h.used++
			h.supersede(events, -1)
			h.annulled = true
			setVerdicts(group, equivocation)
		default:
			h.used++
			h.supersede(events, from+last)
		}
	}

	switch {
	case withdrawal >= 0:
		h.supersede(events, withdrawal)
		h.withdrawn = true
	case h.hasVote(events):
		events[h.last].out = counted
	case h.last >= 0:
		events[h.last].out = isUncast
	}
	return h
}

// hasVote reports whether there is a winner so far that is not an uncast.
func (h *resolution) hasVote(events []candidateEvent) bool {
	return h.last >= 0 && events[h.last].action != doesUncast
}

// supersede replaces the winner so far by the event with the given index, or by none if that is -1.
// It lifts an annulment.
func (h *resolution) supersede(events []candidateEvent, winner int) {
	if h.last >= 0 {
		events[h.last].out = superseded
	}
	h.last = winner
	h.annulled = false
}

// resolveWithdrawals assigns verdicts to the withdrawals among events. Only the first has an effect.
// It returns the index of that one, or -1.
func resolveWithdrawals(events []candidateEvent) (first int) {
	first = -1
	for i := range events {
		if events[i].action != doesWithdraw {
			continue
		}
		if first < 0 {
			first = i
			events[i].out = withdrawn
		} else {
			events[i].out = unchanged
		}
	}
	return first
}

// endOfGroup returns the index after the last event that has the same number as events[from].
func endOfGroup(events []candidateEvent, from int) int {
	to := from + 1
	for to < len(events) && events[to].n == events[from].n {
		to++
	}
	return to
}

// votesIn returns how many events in a group are not withdrawals, and the index of the last of them.
func votesIn(group []candidateEvent) (votes, last int) {
	for i := range group {
		if group[i].action != doesWithdraw {
			votes++
			last = i
		}
	}
	return votes, last
}

// setVerdicts assigns one verdict to every event in a group except withdrawals.
func setVerdicts(group []candidateEvent, out fate) {
	for i := range group {
		if group[i].action != doesWithdraw {
			group[i].out = out
		}
	}
}
