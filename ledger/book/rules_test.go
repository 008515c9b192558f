package book_test

import (
	"slices"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// asBefore returns what a program reads that knows the first rules only.
func asBefore(e book.Event) book.Event {
	if e.Kind == book.KindNote {
		return book.Event{}
	}
	newer := false
	switch body := e.Body.(type) {
	case *book.Definition:
		newer = body.RulesOf() > book.RulesVersion
	case *book.Account:
		newer = body.Class == book.Liability || body.Class == book.Receivable
	}
	if newer {
		e.Body, e.Malformed, e.Book = nil, "unknown", named(e)
	}
	return e
}

// named returns the book that a malformed record names.
func named(e book.Event) record.ContentID {
	if e.Action == book.ActionCreate {
		return record.ContentID{}
	}
	return e.Book
}

// inherits reports whether a successor book keeps a note by its predecessor's writer. heir is the
// event that creates the successor.
func (n *naive) inherits(heir, note *item) bool {
	d := heir.event.Body.(*book.Definition)
	if d.Renews != nil {
		return follows(heir, note)
	}
	old, cut := n.continued(heir, d)
	if follows(cut, note) {
		return true
	}

	seen := n.past(n.find(n.past(heir), *d.Continues, func(p *item) bool { return follows(heir, p) }))
	dropsEvent := slices.ContainsFunc(n.items, func(e *item) bool {
		if !seen[e] || e == cut || !follows(e, cut) || e.event.Kind != book.Kind || namedBook(e) != old.event.Content {
			return false
		}
		p, isProposal := e.event.Body.(*book.Proposal)
		return e.event.Action != book.ActionApprove && (!isProposal || p.Continues == nil) && !refused(n.verdict(e))
	})
	return seen[note] && follows(note, cut) && !dropsEvent
}

// TestNotes checks that a book has its writer's notes and those that it inherits, and no others.
func TestNotes(t *testing.T) {
	t.Parallel()
	notes := 0
	eachHistory(t, 20, 300, func(t *testing.T, seed uint64, h *history) {
		f := newFed(h)
		for _, e := range h.items {
			f.add(t, e)
		}
		n := &naive{rules: &h.rules, items: h.items, verdicts: map[*item]string{}, pasts: map[*item]set{}}
		f.eachBook(t, func(v *book.Book) {
			want := map[record.ContentID]bool{}
			var heir *item // the creation of the book that continues id
			for _, id := range append([]record.ContentID{v.ID}, v.Predecessors()...) {
				of, err := f.books.Book(f.domain, id)
				must(t, err)
				for _, e := range h.items {
					if e.event.Kind == book.KindNote && e.event.Malformed == "" && e.event.Book == id && e.Origin == of.Definition().Writer && f.domain.Counts(f.ids[e]) {
						if heir == nil || n.inherits(heir, e) {
							want[e.event.Content] = true
						}
					}
				}
				heir = h.items[slices.IndexFunc(h.items, func(e *item) bool { return e.event.Content == id && !refused(n.verdict(e)) })]
			}
			for id := range v.Notes() {
				if notes++; !want[id] {
					t.Errorf("seed %d: %v is no note of %v", seed, id, v.ID)
				}
				delete(want, id)
			}
			if len(want) > 0 {
				t.Errorf("seed %d: %v lacks the notes %v", seed, v.ID, want)
			}
		})
	})
}

// TestOlderNodes checks that nodes which support only the first rules compute the same balances
// and verdicts for the books that they count, regardless of books with newer rules.
func TestOlderNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	eachHistory(t, 60, 250, func(t *testing.T, seed uint64, h *history) {
		now, before := newFed(h), newFed(h)
		of := map[string]record.ContentID{}
		for _, e := range h.items {
			now.add(t, e)
			old := *e
			old.event = asBefore(e.event)
			before.add(t, &old)
			of[e.Hash.String()] = namedBook(e)
		}
		counted := map[record.ContentID]bool{}
		for _, id := range before.books.All(before.domain) {
			counted[id] = true
		}
		newer := 0
		for _, id := range now.books.All(now.domain) {
			v, err := now.books.Book(now.domain, id)
			must(t, err)
			if rules := v.Definition().RulesOf(); counted[id] != (rules == book.RulesVersion) {
				t.Errorf("seed %d: older nodes count book %v of rules %d: %v", seed, id, rules, counted[id])
			} else if rules > book.RulesVersion {
				newer++
			}
		}
		was, is := before.says(t), now.says(t)
		for at, said := range was {
			if book, event := of[at]; (!event || counted[book]) && is[at] != said {
				t.Errorf("seed %d: %s is %q to older nodes, and %q now", seed, at, said, is[at])
			}
		}
	})
}
