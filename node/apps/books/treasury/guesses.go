package treasury

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// Guess lists the entries of an account that release 0.9.0 or older booked on the same guess. It stays
// under "To do" until it is confirmed. An entry leaves the list when it is amended or cancelled, or its import is undone.
type Guess struct {
	// ID is for [Decisions]. Accepting it confirms the entries. Rejecting a match returns its line to the inbox.
	ID      string `json:"group"`
	Account string `json:"account"`
	Why     string `json:"why"`

	// Matched is set if a line was taken for an existing entry. Such a guess is about that line alone.
	Matched bool `json:"matched,omitempty"`

	Count   int            `json:"count"`
	Since   book.Date      `json:"since"` // the date of the oldest line
	Entries []GuessedEntry `json:"entries"`

	lines []*model.Line
}

// GuessedEntry is an entry of a [Guess].
type GuessedEntry struct {
	Ref  string `json:"ref"`
	Text string `json:"text"` // its date, amount and category
}

// String describes the guess as a finding.
func (g *Guess) String() string {
	const maxNamed = 5
	var refs []string
	for _, e := range g.Entries[:min(len(g.Entries), maxNamed)] {
		refs = append(refs, e.Ref)
	}
	if g.Count > len(refs) {
		refs = append(refs, "and others")
	}
	return fmt.Sprintf("%s of %s booked on a guess (%s): %s. Amend what is wrong, and confirm the rest in the inbox",
		problem.Plural(g.Count, "line", "lines"), g.Account, strings.Join(refs, ", "), g.Why)
}

// bookedGuesses returns the guessed lines that have entries of their own, and so are not in a.Stored.
func bookedGuesses(a *model.Account) []*model.Line {
	return slices.DeleteFunc(slices.Clone(a.Guessed), func(l *model.Line) bool { return l.Matched != nil })
}

// listGuesses returns the account's open guesses.
func listGuesses(a *model.Account) (all []Guess) {
	byWhy := map[string]int{}
	for _, l := range slices.SortedFunc(slices.Values(a.Guessed), model.CompareLines) {
		at, isListed := byWhy[l.Guess.Why]
		key := l.Ref
		if l.Matched != nil {
			isListed = false
			key = l.Matched[0]
		}
		if !isListed {
			at = len(all)
			byWhy[l.Guess.Why] = at
			all = append(all, Guess{Account: a.Label, Why: l.Guess.Why, Matched: l.Matched != nil, Since: l.Date})
		}

		g := &all[at]
		g.ID = model.ShortHash(g.ID + l.Ref + g.Why)[:8] // A new entry changes the ID, so that it is not confirmed unseen.
		g.Count++
		g.Entries = append(g.Entries, GuessedEntry{l.Guess.Ref, a.PublicText(a.ByKey[key])})
		g.lines = append(g.lines, l)
	}
	return all
}

// guess returns the inbox's guess with an ID, or nil.
func (in *Inbox) guess(id string) *Guess {
	if at := slices.IndexFunc(in.Guesses, func(g Guess) bool { return g.ID == id }); at >= 0 {
		return &in.Guesses[at]
	}
	return nil
}

// answerGuesses ends the guesses that d accepts, and undoes the matches that it rejects.
func (t *Treasury) answerGuesses(ctx context.Context, d *Decisions, p problem.Progress) error {
	ix, err := t.indexInbox(ctx, d.BookQuestion, p)
	if err != nil {
		return err
	}

	var changed []*model.Line
	var erase []uuid.UUID
	for _, a := range ix.OwnAccounts {
		for _, g := range listGuesses(a) {
			rejected := slices.Contains(d.Reject, g.ID)
			if !rejected && !slices.Contains(d.Accept, g.ID) {
				continue
			}
			for _, l := range g.lines {
				l.Guess = nil
				if !g.Matched {
					erase = append(erase, l.Notes...)
					continue
				}
				if rejected {
					if err := ix.unmatch(ctx, a, l); err != nil {
						return err
					}
				}
				changed = append(changed, l)
			}
		}
	}

	superseded, err := t.storeLines(ctx, ix.Balance, changed)
	if err != nil {
		return fmt.Errorf("saving the answered guesses: %w", err)
	}
	return t.store().Forget(ctx, append(erase, superseded...))
}

// unmatch rejects a line's match, and gives its entries their earlier clearing dates back.
func (ix *bookIndex) unmatch(ctx context.Context, a *model.Account, l *model.Line) error {
	if err := ix.writeRecords(ctx, ix.Balance, restoredClearings(a, l), nil); err != nil {
		return fmt.Errorf("restoring the clearing dates: %w", err)
	}
	l.Matched = nil
	l.ClearedBefore = nil
	return nil
}
