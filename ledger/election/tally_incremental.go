package election

import (
	"slices"

	"pyvnode/ledger/count"
)

// Incremental updates: how a new entry changes an up-to-date count.

// chainVotes lists the votes of a chain in order, and how many of them are known to be in time.
type chainVotes struct {
	votes  []uint32
	inTime int
}

// followChains starts tracking which votes become backed.
func (t *tally) followChains() {
	t.chains = map[uint32]*chainVotes{}
	for _, i := range t.ballot.events {
		t.follow(i)
	}
	if t.def.Original {
		for _, i := range t.ev.byUUID[t.def.UUID] {
			t.follow(i)
		}
	}
	for _, c := range t.chains {
		slices.Sort(c.votes) // event indexes ascend along a chain
		t.advance(c, false)
	}
}

// follow records a vote in the domain under its chain.
func (t *tally) follow(i uint32) {
	e := &t.ev.list[i]
	if !e.is(vote) || e.action == doesRegister || e.action == doesChallenge || !t.plain.Has(e.id) {
		return
	}
	chain := t.g.Chain(e.id)
	c := t.chains[chain]
	if c == nil {
		c = new(chainVotes)
		t.chains[chain] = c
	}
	c.votes = append(c.votes, i)
}

// advance moves past the votes of a chain that are now in time. If changes is set, it marks their
// registrations for recounting.
func (t *tally) advance(c *chainVotes, changes bool) {
	for ; c.inTime < len(c.votes); c.inTime++ {
		e := &t.ev.list[c.votes[c.inTime]]
		if t.g.Sound(e.id) && !t.inTime(e.id) {
			return
		}
		if changes {
			t.touch(e)
		}
	}
}

// touch marks the registration that an event refers to for recounting.
func (t *tally) touch(e *event) {
	if n := t.registrationOf(e); n >= 0 {
		t.dirty(n)
	}
}

// add processes an entry that was already added to the domain. grown lists the chains whose backed
// prefix it extended. It reports false if a full recount is needed.
func (t *tally) add(id count.ID, grown *[]uint32) bool {
	t.see()
	opened, closing := t.opened, t.closing
	if t.ev.known(id) && !t.arrive(t.ev.at[id]-1) {
		return false
	}
	if t.timed != t.plain {
		t.timed.Add(id)
	}
	for _, chain := range *grown {
		if !t.grew(chain) {
			return false
		}
	}
	return t.opened == opened && t.closing == closing
}

// arrive processes a new event. It reports false if a full recount is needed.
func (t *tally) arrive(i uint32) bool {
	e := &t.ev.list[i]
	switch e.action {
	case doesDefine:
		return e.ballot != t.number // a second definition of this ballot
	case doesServe:
		delete(t.served, t.g.Log(e.id))
	case doesShut, doesView:
		if t.closing != nil && t.names(e) {
			t.noteView(i)
		}
	case doesCast, doesUncast, doesWithdraw:
		free := e.ballot == 0 && e.is(original) && e.more.buuid == t.def.UUID
		if e.ballot != t.number && !free {
			break
		}
		t.collectOne(i)
		t.follow(i)
	}
	return true
}

// names reports whether a shut or view refers to the closing.
func (t *tally) names(e *event) bool {
	return e.more != nil && slices.Contains(e.more.closings, t.ev.event(*t.closing).hash)
}

// grew handles the growth of a chain's backed prefix. It reports false if the chain belongs to the
// registrar's log and that log has forked, because a different branch may count now.
func (t *tally) grew(chain uint32) bool {
	log := t.g.Log(t.g.Tail(chain))
	chains := t.g.Chains(log)
	if log == t.log {
		if len(chains) > 1 {
			return false
		}
		t.advanceWalk()
	}
	if len(chains) > 1 {
		t.refork(log, chains)
	}
	if c := t.chains[chain]; c != nil {
		t.advance(c, true)
	}
	return true
}

// refork recomputes where a log forks into backed branches. If that changed, it marks all votes in
// the log for recounting.
func (t *tally) refork(log uint32, chains []uint32) {
	before := t.forks[log]
	delete(t.forks, log)
	if t.forkOf(log) == before {
		return
	}
	for _, chain := range chains {
		if c := t.chains[chain]; c != nil {
			for _, i := range c.votes {
				t.touch(&t.ev.list[i])
			}
		}
	}
}
