package livetally

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/count/closings"
	"pyvnode/ledger/election"
	"pyvnode/ledger/store"
)

// dutyContext holds the inputs for deciding which entries this node must write.
type dutyContext struct {
	graph   *count.Graph
	counter *count.Counter
	held    *store.Held
	now     time.Time

	viewAfter, pace time.Duration
	shut, viewed    time.Time // times of this node's last shut, and of its last view or witness entry
	most            int       // maximum closings per record
}

// step is an entry that this node must write: a shut, a view or a witness entry. A witness entry
// cites partial decryptions, or logs that do not fit in the following view.
type step struct {
	action   election.Action // empty for a witness entry
	closings []ledger.Hash
	cite     map[ledger.Origin]uint64
}

// maxWitnessesBeforeView is the maximum number of witness entries before a view.
const maxWitnessesBeforeView = 64

// due returns the entries that this node should write now, in order, and when to check again. A
// zero time means only after a change. It depends only on o and the domain, so a node can stop
// after any step and resume later.
func (b *board) due(o *dutyContext) (steps []step, again time.Time) {
	later := func(t time.Time) {
		if again.IsZero() || t.Before(again) {
			again = t
		}
	}
	if len(b.unshut) > 0 {
		if next := o.shut.Add(o.pace); next.After(o.now) {
			later(next)
		} else if s, ok := b.shutting(o); ok {
			return []step{s}, again
		}
	}
	if cite := b.uncitedShares(o.graph, o.held); len(cite) > 0 {
		if next := o.viewed.Add(o.pace); next.After(o.now) {
			later(next)
		} else {
			return []step{{cite: cite}}, again
		}
	}
	if len(b.unviewed) == 0 {
		return nil, again
	}
	var ready []*closing
	pace := o.pace
	for _, c := range inOrder(b.unviewed) {
		if !b.citable(o, c) {
			continue
		}
		wait, waits := o.viewAfter, len(c.unshut(o.held)) > 0
		if c.ballot.InMeeting() {
			wait, waits = min(wait, ItemViewAfter), true
			pace = min(pace, wait)
		}
		if until := c.joined.Add(wait); until.After(o.now) && waits {
			later(until)
		} else if len(ready) < o.most {
			ready = append(ready, c)
		}
	}
	if len(ready) == 0 {
		return nil, again
	}
	if next := o.viewed.Add(pace); next.After(o.now) {
		later(next)
		return nil, again
	}
	return b.viewing(o, ready), again
}

// inOrder sorts closings by when this node first saw them.
func inOrder(set map[*closing]bool) []*closing {
	all := make([]*closing, 0, len(set))
	for c := range set {
		all = append(all, c)
	}
	slices.SortFunc(all, func(a, b *closing) int {
		return cmp.Or(a.joined.Compare(b.joined), bytes.Compare(a.at.Hash[:], b.at.Hash[:]))
	})
	return all
}

// citable reports whether this node's next entry can have a closing in its causal past, because it
// can cite the closing or already depends on it. A disputed closing gets a response if it is
// backed, since officers may state a result for it.
func (b *board) citable(o *dutyContext, c *closing) bool {
	ref := store.Ref{Origin: c.at.Origin, Seq: c.at.Seq}
	switch {
	case c.at.Origin == b.own:
		return true
	case !o.held.Disputed(ref):
		return o.held.Verified(ref.Origin) > ref.Seq
	}
	return o.counter.Standing(c.id).Backed && o.counter.Knows(c.id)
}

// unshut returns the desks still awaited: those that serve the ballot, are not frozen and have not
// shut for the closing.
func (c *closing) unshut(held *store.Held) (desks []ledger.Origin) {
	for desk := range c.ballot.serving {
		if !c.shuts[desk] && held.Evidence(desk) == nil {
			desks = append(desks, desk)
		}
	}
	slices.SortFunc(desks, ledger.Origin.Compare)
	return desks
}

