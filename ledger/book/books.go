package book

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
)

// Books evaluates all books in a graph. Each event gets its verdict when it is added. The verdict
// is final, because it depends only on the entry's causal past. Books is not safe for concurrent
// use.
type Books struct {
	g     *count.Graph
	rules *ledger.Rules

	events []event
	// at maps a count.ID to its index in events plus one, or to 0 if the entry is not an event.
	at       []uint32
	books    map[record.ContentID]*book
	agreed   map[record.ContentID][]uint32 // accepted proposals and approvals, by content ID
	approved map[record.ContentID][]uint32 // accepted approvals, by proposal
	rejected map[record.ContentID][]uint32 // rejections, by proposal
	notes    map[record.ContentID][]uint32 // notes, by book
	undone   map[uint32][]uint32           // accepted corrections, by reversed transaction
	incoming []uint32                      // payments to other books, and legacy gifts that can be adopted
	heirs    map[uint32]predecessorRef     // by create event: the book that it continues
	pasts    map[uint32]*Domain            // by chain: cached causal past of its last queried event
	joined   map[record.ContentID]*Book    // the last result of [Book.Join] for each book
}

type event struct {
	id      count.ID
	verdict verdictCode
	hash    ledger.Hash
	content record.ContentID
	book    *book // nil if the event names no book
	body    any
}

// isAuxiliary reports whether an event is auxiliary: it affects no book and has no verdict.
func (e *event) isAuxiliary() bool {
	switch e.body.(type) {
	case *Unbooked, *Rejection:
		return true
	}
	return isNote(e.body)
}

// book holds a book's events and states on all branches of its writer's log.
type book struct {
	id        record.ContentID
	def       *Definition // nil until it is created
	creates   []uint32    // accepted create events, at most one per branch
	events    []uint32    // all events that refer to it
	takeovers []uint32    // accepted proposals to continue it
	branches  map[uint32]*state
	// cut caches the state as of the earlier entry cutAt, which is usually needed because the log
	// is frozen.
	cut   *state
	cutAt count.ID
}

// predecessorRef identifies the book, and the entry in it, that a successor book starts from.
type predecessorRef struct {
	from *book
	at   count.ID
	// lateNotes holds the event indexes of the notes that were written after the entry at, and that
	// the successor still keeps; see [Books.lateNotes].
	lateNotes []uint32
}

// maxCachedPasts limits the cache of causal pasts. Each takes one bit per entry in the graph. An evicted
// past is recomputed when needed.
const maxCachedPasts = 128

// New returns an empty Books for a graph.
func New(g *count.Graph, rules *ledger.Rules) *Books {
	return &Books{g: g, rules: rules, books: map[record.ContentID]*book{}, agreed: map[record.ContentID][]uint32{}, approved: map[record.ContentID][]uint32{}, rejected: map[record.ContentID][]uint32{}, notes: map[record.ContentID][]uint32{}, undone: map[uint32][]uint32{}, heirs: map[uint32]predecessorRef{}, pasts: map[uint32]*Domain{}}
}

// Grow preallocates space for the given total number of events.
func (b *Books) Grow(events int) { b.events = count.GrowTo(b.events, events) }

// Add adds an entry's event. The events of the entry's dependencies must have been added first.
func (b *Books) Add(id count.ID, hash ledger.Hash, e Event) {
	alreadyAdded := int(id) < len(b.at) && b.at[id] != 0
	needsBody := e.Kind == KindRejection || e.Kind == KindNote
	if alreadyAdded || (needsBody && e.Body == nil) {
		return
	}

	if int(id) >= len(b.at) {
		b.at = append(b.at, make([]uint32, int(id)+1-len(b.at))...)
	}
	i := uint32(len(b.events))
	b.at[id] = i + 1
	b.events = append(b.events, event{id: id, hash: hash, content: e.Content, body: e.Body})
	if t, ok := e.Body.(*Transaction); (ok && t.Pays != nil) || e.Kind == KindCharity {
		b.incoming = append(b.incoming, i)
	}
	switch e.Kind {
	case KindCharity:
		return
	case KindRejection:
		of := e.Body.(*Rejection).Proposal
		b.rejected[of] = append(b.rejected[of], i)
		return
	case KindNote:
		b.notes[e.Book] = append(b.notes[e.Book], i)
		return
	}
	name := e.Book
	if e.Action == ActionCreate && e.Malformed == "" {
		name = e.Content
	}
	// A well-formed record may name a book whose ID is all zeros.
	if name != (record.ContentID{}) || e.Body != nil {
		b.events[i].book = b.named(name)
	}
	b.events[i].verdict = b.judge(i)
	if of := b.events[i].book; of != nil {
		of.events = append(of.events, i)
	}
}

func (b *Books) named(id record.ContentID) *book {
	of := b.books[id]
	if of == nil {
		of = &book{id: id, branches: map[uint32]*state{}}
		b.books[id] = of
	}
	return of
}

// Past returns the domain of an entry and its causal past.
func (b *Books) Past(id count.ID) *Domain {
	d := NewDomain(b.g, b.rules)
	d.addPast(id)
	return d
}

