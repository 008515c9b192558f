package ballots

import (
	"context"
	"errors"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Act implements [Elections].
func (o *Office) Act(ctx context.Context, a Act, p problem.Progress) (*Acted, error) {
	if err := records.MayWrite(o.reader); err != nil {
		return nil, err
	}
	if a.Action == election.ActionClose && !a.DryRun && o.refuseEnded(ctx, a.Ballot, p) == nil {
		if err := o.prepareClose(ctx, &a, p); err != nil {
			return nil, err
		}
	}
	o.acting.Lock()
	defer o.acting.Unlock()
	if done, err := o.writtenBefore(ctx, &a); done != nil || err != nil {
		return done, err
	}
	if err := o.refuseEnded(ctx, a.Ballot, p); err != nil {
		return nil, err
	}
	if err := o.refuseItemAct(ctx, &a); err != nil {
		return nil, err
	}
	if done, err := o.closedByItself(ctx, &a, p); done != nil || err != nil {
		return done, err
	}
	if a.Action == ActionAmend && a.Draft == nil {
		return o.finishAmending(ctx, &a, p)
	}
	return o.perform(ctx, &a, p)
}

// perform validates an act and writes its record. The caller holds acting.
func (o *Office) perform(ctx context.Context, a *Act, p problem.Progress) (*Acted, error) {
	plan, err := o.plan(ctx, a, p)
	if err != nil {
		return nil, err
	}
	plan.Action, plan.DryRun = a.Action, a.DryRun
	if err := o.warnOfChange(ctx, plan, p); err != nil {
		return nil, err
	}
	if plan.Payload, err = record.AppendJSON(nil, plan.payload); err != nil {
		return nil, err
	}
	if a.DryRun {
		plan.Code, plan.CardText, plan.Slip = "", "", "" // only a real write generates these
		return plan.Acted, nil
	}
	if plan.blocked != nil {
		return nil, plan.blocked
	}
	if err := refuseSideEffects(plan.sideEffects); err != nil && !a.AcceptRisk {
		return nil, err
	}
	if o.writer == nil {
		return nil, errors.ErrUnsupported
	}
	if err := o.announceGapBefore(ctx, plan); err != nil {
		return nil, err
	}
	if err := o.settleAttendance(ctx, plan); err != nil {
		return nil, err
	}
	if err := o.write(ctx, plan, a.Header); err != nil {
		return plan.Acted, err
	}
	o.followUp(ctx, plan)
	return plan.Acted, nil
}

// writtenBefore returns the record already written with the act's header, or nil if there is none.
func (o *OfficeReader) writtenBefore(ctx context.Context, a *Act) (*Acted, error) {
	kind := kindOf(a.Action)
	put, r, err := o.reader.WrittenUnder(ctx, kind, a.Header)
	if put == nil || err != nil {
		return nil, err
	}
	if action := election.Action(records.TextField(r, "Action")); action != a.Action && (a.Action != ActionAmend || action != election.ActionDefine) {
		return nil, problem.Refuse(problem.ClassFailure, "header-conflict", "use a new header for each record", "%v is the header of another record", *a.Header)
	}
	acted := &Acted{Action: a.Action, Kind: kind, MustCite: []records.Place{}, Changes: []string{"nothing: it was done before"}, Put: put}
	acted.Payload, err = record.AppendJSON(nil, r.Payload())
	return acted, err
}

// kindOf returns the kind of the record that an act writes.
func kindOf(a election.Action) string {
	switch a {
	case election.ActionRegister, election.ActionCast, election.ActionUncast, election.ActionWithdraw, election.ActionChallenge:
		return election.KindVote
	}
	return election.KindBallot
}

// write makes the record and stores it.
func (o *Office) write(ctx context.Context, plan *recordPlan, header *uuid.UUID) error {
	cite := map[ledger.Origin]uint64{}
	for _, at := range plan.MustCite {
		cite[at.Origin] = at.Seq
	}
	in := records.Make(ctx, o.writer.Genesis(), records.ToMake{Kind: plan.Kind, Payload: plan.payload, Header: header, MustCite: cite})
	in.Admitted = plan.admitted
	out, err := o.writer.WriteOne(ctx, in)
	if err != nil {
		return err
	}
	result := out.Result("")
	plan.Put = &result
	at := records.Place{Origin: out.Ack.Origin, Seq: out.Ack.Seq, Hash: out.Ack.Hash}
	plan.Safe = append(plan.Safe, at)
	if plan.Action == election.ActionDefine || plan.Action == ActionAmend {
		plan.Ballot.ID = out.ContentID
		plan.ToDo.On = []string{plan.Ballot.Short()}
	}
	if plan.Action == election.ActionRegister {
		plan.Reg = out.ContentID.String()
	}
	if plan.written != nil {
		if err := plan.written(ctx); err != nil {
			return err
		}
	}
	return o.countHeld(ctx, nil)
}
