package health

import (
	"time"

	"pyvnode/ledger"
	"pyvnode/p2p/netstatus"
)

// OutOfTouch returns the warning that says why a node may lack records that others have, or that they
// have confirmed. It returns nil if the node has no reason to think so. Only the status's Overview,
// Vouched, Space, Stopped and DiskStalled are needed.
func OutOfTouch(s *Status, g *ledger.Genesis, own ledger.Origin, now time.Time) *Warning {
	w := &warnings{parties: g.Parties, now: now}
	w.checkCounting(s.Vouched)
	lacksOwn := s.Signing == netstatus.SigningBehind || s.OwnMissing > 0
	cannotStore := s.DiskWarning() != nil
	if lacksOwn || (cannotStore && !g.OnlyWriter(own)) {
		w.checkWriting(s)
		w.checkDiskSpace(s.Space)
	}
	if len(w.all) > 0 {
		return &w.all[0]
	}
	if g.OnlyWriter(own) {
		return nil
	}

	w.checkPeers(s, g)
	w.checkNoPeers(s, g, g.Names(own))
	w.checkReleases(s)
	w.checkCosigners(s.Vouched, w.checkOfflineParties(s.Away, &g.Rules))
	w.checkBacklog(s)

	others := len(g.Named())
	if g.Names(own) {
		others--
	}
	for _, warning := range w.all {
		switch {
		case warning.Grave, warning.Reason == "alone", warning.Reason == "behind":
			return &warning
		case warning.Reason == "old-release" && len(s.TooOld) >= s.Peers:
			return &warning
		case warning.Reason == "party-away" && len(s.Away) >= others:
			return &warning
		}
	}
	return nil
}
