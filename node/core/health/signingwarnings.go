package health

import (
	"pyvnode/node/base/problem"
	"pyvnode/p2p/netstatus"
)

// The reasons of the warnings about a node that has answered an invitation.
const (
	Invited    = "invited"     // it waits to join
	CannotJoin = "cannot-join" // it has records or a network of its own
)

func (w *warnings) checkWriting(s *Status) {
	before := len(w.all)
	w.checkSigning(s)
	diskWorks := s.Stopped == "" && s.DiskStalled == ""
	if netstatus.MayLackOwnEntries(s.Paused) && s.Twin == "" && diskWorks {
		markRollback(w.all[before:])
	}

	if s.Twin != "" {
		w.grave("same-key", "stop one of them now: two nodes with one key sign two histories",
			"%s says that another node runs with this node's key", w.partyName(s.Twin.String()))
	}
}

func (w *warnings) checkSigning(s *Status) {
	switch {
	case s.Stopped != "":
		w.grave("disk", "check the disk, then start the node again", "nothing is stored any more: %s", s.Stopped)
	case s.DiskStalled != "":
		w.grave("disk-stalled", "check the disk, or the server that provides it; the node goes on by itself once the disk answers",
			"nothing is being stored: %s", s.DiskStalled)
	case s.Signing == netstatus.SigningStopped:
		w.grave("own-log-forked", "find out who else has this node's key: a copied or restored directory, or a thief",
			"this node does not write any more: %s", s.SigningWhy)
	case s.Signing == netstatus.SigningInvited: // has a warning of its own, which a stopped node gives too
	case s.AwaitsRestart: // freeing disk space is not enough
		w.grave("not-writing", problem.HintAwaitRestart, "this node does not write yet: %s", s.SigningWhy)
	case s.Space.Short(): // reported by checkDiskSpace
	case s.Contradicted:
		w.grave("not-writing", problem.HintContradicted, "this node does not write yet: %s", s.SigningWhy)
	case s.AwaitsRival:
		w.grave("not-writing", problem.HintAwaitRival, "this node does not write yet: %s", s.SigningWhy)
	case s.Signing == netstatus.SigningBehind:
		w.grave("not-writing", "the node writes once a node that has the missing entries is connected, or an export from one is imported",
			"this node does not write yet: %s", s.SigningWhy)
	case s.OwnMissing > 0:
		w.grave("not-writing", problem.HintShortLog, "this node does not write yet: %s", s.SigningWhy).try(problem.RebuildLedger)
	case s.Paused != "" && s.Twin != "":
		w.grave("not-writing", "stop the other node with this key, and wait. If there is none, confirm that this is the only copy",
			"this node has paused writing: %s", s.SigningWhy).try(problem.ConfirmOnlyCopy)
	case s.Confirmable && s.Paused != "":
		w.grave("not-writing", "start any other nodes of this network, and import any auditor's copy. "+
			"If no other node can have newer records, confirm that this is the only copy",
			"this node does not write yet: %s", s.SigningWhy).try(problem.ConfirmOnlyCopy)
	case s.Confirmable:
		w.grave("not-writing", "start another node of this network or, to work without one, confirm that this is the only copy of this node",
			"this node does not write yet: it is waiting for another node to answer").try(problem.ConfirmOnlyCopy)
	case s.Signing == netstatus.SigningWaiting && netstatus.MayLackOwnEntries(s.Paused):
		w.grave("not-writing", problem.HintPaused, "this node does not write yet: %s", s.SigningWhy).try(problem.ShowPeers)
	case s.Signing == netstatus.SigningWaiting:
		w.grave("not-writing", "check that other nodes run and can be reached", "this node does not write yet: %s", s.SigningWhy).try(problem.ShowPeers)
	}
}
