package election

import (
	"fmt"

	"pyvnode/ledger/record"
)

// IsOriginal reports whether an event is a vote in the original clients' format, which identifies
// the voter by voter ID instead of by registration (rule F8).
func (e *Event) IsOriginal() bool { return e.Vote != nil && !e.Vote.HasReg }

// SayOriginal describes the choice in an original client's vote.
func (d *Definition) SayOriginal(e *Event) string {
	if c, ok := d.OriginalChoices(e); ok {
		return d.Say(c)
	}
	return fmt.Sprintf("%q, which is not an option", record.Shorten(e.Labels.Prim))
}

// OriginalChoices returns the choices in an original client's vote. It reports false if the vote
// does not match any option.
func (d *Definition) OriginalChoices(e *Event) (c Choices, ok bool) {
	if e.Vote.HasChoices {
		return e.Vote.Choices, true
	}
	option, blank, ok := d.originalChoice(e.Labels.Prim)
	switch {
	case blank:
		return Choices{}, true
	case ok:
		return Choices{d.Questions[0].ID: {option}}, true
	}
	return nil, false
}
