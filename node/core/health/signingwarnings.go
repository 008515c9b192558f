package health

import (
	"pyvnode/node/base/problem"
	"pyvnode/p2p"
)

func (w *warnings) ofWriting(s *Status) {
	switch {
	case s.Stopped != "":
		w.grave("disk", "check the disk, then start the node again", "nothing is stored any more: %s", s.Stopped)
	case s.Signing == p2p.SigningStopped:
		w.grave("own-log-forked", "find out who else has this node's key: a copied or restored directory, or a thief",
			"this node does not write any more: %s", s.SigningWhy)
	case s.Space.Short(): // reported by ofSpace
	case s.Signing == p2p.SigningBehind:
		w.grave("not-writing", "wait: what is missing is being fetched, and then the node writes", "this node does not write yet: %s", s.SigningWhy)
	case s.Confirmable && s.Restored:
		w.grave("not-writing", "start the other parties' nodes, and import any auditor's copy. "+
			"If no other node can have newer records, confirm that this is the only copy",
			"this node does not write yet: %s", s.SigningWhy).try(problem.ConfirmOnlyCopy)
	case s.Confirmable:
		w.grave("not-writing", "start another party's node or, to work without it, confirm that this is the only copy of this node",
			"this node does not write yet: it is waiting for another node to answer").try(problem.ConfirmOnlyCopy)
	case s.Signing == p2p.SigningWaiting:
		w.grave("not-writing", "check that other nodes run and can be reached", "this node does not write yet: %s", s.SigningWhy).try(problem.ShowPeers)
	}
	if s.Twin != "" {
		w.grave("same-key", "stop one of them before both write: two nodes with one key sign two histories",
			"%s says that another node runs with this node's key", w.partyName(s.Twin.String()))
	}
}
