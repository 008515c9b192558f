package casting

import (
	"errors"
	"slices"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
)

// forward passes a statement on to the first party that takes it, and returns that party's answer,
// which the voter's client verifies. Only statements signed by a registered card get this far, so
// that strangers cannot use up this node's share of a party's limits.
func (s *Server) forward(q *Request, h *Held, parties []peer.ID, waits func() bool) *Answer {
	if _, refused := s.check(q, h); refused != nil {
		return &Answer{Refused: refused}
	}
	if q.Wait != "" && !waits() {
		q.Wait = ""
	}
	answer := &Answer{Refused: refuse(RefusedCannot, "this node forwards votes, and no party is connected to take them")}
	for _, id := range parties {
		if s.opts.Host.Network().Connectedness(id) != network.Connected {
			continue
		}
		a, err := (&Client{host: s.opts.Host, to: peer.AddrInfo{ID: id}}).request(s.ctx, q)
		var refused *RefusedError
		switch {
		case err == nil:
			return a
		case errors.As(err, &refused):
			// Another party may be less busy, or have the registration already.
			again := []RefusalReason{RefusedCannot, RefusedBusy, RefusedTooMany, RefusedNoBallot, RefusedNotRegistered}
			if answer = (&Answer{Refused: &refused.Refusal}); !slices.Contains(again, refused.Refusal.Reason) {
				return answer
			}
		default:
			s.opts.Log.Debug("cannot forward a vote", "party", id, "error", err)
		}
	}
	return answer
}
