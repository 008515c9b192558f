package books

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Continuing requests that this node take over a book whose writer is lost. The first request
// writes a proposal. Once a majority of the trustees has approved it, a second request creates the
// successor book.
type Continuing struct {
	// After is the reference of the last transaction to keep. By default, all currently valid
	// transactions are kept. It applies to the proposal only.
	After string `json:"after,omitempty"`
	// NewBook holds the settings in which the new book differs from the old one.
	NewBook
}

// describeSuccession describes a request to continue the book.
func (v *bookView) describeSuccession(c *book.Continuation) string {
	after := "its beginning"
	for i := range v.Transactions() {
		t := v.Transaction(i)
		if !t.Ended.IsZero() || (t.Place.Origin == c.After.Origin && t.Place.Seq <= c.After.Seq) {
			after = "transaction " + t.Ref
		}
	}
	return fmt.Sprintf("%s continues this book after %s", v.parties.Of(c.Place.Origin), after)
}

// planContinuing plans the next step in taking over a book on this node.
func (v *bookView) planContinuing(plan *BookActed, own ledger.Origin, n *Continuing) (any, error) {
	def := v.Definition()
	for _, id := range v.Successors() {
		if heir, err := v.other(id.String()); err == nil {
			return nil, problem.Refuse(problem.ClassFailure, "already", "see that book", "%s continues the book %q already", v.parties.Of(heir.Writer), v.Title).Try(problem.ShowBalance, id.String()[:records.ShortVoter])
		}
	}
	switch {
	case v.Writer == own:
		return nil, problem.Refuse(problem.ClassUsage, "already", "", "this node writes the book %q itself", v.Title)
	case len(def.Trustees) == 0:
		return nil, problem.Refuse(problem.ClassFailure, "no-trustees", "create a new book, and book what is there as its opening",
			"the book %q has no trustees, so nobody can continue it", v.Title).Try(problem.CreateBook)
	}
	var mine *book.Continuation
	for _, c := range v.Continuations() {
		if c.Place.Origin == own {
			mine = &c
		}
	}
	if mine == nil || n.After != "" {
		return v.proposeToContinue(plan, own, n.After)
	}
	if have, all := len(mine.Approvals), len(def.Trustees); 2*have <= all {
		return nil, problem.Refuse(problem.ClassFailure, string(book.ReasonNotApproved), "trustees approve it on their own nodes",
			"%d of %d trustees have approved that this node continues the book, and more than half have to", have, all).
			Try(problem.ApproveProposal, v.BookName.ID.String()[:records.ShortBallot], mine.ID.String()[:records.ShortBallot])
	}
	return v.successorDefinition(plan, own, n, mine)
}

// proposeToContinue builds the proposal to take over the book.
func (v *bookView) proposeToContinue(plan *BookActed, own ledger.Origin, after string) (any, error) {
	last := v.Newest()
	if after != "" {
		i, ok := v.Find(after)
		if !ok {
			return nil, problem.Refuse(problem.ClassNotFound, "no-such-transaction", v.See("transactions"), "the book has no transaction %q", record.Shorten(after)).
				Try(problem.ShowTransactions, v.Short())
		}
		if !v.Transaction(i).Ended.IsZero() {
			return nil, problem.Refuse(problem.ClassUsage, "usage", "name a later one, or keep all and correct the wrong ones afterwards",
				"transaction %s is from before the parties changed, and a takeover cannot begin there", after)
		}
		last = v.Transaction(i).Place
		if last == v.Newest() {
			plan.Warnings = append(plan.Warnings, "this drops no entry, so the settings written after it still count: "+
				"check the legal name, financial year, budgets and exchange rates in the new book")
		}
	}
	plan.cite(last)
	plan.What = v.describeSuccession(&book.Continuation{Place: book.Place{Origin: own}, After: last})
	return &book.Proposal{Continues: &book.Continues{Seq: last.Seq, Hash: last.Hash}}, nil
}

