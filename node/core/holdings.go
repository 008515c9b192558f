package core

import (
	"context"

	"pyvnode/ledger"
	"pyvnode/node/core/health"
)

// Holdings returns the node's view of its network, given its status.
func (n *Node) Holdings(ctx context.Context, s *health.Status) *health.Holdings {
	own := health.OwnHoldings{
		Settled: health.SizesOf(n.settled.Frontier()),
		Sizes:   health.SizesOf(n.ledger.Store().Frontier()),
		Records: n.host.Live.EventsAmong,
	}
	h := health.HoldingsOf(s, own, n.partyHoldings(ctx, s.Named, own.Sizes))
	if n.originals != nil {
		h.OriginalClients = new(n.originals.Connections())
	}

	newest, _, err := n.ledger.Newest(ctx, kindsShown) // a sample, with the newest record of each kind
	if err != nil && ctx.Err() == nil {
		n.log.Warn("cannot read the newest record", "error", err)
	}
	if len(newest) > 0 {
		h.Newest = &health.NewestRecord{Origin: newest[0].Origin, Hops: newest[0].Hops, HopsKnown: newest[0].HopsKnown}
	}
	return h
}

// partyHoldings returns how much each party is known to have, for the parties that have reported.
func (n *Node) partyHoldings(ctx context.Context, parties []health.Party, own health.LogSizes) map[ledger.Origin]health.PartyHoldings {
	all := map[ledger.Origin]health.PartyHoldings{}
	reports := n.net.Reports()

	for _, p := range parties {
		report, ok := reports[p.Origin.PeerID()]
		if !ok {
			continue
		}

		sizes, err := n.knownSizes.Of(ctx, p.Origin, report.Frontier, own)
		if err != nil && ctx.Err() == nil {
			n.log.Warn("cannot tell which entries a party has cited", "error", err)
		}
		all[p.Origin] = health.PartyHoldings{Reported: report.At, Sizes: sizes}
	}
	return all
}
