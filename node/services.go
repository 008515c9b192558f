package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"

	libp2pnet "github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/prometheus/client_golang/prometheus"

	"pyvnode/ledger"
	"pyvnode/legacy/replicate"
	"pyvnode/node/access/journal"
	"pyvnode/node/ballots"
	"pyvnode/node/localapi"
	"pyvnode/node/original"
	"pyvnode/node/records"
	"pyvnode/node/settings"
	"pyvnode/p2p"
)

// serveAll starts the servers for pages, the local API, original clients and, if registry is not
// nil, metrics.
func (r *Running) serveAll(ctx context.Context, registry *prometheus.Registry) error {
	r.address = r.newAddress()
	if err := r.listenPages(ctx); err != nil {
		return err
	}
	writer := r.node.Noting(r.journal, journal.Entry{Way: journal.Socket, Who: "operator"})
	o := localapi.Options{
		Writer:    writer,
		Elections: r.office(writer),
		Books:     r.bookkeeping(writer),
		Audiences: r.audiences(writer),
		Mail:      r.mail,
		Parties:   r.parties,
		Importer:  r.node.Importer, Vouching: records.Counting(r.live), Snapshot: r.node.store.Snapshot,
		Status: r.Status, Peers: r.peers, Links: r.net.Links, Replication: r.replication,
		Address: r.address, Welcome: r.WelcomeLink, Levels: r.o.Levels, Log: settings.PartLogger(r.o.Logger, settings.PartAPI),
		ConfirmOnlyCopy: r.confirmOnlyCopy,
		SyncState:       r.SyncState,
		Connect:         r.net.Meet,
		Stop:            sync.OnceFunc(func() { close(r.stopAsked) }),
		Receipts:        r.tiles.ReceiptsIn,
		Data:            r.o.Data,
	}
	if r.pages.console != nil {
		o.WebLogin = r.pages.console.LoginCode
	}
	var err error
	if registry != nil {
		if r.metrics, err = listenMetrics(r.o.Metrics, registry, r.ready); err != nil {
			return wrapListenError(settings.Metrics, err)
		}
		o.Count = countRequests(registry)
		r.serve(r.metrics.serve)
	}
	r.api = localapi.NewServer(o)
	var l net.Listener
	if l, r.where, err = localapi.Listen(r.o.Data); err != nil {
		return fmt.Errorf("local API: %w", err)
	}
	if err := r.serveOriginals(ctx); err != nil {
		_ = l.Close()
		return err
	}
	if err := r.address.Start(); err != nil {
		return errors.Join(err, l.Close())
	}
	r.serve(func() error { return r.api.Serve(l) })
	for _, s := range r.pages.all() { // last, because the pages read the fields set above
		r.serve(s.Serve)
	}
	return nil
}

// ready returns an error while the node is starting or the ledger rejects writes.
func (r *Running) ready() error {
	if !r.listens.Load() {
		return errors.New("the node is starting")
	}
	return r.node.store.Taking()
}

// Answers is a liveness check that reads from the ledger. It blocks while the store hangs.
func (r *Running) Answers(ctx context.Context) error { return r.node.store.Answers(ctx) }

// office returns the running node's ballots. If w is nil, they are read-only.
func (r *Running) office(w records.Writer) *ballots.Office {
	return ballots.NewElections(r.node.Reader, ballots.ElectionOptions{
		Writer: w, NodeWrite: r.write, Follows: r.elections, ViewAfter: r.o.ViewAfter, Acting: &r.acting, Secrets: r.node.secrets,
		Rules: func(version int) records.Counts { return r.counts(p2p.BallotRulesProtocol(version)) },
		Venue: r.node.venue, Reachable: r.reachable,
	})
}

// reachable reports whether this node is connected to a party, directly or through a relay.
func (r *Running) reachable(party ledger.Origin) bool {
	h := r.net.Host()
	return h != nil && h.Network().Connectedness(party.PeerID()) != libp2pnet.NotConnected
}

// extraConnections returns how many more connections the voting page accepts during meetings. All
// phones may connect at once, to wait for the next item and to vote.
func (r *Running) extraConnections() int { return 2 * r.node.venue.Crowd().Present }

// counts reports, for each party, whether its node advertises the protocol for the newest ballot or
// book rules.
func (r *Running) counts(rules protocol.ID) records.Counts {
	return func(party ledger.Origin) (counts, known bool) { return r.net.Counts(party, rules) }
}

// serveOriginals starts the server for the original protocol, if enabled.
func (r *Running) serveOriginals(ctx context.Context) error {
	if r.o.Legacy == nil {
		return nil
	}
	return r.listenTCP(settings.LegacyListen, r.o.Legacy.Address, func(address string) (_ net.Addr, err error) {
		server := *r.o.Legacy
		server.Address = address
		r.originals, err = original.Start(ctx, original.Options{
			Server: server, Login: r.o.Replication, Reader: r.node.Reader, Writer: r.node.Writer,
			Users: r.users, Journal: r.journal, Log: settings.PartLogger(r.o.Logger, settings.PartLegacy),
		})
		if err != nil {
			return nil, err
		}
		return r.originals.Addr(), nil
	})
}

// replication returns the replication status of the configured original servers.
func (r *Running) replication(ctx context.Context) ([]replicate.HostInfo, error) {
	if r.originals == nil {
		return []replicate.HostInfo{}, nil
	}
	return r.originals.Replication(ctx)
}

func (r *Running) serve(serve func() error) {
	r.serving.Go(func() {
		if err := serve(); err != nil {
			r.log.Error("a listener failed", "error", err)
			r.failed <- err
		}
	})
}
