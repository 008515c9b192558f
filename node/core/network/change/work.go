package change

import (
	"context"
	"slices"

	"pyvnode/ledger"
)

// Unfinished is work of an application that a change of parties would interrupt.
type Unfinished struct {
	Text  string        // a clause for administrators, such as `the ballot "Roof" must be closed and counted`
	Party ledger.Origin // responsible for [Blocking] work
}

// WorkKind says how [Unfinished] work affects a change of parties.
type WorkKind int

// The kinds of unfinished work.
const (
	// Blocking work delays the change until it is finished, or the terms abandon its party.
	Blocking WorkKind = iota
	// A LooseEnd delays the change until it is finished, or the proposer accepts its loss.
	LooseEnd
	// A Notice is shown with the proposal, and delays nothing.
	Notice
)

// unfinished returns a description of each unfinished task of the given kind. It skips the tasks of the
// parties in except.
func (p *Party) unfinished(ctx context.Context, kind WorkKind, except ...ledger.Origin) (texts []string, err error) {
	all, err := p.o.Node.Unfinished(ctx, kind)
	for _, work := range all {
		if !slices.Contains(except, work.Party) {
			texts = append(texts, work.Text)
		}
	}
	return texts, err
}
