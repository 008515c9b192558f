package health

import (
	"fmt"
	"path/filepath"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/node/base/problem"
	"pyvnode/p2p/netstatus"
)

// BacklogFile is the file in a data directory that records which peers were ahead of the node.
const BacklogFile = "backlog.json"

// Behind returns a warning if the node in a data directory, running or stopped, knows that the
// frontier held is incomplete, and otherwise nil. missing is a lower bound on the entries it lacks.
func Behind(data string, parties ledger.Parties, held ledger.Frontier) (w *Warning, missing uint64) {
	w = &Warning{Reason: "behind", Hint: "keep the node running until it has synced"}
	switch b, err := netstatus.ReadBacklog(filepath.Join(data, BacklogFile), held); {
	case err != nil:
		w.Message = fmt.Sprintf("this node may be behind its peers: %v", err)
	case b.Missing > 0:
		w.Message = behindText(b.Missing, b.Peer, parties)
		missing = b.Missing
	case b.NeverSynced:
		w.Message = "this node may be behind: it has not synced with any peer since it joined"
	default:
		return nil, 0
	}
	return w, missing
}

func behindText(missing uint64, from peer.ID, parties ledger.Parties) string {
	name := (&warnings{parties: parties}).partyName(from.String())
	return fmt.Sprintf("this node is behind: it lacks at least %s that %s reported", problem.Plural(missing, "entry", "entries"), name)
}

// checkBacklog warns of missing entries. A few are normal while the peer that has them is connected,
// unless fetching them has failed.
func (w *warnings) checkBacklog(s *Status) {
	switch p := s.Syncing; {
	case p != nil && p.Done+behindEntries <= p.Total:
		w.warn("behind", "wait: it catches up by itself", "behind: %s still to be fetched, from %s",
			problem.Plural(p.Total-p.Done, "entry", "entries"), w.partyName(p.Peer.String()))
	case s.FetchError != "":
		w.warn("behind", "if it does not catch up, see that peer's last error",
			"%s, and the last attempt to sync failed", behindText(s.Missing, s.MissingFrom, w.parties)).try(problem.ShowPeers)
	case p != nil:
	case s.Stalled:
		w.warn("behind", "it catches up when a peer that has them is online; see who is connected",
			"%s before disconnecting", behindText(s.Missing, s.MissingFrom, w.parties)).try(problem.ShowPeers)
	case s.Missing >= behindEntries:
		w.warn("behind", "if it does not catch up, see that peer's last error",
			"%s", behindText(s.Missing, s.MissingFrom, w.parties)).try(problem.ShowPeers)
	}
}
