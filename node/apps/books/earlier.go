package books

import (
	"cmp"
	"context"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/book/livebook"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// shelf holds the books of one network. It is valid only during a call to [Local.shelves].
type shelf struct {
	reader  *records.Reader
	genesis *ledger.Genesis
	books   *book.Books
	domain  *book.Domain
	ended   ledger.Hash     // the network's ID if it has ended
	terms   *handover.Terms // of the handover that ended it; nil if its successor is uncertified
	before  *shelf          // nil if there is no earlier network, or this node lacks its ledger
	gap     bool            // the node lacks the ledger of a certified network before this one
}

// shelves calls look with the books of k's ledger, which lead to those of earlier networks.
func (k *Local) shelves(ctx context.Context, p problem.Progress, look func(*shelf) error) error {
	if err := k.awaitCarry(ctx); err != nil {
		return err
	}
	if err := k.update(ctx, p); err != nil {
		return err
	}
	all, followed := []*shelf{{reader: k.reader, genesis: k.reader.Genesis(), ended: records.Ended(k.reader)}}, []*livebook.Books{k.live}
	for e := range records.History(ctx, k.reader) {
		if err := (&Local{live: BalancesOf(e)}).update(ctx, p); err != nil {
			return err
		}
		s := &shelf{reader: e.Reader, genesis: e.Genesis(), ended: e.Genesis().Network(), terms: e.Terms}
		all[len(all)-1].before = s
		all, followed = append(all, s), append(followed, BalancesOf(e))
	}
	missing := records.Missing(ctx, k.reader)
	for _, s := range all {
		s.gap = missing != nil && missing.Certified
	}
	var lock func(i int) error // newest first, as everywhere
	lock = func(i int) (err error) {
		if i == len(all) {
			return look(all[0])
		}
		followed[i].View(func(books *book.Books, d *book.Domain) {
			all[i].books, all[i].domain = books, d
			err = lock(i + 1)
		})
		return err
	}
	return lock(0)
}

// all returns the shelf's books, oldest first.
func (s *shelf) all() (all []*book.Book) {
	for _, id := range s.books.All(s.domain) {
		if b, err := s.books.Book(s.domain, id); err == nil {
			all = append(all, b)
		}
	}
	return all
}

// find looks a book up by name, here and then in earlier networks. If joined is set, a book that was
// brought forward appears as one book with its earlier part, under its old ID too.
func (s *shelf) find(ctx context.Context, name string, joined bool) (*bookView, error) {
	v, err := records.Locate(ctx, s.reader, func(e *records.Earlier) (*bookView, error) {
		if e == nil {
			return findBook(s, name)
		}
		return findBook(s.earlier(e.Genesis().Network()), name)
	})
	if err != nil {
		return nil, err
	}
	if joined && v.shelf != s {
		if later, l := s.carried(v.Book.ID, v.shelf); l != nil {
			v = later.view(l.own)
		}
	}
	if v.link = v.shelf.link(v.Book); joined {
		v.Book = v.link.shown()
	}
	return v, nil
}

// earlier returns the shelf of a network before s, or nil.
func (s *shelf) earlier(network ledger.Hash) *shelf {
	at := s.before
	for at != nil && at.ended != network {
		at = at.before
	}
	return at
}

// carried returns the newest book, in the networks from s back to the one after from, that is one
// book with the book id of from. The link is nil if there is none.
func (s *shelf) carried(id record.ContentID, from *shelf) (*shelf, *link) {
	for ; s != from; s = s.before {
		for _, b := range slices.Backward(s.all()) {
			if l := s.link(b); l.joined != nil && slices.Contains(l.joined.Earlier(), id) {
				return s, l
			}
		}
	}
	return nil, nil
}

// link is the relation of a book to the one that it was brought forward from.
type link struct {
	own    *book.Book
	first  *book.Book // the book of own's network that was brought forward: own or a predecessor
	joined *book.Book // nil unless the two are one book
	from   *shelf     // the earlier book's; nil if own was not brought forward, or the ledger is missing

	incomplete  bool            // see [BookForward]
	named       bool            // terms name the writer, so no trustee has to agree
	rolesMatch  bool            // and the roles are those of the terms
	deciding    []ledger.Origin // without terms, the old trustees that remain, while too few have agreed
	differences []string
	changes     []RoleChange // oldest first
}

// These reasons keep two books apart, but say nothing against the opening balances.
const (
	noEarlierLedger = "this node lacks the ledger of the earlier network"
	nobodyRemains   = "neither the writer nor any trustee of the earlier book remains to agree to its new writer"
)

// shown returns the joined book if there is one.
func (l *link) shown() *book.Book { return cmp.Or(l.joined, l.own) }

// link compares a book with the one that it was brought forward from.
func (s *shelf) link(b *book.Book) *link {
	l := s.compare(b)
	if l.joined == nil {
		return l
	}
	// A writer that brings a book forward twice must not show its gifts in two books.
	for _, other := range s.all() {
		if other.ID == l.first.ID {
			break
		}
		if f := other.Forward(); f != nil && f.Book == b.Forward().Book && other.Definition().Writer == l.first.Definition().Writer && s.compare(other).joined != nil {
			l.joined, l.differences = nil, []string{"another book continues the earlier book"}
			break
		}
	}
	return l
}

func (s *shelf) compare(b *book.Book) *link {
	l, f := &link{own: b, first: b}, b.Forward()
	if f == nil {
		return l
	}
	for _, id := range b.Predecessors() {
		if before, err := s.books.Book(s.domain, id); err == nil && before.Forward() != nil {
			l.first = before
		}
	}
	from := s.earlier(f.Network)
	if from == nil {
		l.differences = []string{noEarlierLedger}
		l.incomplete = s.gap
		return l
	}
	old, err := from.books.Book(from.domain, f.Book)
	if err != nil {
		l.differences = []string{"the earlier network has no such book"}
		return l
	}
	if _, between := s.before.carried(old.ID, from); between != nil {
		l.differences = []string{"the earlier book was continued in a later network"}
		return l
	}
	l.from = from
	older, has := from.link(old), rolesOf(l.first.Definition())
	l.changes = append(older.changes, rolesOf(old.Definition()).changesTo(has, from.genesis.Parties, s.genesis.Parties)...)
	l.incomplete = older.incomplete
	want, named := s.rolesFor(old, from)
	if !named || !has.equal(want) {
		// Release 0.2.0 ignores an assignment that names the book by another ID, and the books that
		// it has carried must stay joined.
		if roles, ok := s.rolesBy(old, from, func(*shelf) record.ContentID { return old.ID }); ok && has.equal(roles) {
			want, named = roles, true
		}
	}
	l.joined, l.differences = b.Join(older.shown())
	switch l.named, l.rolesMatch = named, has.equal(want); {
	case named && !l.rolesMatch:
		l.differences = append(l.differences, "its writer, trustees or approver are not those that the parties approved")
	case named:
	case len(want.Trustees) == 0 && has.Writer != want.Writer:
		l.differences = append(l.differences, nobodyRemains)
	case len(want.Trustees) > 0:
		agreed := append(l.first.Forward().ComparedBy, has.Writer)
		if waiting := slices.DeleteFunc(slices.Clone(want.Trustees), func(o ledger.Origin) bool { return slices.Contains(agreed, o) }); 2*len(waiting) >= len(want.Trustees) {
			l.deciding = waiting
		}
	}
	if len(l.differences)+len(l.deciding) > 0 {
		l.joined = nil
	}
	if l.joined == nil {
		l.changes = nil
	}
	return l
}

// rolesFor returns the roles that a book of the earlier network from has in the network of s, and
// whether the terms of certified handovers name its writer there.
func (s *shelf) rolesFor(old *book.Book, from *shelf) (roles Roles, named bool) {
	return s.rolesBy(old, from, func(ended *shelf) record.ContentID { return ended.idInTerms(ended.terms, old, from) })
}

// rolesBy is like rolesFor. id returns the ID by which the terms that ended a network name the book.
func (s *shelf) rolesBy(old *book.Book, from *shelf, id func(ended *shelf) record.ContentID) (roles Roles, named bool) {
	if s == from {
		return rolesOf(old.Definition()), true
	}
	roles, named = s.before.rolesBy(old, from, id)
	roles, _ = roles.After(id(s.before), s.before.terms, s.genesis) // invalid assignments have no effect
	return roles, named && s.before.terms != nil && roles.Writer != (ledger.Origin{})
}

// idInTerms returns the ID by which terms that end the network of s name a book of from. A proposal
// names the ID that its proposer saw, and the writer may carry the book later or only in part.
func (s *shelf) idInTerms(terms *handover.Terms, old *book.Book, from *shelf) record.ContentID {
	if terms == nil || len(terms.Books) == 0 {
		return old.ID
	}
	assigned := func(id record.ContentID) bool {
		_, ok := terms.Books[id]
		return ok
	}
	if assigned(old.ID) {
		return old.ID
	}
	if f := old.Forward(); f != nil && assigned(f.Book) && from.link(old).joined != nil {
		return f.Book
	}
	for ; s != from; s = s.before {
		for _, b := range s.all() {
			if f := b.Forward(); assigned(b.ID) && f != nil && f.Book == old.ID && s.unfinished(b) {
				return b.ID
			}
		}
	}
	return old.ID
}

// refuseEnded returns an error if the book cannot be written because its network has ended.
func (v *bookView) refuseEnded() error {
	if v.shelf.ended.IsZero() {
		return nil
	}
	return problem.Refuse(problem.ClassFailure, "network-ended", "its writer's node continues it by itself, so try again shortly; if the writer has left, bring it forward",
		"the book %q is from before the parties changed, and has not been continued yet", v.Title).Try(problem.BringForward, v.Short())
}

// warnOfEarlierLinks warns that reversing a transaction of an earlier network leaves its links as they are.
func (v *bookView) warnOfEarlierLinks(plan *BookActed, ref string) {
	t, err := v.findTransaction(ref)
	if err != nil || t.Ended.IsZero() {
		return
	}
	if t.Promise != nil {
		plan.Warnings = append(plan.Warnings, "entry "+ref+" settled a pledge or commitment before the parties changed, whose open amount stays as it is")
	}
	if t.Pays != nil || t.Source != nil {
		plan.Warnings = append(plan.Warnings, "entry "+ref+" was linked to another party's record before the parties changed: tell them of this correction")
	}
}

// falseAdjustment is the breach kind of an opening that claims to be a correction or refund, but is none.
const falseAdjustment book.BreachKind = "false-adjustment"

// falseAdjustments returns the adjustments that a joined book could not apply to their targets.
func (v *bookView) falseAdjustments() (all []BookBreach) {
	if v.Book == v.Unjoined() || v.link.incomplete {
		return nil
	}
	for i := range v.Transactions() {
		if t := v.Transaction(i); t.Adjusts != nil && !t.Reversed {
			all = append(all, BookBreach{Ref: t.Ref, Kind: falseAdjustment, Text: "it claims to correct or refund an earlier entry, but does not match it"})
		}
	}
	return all
}

// BalancesOf returns the count of an earlier ledger's books, which all its readers share.
func BalancesOf(e *records.Earlier) *livebook.Books {
	return records.Shared(e, func() *livebook.Books { return livebook.New(e.Store(), e.Counted) })
}