// past is like Past, for the newest evaluated entry of a chain. The result is cached per chain and
// extended by later calls.
func (b *Books) past(id count.ID) *Domain {
	chain := b.g.Chain(id)
	d := b.pasts[chain]
	if d == nil {
		for old := range b.pasts {
			if len(b.pasts) < maxCachedPasts {
				break
			}
			delete(b.pasts, old)
		}
		d = NewDomain(b.g, b.rules)
		b.pasts[chain] = d
	}
	d.addPast(id)
	return d
}

// judge decides a new event's verdict and applies the event if it is accepted (rule B4).
func (b *Books) judge(i uint32) verdictCode {
	e := &b.events[i]
	switch {
	case !b.g.Sound(e.id):
		return unsound
	case e.body == nil, b.beyondRules(e):
		return malformed
	}
	switch body := e.body.(type) {
	case *Definition:
		return b.create(i, body)
	case *Approval:
		return b.agree(i, b.approve(i, body))
	case *Proposal:
		if body.Continues != nil {
			return b.agree(i, b.proposeToContinue(i, body.Continues))
		}
	}
	if !b.inWritersLog(e) {
		if b.creation(e) == nil {
			return unknownBook
		}
		return notAuthorised
	}
	s := b.stateAt(e.book, e.id)
	if s == nil {
		return unknownBook
	}
	out := s.judge(&evalContext{Books: b, book: e.book.id, content: e.content, past: func() *Domain { return b.past(e.id) }}, e.body)
	if !out.refused() {
		if s.apply(i, e) {
			out = breaches
		}
		if t, ok := e.body.(*Transaction); ok && t.Type == Correction {
			target := s.posting(*t.Target).event
			b.undone[target] = append(b.undone[target], i)
		}
	}
	if _, ok := e.body.(*Proposal); ok {
		return b.agree(i, out)
	}
	return out
}

// agree indexes a proposal or approval unless it was refused.
func (b *Books) agree(i uint32, out verdictCode) verdictCode {
	if !out.refused() {
		e := &b.events[i]
		b.agreed[e.content] = append(b.agreed[e.content], i)
		switch body := e.body.(type) {
		case *Approval:
			b.approved[body.Proposal] = append(b.approved[body.Proposal], i)
		case *Proposal:
			if body.Continues != nil {
				e.book.takeovers = append(e.book.takeovers, i)
			}
		}
	}
	return out
}

// inWritersLog reports whether an event is in the log of its book's writer.
func (b *Books) inWritersLog(e *event) bool {
	if d, ok := e.body.(*Definition); ok {
		return d.Writer == b.g.Origin(e.id)
	}
	return len(e.book.creates) > 0 && b.g.Log(b.events[e.book.creates[0]].id) == b.g.Log(e.id)
}

// creation returns the definition of an event's book, or nil if that is not in the event's past.
func (b *Books) creation(e *event) *Definition {
	for _, i := range e.book.creates {
		if b.past(e.id).Has(b.events[i].id) {
			return b.events[i].body.(*Definition)
		}
	}
	return nil
}

// agreement returns the proposal or approval in d that has the given content ID and satisfies fits,
// or nil.
func (b *Books) agreement(d *Domain, content record.ContentID, fits func(*event) bool) *event {
	for _, i := range b.agreed[content] {
		if e := &b.events[i]; d.Has(e.id) && fits(e) {
			return e
		}
	}
	return nil
}

// repeated reports whether the same proposal or approval appears earlier in the same log.
func (b *Books) repeated(e *event) bool {
	return slices.ContainsFunc(b.agreed[e.content], func(i uint32) bool {
		return b.g.Log(b.events[i].id) == b.g.Log(e.id) && b.g.Precedes(b.events[i].id, e.id)
	})
}

// create evaluates the creation of a book (rule B6).
func (b *Books) create(i uint32, d *Definition) verdictCode {
	e := &b.events[i]
	if d.Writer != b.g.Origin(e.id) {
		return notAuthorised
	}
	if d.Continues != nil || d.Renews != nil {
		from, out := b.predecessor(e, d)
		if out.refused() {
			return out
		}
		b.heirs[i] = from
	}
	for _, other := range e.book.creates {
		if b.g.Precedes(b.events[other].id, e.id) {
			return duplicate
		}
	}
	e.book.def, e.book.creates = d, append(e.book.creates, i)
	e.book.branches[b.g.Chain(e.id)] = b.begin(i)
	return counted
}

// begin returns a book's initial state.
func (b *Books) begin(i uint32) *state {
	d := b.events[i].body.(*Definition)
	s := newState(d)
	if from, ok := b.heirs[i]; ok {
		s = b.replay(from.from, from.at).continuedBy(d)
	}
	s.last = i
	return s
}

// predecessor returns the book that a new book renews or continues.
func (b *Books) predecessor(e *event, d *Definition) (predecessorRef, verdictCode) {
	if d.Renews != nil {
		return b.renewed(e, d)
	}
	return b.continued(e, d)
}

