package casting

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/p2p/netstatus"
)

// RefusalReason is a machine-readable reason why a node refuses a request, or why a card can no
// longer vote.
type RefusalReason string

// The reasons.
const (
	RefusedMalformed     RefusalReason = "malformed"
	RefusedTooLong       RefusalReason = "too-long"
	RefusedNetwork       RefusalReason = "other-network"
	RefusedNoBallot      RefusalReason = "no-such-ballot"
	RefusedNotRegistered RefusalReason = "not-registered"
	RefusedOtherReg      RefusalReason = "other-registration"
	RefusedSignature     RefusalReason = "bad-signature"
	RefusedBeforeOpen    RefusalReason = "before-open"
	RefusedBadChoice     RefusalReason = "bad-choice"
	RefusedForm          RefusalReason = "other-form" // a plaintext vote in a secret ballot, or the reverse
	RefusedProof         RefusalReason = "bad-proof"
	RefusedNumber        RefusalReason = "number-used"
	RefusedLimit         RefusalReason = "overwrite-limit"
	RefusedInherited     RefusalReason = "earlier-card" // a card cannot take back a vote or check-in that it did not make
	RefusedClosed        RefusalReason = "closed"
	RefusedWithdrawn     RefusalReason = "withdrawn"
	RefusedReplaced      RefusalReason = "card-replaced"
	RefusedTooMany       RefusalReason = "too-many"
	RefusedBusy          RefusalReason = "busy"
	RefusedCannot        RefusalReason = "cannot-store"
	RefusedCounting      RefusalReason = "count-started"    // enough trustees have named the sum to decrypt
	RefusedSecrecy       RefusalReason = "secrecy-weakened" // by an amendment of the card's ballot
	RefusedRules         RefusalReason = "old-program"      // the client does not support the ballot's rules
	RefusedPrivate       RefusalReason = "members-only"     // the client has not proved that it holds a card
)

// Refusal explains why a node rejected a request.
type Refusal struct {
	Reason  RefusalReason `json:"reason"`
	Message string        `json:"message"`
	// Versions lists the IDs that cards of a private ballot can derive from, if this one is not registered.
	Versions []record.ContentID `json:"versions,omitempty"`
	// Objection is set for a replaced or withdrawn card of a private ballot.
	Objection *Objection `json:"objection,omitempty"`
}

func refuse(reason RefusalReason, format string, args ...any) *Refusal {
	return &Refusal{Reason: reason, Message: fmt.Sprintf(format, args...)}
}

// refusals holds, for each reason, the class of the problem and what the voter can do.
var refusals = map[RefusalReason]struct {
	class problem.Class
	hint  string
	task  problem.Task
}{
	RefusedMalformed:     {problem.ClassUsage, "", ""},
	RefusedTooLong:       {problem.ClassUsage, "vote for fewer options, or make the text shorter", ""},
	RefusedNetwork:       {problem.ClassBad, "ask a node of the network that is named on the card", ""},
	RefusedNoBallot:      {problem.ClassNotFound, "check the ballot's ID, or ask a node that holds the registrar's log", ""},
	RefusedNotRegistered: {problem.ClassDenied, "check the code and the ballot; a card that was registered recently may not have reached this node yet", ""},
	RefusedOtherReg:      {problem.ClassDenied, "ask again: the card has a new registration", ""},
	RefusedSignature:     {problem.ClassBad, "", ""},
	RefusedBeforeOpen:    {problem.ClassDenied, "vote again when the ballot is open", ""},
	RefusedBadChoice:     {problem.ClassUsage, "see which options there are", problem.ShowOptions},
	RefusedForm:          {problem.ClassUsage, "ask for the ballot again, and vote again", ""},
	RefusedProof:         {problem.ClassBad, "vote again; if it happens again, use another device", ""},
	RefusedNumber:        {problem.ClassDenied, "this card has a newer vote; look at it, and vote again if it is not what you want", ""},
	RefusedLimit:         {problem.ClassDenied, "the last vote with the card stays as it is; if it is wrong, challenge it", problem.ChallengeVote},
	RefusedInherited:     {problem.ClassDenied, "", ""}, // the message says what to do
	RefusedClosed:        {problem.ClassDenied, "nothing that is sent now counts", ""},
	RefusedWithdrawn:     {problem.ClassDenied, "a withdrawal is final", ""},
	RefusedReplaced:      {problem.ClassDenied, "vote with the new card, or at the desk; this card can still challenge", ""},
	RefusedTooMany:       {problem.ClassDenied, "try again later, or at another node", ""},
	RefusedBusy:          {problem.ClassUnreachable, "try again, or at another node", ""},
	RefusedCannot:        {problem.ClassUnreachable, "try again later, or at another node", ""},
	RefusedCounting:      {problem.ClassDenied, "nothing that is sent now counts; ask the election office why voting ended", ""},
	RefusedSecrecy:       {problem.ClassDenied, "do not vote with this card; ask the election office for a new ballot and a new card", ""},
	RefusedPrivate:       {problem.ClassDenied, "use a card of this ballot, with the newest program or in a browser", ""},
	RefusedRules:         {problem.ClassUsage, "", ""},
}

// Reasons returns all reasons, in the order of their names.
func Reasons() []RefusalReason { return slices.Sorted(maps.Keys(refusals)) }

// RefusedError is returned by a client when a node refuses a request. Its text comes from the node
// and is untrusted.
type RefusedError struct{ Refusal Refusal }

func (e *RefusedError) Error() string { return "the node refuses: " + e.Refusal.Message }

// Explain implements [problem.Explained].
func (e *RefusedError) Explain() *problem.Problem {
	r := refusals[e.Refusal.Reason]
	p := problem.Because(r.class, string(e.Refusal.Reason), r.hint)
	if r.task != "" {
		return p.Try(r.task)
	}
	return p
}

// ElsewhereMay reports whether a request that failed with err might succeed at another node.
func ElsewhereMay(err error) bool {
	var refused *RefusedError
	if !errors.As(err, &refused) {
		return errors.As(err, new(*netstatus.UnreachableError))
	}
	switch refused.Refusal.Reason {
	case RefusedTooMany, RefusedBusy, RefusedCannot:
		return true
	}
	return false
}

// LieError reports an answer that no honest node would give.
type LieError struct{ Detail string }

func (e *LieError) Error() string { return "the node is not honest, or damaged: " + e.Detail }

// Explain implements [problem.Explained].
func (e *LieError) Explain() *problem.Problem {
	return &problem.Problem{Class: problem.ClassBad, Reason: "node-lies", Hint: "nothing was signed for it that it can use elsewhere; ask another node"}
}
