package election

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
)

// tally counts one ballot over a domain. Its state is built in layers, each derived from the
// previous ones:
//
//   - the backed entries of the domain, which determine the accepted branch of the registrar's log
//   - how much of that branch is in each entry's causal past
//   - the walk along that branch, which yields the registrations, the opening and the closing
//   - after a closing, the entries backed by citations in time
//   - the state of each registration and voter
//
// The lower layers rarely change. When one does, all layers above it are recomputed.
type tally struct {
	g      *count.Graph
	rules  *ledger.Rules
	ev     *Events
	number uint32 // ballot number in ev
	ballot *ballotIndex
	def    *Definition
	k      int

	plain *count.Backing // backing by all citations; contains the domain
	grown func(uint32)   // called when a chain's backed prefix grows; may be nil
	timed *count.Backing // backing by citations in time; same as plain until there is a closing
	tip   *count.ID      // the close that selects the branch; nil if backing selects it

	log uint32 // the registrar's log
	// branch is the registrar's branch. It holds, for each chain, the sequence number after the
	// last entry that is on the branch.
	branch map[uint32]uint64
	// sees holds, for each entry, the number of entries of the branch that are in its causal past.
	sees []uint32

	walk
	closed *count.ID       // the tip, if it is a valid close
	views  marks           // cosigners' views of the closing
	viewed map[uint32]bool // cosigner logs with a view in the domain
	shuts  marks           // desks' shuts for the closing
	served map[uint32][]serveRecord
	forks  map[uint32]fork
	chains map[uint32]*chainVotes // only in a live count

	following *descendantCache
	steps     *progressReporter

	voterTotals
}

// newTally returns a tally over an empty domain (rule V1). It fails unless the ballot is official.
func newTally(g *count.Graph, rules *ledger.Rules, ev *Events, ballot record.ContentID) (*tally, error) {
	number := ev.ballotNumbers[ballot]
	if number == 0 || ev.ballots[number].definition == nil {
		return nil, &UnknownBallotError{Ballot: ballot}
	}
	t := &tally{g: g, rules: rules, ev: ev, number: number, ballot: ev.ballots[number], k: rules.Quorum, following: newDescendantCache()}
	t.def = t.ballot.definition
	if !rules.Names(t.def.Registrar) || len(t.ballot.official) == 0 {
		return nil, &UnknownBallotError{Ballot: ballot, Defined: true}
	}
	t.log = g.Log(t.ballot.official[0])
	return t, nil
}

// defined reports whether a domain contains an official definition.
func (t *tally) defined(domain *count.Backing) bool {
	return slices.ContainsFunc(t.ballot.official, domain.Has)
}

// recount recomputes all layers.
func (t *tally) recount() {
	t.timed, t.forks = t.plain, map[uint32]fork{}
	t.chooseBranch()
	t.sees = t.sees[:0]
	t.see()
	t.checkCards()
	registrations := t.registrations()
	t.walk = newWalk(t.ev, registrations)
	t.views, t.shuts, t.viewed = marks{}, marks{}, map[uint32]bool{}
	t.served = map[uint32][]serveRecord{}
	t.voterTotals = newVoterTotals(t.def, registrations)
	t.collect()
	t.advanceWalk()
	if t.closing != nil {
		t.findViews()
		t.timed, t.forks = count.NewBacking(t.g, t.rules, func(id count.ID) bool { return !t.views.before(t.g, id) }, t.grown), map[uint32]fork{}
		for id := range t.plain.Domain().All() {
			if !t.steps.next() {
				return
			}
			t.timed.Add(id)
		}
		t.advanceWalk()
	}
}

// registrations returns the number of register events, valid or not.
func (t *tally) registrations() (n int) {
	for _, i := range t.ballot.events {
		if t.ev.list[i].action == doesRegister {
			n++
		}
	}
	return n
}

// chooseBranch selects the part of the registrar's log that counts (rule V4). That is the branch of
// the close if there is one, and otherwise the backed part up to any fork with two backed branches.
func (t *tally) chooseBranch() {
	var chain uint32
	end := ^uint64(0)
	switch tips := t.plain.Tips(t.log); {
	case t.tip != nil:
		chain, end = t.g.Chain(*t.tip), t.g.Seq(*t.tip)+1
	case len(tips) == 0: // No part of the log is backed, so nothing will count.
		chain = t.g.Chains(t.log)[0]
	case len(tips) == 1:
		chain = t.g.Chain(tips[0])
	default:
		chain = t.g.Chain(tips[0])
		end = 0
		if last, all, _ := t.plain.Fork(t.log); !all {
			chain, end = t.g.Chain(last), t.g.Seq(last)+1
		}
	}
	t.branch = map[uint32]uint64{chain: end}
	for {
		parent, ok := t.g.Parent(chain)
		if !ok {
			return
		}
		chain = t.g.Chain(parent)
		t.branch[chain] = min(end, t.g.Seq(parent)+1)
	}
}

// onBranch reports whether an entry is on the selected branch of the registrar's log.
func (t *tally) onBranch(id count.ID) bool {
	end, ok := t.branch[t.g.Chain(id)]
	return ok && t.g.Seq(id) < end
}

// see computes, for each new entry in the graph, how much of the branch is in its causal past.
func (t *tally) see() {
	if n := t.g.Len(); cap(t.sees) < n {
		t.sees = slices.Grow(t.sees, n-len(t.sees))
	}
	for id := count.ID(len(t.sees)); int(id) < t.g.Len(); id++ {
		most := uint32(0)
		if prev, ok := t.g.Prev(id); ok {
			most = t.sees[prev]
		}
		for _, cited := range t.g.Seen(id) {
			most = max(most, t.sees[cited])
		}
		if t.g.Log(id) == t.log && t.onBranch(id) {
			most = uint32(t.g.Seq(id)) + 1
		}
		t.sees = append(t.sees, most)
	}
}

