package intake

import (
	"context"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/core/records"
)

// authorize returns the authority that a record requires now, and an error if w's author lacks it.
func (w *Writer) authorize(ctx context.Context, claims *authority.Claims) (authority.Need, error) {
	in := authority.Context{Private: w.genesis.Private}
	var err error
	switch {
	case w.desk == nil:
	case dependsOnDesk(claims):
		in.AtDesk, err = w.atDesk(ctx, &claims.Event)
	case claims.Kind == authority.KindAccess && claims.Subject != nil && in.Private:
		in.Subject, err = w.desk.subject(ctx, *claims.Subject)
	}
	if err != nil {
		return authority.Need{}, err
	}

	need := authority.Needs(claims, in)
	return need, need.Check(w.by, claims.Kind)
}

// hasEveryRole reports whether the author is the operator or the node, and not a user.
func (w *Writer) hasEveryRole() bool { return w.by.Operator || w.by.Node }

// HasRole reports whether the author has any role.
func (w *Writer) HasRole() bool { return w.hasEveryRole() || w.by.Roles != 0 }

// atDesk reports whether a count would take a vote as this node's word in its role as a desk.
func (w *Writer) atDesk(ctx context.Context, vote *authority.Event) (bool, error) {
	_, served, err := w.desk.ballotOf(ctx, vote)
	if err != nil || !served || w.hasEveryRole() { // telling the desk from the registrar can take a count
		return served, err
	}
	editsRoll, err := w.desk.editsRoll(ctx, vote)
	return !editsRoll, err
}

// subject reports what the record with a content ID defines.
func (d *Desk) subject(ctx context.Context, id record.ContentID) (authority.Subject, error) {
	e, err := store.FindContent(ctx, d.s, id)
	if e == nil || err != nil {
		return authority.SubjectUnknown, err
	}
	r, err := record.Parse(e.Record)
	if err != nil {
		return authority.SubjectUnknown, err
	}
	return d.rules.Subject(r), nil
}

// dependsOnDesk reports whether a record's role can change when the node serves or opens a ballot.
func dependsOnDesk(c *authority.Claims) bool {
	return c.Kind == authority.KindVote && !c.Event.Signed
}

// changesDesk reports whether a record serves or opens a ballot.
func changesDesk(c *authority.Claims) bool {
	return c.Kind == authority.KindBallot && (c.Event.Step == authority.StepServe || c.Event.Step == authority.StepOpen)
}

// enqueue submits the drafts of the admitted records.
//
// A count judges a vote by the entries before it in the log, which may be more than admission saw. A
// user's vote could otherwise be admitted without a role just before the node serves its ballot, and be
// stored just after. So enqueue checks such votes again, while no serve or open record is under way.
func (w *Writer) enqueue(ctx context.Context, all []pendingRecord, drafts ...*ledger.Draft) (records.Waiter, error) {
	if err := w.awaitTurn(ctx, drafts); err != nil {
		return nil, err
	}

	var changes, depends bool
	for i := range all {
		changes = changes || all[i].changesDesk || all[i].withdrawal != nil
		depends = depends || all[i].unsignedVote
	}

	switch {
	case w.desk == nil, !changes && !depends:
		return w.submitAdmitted(ctx, all, drafts)
	case changes:
		w.desk.order.Lock()
		defer w.desk.order.Unlock()
	default:
		w.desk.order.RLock()
		defer w.desk.order.RUnlock()
	}

	var err error
	for i := range all {
		one := &all[i]
		if one.recheck != nil {
			if one.need, err = w.authorize(ctx, one.recheck); err != nil {
				return nil, err
			}
		}
		if one.withdrawal != nil {
			if err := w.desk.checkWithdrawal(ctx, one.withdrawal); err != nil {
				return nil, err
			}
		}
	}

	wait, err := w.submitAdmitted(ctx, all, drafts)
	if err != nil || !changes {
		return wait, err
	}
	stored := wait(context.WithoutCancel(ctx)) // the desk sees a record only once it is durable
	return func(context.Context) []store.Appended { return stored }, nil
}
