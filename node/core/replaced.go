package core

import (
	"pyvnode/ledger"
	"pyvnode/node/core/health"
)

// restartWithoutReplaced implements [pyvnode/p2p.Options.Replaced]. It restarts the node only once for
// each rival, because a full disk would otherwise make it restart for ever.
func (n *Node) restartWithoutReplaced(e *ledger.Entry) {
	rival := health.RivalOf(e)
	if n.safeguards.state().Rival == rival {
		return
	}

	if err := n.safeguards.update(func(s *health.RestoreState) { s.Rival = rival }); err != nil {
		n.log.Error("cannot record that entries of this node's log were replaced", "error", err)
		return
	}
	n.log.Warn("restarting, to set aside entries of this node's log that were replaced", "first", rival.Seq)
	n.Restart()
}
