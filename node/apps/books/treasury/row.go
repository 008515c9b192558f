package treasury

import (
	"cmp"
	"slices"
	"strings"
)

// row is the instruction to book one statement line. Plans, the register, accepted groups and the
// classifier all produce rows, and [booker.apply] books them.
type row struct {
	Answer // without tags
	seen   sight

	// confirmed is set if a person gave or accepted the row.
	confirmed bool

	// unattended is set if nobody will answer the waiting lines of other statements, so that the row
	// must not wait for them.
	unattended bool

	// after is the line that must be booked first, or nil. The row's own cells can imply one too.
	after *line
}

// seenList holds a short hash of each entry, debt and approval that was shown for a line. A plan has it at
// the end of the row's reference. It starts with seenPrefix, even if nothing was shown.
type seenList string

const (
	seenPrefix     = "~"
	seenHashLength = 6
)

// The kinds of thing in a [seenList].
const (
	seenEntry    = "entry"
	seenDebt     = "debt"
	seenApproval = "approval"

	// seenMatch has no ID. It says that the line was shown as the same money as an entry.
	seenMatch = "match"
)

func seenHash(kind, id string) string { return shortHash(kind + " " + id)[:seenHashLength] }

func (s seenList) with(kind, id string) seenList {
	if s.has(kind, id) {
		return s
	}
	return cmp.Or(s, seenPrefix) + seenList(seenHash(kind, id))
}

func (s seenList) has(kind, id string) bool {
	hash := seenHash(kind, id)
	for rest := strings.TrimPrefix(string(s), seenPrefix); len(rest) >= seenHashLength; rest = rest[seenHashLength:] {
		if strings.HasPrefix(rest, hash) {
			return true
		}
	}
	return false
}

// sight records which entries, debts and approvals were shown to the person who answered a row.
type sight struct {
	list seenList

	// allEntries and allExpected are set for a row that has no list, and is trusted to know every entry, or
	// every debt and approval.
	allEntries, allExpected bool
}

// seesAll is the sight of a row that was decided from the book as it is now.
var seesAll = sight{allEntries: true, allExpected: true}

func (s sight) hasEntry(key string) bool { return s.allEntries || s.list.has(seenEntry, key) }
func (s sight) hasDebt(o *openDebt) bool { return s.allExpected || s.list.has(seenDebt, o.Ref) }

func (s sight) hasApproval(p *approval) bool {
	return s.allExpected || s.list.has(seenApproval, shortProposalID(p))
}

// listSeen returns everything in the book that a line may be the same money as. It must be called before
// the run's lines use up debts, so that a change to one row does not make another row's list incomplete.
func (v *accountView) listSeen(l *line) seenList {
	seen := seenList(seenPrefix)
	if l.twin.grade != unrelated {
		seen = seen.with(seenMatch, "")
	}
	if l.Repeats != "" {
		seen = seen.with(seenEntry, l.Repeats)
	}
	for _, e := range v.fittingEntries(l) {
		seen = seen.with(seenEntry, e.key)
	}
	for _, end := range v.otherEnds(l, true) {
		if end.entry != nil {
			seen = seen.with(seenEntry, end.entry.key)
		}
	}
	for _, o := range v.possibleDebts(l, v.debts) {
		seen = seen.with(seenDebt, o.Ref)
	}
	for _, item := range v.expected[l.Units] {
		if item.proposal != nil {
			seen = seen.with(seenApproval, shortProposalID(item.proposal))
		}
	}
	return seen
}

// fittingEntries returns the entries that a line may be. It omits those that are certainly another line's.
func (v *accountView) fittingEntries(l *line) []*entry {
	found := slices.Clone(l.twin.found)
	for _, e := range within(v.free[l.Units], l.Date.AddDays(-daysToClear), l.Date.AddDays(daysToClear)) {
		if !e.claimed && !slices.Contains(l.twin.found, e) && v.gradeEntry(e, l, Answer{}) != unrelated {
			found = append(found, e)
		}
	}
	return found
}

// possibleDebts returns the debts of an index that may be those of a line's payee. If either of them has no
// name, only a debt of the line's amount counts.
func (v *accountView) possibleDebts(l *line, x *debtIndex) []*openDebt {
	if len(x.lines) == 0 {
		return nil
	}
	sameAmount := slices.DeleteFunc(slices.Clone(x.byAmount[l.size()]), func(o *openDebt) bool {
		haveNames := o.Who != "" && l.Party() != ""
		return haveNames || !o.isOpenFor(l) || o.Units != l.size()
	})
	return joinDebts(x.ofPayee(l, ""), x.ofCutName(l, ""), sameAmount)
}

// row returns what the register and a plan without guesses show for a line. Guesses are left out, and so
// is a fund that follows from the book.
func (l *ImportedLine) row() Answer {
	a := l.Answer
	if l.isGuess() {
		a = Answer{Who: a.Who, Fund: a.Fund}
	}
	switch {
	case l.internals().fundImplied:
		a = a.parts()[0]
		a.Amount = ""
		a.Fund = ""
		if l.internals().categoryImplied {
			a.Category = ""
		}
	case a.What == AsSkipped || (a.What == "" && isMatch(l.Doubt)):
		a.Fund = l.internals().usualFund // It is needed if the line turns out to be new.
	}
	return l.asWritten(a)
}
