package problem

import (
	"fmt"

	"pyvnode/ledger"
)

// NotMemberError reports that the genesis document does not allow this node to write.
type NotMemberError struct {
	Origin  ledger.Origin
	Network string
}

func (e *NotMemberError) Error() string {
	return fmt.Sprintf("%v is not a member of network %q, so it cannot write there", e.Origin, e.Network)
}

// Explain implements [Explained].
func (e *NotMemberError) Explain() *Problem {
	return Because(ClassDenied, "not-a-member", "only the network's parties may write. To become one, ask a party to invite this node; "+
		"a quorum approves the change after you have answered the invitation").Try(AnswerInvitation)
}

// NeedsNodeError reports that signing requires a running node. If the directory was copied or
// restored from a backup, peers may hold newer entries of its own log, and only a running node can
// check for them.
type NeedsNodeError struct {
	Network, Data string
	Restored      bool // the directory was restored from a backup, or copied
	SoleParty     bool // there is no other party to ask
}

func (e *NeedsNodeError) Error() string {
	if e.Restored && e.SoleParty {
		return "this directory was copied, rebuilt or restored from a backup, so this node signs nothing until you " +
			"confirm that it is the only copy, and no node runs on " + e.Data
	}

	why := fmt.Sprintf("others write in network %q too", e.Network)
	if e.Restored {
		why = "this directory was copied, rebuilt or restored from a backup, and others may hold what was signed since"
	}
	return fmt.Sprintf("%s, so this node must ask them how far its own log goes before it signs, and no node runs on %s to ask them", why, e.Data)
}

// Explain implements [Explained].
func (e *NeedsNodeError) Explain() *Problem {
	if e.Restored && e.SoleParty {
		return Because(ClassDenied, "needs-node", HintStoppedSoleParty).Try(ConfirmOnlyCopy)
	}
	return Because(ClassDenied, "needs-node", "start the node").Try(RunNode, e.Data)
}

// HintPaused is the advice for a restored or copied node that waits for its peers.
const HintPaused = "ask everybody who has a node of this network to start it. " +
	"If you are the only party, restart this node once they have synced, and confirm that it is the only copy. " +
	"If the directory was only moved, and the original will never run again, " +
	`you can instead start the node once with the setting "alone". See who is connected`

// HintContradicted is the advice for a paused node whose withheld entries a peer contradicts.
const HintContradicted = "keep this node running, and wait until every other party has answered. " +
	"If one is lost for good, restore the older backup again"

// HintAwaitRestart is the advice for a node that has yet to set replaced entries aside. It restarts by
// itself only once, so waiting does not help after a failure.
const HintAwaitRestart = "restart this node. It needs as much free disk space as its ledger takes, " +
	"and its log output names any other obstacle"

// HintInvited is the advice for a node that has answered an invitation, and has not joined yet.
const HintInvited = "keep this node running: it joins by itself once the other parties are ready. " +
	"To use it without them, withdraw the answer"

// HintAwaitRival is the advice for a node that has set replaced entries aside, and lacks those that took
// their place.
const HintAwaitRival = "keep this node running, and wait for the party that has the missing entries. " +
	"If no party has them any more, the node's status will say what to do"

// HintSoleParty is the advice for the only party of a network after a move, a copy or a restore. Waiting
// does not end its pause. It goes with [ConfirmOnlyCopy].
const HintSoleParty = "if the original is stopped for good, and wrote nothing that this node lacks, confirm that this is the only copy"

// HintStoppedSoleParty is [HintSoleParty] for a node that is not running.
const HintStoppedSoleParty = "start the node. Then, " + HintSoleParty

// HintShortLog is the advice for a node whose log lacks entries that it once had. It goes with
// [RebuildLedger], and names only steps that lose nothing.
const HintShortLog = "any other parties return the entries while their nodes and this one run. Otherwise stop the node, " +
	"connect its backup disk, and rebuild the ledger, which says what to do if entries are still missing"

// HintRebuild is the advice for a damaged ledger. It goes with [RebuildLedger].
const HintRebuild = "rebuild the stopped node's ledger from its readable entries, its backups and its peers, which keeps the damaged files"

// PrivateKindError reports that a kind is private in a network, so its records are never published.
type PrivateKindError struct{ Kind, Network string }

func (e *PrivateKindError) Error() string {
	return fmt.Sprintf("records of kind %q are private in network %q and never published", e.Kind, e.Network)
}

// Explain implements [Explained].
func (e *PrivateKindError) Explain() *Problem {
	return Because(ClassDenied, "private-kind", "a private kind holds what must not be public, such as voters' names; choose another kind")
}

// sentinelError is a sentinel error that implements [Explained].
type sentinelError struct {
	class                 Class
	reason, message, hint string
	todo                  *ToDo
}

// New returns a sentinel error with a class, reason, hint and optional task.
func New(class Class, reason, message, hint string, todo ...*ToDo) error {
	e := &sentinelError{class: class, reason: reason, message: message, hint: hint}
	if len(todo) > 0 {
		e.todo = todo[0]
	}
	return e
}

func (e *sentinelError) Error() string { return e.message }

// Explain implements [Explained].
func (e *sentinelError) Explain() *Problem {
	return &Problem{Class: e.class, Reason: e.reason, Hint: e.hint, ToDo: e.todo}
}

// Errors from a running node.
var (
	// ErrBusy indicates that the node is at its request limit.
	ErrBusy = New(ClassFailure, "busy", "the running node is busy", "try again in a moment")
	// ErrStopping indicates that the node is shutting down and accepts no more requests.
	ErrStopping = New(ClassFailure, "stopping", "the running node is stopping",
		"everything reported as stored is safe; start the node again and repeat the command")
	// ErrNoConsole indicates that the node serves no console.
	ErrNoConsole = New(ClassFailure, "no-console", "the running node serves no console", "start it with a console")
	// ErrConnectionLost indicates that the node stopped responding during a request. Unacknowledged
	// records may or may not be stored, and are safe to submit again.
	ErrConnectionLost = New(ClassFailure, "connection-lost", "the running node stopped responding",
		"check what happened to the node, then run the command again: records that are already stored are recognised")
)
