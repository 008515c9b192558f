package node

import (
	"context"
	"io"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/node/health"
	"pyvnode/node/network/earlier"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/records/intake"
	"pyvnode/p2p"
)

// openEarlier opens the ledgers of all predecessor networks and serves them to peers. If some are
// missing, the node fetches them and restarts.
func (r *Running) openEarlier(ctx context.Context) {
	o := earlier.Options{Host: r.net.Host(), Ledgers: map[ledger.Hash]earlier.Ledger{}, Log: r.log, MayFetch: r.mayFetchEarlier,
		Cut: r.parties.ExportCut, Neighbours: func() []peer.ID { return r.neighbours(p2p.EarlierProtocolID) }}
	r.openHistory(ctx)
	for _, e := range r.earlier {
		o.Ledgers[e.Genesis().Network()] = e
	}
	intake.OnBehind(r.node.Importer, func(c *handover.Chain) (bool, error) {
		err := r.parties.Adopt(c)
		return r.parties.Chain().Index(c.Last().Network()) >= 0, err
	})
	if r.node.archive != nil {
		r.node.archive.reload = r.restart
	}

	if missing := records.Missing(ctx, r.node.Reader); missing != nil {
		r.log.Info("an earlier network's ledger is missing; requesting it from other parties", "network", missing.Network.Short(), "reason", missing.Cause)
		o.FetchMissing = func(ctx context.Context, s *earlier.Service) error {
			return r.fetchEarlier(ctx, s, &missing.Predecessor)
		}
		r.missingEarlier = true
	}
	r.handing = earlier.Start(o)
}

// fetchEarlier fetches the missing ledgers from want backwards, and restarts the node if it got any.
func (r *Running) fetchEarlier(ctx context.Context, s *earlier.Service, want *ledger.Predecessor) error {
	a := r.node.archive
	defer a.Done()

	for ; want != nil; want = a.firstMissing(ctx, want) {
		before := r.fetchedEarlier.Load()
		progress := func(p intake.ImportProgress) { r.fetchedEarlier.Store(before + uint64(p.Entries)) }
		err := s.Fetch(ctx, want.Network, func(ctx context.Context, in io.Reader) error {
			f, err := ledger.NewEntryFileReader(in)
			if err == nil {
				_, err = a.Import(ctx, f, want, progress)
			}
			return err
		})
		if err != nil {
			r.fetchedEarlier.Store(before)
			return err
		}
		r.log.Info("received an earlier network's ledger", "network", want.Network.Short())
	}
	r.restart() // also if the ledger has arrived by other means
	return nil
}

// MissingWarnings warns that results are incomplete if r lacks an earlier ledger.
func MissingWarnings(r *records.Reader) []health.Warning {
	missing := records.Missing(context.Background(), r)
	if missing == nil {
		return nil
	}
	return []health.Warning{{
		Reason:  problem.EarlierMissing,
		Message: "older records are left out: this copy has no intact ledger of the earlier network " + missing.Network.Short(),
		Hint:    "a running node fetches the ledger from any peer that has it; or import another party's export",
	}}
}
