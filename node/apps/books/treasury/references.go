package treasury

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// A line's reference is a keyed hash of its account's stable ID and its contents. A line that was
// imported before keeps the reference that it got then, even if that was derived from another of the
// account's IDs, or with the key of an earlier treasurer.

// skippedNote is the Name of a vault entry that identifies a skipped line without the key. Its Number
// is the line's reference, and its Notes hold the line's fingerprint.
const skippedNote = "skipped line of a bank statement"

// derivedRef matches a line's reference at the start of a transaction's; see postingRef.
var derivedRef = regexp.MustCompile(`^b-[0-9a-f]{20}`)

const lineRefLength = len("b-") + 20

// fields returns the texts that identify a line of an account.
func (s *statement) fields(account string, l *bank.Line) []string {
	return []string{account, l.Date.String(), s.out.Asset.Text(l.Units), l.Who, l.Text, strconv.Itoa(l.Alike)}
}

func (s *statement) fingerprint(l *bank.Line) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", s.fields(s.account.id.String(), l)))
	return fmt.Sprintf("%x", sum[:8])
}

// noteSkipped returns the vault entry for a skipped line.
func (s *statement) noteSkipped(l *line) privateEntry {
	p := vault.Person{Name: skippedNote, Number: l.ref, Notes: s.fingerprint(l.Line)}
	return privateEntry{Entry: s.deriver.Entry(s.bookID, l.ref, p.Notes, p)}
}

// findReferences gives each line of a file its reference. It rejects answers that match none of the
// lines, since they belong to another statement.
func (s *statement) findReferences(ctx context.Context, of *books.BookStatement, p problem.Progress) error {
	decided := map[string]bool{} // the references that a rule, an answer or the inbox names
	for _, r := range s.rules.Rules {
		decided[r.Says] = true
	}
	for ref := range s.in.Answers {
		decided[ref] = true
	}
	skipped, err := s.notes(s.balance, skippedNote)
	if err != nil {
		return err
	}
	byPrint := map[string][]string{}
	for _, e := range skipped {
		byPrint[e.Person.Notes] = append(byPrint[e.Person.Notes], e.Person.Number)
	}
	for ref, l := range s.account.stored {
		decided[ref] = true
		fingerprint := s.fingerprint(l.Line)
		byPrint[fingerprint] = append(byPrint[fingerprint], ref)
	}

	claimed := map[string]bool{}
	var candidates []string
	var fresh []*line // the lines that none of their candidates finds in the book
	for _, l := range s.lines {
		candidates = candidates[:0]
		for _, account := range s.aliases {
			candidates = append(candidates, s.deriver.Ref(s.fields(account, l.Line)...))
		}
		if len(byPrint) > 0 {
			candidates = append(candidates, byPrint[s.fingerprint(l.Line)]...)
		}

		var booked, named string
		for _, ref := range candidates {
			if s.known[s.postingRef(ref)] {
				claimed[ref] = true
				booked = cmp.Or(booked, ref)
			} else if decided[ref] {
				named = ref
			}
		}
		l.ref = cmp.Or(booked, named, candidates[0])
		l.Guarded = true
		if booked == "" {
			fresh = append(fresh, l)
		}
	}
	if err := s.inheritReferences(ctx, of, slices.Clone(fresh), claimed, p); err != nil {
		return err
	}
	s.joinInbox(fresh)

	if len(s.in.Answers) > 0 && len(s.lines) > 0 && !slices.ContainsFunc(s.lines, func(l *line) bool {
		_, ok := s.in.Answers[l.ref]
		return ok
	}) {
		return problem.Refuse(problem.ClassBad, "bad-table", "create a plan for this statement",
			"the plan is of another statement or account: it has none of these lines").Try(problem.GiveOption, "dry-run")
	}
	return nil
}

