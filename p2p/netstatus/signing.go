package netstatus

import (
	"fmt"

	"pyvnode/ledger"
)

// SigningState indicates whether a node may sign its own entries.
type SigningState string

// The states of the own-head check.
const (
	SigningReady SigningState = "ready"
	// Waiting for enough members or configured peers to report their head of this node's log.
	SigningWaiting SigningState = "waiting"
	// Peers hold entries of this node's log that are missing locally. They are being fetched.
	SigningBehind SigningState = "behind"
	// This node's log has been forked: another signer is using its key.
	SigningStopped SigningState = "stopped"
	// The network is changing its parties. The node signs again in the successor.
	SigningSealed SigningState = "sealed"
	// The node has answered an invitation, and signs nothing until it is in that network.
	SigningInvited SigningState = "invited"
	// Not a member, or no key.
	SigningNever SigningState = "no-rights"
)

// A node is paused while it may not be the only and newest copy of itself. It then signs nothing until
// all parties have reported the head of its log and reports of a twin have expired, or until its
// operator confirms that it is the only copy. These are the causes of a pause.
const (
	PauseRestored = "restored" // the data directory was restored from a backup
	PauseCopied   = "copied"   // its files were copied or put back, or its own entries came back from a peer
	PauseRebuilt  = "rebuilt"  // its ledger was rebuilt, or is new although its key has signed before
	PauseTwin     = "twin"     // parties have seen another node with the same key
)

// MayLackOwnEntries reports whether the cause of a pause means that the node may lack entries of its
// own log.
func MayLackOwnEntries(pause string) bool { return pause != "" && pause != PauseTwin }

// DescribePause returns the cause of a pause as a clause about the node.
func DescribePause(pause string) string {
	switch pause {
	case PauseRestored:
		return "it was restored from a backup"
	case PauseRebuilt:
		return "its ledger was rebuilt or started afresh"
	case PauseTwin:
		return "another node was seen running with its key"
	}
	return "its files were copied or put back from a copy"
}

// NotReadyError explains why a node may not sign and what to do about it.
type NotReadyError struct {
	State SigningState
	Why   string
	// Confirmable reports whether [pyvnode/p2p.Network.ConfirmOnlyCopy] would end the wait.
	Confirmable bool
	// Paused is the cause of the node's pause, such as [PauseCopied]. It is empty for other refusals.
	Paused string
	// SoleParty reports whether the network has no other party, whose answer could end a pause.
	SoleParty bool
	// Twin reports whether the node waits because parties see another node with its key.
	Twin bool
	// OwnMissing is the number of entries that the node's log once had and now lacks.
	OwnMissing uint64
	// Contradicted reports whether a peer has a different entry in the place of one that the node
	// withholds.
	Contradicted bool
	// AwaitsRestart reports whether the contradicted entries are known to be replaced. The node sets them
	// aside only when it starts.
	AwaitsRestart bool
	// AwaitsRival reports whether the node has set replaced entries aside, and a party that has not
	// answered may have the ones that took their place.
	AwaitsRival bool
}

func (e *NotReadyError) Error() string { return "this node does not sign: " + e.Why }

// ShortLogError returns the refusal of a paused node whose log lacks entries that it once had.
func ShortLogError(missing uint64, pause string) *NotReadyError {
	return &NotReadyError{
		State:      SigningWaiting,
		Why:        fmt.Sprintf("%s, and its log lacks %d of the entries that it once had", DescribePause(pause), missing),
		Paused:     pause,
		OwnMissing: missing,
	}
}

// ContradictedError returns the refusal of a paused node whose withheld entries a peer's rival
// contradicts.
func ContradictedError(rival *ledger.Entry, pause string) *NotReadyError {
	return &NotReadyError{
		State:        SigningWaiting,
		Why:          fmt.Sprintf("%s, and a peer has a different entry %d of its log", DescribePause(pause), rival.Header.Seq),
		Paused:       pause,
		Contradicted: true,
	}
}
