package livetally

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// outlook is what is known at the moment at which a node asks what it owes.
type outlook struct {
	counter *count.Counter
	held    *store.Held
	now     time.Time

	viewAfter, pace time.Duration
	shut, viewed    time.Time // when this node last wrote one
	most            int       // closings in one record
}

// step is an entry that a node owes: a shut, a view, or a witness entry that cites for the view
// after it what that cannot cite too.
type step struct {
	action   election.Action // empty of a witness entry
	closings []ledger.Hash
	cite     map[ledger.Origin]uint64
}

// mostBefore is how many witness entries come before a view at most.
const mostBefore = 64

// due returns what this node is to write now, in order, and when to ask again; zero if only a
// change can make something due. It depends on nothing but what it is given and what the domain
// shows, so it does not matter after which step a node stopped: what it has written is done.
func (b *board) due(o *outlook) (steps []step, again time.Time) {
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
	if len(b.unviewed) == 0 {
		return nil, again
	}
	var ready []*closing
	for _, c := range inOrder(b.unviewed) {
		if !b.citable(o, c) {
			continue
		}
		if until := c.joined.Add(o.viewAfter); until.After(o.now) && len(c.unshut(o.held)) > 0 {
			later(until)
		} else if len(ready) < o.most {
			ready = append(ready, c)
		}
	}
	if len(ready) == 0 {
		return nil, again
	}
	if next := o.viewed.Add(o.pace); next.After(o.now) {
		later(next)
		return nil, again
	}
	return b.viewing(o, ready), again
}

// inOrder returns closings by when this node noticed them.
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

// citable reports whether an entry of this node can have a closing in its past: it can cite it, or
// it has it there already. One that is disputed is answered if it is backed: it may be the one that
// officers state a result for.
func (b *board) citable(o *outlook, c *closing) bool {
	ref := store.Ref{Origin: c.at.Origin, Seq: c.at.Seq}
	switch {
	case c.at.Origin == b.own:
		return true
	case !o.held.Disputed(ref):
		return o.held.Verified(ref.Origin) > ref.Seq
	}
	return o.counter.Standing(c.id).Backed && o.counter.Knows(c.id)
}

// unshut returns the desks that are waited for: they serve the ballot, their logs are not frozen,
// and they have not said that they shut for the closing.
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
func (b *board) shutting(o *outlook) (step, bool) {
	s := step{action: election.ActionShut, cite: map[ledger.Origin]uint64{}}
	for _, c := range inOrder(b.unshut) {
		_, cited := s.cite[c.at.Origin]
		if len(s.closings) == o.most || !b.citable(o, c) || !cited && len(s.cite) == ledger.MaxSeen {
			continue
		}
		s.closings = append(s.closings, c.at.Hash)
		if !o.counter.Knows(c.id) && c.at.Origin != b.own {
			s.cite[c.at.Origin] = max(s.cite[c.at.Origin], c.at.Seq)
		}
	}
	return s, len(s.closings) > 0
}

// viewing returns the view of some closings, and before it the witness entries that cite what it
// cannot: together whatever is verified, undisputed and uncited of named logs, of desks that serve
// these ballots, and of logs with statements of cards for them. What comes in meanwhile does not
// make it more.
func (b *board) viewing(o *outlook, closings []*closing) (steps []step) {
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
	for _, c := range closings { // the first come first: a flood of later ones displaces none
		carriers := b.carriers[c.ballot.ID]
		add(slices.SortedFunc(maps.Keys(carriers), func(x, y ledger.Origin) int { return cmp.Compare(carriers[x], carriers[y]) })...)
	}
	logs = logs[:min(len(logs), (mostBefore+1)*ledger.MaxSeen)]
	for len(logs) > ledger.MaxSeen {
		steps = append(steps, step{cite: newest(o.held, logs[:ledger.MaxSeen])})
		logs = logs[ledger.MaxSeen:]
	}
	view.cite = newest(o.held, logs)
	return append(steps, view)
}

// newest returns where some logs are to be cited.
func newest(held *store.Held, logs []ledger.Origin) map[ledger.Origin]uint64 {
	cite := map[ledger.Origin]uint64{}
	for _, o := range logs {
		cite[o] = held.Verified(o) - 1
	}
	return cite
}

// Awaited is a ballot whose end was announced, and from whom something is awaited since then.
type Awaited struct {
	Ballot  record.ContentID `json:"ballot"`
	Title   string           `json:"title"`
	Closing ledger.Hash      `json:"closing"` // of the entry
	Since   time.Time        `json:"since"`   // when this node noticed; it knows nothing of the time before it was started
	Shuts   []ledger.Origin  `json:"shuts"`   // desks that serve it and are not frozen
	Views   []ledger.Origin  `json:"views"`   // cosigners
	Viewed  int              `json:"viewed"`
	Quorum  int              `json:"quorum"` // how many views the close needs
	// Close is the registrar, which has not closed the ballot yet.
	Close ledger.Origin `json:"close"`
}

// mostAwaited is how many ballots are listed as awaiting something.
const mostAwaited = 64

// awaited returns what is awaited of the ballots whose end is announced and that are not closed,
// the longest first.
func (b *board) awaited(g *count.Graph, held *store.Held) (list []Awaited) {
	all := map[*closing]bool{}
	for _, c := range b.closings {
		all[c] = true
	}
	for _, c := range inOrder(all) {
		if len(list) == mostAwaited {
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
