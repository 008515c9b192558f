package core

import (
	"pyvnode/ledger"
	"pyvnode/node/core/health"
)

// storeRival implements [pyvnode/p2p.Options.Contradicted].
func (n *Node) storeRival(e *ledger.Entry) {
	if err := n.safeguards.update(func(s *health.RestoreState) { s.SetRival(health.RivalOf(e)) }); err != nil {
		n.log.Error("cannot record that a peer has a different entry of this node's log, so a restart would forget that", "error", err)
	}
}

// restartWithoutReplaced implements [pyvnode/p2p.Options.Replaced]. It restarts the node only once for
// each rival, because a full disk would otherwise make it restart for ever.
func (n *Node) restartWithoutReplaced(e *ledger.Entry) {
	rival := health.RivalOf(e)
	if s := n.safeguards.state(); s.Rival == rival && s.Replaced {
		return
	}

	err := n.safeguards.update(func(s *health.RestoreState) {
		s.Rival = rival
		s.Replaced = true
	})
	if err != nil {
		n.log.Error("cannot record that entries of this node's log were replaced", "error", err)
		return
	}
	n.log.Warn("restarting, to set aside entries of this node's log that were replaced", "first", e.Header.Seq)
	n.Restart()
}
