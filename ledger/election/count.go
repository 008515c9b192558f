package election

import (
	"fmt"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
)

// UnknownBallotError reports that a ballot does not exist or is not official.
type UnknownBallotError struct {
	Ballot  record.ContentID
	Defined bool // defined, but not in its registrar's log, or the registrar is not named in the genesis document
}

func (e *UnknownBallotError) Error() string {
	if e.Defined {
		return fmt.Sprintf("ballot %s is not official: it is not defined in its registrar's log, or the registrar is not a party to the network", e.Ballot)
	}
	return fmt.Sprintf("no ballot %s is defined", e.Ballot)
}

// CountAt counts a ballot over the causal past of an entry (rule V22). If that contains a valid
// close of the ballot, it counts the causal past of the close instead. If the entry is not an event,
// the result's domain hash is zero and the caller must set it, because the graph does not store
// hashes. The error is an [*UnknownBallotError] or comes from tell.
func CountAt(g *count.Graph, rules *ledger.Rules, ev *Events, ballot record.ContentID, at count.ID, tell Tell) (*Result, error) {
	t, err := newTally(g, rules, ev, ballot)
	if err != nil {
		return nil, err
	}
	past := g.Past(at)
	t.steps = newProgressReporter(tell, past)
	if ev.known(at) && ev.event(at).action == doesClose && ev.event(at).ballot == t.number && g.Log(at) == t.log {
		closed := t.closedAt(at)
		if closed != nil {
			return closed.resultAt(at)
		}
	}
	if err := t.countIn(past); err != nil {
		return nil, err
	}
	if r, err := t.resultOf(t.findClose(), past); r != nil || err != nil {
		return r, err
	}
	return t.resultAt(at)
}

// Count counts a ballot over a domain (rule V22). If the domain contains a valid close, the result
// is that of [CountAt] for the close; otherwise it is provisional. It fails like [CountAt].
func Count(g *count.Graph, rules *ledger.Rules, ev *Events, ballot record.ContentID, domain *count.Set, tell Tell) (*Result, error) {
	t, err := newTally(g, rules, ev, ballot)
	if err != nil {
		return nil, err
	}
	t.steps = newProgressReporter(tell, domain)
	if err := t.countIn(domain); err != nil {
		return nil, err
	}
	if r, err := t.resultOf(t.findClose(), domain); r != nil || err != nil {
		return r, err
	}
	return t.report()
}

// Tell is a callback that periodically receives the approximate progress of a count. Returning an
// error aborts the count.
type Tell func(done, total uint64) error

// progressReporter reports the progress of a count. A nil value reports nothing.
type progressReporter struct {
	tell        Tell
	done, total uint64
	err         error
}

// tellEvery is the number of steps between progress reports.
const tellEvery = 4096

// newProgressReporter returns a progress reporter for a count, which makes several passes over the domain.
func newProgressReporter(tell Tell, domain *count.Set) *progressReporter {
	const times = 6
	if tell == nil {
		return nil
	}
	return &progressReporter{tell: tell, total: times * uint64(domain.Len())}
}

// next counts one step and reports whether to continue.
func (s *progressReporter) next() bool {
	if s == nil {
		return true
	}
	if s.done++; s.done%tellEvery == 0 && s.err == nil {
		s.err = s.tell(min(s.done, s.total), s.total)
	}
	return s.err == nil
}

// tellNow reports progress immediately, and returns whether to continue.
func (s *progressReporter) tellNow() bool {
	if s != nil && s.err == nil {
		s.err = s.tell(min(s.done, s.total), s.total)
	}
	return s.ended() == nil
}

func (s *progressReporter) ended() error {
	if s == nil {
		return nil
	}
	return s.err
}

// countIn counts the ballot over a domain.
func (t *tally) countIn(domain *count.Set) error {
	t.plain = t.backing(domain)
	if !t.defined(t.plain) {
		return &UnknownBallotError{Ballot: t.def.ID}
	}
	t.recount()
	return t.steps.ended()
}

// backing computes which entries of a domain are backed.
func (t *tally) backing(domain *count.Set) *count.Backing {
	b := count.NewBacking(t.g, t.rules, nil, nil)
	for id := range domain.All() {
		if !t.steps.next() {
			break
		}
		b.Add(id)
	}
	return b
}

// closedAt returns the tally of a close's causal past if the close is the first valid one on its
// branch (rule V21), and nil otherwise. The answer depends only on that past.
func (t *tally) closedAt(id count.ID) *tally {
	sub := t.validClose(id)
	if sub == nil {
		return nil
	}
	for _, i := range t.ballot.closes {
		e := &t.ev.list[i]
		if e.id != id && sub.isClose(e) && sub.validClose(e.id) != nil {
			return nil
		}
	}
	return sub
}

// isClose reports whether an event is a candidate close: it is in the registrar's log, after the
// closing.
func (t *tally) isClose(e *event) bool {
	return t.closing != nil && t.g.Log(e.id) == t.log && t.inLog(e.id) && t.g.Seq(e.id) > t.g.Seq(*t.closing) && t.checkStateless(e) == undecided
}

// validClose returns the tally of a close's causal past, or nil if the close is invalid (rule V21).
func (t *tally) validClose(id count.ID) *tally {
	sub := &tally{g: t.g, rules: t.rules, ev: t.ev, number: t.number, ballot: t.ballot, def: t.def, k: t.k, log: t.log, tip: &id,
		following: t.following, steps: t.steps}
	if !t.g.Sound(id) || t.ev.event(id).is(malformed) {
		return nil
	}
	sub.plain = t.backing(t.g.Past(id))
	sub.recount()
	valid := sub.closing != nil && sub.isClose(t.ev.event(id)) && len(sub.viewed) >= sub.k && sub.timed.Backed(*sub.closing)
	if valid && sub.k == 0 {
		valid = !sub.afterFork(id)
	}
	if !valid {
		return nil
	}
	sub.closed = &id
	return sub
}

// findClose returns the tally for the first valid close on the accepted part of the registrar's
// branch, or nil if there is none.
func (t *tally) findClose() *tally {
	if t.closing == nil || len(t.viewed) < t.k {
		return nil
	}
	for _, i := range t.ballot.closes {
		if e := &t.ev.list[i]; t.isClose(e) {
			if sub := t.validClose(e.id); sub != nil {
				return sub
			}
		}
	}
	return nil
}

// resultAt returns the result for the causal past of an entry.
func (t *tally) resultAt(at count.ID) (*Result, error) {
	r, err := t.report()
	if err != nil {
		return nil, fmt.Errorf("counting ballot %s: %w", t.def.ID, err)
	}
	r.Domain = Place{Origin: t.g.Origin(at), Seq: t.g.Seq(at)}
	if t.ev.known(at) {
		r.Domain.Hash = t.ev.event(at).hash
	}
	return r, nil
}
