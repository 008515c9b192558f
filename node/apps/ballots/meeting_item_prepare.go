package ballots

import (
	"context"
	"reflect"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/node/base/problem"
)

// preparation is the result of one step toward opening an item. If both fields are nil, the step wrote
// something and the next one can follow at once.
type preparation struct {
	ready   *election.Definition // the item can be opened
	keyless error                // it waits for its key; this says for whom
}

// prepare takes the next step toward opening an item: defining it, copying the roll, or making its key.
func (o *Office) prepare(ctx context.Context, m *sitting, item *AgendaItem, p problem.Progress) (step preparation, err error) {
	want, err := m.definitionOf(item)
	if err != nil {
		return step, err
	}
	if wrote, err := o.publishMotion(ctx, m, item); wrote || err != nil {
		return step, err
	}
	def := m.prepared()
	if def != nil && !sameButForTrustees(def, want) {
		def = nil
	}
	if want.Sealed != nil {
		if want.Sealed.Trustees, err = o.newTrustees(ctx, m, def); err != nil {
			return step, err
		} else if want.Sealed.Trustees != nil {
			def = nil
		}
	}
	if def == nil {
		payload, err := want.Payload()
		if err != nil {
			return step, err
		}
		return step, o.put(ctx, payload)
	}
	if def.By != "" {
		return preparation{ready: def}, nil
	}
	if err := o.joinKey(ctx, def); err != nil {
		return step, err
	}
	if err := o.advanceSoleTrustee(ctx, def.ID); err != nil {
		return step, err
	}
	if equal, err := o.updateRoll(ctx, m, def, p); err != nil || !equal {
		return step, err
	}
	if def.Sealed == nil {
		return preparation{ready: def}, nil
	}
	key, err := o.tallies.Key(ctx, def.ID)
	if err != nil || key.Stage == ceremony.Made {
		return preparation{ready: def}, err
	}
	var awaited []ledger.Origin
	for _, n := range slices.Concat(key.Waits, key.Guilty) {
		awaited = append(awaited, def.Sealed.Trustees[n-1])
	}
	step.keyless = problem.Refuse(problem.ClassFailure, "no-key", "try again when their nodes are running",
		"the item has no key: %s did not take part, and too few trustees are left", m.parties.List(awaited))
	return step, nil
}

// definitionOf returns the definition of an agenda item as of now, with all of the meeting's trustees.
func (m *sitting) definitionOf(item *AgendaItem) (*election.Definition, error) {
	d := &BallotDraft{
		Title: item.Draft.Title, UUID: item.ID, Questions: item.Draft.Questions, Unopposed: item.Draft.Unopposed, Overwrite: item.Draft.Overwrite,
		Late: new(item.Draft.By == ""), Weights: m.Weights, Proxies: m.Proxies, Test: m.Test, Contact: m.Contact, Language: m.Language,
		Item: &m.ID, Members: max(1, m.attendance.Members.Measure(m.Weights)), Number: item.Number,
		Rewords: item.Draft.Rewords, By: item.Draft.By,
	}
	if item.Secret {
		if d.Sealed = draftSealed(m.Meeting.Sealed); d.Sealed == nil {
			return nil, badAgenda("item %s is secret, but the meeting has no trustees", item.Number)
		}
	}
	def, err := d.Definition(m.Registrar, m.parties)
	if err != nil {
		return nil, err
	}
	def.Version = m.Rules()
	// Return it as it would be read back, so that it can be compared with a prepared definition.
	payload, err := def.Payload()
	if err != nil {
		return nil, err
	}
	r, err := record.FromDict(new(record.Dict).Set(record.Text(record.KeyPayload), payload))
	if err != nil {
		return nil, err
	}
	return election.Decode(election.KindBallot, r).Definition, nil
}

// prepared returns the newest item if it is unopened, and nil otherwise. Older unopened items are
// abandoned, so that trustees follow only one key generation.
func (m *sitting) prepared() *election.Definition {
	if len(m.defined) == 0 {
		return nil
	}
	d := m.defined[len(m.defined)-1]
	if slices.ContainsFunc(m.items, func(i election.Item) bool { return i.Definition == d }) {
		return nil
	}
	return d
}

// sameButForTrustees reports whether two definitions differ at most in their trustees.
func sameButForTrustees(a, b *election.Definition) bool {
	x, y := DraftOf(a), DraftOf(b)
	if x.Sealed != nil && y.Sealed != nil {
		x.Sealed.Trustees = y.Sealed.Trustees
	}
	return reflect.DeepEqual(x, y)
}