// successorDefinition builds the definition of the book that continues this one.
func (v *bookView) successorDefinition(plan *BookActed, own ledger.Origin, n *Continuing, agreed *book.Continuation) (any, error) {
	old := v.Definition()
	given := n.NewBook
	given.Title = cmp.Or(given.Title, v.Title)
	d, err := given.definition(own, v.parties)
	if err != nil {
		return nil, err
	}
	if len(n.Trustees) == 0 {
		d.Trustees = slices.DeleteFunc(slices.Clone(old.Trustees), func(o ledger.Origin) bool { return o == own })
	}
	if n.Approver == "" && len(n.Above) == 0 && old.Approver != own {
		d.Approver, d.Above = old.Approver, old.Above
	}
	d.Continues = &agreed.ID
	for _, a := range agreed.Approvals {
		d.Approvals = append(d.Approvals, a.ID)
		plan.cite(a.Place)
	}
	plan.What = v.describeSuccession(agreed) + ": a new book begins, with everything that was in this one until then"
	if old.Approver == own && d.Approver == (ledger.Origin{}) {
		plan.Warnings = append(plan.Warnings, "this node was the approver, and the new book has none; name another one")
	}
	return d, nil
}

// takeover is one party's takeover of a book from another.
type takeover struct {
	text    string
	dropped []book.Date // the dates of the transactions that it dropped
}

// takeovers returns the takeovers that led to the book, oldest first. It includes those in earlier
// networks if the view covers the book's history in those networks.
func (v *bookView) takeovers() (all []takeover) {
	ids := v.Aliases(v.BookName.ID)
	for s := v.shelf; s != nil; s = s.Before {
		for _, id := range slices.Backward(ids) {
			heir, err := s.Books.Book(s.Domain, id)
			if err != nil || heir.Definition().Continues == nil { // an error means that the book is in another network
				continue
			}
			if old, err := s.Books.Book(s.Domain, heir.Predecessors()[0]); err == nil {
				former := viewOf(s, old)
				former.words = v.words
				all = append(all, former.describeTakeover(heir))
			}
		}
	}
	slices.Reverse(all)
	return all
}

// shownRef returns the reference of the i-th transaction. Readers do not see the opening entries of
// a joined book. For one of those, it returns the reference of the last transaction of the earlier
// network.
func (v *bookView) shownRef(i int) string {
	ref := v.Body(i).Ref
	if ref != book.OpeningRef(i) {
		return ref
	}
	if l := v.shelf.Link(v.Unjoined()); l.Joined != nil {
		if earlier := l.Older.Shown(); earlier.Transactions() > 0 {
			return earlier.Body(earlier.Transactions() - 1).Ref
		}
	}
	return ref
}

// describeTakeover describes the takeover of this book by its successor heir: the last transaction
// that heir kept, and those that it dropped.
func (v *bookView) describeTakeover(heir *book.Book) (out takeover) {
	// This runs for every page of a book. The heir keeps the oldest transactions, so the search starts at the end.
	cut := "before its first transaction"
	var dropped []string
	for i := v.Transactions() - 1; i >= 0; i-- {
		t := v.Transaction(i)
		if _, kept := heir.FindID(t.ID); kept {
			cut = "after transaction " + v.shownRef(i)
			break
		}
		dropped = append(dropped, t.Ref)
		out.dropped = append(out.dropped, t.Date)
	}
	slices.Reverse(dropped)

	out.text = fmt.Sprintf("%s took the book over from %s %s", v.parties.Of(heir.Definition().Writer), v.parties.Of(v.Writer), cut)
	if len(dropped) == 0 {
		out.text += ". No transaction was dropped"
		return out
	}

	var listed []string
	for _, ref := range dropped[:min(len(dropped), maxRefsListed)] {
		listed = append(listed, ref+" ("+v.describeEntry(ref)+")")
	}
	if len(dropped) > len(listed) {
		listed = append(listed, "and others")
	}
	out.text += fmt.Sprintf(". That drops %s of the old book %s: %s",
		problem.Plural(len(dropped), "transaction", "transactions"), v.Short(), strings.Join(listed, "; "))
	return out
}