// hasSeen reports whether the branch entry of is id itself or in its causal past.
func (t *tally) hasSeen(id count.ID, of count.ID) bool { return uint64(t.sees[id]) > t.g.Seq(of) }

// inTime reports whether an entry is early enough to count (rule V13). Entries on the registrar's
// branch up to the closing always are. Others must be backed by citations in time.
func (t *tally) inTime(id count.ID) bool {
	if !t.g.Sound(id) {
		return false
	}
	if t.g.Log(id) == t.log && t.onBranch(id) && t.g.Seq(id) < t.fixed() {
		return true
	}
	return t.timed.Backed(id) && (t.k > 0 || !t.afterFork(id))
}

// fixed returns the number of branch entries that are in time without being backed.
func (t *tally) fixed() uint64 {
	switch {
	case t.closing != nil:
		return t.g.Seq(*t.closing) + 1
	case t.tip != nil:
		return t.g.Seq(*t.tip) + 1
	}
	return 0 // only backed entries are in time
}

// fork describes where the backed branches of a log diverge.
type fork struct {
	last        count.ID
	all, forked bool
}

// afterFork reports whether an entry follows a fork in its log whose branches are both backed in
// time.
func (t *tally) afterFork(id count.ID) bool {
	log := t.g.Log(id)
	if len(t.g.Chains(log)) == 1 {
		return false
	}
	f := t.forkOf(log)
	switch {
	case !f.forked:
		return false
	case f.all: // The branches share no entry.
		return true
	}
	return f.last != id && t.g.Precedes(f.last, id)
}

func (t *tally) forkOf(log uint32) fork {
	f, ok := t.forks[log]
	if !ok {
		f.last, f.all, f.forked = t.timed.Fork(log)
		t.forks[log] = f
	}
	return f
}

// tooLate returns the verdict for an entry that is not in time, or is in time but on a branch that
// does not count (rule V13).
func (t *tally) tooLate(id count.ID) fate {
	if t.k > 0 && t.timed.Backed(id) {
		return forked
	}
	return notInTime
}

// marks is a set of log positions, of which only the first on each branch matters.
type marks map[uint32]uint64 // lowest sequence number by chain

func (m marks) add(g *count.Graph, id count.ID) {
	chain, seq := g.Chain(id), g.Seq(id)
	if first, ok := m[chain]; !ok || seq < first {
		m[chain] = seq
	}
}

// before reports whether a marked position precedes an entry in its log.
func (m marks) before(g *count.Graph, id count.ID) bool {
	if len(m) == 0 {
		return false
	}
	chain, seq := g.Chain(id), g.Seq(id)
	for {
		if first, ok := m[chain]; ok && first < seq {
			return true
		}
		parent, ok := g.Parent(chain)
		if !ok {
			return false
		}
		chain, seq = g.Chain(parent), g.Seq(parent)+1
	}
}

// findViews finds the views and shuts that respond to the closing (rule V12).
func (t *tally) findViews() {
	for _, i := range t.ev.closing(t.ev.event(*t.closing).hash).named {
		t.noteView(i)
	}
}

// noteView records an event that refers to the closing. Whether it is a valid view or shut does not
// depend on the domain.
func (t *tally) noteView(i uint32) {
	e := &t.ev.list[i]
	if !t.g.Sound(e.id) || e.is(malformed) || !t.hasSeen(e.id, *t.closing) {
		return
	}
	switch {
	case e.action == doesView && slices.Contains(t.rules.Cosigners, t.g.Origin(e.id)):
		t.views.add(t.g, e.id)
		if t.plain.Has(e.id) {
			t.viewed[t.g.Log(e.id)] = true
		}
	case e.action == doesShut && t.serves(e.id) && t.sawClosings(e):
		t.shuts.add(t.g, e.id)
	}
}

// serveRecord is a valid serve event for some ballot.
type serveRecord struct {
	at     count.ID
	ballot uint32
	uuid   string
}

// serves reports whether an entry's author was already serving the ballot as a desk when it wrote
// the entry.
func (t *tally) serves(id count.ID) bool {
	for _, s := range t.servedIn(t.g.Log(id)) {
		if s.ballot == t.number && s.at != id && t.g.Precedes(s.at, id) {
			return true
		}
	}
	return false
}

// servedIn returns the valid serve events of a log (rule V5). The validity of each depends only on
// earlier entries.
func (t *tally) servedIn(log uint32) []serveRecord {
	list, ok := t.served[log]
	if ok {
		return list
	}
	for _, i := range t.ev.serves[log] {
		e := &t.ev.list[i]
		d := t.servable(e)
		if d == nil || !t.ev.uuidFits(e, d) {
			continue
		}
		taken := slices.ContainsFunc(list, func(s serveRecord) bool { return s.uuid == d.UUID && t.g.Precedes(s.at, e.id) })
		if !taken {
			list = append(list, serveRecord{e.id, e.ballot, d.UUID})
		}
	}
	t.served[log] = list
	return list
}

// servable returns the definition of the ballot that a serve refers to, if its author is one of
// that ballot's desks and an official definition is in its causal past. Otherwise it returns nil.
func (t *tally) servable(e *event) *Definition {
	d := t.ev.ballots[e.ballot].definition
	if d == nil || e.is(malformed) || !t.g.Sound(e.id) || !t.rules.Names(d.Registrar) || !slices.Contains(d.Desks, t.g.Origin(e.id)) ||
		!t.sawDefinition(e.id, e.ballot) {
		return nil
	}
	// Some release cannot see d, so serving d must not use up a uuid that this ballot may need.
	if d.hiddenFrom(t.def) {
		return nil
	}
	return d
}
