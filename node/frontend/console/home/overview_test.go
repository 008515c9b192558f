package home

import (
	"testing"
	"time"

	"pyvnode/node/core/health"
	"pyvnode/p2p/netstatus"
)

func TestPartnersAreCountedOnlyOnEvidence(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*health.Party)
		want   partnerSummary
	}{
		"all evidence":   {func(*health.Party) {}, partnerSummary{All: 1, Connected: 1, Confirmed: 1}},
		"not counted":    {func(p *health.Party) { p.VouchesForAll = false }, partnerSummary{All: 1, Connected: 1}},
		"not yet missed": {func(p *health.Party) { p.Peer = nil }, partnerSummary{All: 1, Confirmed: 1}},
		"offline":        {func(p *health.Party) { p.Away = new(time.Time) }, partnerSummary{All: 1, Offline: 1, Confirmed: 1}},
	} {
		partner := health.Party{Cosigner: true, Peer: new(health.Peer), VouchesForAll: true}
		c.change(&partner)

		s := &health.Status{Overview: netstatus.Overview{Peers: 1}, Named: []health.Party{{Own: true}, partner}}
		if got := summarisePartners(s); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
