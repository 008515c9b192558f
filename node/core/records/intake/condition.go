package intake

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/logindex"
)

// ReasonCondition is the reason code of a record whose condition does not hold.
const ReasonCondition = "condition-failed"

// Condition is a precondition on the existing records of a new record's key. The zero value always holds.
type Condition struct {
	Absent bool   // the party has no record with the key
	Newest string // the content ID of the party's newest record, or its place as NETWORK/ORIGIN/SEQ

	Replacing records.Replacing `json:",omitempty"` // the record replaces the current records of all parties
	Public    bool              `json:",omitempty"` // those may be private, although the record is not
	// ProtectedKey is the key of a record without Replacing, if its current records must not be private.
	ProtectedKey string `json:",omitempty"`
}

// IsZero reports whether c requires nothing.
func (c Condition) IsZero() bool { return c == Condition{} }

// validate rejects a condition that could never be checked.
func (c Condition) validate(kind string) error {
	switch {
	case c.IsZero():
		return nil
	case records.IsProtocolKind(kind):
		return usageError(fmt.Sprintf("records of kind %q cannot have a condition", kind), "")
	case c.Replacing != "" && (c.Absent || c.Newest != ""):
		return usageError("a record has both replaces and a condition", "leave out if_absent and if_newest")
	case c.Absent && c.Newest != "":
		return usageError("a record has two conditions", "require either that its key is absent, or its newest record")
	case c.Newest == "":
		return nil
	}

	// Logs restart in each network, so ORIGIN/SEQ could name another record than the caller has seen.
	if ref, err := records.ParseReference(c.Newest); err != nil || (ref.Content == nil && strings.Count(c.Newest, "/") != 2) {
		return usageError(
			fmt.Sprintf("the condition's newest record %q is neither a content ID nor of the form NETWORK/ORIGIN/SEQ", record.Shorten(c.Newest)),
			"give the content_id from the result of a put, or from the key's history")
	}
	return nil
}

// holds reports whether a valid condition is true of the newest record, which is nil if there is none.
func (c Condition) holds(ctx context.Context, newest *logindex.Match) (bool, error) {
	if c.Absent || newest == nil {
		return c.Absent && newest == nil, nil
	}
	e, err := newest.Read(ctx)
	if err != nil {
		return false, err
	}
	stored := &store.Stored{Entry: e}

	ref, _ := records.ParseReference(c.Newest)
	if ref.Content != nil {
		_, id, err := records.ContentOf(stored)
		return id == *ref.Content, err
	}

	network, _, _ := strings.Cut(strings.ToLower(c.Newest), "/")
	if *ref.Place != newest.Ref() || !strings.HasPrefix(newest.In.Genesis().Network().String(), network) {
		return false, nil
	}
	_, differs := records.FilterByHash(ref, []*store.Stored{stored}) // the place may be pinned to a hash
	return differs == nil, nil
}

// ConditionError reports that a record with a condition was not stored.
type ConditionError struct {
	// Newest is this party's newest record with the key, as NETWORK/ORIGIN/SEQ. It is empty if there is none.
	Newest string
	// Conflict is set if a different record has the same key and time.
	Conflict *store.ConflictError
	// Copy is the place of the same record in another party's log, if that copy kept the record from
	// being stored.
	Copy string
}

func (e *ConditionError) Error() string {
	state := "this party has no record with this key"
	if e.Newest != "" {
		state = "this party's newest record with this key is " + e.Newest
	}

	switch {
	case e.Conflict != nil:
		return e.Conflict.Error() + "; " + state
	case e.Copy != "":
		return "another party has stored the same record as " + e.Copy + "; " + state
	}
	return "the condition does not hold: " + state
}

// Unwrap returns the conflict, if there is one.
func (e *ConditionError) Unwrap() error {
	if e.Conflict == nil {
		return nil
	}
	return e.Conflict
}

// Explain implements [problem.Explained].
func (e *ConditionError) Explain() *problem.Problem {
	p := problem.Because(problem.ClassFailure, ReasonCondition, "read the key's history, and decide again")
	if e.Conflict != nil {
		p.Reason = "header-conflict"
	}
	if e.Conflict != nil || e.Copy != "" {
		p.Hint += "; a new record needs another time"
	}
	return p
}

// ConditionalSubmitter is like [records.Submitter], with one condition for each draft. If a draft
// replaces records, its Facts afterwards name the record that was stored, or that was there already.
type ConditionalSubmitter func(ctx context.Context, drafts []*ledger.Draft, conditions []Condition) (records.Waiter, error)

// WithConditions returns a writer that passes records to submit whenever one of them has a condition.
// Other writers refuse such records.
func (w *Writer) WithConditions(submit ConditionalSubmitter) *Writer {
	conditional := *w
	conditional.submitIf = submit
	return &conditional
}

var errNoConditions = problem.Refuse(problem.ClassFailure, "failure", "", "conditions cannot be checked here")

// submitAdmitted submits the drafts of the admitted records, with their conditions.
func (w *Writer) submitAdmitted(ctx context.Context, all []pendingRecord, drafts []*ledger.Draft) (records.Waiter, error) {
	var conditions []Condition
	var first Condition
	for i := range all {
		if all[i].draft != nil {
			conditions = append(conditions, all[i].condition)
			first = cmp.Or(first, all[i].condition)
		}
	}

	switch {
	case first.IsZero():
		return w.submit(ctx, drafts...)
	case w.submitIf == nil:
		return nil, errNoConditions
	}
	return w.submitIf(ctx, drafts, conditions)
}

// NewestOf returns the newest record that a [*ConditionError] in err names, or "".
func NewestOf(err error) string {
	if failed, ok := errors.AsType[*ConditionError](err); ok {
		return failed.Newest
	}
	return ""
}
