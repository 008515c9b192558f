package model

import (
	"cmp"
	"slices"
	"strings"
)

// SeenList holds a short hash of each entry, debt and approval that was shown for a line. A plan has it at
// the end of the row's reference. It starts with SeenPrefix, even if nothing was shown.
type SeenList string

// SeenPrefix starts every [SeenList].
const SeenPrefix = "~"

const seenHashLength = 6

// The kinds of thing in a [SeenList].
const (
	SeenEntry    = "entry"
	SeenDebt     = "debt"
	seenApproval = "approval"

	// SeenMatch has no ID. It says that the line was shown as the same money as an entry.
	SeenMatch = "match"
)

func seenHash(kind, id string) string { return ShortHash(kind + " " + id)[:seenHashLength] }

// With returns the list with one more item. kind is a constant such as [SeenEntry].
func (s SeenList) With(kind, id string) SeenList {
	if s.Has(kind, id) {
		return s
	}
	return cmp.Or(s, SeenPrefix) + SeenList(seenHash(kind, id))
}

// Has reports whether the list has an item.
func (s SeenList) Has(kind, id string) bool {
	hash := seenHash(kind, id)
	for rest := strings.TrimPrefix(string(s), SeenPrefix); len(rest) >= seenHashLength; rest = rest[seenHashLength:] {
		if strings.HasPrefix(rest, hash) {
			return true
		}
	}
	return false
}

// HasOlderAnswers reports whether any of some answers lacks a [SeenList].
func HasOlderAnswers(answers map[string]Answer) bool {
	for _, a := range answers {
		if a.Seen == "" {
			return true
		}
	}
	return false
}

// Sight records which entries, debts and approvals were shown to the person who answered a row.
type Sight struct {
	List SeenList // empty unless the row is to be booked exactly as written

	// AllEntries and AllExpected are set for a row that has no list, and is trusted to know every entry, or
	// every debt and approval.
	AllEntries, AllExpected bool
}

// SeesAll is the sight of a row that was decided from the book as it is now.
var SeesAll = Sight{AllEntries: true, AllExpected: true}

// IsListed reports whether the row has a list, and so comes from the register or a plan without guesses.
func (s Sight) IsListed() bool { return s.List != "" }

// HasEntry reports whether the row has seen the entry with a key.
func (s Sight) HasEntry(key string) bool { return s.AllEntries || s.List.Has(SeenEntry, key) }

// HasDebt reports whether the row has seen a debt.
func (s Sight) HasDebt(o *Debt) bool { return s.AllExpected || s.List.Has(SeenDebt, o.Ref) }

// HasApproval reports whether the row has seen an approved payment.
func (s Sight) HasApproval(p *Approval) bool {
	return s.AllExpected || s.List.Has(seenApproval, ShortProposalID(p))
}

// ListSeen returns everything in the book that a line may be the same money as. It must be called before
// the run's lines use up debts, so that a change to one row does not make another row's list incomplete.
func (v *View) ListSeen(l *Line) SeenList {
	seen := SeenList(SeenPrefix)
	if l.Twin.Grade != Unrelated {
		seen = seen.With(SeenMatch, "")
	}
	if l.Repeats != "" {
		seen = seen.With(SeenEntry, l.Repeats)
	}
	for _, e := range v.FittingEntries(l) {
		seen = seen.With(SeenEntry, e.Key)
	}
	for _, end := range v.OtherEnds(l, true) {
		if end.Entry != nil {
			seen = seen.With(SeenEntry, end.Entry.Key)
		}
	}
	for _, o := range v.PossibleDebts(l, v.Debts) {
		seen = seen.With(SeenDebt, o.Ref)
	}
	for _, item := range v.Expected[l.Units] {
		if item.Proposal != nil {
			seen = seen.With(seenApproval, ShortProposalID(item.Proposal))
		}
	}
	return seen
}

// FittingEntries returns the entries that a line may be. It omits those that are certainly another line's.
func (v *View) FittingEntries(l *Line) []*Entry {
	found := slices.Clone(l.Twin.Found)
	for _, e := range EntriesWithin(v.Free[l.Units], l.Date.AddDays(-DaysToClear), l.Date.AddDays(DaysToClear)) {
		if !e.claimed && !slices.Contains(l.Twin.Found, e) && v.GradeEntry(e, l, Answer{}) != Unrelated {
			found = append(found, e)
		}
	}
	return found
}

// PossibleDebts returns the debts of an index that may be those of a line's payee. If either of them has no
// name, only a debt of the line's amount counts.
func (v *View) PossibleDebts(l *Line, x *DebtIndex) []*Debt {
	if len(x.Lines) == 0 {
		return nil
	}
	sameAmount := slices.DeleteFunc(slices.Clone(x.ByAmount[l.Size()]), func(o *Debt) bool {
		haveNames := o.Who != "" && l.Party() != ""
		return haveNames || !o.IsOpenFor(l) || o.Units != l.Size()
	})
	return JoinDebts(x.OfPayee(l, ""), x.OfCutName(l, ""), sameAmount)
}
