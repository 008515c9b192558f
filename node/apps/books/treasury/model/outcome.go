package model

import (
	"cmp"
	"strings"
)

// Outcome is a line's answer, together with the reason if the line waits.
type Outcome struct {
	Answer

	// FundImplied is set if the fund follows from the line's original, or from an account's balances.
	FundImplied bool

	// Matched is set if the line is the same money as the entries in its [Line.Twin].
	Matched bool

	After *Line // the line that must be booked first

	// Why is the reason for which the line waits. It is empty if the line can be booked.
	Why string

	Doubt, Like, Evidence string // as in [ImportedLine]

	// Warning says what was assumed in order to book the line.
	Warning string
}

// Ask makes the line wait. If it already waits, the earlier reason is kept.
func (d *Outcome) Ask(why string) { d.Why = cmp.Or(d.Why, why) }

// Warn adds a warning.
func (d *Outcome) Warn(text string) {
	if d.Warning == "" {
		d.Warning = text
	} else if !strings.Contains(d.Warning, text) {
		d.Warning += "; " + text
	}
}

// Match makes the line the same money as the entries that it resembles.
func (d *Outcome) Match(l *Line) {
	d.Answer = Answer{What: AsSkipped, Who: l.Party()}
	d.Matched = true
	l.Matched = nil
	for _, e := range l.Twin.Found {
		l.Matched = append(l.Matched, e.Key)
		e.Link = l
	}
}

// Follow makes the line wait for other lines.
func (d *Outcome) Follow(why string) {
	d.Why = why
	d.DoubtAbout(DoubtFollows, "", "")
}

// DoubtAbout records the question that a waiting line raises. It does nothing if the line does not wait.
func (d *Outcome) DoubtAbout(doubt, like, evidence string) {
	if d.Why != "" {
		d.Doubt = doubt
		d.Like = like
		d.Evidence = evidence
	}
}

// RefsOf returns the references of some entries, separated by commas.
func RefsOf(entries []*Entry) string {
	refs := make([]string, len(entries))
	for i, e := range entries {
		refs[i] = e.Ref
	}
	return strings.Join(refs, ", ")
}

// DependOn makes a line wait for, and be booked after, the line of an entry.
func (d *Outcome) DependOn(e *Entry) {
	if e.From == nil {
		return
	}
	d.After = e.From
	if e.From.waits {
		d.Follow(FollowsLine)
	}
}
