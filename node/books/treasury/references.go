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
	"pyvnode/node/books"
	"pyvnode/node/books/bank"
	"pyvnode/node/problem"
	"pyvnode/node/vault"
)

// A line's reference is a keyed hash of its account's stable ID and its contents. A line that was
// imported before keeps the reference that it got then, even if that was derived from another of the
// account's IDs, or with the key of an earlier treasurer.

// skippedNote is the Name of a vault entry that identifies a skipped line without the key. Its Number
// is the line's reference, and its Notes hold the line's fingerprint.
const skippedNote = "skipped line of a bank statement"

// derivedRef matches a line's reference at the start of a transaction's; see postingRef.
var derivedRef = regexp.MustCompile(`^b-[0-9a-f]{20}`)

// fields returns the texts that identify a line of an account.
func (s *statement) fields(account string, l *bank.Line) []string {
	return []string{account, l.Date.String(), s.out.Asset.Text(l.Units), l.Who, l.Text, strconv.Itoa(l.Alike)}
}

func (s *statement) fingerprint(l *bank.Line) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", s.fields(s.accountID.String(), l)))
	return fmt.Sprintf("%x", sum[:8])
}

// noteSkipped queues the vault entry for a line that a rule skips by its reference.
func (s *statement) noteSkipped(l *bank.Line, ref string) {
	p := vault.Person{Name: skippedNote, Number: ref, Notes: s.fingerprint(l)}
	s.skipped = append(s.skipped, privateEntry{Entry: s.deriver.Entry(s.bookID, ref, p.Notes, p)})
}

// references returns the reference of each line, and fills s.known and s.claimed.
func (s *statement) references(ctx context.Context, lines []bank.Line, p problem.Progress) ([]string, error) {
	for i := range s.book.Lines {
		s.known[s.book.Lines[i].Ref] = true
	}
	decided := map[string]bool{} // the references that a rule or an answer names
	for i := range s.rules {
		decided[s.rules[i].Says] = true
	}
	for ref := range s.in.Answers {
		decided[ref] = true
	}
	skipped := map[string][]string{} // references by fingerprint
	for e, err := range s.Vault.Named(skippedNote, books.VaultKeys(s.balance)...) {
		if err != nil {
			return nil, err
		}
		skipped[e.Person.Notes] = append(skipped[e.Person.Notes], e.Person.Number)
	}

	accounts := s.accountID.Keys()
	refs := make([]string, len(lines))
	var candidates []string
	var fresh []int // the lines that none of their candidates finds in the book
	for i := range lines {
		candidates = candidates[:0]
		for _, account := range accounts {
			candidates = append(candidates, s.deriver.Ref(s.fields(account, &lines[i])...))
		}
		if len(skipped) > 0 {
			candidates = append(candidates, skipped[s.fingerprint(&lines[i])]...)
		}

		var booked, named string
		for _, ref := range candidates {
			if posting := s.postingRef(ref); s.known[posting] {
				s.claimed[posting] = true
				booked = cmp.Or(booked, ref)
			} else if decided[ref] {
				named = ref
			}
		}
		if refs[i] = cmp.Or(booked, named, candidates[0]); booked == "" {
			fresh = append(fresh, i)
		}
	}
	return refs, s.inheritReferences(ctx, lines, fresh, refs, p)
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
}

// inheritReferences finds the fresh lines among those that earlier writers imported, and replaces
// their references. A line that only resembles one is left to [statement.alike].
func (s *statement) inheritReferences(ctx context.Context, lines []bank.Line, fresh []int, refs []string, p problem.Progress) error {
	if len(fresh) == 0 || len(books.StableIDOf(s.balance, s.balance.ID).Aliases()) == 1 {
		return nil
	}
	inherited := map[dayAmount][]inheritedLine{}
	for _, i := range fresh {
		inherited[dayAmount{lines[i].Date, lines[i].Units}] = nil
	}
	if err := s.loadInherited(ctx, inherited, p); err != nil {
		return err
	}

	for _, same := range []func(inheritedLine, *bank.Line) bool{
		func(old inheritedLine, l *bank.Line) bool { return old.Text == l.Text && old.Who == l.Who },
		// alike ignores corrected entries, so take these even if their names were changed or erased.
		func(old inheritedLine, l *bank.Line) bool {
			return old.corrected && (old.Text == l.Text || old.Text == "")
		},
	} {
		fresh = slices.DeleteFunc(fresh, func(i int) bool {
			key := dayAmount{lines[i].Date, lines[i].Units}
			at := slices.IndexFunc(inherited[key], func(old inheritedLine) bool { return same(old, &lines[i]) })
			if at >= 0 {
				refs[i] = inherited[key][at].ref
				s.claimed[s.postingRef(refs[i])] = true
				inherited[key] = slices.Delete(inherited[key], at, at+1)
			}
			return at >= 0
		})
	}
	return nil
}

// loadInherited adds the earlier writers' unclaimed lines to the keys that into already has.
func (s *statement) loadInherited(ctx context.Context, into map[dayAmount][]inheritedLine, p problem.Progress) error {
	keys := map[string]dayAmount{} // by the transaction's reference
	for i := range s.book.Lines {
		l := &s.book.Lines[i]
		key := dayAmount{l.Date, l.Units * books.SignOf(s.account.Class)}
		if _, wanted := into[key]; wanted && !s.claimed[l.Ref] && s.postingRef(derivedRef.FindString(l.Ref)) == l.Ref {
			keys[l.Ref] = key
		}
	}
	if len(keys) == 0 {
		return nil
	}
	return s.Books.Transactions(ctx, books.TransactionsQuestion{BookQuestion: s.in.BookQuestion}, p, func(t *books.BookTransaction) error {
		key, ok := keys[t.Ref]
		if !ok || t.Place.Origin == s.balance.Writer {
			return nil
		}
		details, err := s.details(cmp.Or(t.Donor, t.Recipient), t.Commits)
		into[key] = append(into[key], inheritedLine{details, derivedRef.FindString(t.Ref), t.Reversed})
		return err
	})
}
