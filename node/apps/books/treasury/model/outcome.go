package model

import (
	"cmp"
	"strings"
)

// Outcome is a line's answer, together with the reason if the line waits.
type Outcome struct {
	Answer

	// Splits is set for a transfer that is split among all funds. Fund then pays what the account lacks.
	Splits bool
	// Same has the entries that are the same money as the line.
	Same []*Entry

	After *Line // the line that must be booked first

	// Why is the reason for which the line waits. It is empty if the line can be booked.
	Why string

	Doubt string // as in [ImportedLine]
}

// Ask makes the line wait. If it already waits, the earlier reason is kept.
func (d *Outcome) Ask(why string) { d.Why = cmp.Or(d.Why, why) }

// AskAbout is like Ask, and also records a value of [ImportedLine.Doubt].
func (d *Outcome) AskAbout(doubt, why string) {
	if d.Why == "" {
		d.Why = why
		d.Doubt = doubt
	}
}

// Match makes the line the same money as some entries.
func (d *Outcome) Match(l *Line, entries []*Entry) {
	d.Answer = Answer{What: AsSkipped, Who: l.Party()}
	d.Same = entries
	l.Matched = nil
	for _, e := range entries {
		l.Matched = append(l.Matched, e.Key)
		e.Link = l
	}
}

// Follow makes the line wait for other lines.
func (d *Outcome) Follow(why string) { d.AskAbout(DoubtFollows, why) }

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