// continued returns the book that a new book takes over, if a majority of the old book's trustees
// approved.
func (b *Books) continued(e *event, d *Definition) (predecessorRef, verdictCode) {
	past := b.past(e.id)
	proposal := b.agreement(past, *d.Continues, func(p *event) bool {
		body, ok := p.body.(*Proposal)
		return ok && body.Continues != nil && b.g.Precedes(p.id, e.id)
	})
	if proposal == nil || proposal.book.rules() > d.RulesOf() {
		return predecessorRef{}, unknownTarget
	}
	old, from := proposal.book, proposal.body.(*Proposal).Continues
	writer := b.g.Origin(b.events[old.creates[0]].id)
	trustees := b.events[old.creates[0]].body.(*Definition).Trustees
	agree := map[ledger.Origin]bool{}
	for _, content := range d.Approvals {
		for _, i := range b.agreed[content] {
			a := &b.events[i]
			if body, ok := a.body.(*Approval); ok && body.Proposal == proposal.content && past.Has(a.id) && slices.Contains(trustees, b.g.Origin(a.id)) {
				agree[b.g.Origin(a.id)] = true
			}
		}
	}
	if 2*len(agree) <= len(trustees) {
		return predecessorRef{}, notApproved
	}
	last, _ := b.g.Find(writer, from.Seq, from.Hash)
	return predecessorRef{from: old, at: last, lateNotes: b.lateNotes(proposal, last)}, counted
}

// proposeToContinue evaluates a proposal to take over a book (rule B7). Any party may make one.
func (b *Books) proposeToContinue(i uint32, from *Continues) verdictCode {
	e := &b.events[i]
	if b.creation(e) == nil {
		return unknownBook
	}
	last, ok := b.g.Find(b.g.Origin(b.events[e.book.creates[0]].id), from.Seq, from.Hash)
	switch {
	case !ok || !b.past(e.id).Has(last) || !b.g.Sound(last) || !b.createdBy(e.book, last):
		return unknownTarget
	case b.repeated(e):
		return duplicate
	}
	return proposes
}

// approve evaluates an approval (rule B7).
func (b *Books) approve(i uint32, a *Approval) verdictCode {
	e := &b.events[i]
	def := b.creation(e)
	if def == nil {
		return unknownBook
	}
	who := b.g.Origin(e.id)
	approver, trustee := def.Approver == who, slices.Contains(def.Trustees, who)
	proposal := b.agreement(b.past(e.id), a.Proposal, func(p *event) bool {
		_, ok := p.body.(*Proposal)
		return ok && p.book == e.book
	})
	if proposal != nil {
		continues := proposal.body.(*Proposal).Continues != nil
		approver, trustee = approver && !continues, trustee && continues
	}
	switch {
	case !approver && !trustee:
		return notAuthorised
	case proposal == nil:
		return unknownTarget
	case b.repeated(e):
		return duplicate
	}
	return approves
}

// createdBy reports whether a book was created at or before an entry of its writer's log.
func (b *Books) createdBy(of *book, id count.ID) bool {
	return slices.ContainsFunc(of.creates, func(i uint32) bool { return b.g.Precedes(b.events[i].id, id) })
}

// stateAt returns the latest state of a book on the branch of the given entry, or nil if the book
// was not created on that branch.
func (b *Books) stateAt(of *book, id count.ID) *state {
	chain := b.g.Chain(id)
	s := of.branches[chain]
	if s == nil && b.createdBy(of, id) {
		s = b.replay(of, id)
		of.branches[chain] = s
	}
	return s
}

// stateAsOf returns the state of a book as of an entry of its writer's log, ignoring later entries.
// The last result is cached.
func (b *Books) stateAsOf(of *book, id count.ID) *state {
	if of.cut == nil || of.cutAt != id {
		of.cut, of.cutAt = b.replay(of, id), id
	}
	return of.cut
}

// replay rebuilds the state of a book as of an entry of its writer's log. It returns nil if the
// book was not created by then.
func (b *Books) replay(of *book, id count.ID) *state {
	var s *state
	for _, i := range of.events {
		e := &b.events[i]
		if e.verdict.refused() || !b.inWritersLog(e) || !b.g.Precedes(e.id, id) {
			continue
		}
		if _, ok := e.body.(*Definition); ok {
			s = b.begin(i)
			continue
		}
		s.apply(i, e)
	}
	return s
}

// Verdicts returns the verdicts of all events in a domain.
func (b *Books) Verdicts(d *Domain) count.Verdicts {
	var all count.Verdicts
	for i := range b.events {
		e := &b.events[i]
		if e.isAuxiliary() || !d.Has(e.id) {
			continue
		}
		w := &Catalogue[b.verdictIn(d, e)]
		all = append(all, count.Verdict{Event: e.hash, Class: w.Class, Reason: w.Reason})
	}
	all.Sort()
	return all
}

// verdictIn returns an event's verdict in a domain (rule B5). It differs from the original verdict
// only if the writer forked its log.
func (b *Books) verdictIn(d *Domain, e *event) verdictCode {
	outranksForked := e.verdict.refused() && e.verdict <= notAuthorised
	if !outranksForked && b.inWritersLog(e) && !d.Counts(e.id) {
		return forked
	}
	return e.verdict
}
