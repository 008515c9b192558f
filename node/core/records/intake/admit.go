package intake

import (
	"context"
	"errors"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// pendingRecord tracks one record through admission and storage.
type pendingRecord struct {
	in    records.Input
	out   records.Outcome
	draft *ledger.Draft // nil if it was refused
	need  authority.Need

	condition Condition

	// For [Writer.enqueue]:
	changesDesk  bool
	unsignedVote bool              // a registration, or a vote or withdrawal without a card
	withdrawal   *authority.Event  // set if it must pass [Desk.checkWithdrawal]
	recheck      *authority.Claims // set for a user's vote whose role depends on the desk
}

// admit is the admission check for every record that enters the node's own log, whatever its
// source. It parses the record once and applies all rules to the result: form, proof of work, voter
// privacy, authority to speak for the party, and required citations.
func (w *Writer) admit(ctx context.Context, checker *ledger.Checker, one *pendingRecord) {
	in, out := &one.in, &one.out
	*out = records.Outcome{Line: in.Line, Offset: in.Offset, Key: in.KeptAs, Kind: in.Kind, Fate: records.Refused}
	d, err := w.read(checker, in, out)
	if out.Err = err; err != nil {
		return
	}
	out.Header, out.ContentID = d.Facts.Header, d.Facts.ContentID
	one.condition = Condition{
		Absent:       in.IfAbsent,
		Newest:       in.IfNewest,
		Replacing:    in.Replacing,
		Public:       in.Public,
		ProtectedKey: in.ProtectedKey,
	}
	if out.Err = one.condition.validate(d.Kind); out.Err != nil {
		return
	}

	claims := authority.ReadClaims(d.Kind, d.Payload, w.rules)
	if one.need, out.Err = w.check(ctx, in, d, &claims); out.Err != nil {
		return
	}
	if in.Admitted != nil {
		if out.Err = in.Admitted(ctx); out.Err != nil {
			return
		}
	}
	if d.Hops, d.MustCite = in.Hops, in.MustCite; d.MustCite == nil {
		d.MustCite = w.desk.cites(ctx, &claims)
	}

	risky, err := w.desk.mayBreakCount(ctx, &claims)
	if out.Err = err; err != nil {
		return
	}
	if risky {
		one.withdrawal = new(claims.Event)
	}

	one.draft = d
	one.unsignedVote = dependsOnDesk(&claims)
	one.changesDesk = changesDesk(&claims)
	if one.unsignedVote && !w.hasEveryRole() {
		one.recheck = new(claims)
	}
}

// read parses an input into a draft.
func (w *Writer) read(checker *ledger.Checker, in *records.Input, out *records.Outcome) (*ledger.Draft, error) {
	if in.Err == nil && in.Made != nil {
		return in.Made, nil
	}
	kind, packed, err := in.Read()
	if out.Kind = kind; err != nil {
		return nil, err
	}
	if err := w.CheckWritable(kind); err != nil {
		return nil, err
	}
	d, err := checker.Draft(kind, packed)
	if err == nil {
		return d, nil
	}
	if w.privacy == NoPersonalVotes { // a privacy violation takes precedence over other errors
		if personal := CheckAnonymous(kind, packed); personal != nil {
			return nil, personal
		}
	}
	if tooLong := (*ledger.RecordLengthError)(nil); errors.As(err, &tooLong) {
		return nil, &records.InputError{Reason: records.RecordTooLong, Detail: tooLong.Error()}
	}
	return nil, err
}

// check applies this node's rules to a record and returns the authority that it requires of its
// submitter.
func (w *Writer) check(ctx context.Context, in *records.Input, d *ledger.Draft, claims *authority.Claims) (need authority.Need, err error) {
	if w.privacy == NoPersonalVotes && claims.Personal != "" {
		return need, anonymousOnly(claims.Personal)
	}
	if err := records.CheckKept(in.KeptAs, d.Facts.Header); err != nil {
		return need, err
	}
	if need, err = w.authorize(ctx, claims); err != nil {
		return need, err
	}
	if err := w.checkPersonal(ctx, claims); err != nil {
		return need, err
	}
	if w.journal != nil && !need.None() {
		return need, w.journal.Ready(RecordPut)
	}
	return need, nil
}

// setOutcome records the store's result for a submitted record.
func (w *pendingRecord) setOutcome(a store.Appended) {
	out := &w.out
	if w.condition.Replacing != "" { // See [ConditionalSubmitter].
		out.Header = w.draft.Facts.Header
		out.ContentID = w.draft.Facts.ContentID
	}
	if a.Err == nil {
		out.Fate, out.Ack, out.Err = records.Stored, a.Ack, nil
		return
	}
	var duplicate *store.DuplicateError
	var conflict *store.ConflictError
	switch out.Err = a.Err; {
	case errors.As(a.Err, &duplicate):
		out.Fate, out.Held = records.Duplicate, duplicate.Ref
		out.Ended = duplicate.Ended
	case errors.As(a.Err, &conflict):
		out.Fate, out.Held = records.Conflict, conflict.Ref
		out.Ended = conflict.Ended
	case errors.As(a.Err, new(*authority.DeniedError)), w.withdrawal != nil && errors.As(a.Err, new(*problem.RefusedError)):
		out.Fate = records.Refused
	default:
		out.Fate = records.Failed
	}
}

// CheckWritable rejects a kind that can never be stored in the node's network.
func (w *Writer) CheckWritable(kind string) error {
	if err := ledger.CheckKind(kind); err != nil {
		return &records.InputError{Reason: records.BadKind, Detail: err.Error()}
	}
	if g := w.genesis; g.IsPrivate(kind) {
		return &problem.PrivateKindError{Kind: kind, Network: g.Name}
	}
	return nil
}
