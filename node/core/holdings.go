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

	newest, _, err := n.ledger.Newest(ctx, 1)
	if err != nil && ctx.Err() == nil {
		n.log.Warn("cannot read the newest record", "error", err)
	}
	if len(newest) > 0 {
		h.Newest = &health.NewestRecord{Origin: newest[0].Origin, Hops: newest[0].Hops, HopsKnown: newest[0].HopsKnown}
	}
	return h
}

// partyHoldings returns how much each other party is known to have. It omits a party if neither a report
// nor its signed entries tell.
func (n *Node) partyHoldings(ctx context.Context, parties []health.Party, own health.LogSizes) map[ledger.Origin]health.PartyHoldings {
	all := map[ledger.Origin]health.PartyHoldings{}
	reports := n.net.FrontierReports()

	for _, p := range parties {
		if p.Own {
			continue
		}

		var held health.PartyHoldings
		var err error
		if report, ok := reports[p.Origin.PeerID()]; ok {
			held.Reported = report.At
			held.Sizes, err = n.knownSizes.Of(ctx, p.Origin, report.Frontier, own)
		} else {
			held.Sizes, err = n.knownSizes.OfUnreported(ctx, p.Origin, own)
		}
		if err != nil && ctx.Err() == nil {
			n.log.Warn("cannot tell which entries a party has cited", "error", err)
		}
		if held.Sizes != nil {
			all[p.Origin] = held
		}
	}
	return all
}