// shutting returns the shut that is due, which cites the closings.
func (b *board) shutting(o *dutyContext) (step, bool) {
	s := step{action: election.ActionShut, cite: map[ledger.Origin]uint64{}}
	for _, c := range inOrder(b.unshut) {
		_, cited := s.cite[c.at.Origin]
		noRoomToCite := !cited && len(s.cite) == ledger.MaxSeen
		if len(s.closings) == o.most || !b.citable(o, c) || noRoomToCite {
			continue
		}
		s.closings = append(s.closings, c.at.Hash)
		if !o.counter.Knows(c.id) && c.at.Origin != b.own {
			s.cite[c.at.Origin] = max(s.cite[c.at.Origin], c.at.Seq)
		}
	}
	return s, len(s.closings) > 0
}

// viewing returns a view of the closings, preceded by witness entries for the citations that do not
// fit in it. Together they cite all verified, undisputed and uncited entries of named logs, of
// desks that serve these ballots, and of logs that carry card statements for them. Entries that
// arrive later do not extend the plan.
func (b *board) viewing(o *dutyContext, closings []*closing) (steps []step) {
	view := step{action: election.ActionView}
	var logs []ledger.Origin
	taken := map[ledger.Origin]bool{b.own: true}
	add := func(some ...ledger.Origin) {
		for _, origin := range some {
			if !taken[origin] && o.held.Verified(origin) > o.counter.Cited(origin) {
				taken[origin], logs = true, append(logs, origin)
			}
		}
	}
	for _, c := range closings {
		view.closings = append(view.closings, c.at.Hash)
		add(c.at.Origin)
	}
	add(slices.SortedFunc(slices.Values(b.rules.Named()), ledger.Origin.Compare)...)
	for _, c := range closings {
		add(slices.SortedFunc(maps.Keys(c.ballot.serving), ledger.Origin.Compare)...)
	}
	for _, c := range closings { // oldest first, so that a flood of new logs displaces none
		carriers := b.carriers[c.ballot.ID]
		add(slices.SortedFunc(maps.Keys(carriers), func(x, y ledger.Origin) int { return cmp.Compare(carriers[x], carriers[y]) })...)
	}
	logs = logs[:min(len(logs), (maxWitnessesBeforeView+1)*ledger.MaxSeen)]
	for len(logs) > ledger.MaxSeen {
		steps = append(steps, step{cite: newest(o.held, logs[:ledger.MaxSeen])})
		logs = logs[ledger.MaxSeen:]
	}
	view.cite = newest(o.held, logs)
	return append(steps, view)
}

// newest returns the sequence number to cite for each log.
func newest(held *store.Held, logs []ledger.Origin) map[ledger.Origin]uint64 {
	cite := map[ledger.Origin]uint64{}
	for _, o := range logs {
		cite[o] = held.Verified(o) - 1
	}
	return cite
}

// Awaited describes a ballot whose end was announced, and the parties it is still waiting for.
type Awaited = closings.Awaited

// maxAwaited is the maximum number of waiting ballots that are listed.
const maxAwaited = 64

// awaited lists the ballots that have a closing but no close, longest wait first.
func (b *board) awaited(g *count.Graph, held *store.Held) (list []Awaited) {
	all := map[*closing]bool{}
	for _, of := range b.ballots {
		if c := b.closingOf(of); c != nil {
			all[c] = true
		}
	}
	for _, c := range inOrder(all) {
		if len(list) == maxAwaited {
			break
		}
		if c.closed(g, b.rules.Quorum) {
			continue
		}
		a := Awaited{Ballot: c.ballot.ID, Title: c.ballot.Title, Closing: c.at.Hash, Since: c.joined.UTC(), Shuts: c.unshut(held),
			Viewed: len(c.views), Quorum: b.rules.Quorum, Close: c.ballot.Registrar}
		for _, o := range b.rules.Cosigners {
			if _, viewed := c.views[o]; !viewed {
				a.Views = append(a.Views, o)
			}
		}
		list = append(list, a)
	}
	return list
}
