package change

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/node/base/problem"
)

// Unfinished is work of an application that a change of parties would end.
type Unfinished struct {
	Text string // a clause for administrators, such as `the ballot "Roof" must be closed and counted`
	// Party is responsible for [Blocking] work, or owns [KeyBound] work. A [Notice] has one only if it
	// assumes that the change waits for that party's blocking work. A [LooseEnd] with one applies only if that
	// party leaves.
	Party ledger.Origin
	// IfAbandoned replaces the text of [Blocking] work when the terms abandon its party.
	IfAbandoned string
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
	// KeyBound work is a notice that applies only if its party's key is replaced or removed.
	KeyBound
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

// looseEnds returns a description of each loose end of a proposal.
func (p *Party) looseEnds(ctx context.Context, of *handover.Proposal) ([]string, error) {
	staying := slices.AppendSeq(slices.Clone(of.Proposed.Named()), maps.Keys(of.Terms.Keys))
	return p.unfinished(ctx, LooseEnd, staying...)
}

// losses describes the work that a proposal ends without waiting for it. An error becomes one more
// description, because it must not hold up the replacement of a stolen key.
func (p *Party) losses(ctx context.Context, of *handover.Proposal) (texts []string) {
	list := func(kind WorkKind) []Unfinished {
		all, err := p.o.Node.Unfinished(ctx, kind)
		if err != nil {
			texts = append(texts, "the change may end work that could not be listed: "+problem.MessageOf(err))
		}
		return all
	}

	if len(of.Terms.Abandon) > 0 {
		for _, work := range list(Blocking) {
			if slices.Contains(of.Terms.Abandon, work.Party) {
				texts = append(texts, cmp.Or(work.IfAbandoned, work.Text))
			}
		}
	}
	for _, work := range list(Notice) {
		if !slices.Contains(of.Terms.Abandon, work.Party) {
			texts = append(texts, work.Text)
		}
	}
	for _, work := range list(KeyBound) {
		if !of.Proposed.Names(work.Party) {
			texts = append(texts, work.Text)
		}
	}
	return texts
}
