package node

import (
	"errors"
	"slices"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/prometheus/client_golang/prometheus"

	"pyvnode/node/ballots/casting"
	"pyvnode/node/records"
	"pyvnode/node/settings"
	"pyvnode/p2p"
)

// serveCards starts accepting card votes from any client, if enabled. Statements need no role,
// because the card signed them.
func (r *Running) serveCards(registry *prometheus.Registry) {
	var counted func(casting.RefusalReason, bool)
	if registry != nil {
		counted = countStatements(registry)
	}
	if !r.o.Cast {
		return
	}
	o := casting.Options{
		Host: r.net.Host(), Genesis: r.node.Genesis(), Counts: casting.Counted(r.elections, r.node.store), Vouching: records.Counting(r.live),
		Writer: r.node.Writer, Forward: r.forwardVotesTo, Count: counted, Crowd: r.node.venue.Crowd, Log: settings.PartLogger(r.o.Logger, settings.PartCast),
		Entry: r.node.store.Exact,
	}
	if r.visitors != nil {
		o.Gate = r.visitors
	}
	r.casting = casting.Serve(o)
}

// forwardVotesTo returns the parties in a fixed order if this node may not write, and otherwise none.
func (r *Running) forwardVotesTo() (parties []peer.ID) {
	var notReady *p2p.NotReadyError
	if !errors.As(r.net.MaySign(), &notReady) || notReady.State != p2p.SigningNever {
		return nil
	}
	for _, o := range r.node.Genesis().Named() {
		parties = append(parties, o.PeerID())
	}
	slices.Sort(parties)
	return parties
}

// countStatements registers a counter of card statements, and returns the function that updates it.
func countStatements(registry *prometheus.Registry) func(refused casting.RefusalReason, stored bool) {
	statements := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "pyvnode_cast_statements_total", Help: "Card statements sent to this node, by outcome: stored, held (a duplicate), or the reason for rejection.",
	}, []string{"outcome"})
	registry.MustRegister(statements)
	for _, outcome := range []string{"stored", "held"} {
		statements.WithLabelValues(outcome) // export the series before the first statement
	}
	return func(refused casting.RefusalReason, stored bool) {
		outcome := "held"
		switch {
		case refused != "":
			outcome = string(refused)
		case stored:
			outcome = "stored"
		}
		statements.WithLabelValues(outcome).Inc()
	}
}