// joinInbox recognises the lines that the vault already holds, even if another file described them
// differently. It drops those from an earlier reading of this file.
func (s *statement) joinInbox(fresh []*line) {
	joined := map[*line]bool{}
	join := func(l, stored *line) {
		joined[stored] = true
		l.ref = stored.ref
		l.notes = stored.notes
		l.Matched = stored.Matched
		l.Distinct = stored.Distinct
		l.Question = stored.Question
		l.Resembles = stored.Resembles
		l.Guarded = stored.Guarded
		l.ClearedBefore = stored.ClearedBefore
		l.firstSource = stored.Source
	}
	for _, l := range fresh {
		if stored := s.account.stored[l.ref]; stored != nil {
			join(l, stored)
		}
	}

	var others []*line
	hasCopy := map[string]bool{} // by reference
	for _, stored := range s.account.waiting {
		if stored.mayBeCopy() && !stored.Distinct {
			hasCopy[stored.Resembles] = true
		}
		switch {
		case joined[stored]:
		case s.sameFile(stored.Source) && len(s.lines) > 0:
			s.stale = append(s.stale, stored)
		default:
			others = append(others, stored)
		}
	}

	for l, m := range pairWaiting(fresh, others) {
		switch {
		case m.grade >= exact:
			join(l, m.found[0])
		case hasCopy[l.ref]: // it returns after an undo, and the two must not be copies of each other
		default:
			l.markAsCopy(m.found[0])
		}
	}
}

// dayAmount is the public part of a line.
type dayAmount struct {
	date  book.Date
	units int64
}

// inheritedLine is a line that an earlier writer of the book imported.
type inheritedLine struct {
	books.PrivateDetails // empty if the vault lacks them
	ref                  string
	corrected            bool
	internal             bool // between the book's own accounts, so no name was stored
}

// inheritReferences finds the fresh lines among those that earlier writers imported, and replaces
// their references. A line that only resembles one is left to [statement.matchEntries].
func (s *statement) inheritReferences(ctx context.Context, of *books.BookStatement, fresh []*line, claimed map[string]bool, p problem.Progress) error {
	if len(fresh) == 0 || len(books.StableIDOf(s.balance, s.balance.ID).Aliases()) == 1 {
		return nil
	}
	inherited := map[dayAmount][]inheritedLine{}
	for _, l := range fresh {
		inherited[dayAmount{l.Date, l.Units}] = nil
	}
	if err := s.loadInherited(ctx, of, claimed, inherited, p); err != nil {
		return err
	}

	for _, same := range []func(inheritedLine, *bank.Line) bool{
		func(old inheritedLine, l *bank.Line) bool {
			return old.Text == l.Text && (old.Who == l.Who || old.Who == l.Party())
		},
		func(old inheritedLine, l *bank.Line) bool { return old.internal && l.Text != "" && old.Text == l.Text },
		// The matcher ignores corrected entries, so take these even if their names were changed or erased.
		func(old inheritedLine, l *bank.Line) bool {
			return old.corrected && (old.Text == l.Text || old.Text == "")
		},
	} {
		fresh = slices.DeleteFunc(fresh, func(l *line) bool {
			key := dayAmount{l.Date, l.Units}
			at := slices.IndexFunc(inherited[key], func(old inheritedLine) bool { return same(old, l.Line) })
			if at >= 0 {
				l.ref = inherited[key][at].ref
				inherited[key] = slices.Delete(inherited[key], at, at+1)
			}
			return at >= 0
		})
	}
	return nil
}

// loadInherited adds the earlier writers' unclaimed lines to the keys that into already has.
func (s *statement) loadInherited(ctx context.Context, of *books.BookStatement, claimed map[string]bool, into map[dayAmount][]inheritedLine, p problem.Progress) error {
	keys := map[string]dayAmount{} // by the transaction's reference
	for i := range of.Lines {
		l := &of.Lines[i]
		key := dayAmount{l.Date, l.Units * books.SignOf(s.account.Class)}
		if _, wanted := into[key]; wanted && !claimed[derivedRef.FindString(l.Ref)] && s.postingRef(derivedRef.FindString(l.Ref)) == l.Ref {
			keys[l.Ref] = key
		}
	}
	if len(keys) == 0 {
		return nil
	}
	cards := s.accounts(book.Payable)
	parties := map[string]string{} // by reference
	return s.Books.Transactions(ctx, books.TransactionsQuestion{BookQuestion: s.question}, p, func(t *books.BookTransaction) error {
		who := cmp.Or(t.Donor, t.Recipient, parties[t.Target]) // a refund may have no name of its own
		parties[t.Ref] = who
		key, ok := keys[t.Ref]
		if !ok || t.Place.Origin == s.balance.Writer {
			return nil
		}
		details, err := s.details(who, t.Commits)
		details.Text = bankText(details.Text)
		paysCard := who == "" && slices.ContainsFunc(t.Moves, func(m books.BookMove) bool { return slices.Contains(cards, m.To) })
		internal := t.Type == book.Transfer || t.Type == book.Exchange || paysCard
		into[key] = append(into[key], inheritedLine{details, derivedRef.FindString(t.Ref), t.Reversed, internal})
		return err
	})
}
