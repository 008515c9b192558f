package core

import (
	"context"
	"io"
	"maps"
	"sync/atomic"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/earlier"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/core/tlog/tiles"
	"pyvnode/p2p"
)

// Earlier is a running node's view of an earlier network.
type Earlier struct {
	*records.Earlier
	Tiles *tiles.Logs
}

// history holds the final ledgers of the node's earlier networks.
type history struct {
	networks []*Earlier       // newest first
	service  *earlier.Service // serves earlier ledgers, and those proposed as final (cuts)
	missing  bool             // the ledger of an earlier network is being fetched
	kept     *datadir.Ledger  // see [Node.KeptCopy]
	lastCopy *records.Reader  // see [Node.LastCopy]
	fetched  atomic.Uint64    // entries of earlier ledgers received so far
	failures atomic.Int64     // downloads of earlier ledgers that began and failed
}

// Earlier returns the earlier networks whose ledgers the node has, newest first.
func (n *Node) Earlier() []*Earlier { return n.history.networks }

// EarlierMissing reports whether the node is still fetching the ledger of an earlier network.
func (n *Node) EarlierMissing() bool { return n.history.missing }

// FormerParties names the keys of earlier networks, including those whose ledgers this node lacks.
func (n *Node) FormerParties() ledger.Parties {
	all := ledger.Parties{}
	for i := range n.parties.chain.Links {
		maps.Copy(all, n.parties.chain.At(i).Parties)
	}
	maps.Copy(all, n.ledger.Reader.FormerNames(context.Background()))
	return all
}

// openHistory opens the ledgers of all earlier networks and serves them to peers. If some are missing,
// the node fetches them and restarts.
func (n *Node) openHistory(ctx context.Context) {
	n.history = new(history)
	o := earlier.Options{
		Host:       n.net.Host(),
		Ledgers:    map[ledger.Hash]earlier.Ledger{},
		MayFetch:   n.access.mayFetchEarlier,
		Cut:        n.parties.ExportCut,
		Evidence:   func(ctx context.Context) [][]byte { return n.ledger.Reader.LateEvidence(ctx) },
		Neighbours: func() []peer.ID { return n.neighbours(p2p.EarlierProtocolID) },
		Log:        n.log,
	}
	for e := range n.ledger.Reader.History(ctx) {
		saved := n.cosigning.AddEnded(e.Store(), e.Certified(), checkpointFiles(e.Data))
		logs := n.tiles.AddEarlier(e.Store(), saved.Checkpoint, e.Certified())
		logs.SetEarliest(saved.Earliest)
		n.history.networks = append(n.history.networks, &Earlier{e, logs})
		o.Ledgers[e.Genesis().Network()] = e
	}

	// An imported file can bring handovers and earlier ledgers too.
	n.ledger.Importer.OnBehind(func(c *handover.Chain) (bool, error) {
		err := n.parties.Adopt(c)
		return n.parties.Chain().Index(c.Last().Network()) >= 0, err
	})
	if n.ledger.Archive != nil {
		n.ledger.Archive.RestartWith(n.Restart)
	}

	if missing := n.ledger.Reader.Missing(ctx); missing != nil {
		n.log.Info("an earlier network's ledger is missing; requesting it from other parties",
			"network", missing.Network.Short(), "reason", missing.Cause)
		n.history.missing = true
		n.history.kept = n.openKeptCopy(ctx, missing)
		n.useLastCopy(ctx)
		o.FetchMissing = func(ctx context.Context, s *earlier.Service) error {
			return n.fetchEarlier(ctx, s, &missing.Predecessor)
		}
	}

	fetching := marker{data: n.o.Data, name: health.FetchingFile}
	if err := fetching.set(n.history.missing); err != nil {
		n.log.Warn("cannot record whether an earlier ledger is being fetched", "error", err)
	}
	n.history.service = earlier.Start(o)
	n.tasks.Go(n.watchDamage)
	n.tasks.Go(n.saveDroppedForks)
	n.tasks.Go(n.saveEarlierCounts)
}

// saveEarlierCounts saves a count of confirmations for each earlier network that lacks one. A final
// ledger arrives without a count, and each command that reads it would otherwise count all its entries.
func (n *Node) saveEarlierCounts(ctx context.Context) {
	for _, e := range n.history.networks {
		if err := livecount.SaveFinal(ctx, e.Counted); err != nil && ctx.Err() == nil {
			n.log.Warn("cannot count the confirmations of an earlier network",
				"network", e.Genesis().Network().Short(), "error", err)
		}
	}
}

// saveDroppedForks saves the proof of each fork between an earlier network's final ledger and the
// node's own copy. The proof is normally saved when the final ledger arrives, but not if release
// 0.6.0 fetched that ledger, or if the node crashed just then.
func (n *Node) saveDroppedForks(ctx context.Context) {
	for _, e := range n.history.networks {
		if err := e.Dropped(ctx).Save(n.o.Data, e.Genesis()); err != nil {
			n.log.Warn("cannot save the proof of a fork; only a backup with secrets will have it",
				"network", e.Genesis().Network().Short(), "error", err)
		}
	}
}

// fetchEarlier fetches the missing ledgers from want backwards, and restarts the node if it got any.
func (n *Node) fetchEarlier(ctx context.Context, s *earlier.Service, want *ledger.Predecessor) error {
	a := n.ledger.Archive
	defer a.Done()

	for ; want != nil; want = a.FirstMissing(ctx, want) {
		before := n.history.fetched.Load()
		progress := func(p intake.ImportProgress) { n.history.fetched.Store(before + uint64(p.Entries)) }
		replacesKept := n.history.kept != nil && n.history.kept.Genesis().Network() == want.Network

		err := s.Fetch(ctx, want.Network, func(ctx context.Context, in io.Reader) (err error) {
			defer func() { n.noteDownload(ctx, want, err) }()

			f, err := ledger.NewEntryFileReader(in)
			if err != nil {
				return err
			}
			if replacesKept {
				return n.stageFinal(ctx, f, want, progress)
			}
			_, err = a.Import(ctx, f, want, progress)
			return err
		})
		if err != nil {
			n.history.fetched.Store(before)
			return err
		}
		n.log.Info("received an earlier network's ledger", "network", want.Network.Short())
		if replacesKept {
			break
		}
	}
	// Restart even if nothing had to be imported here, because the ledger may have arrived by other
	// means.
	n.Restart()
	return nil
}

// noteDownload counts a failed download of an earlier ledger, and warns of the first one.
func (n *Node) noteDownload(ctx context.Context, want *ledger.Predecessor, err error) {
	if err != nil && ctx.Err() == nil && n.history.failures.Add(1) == 1 {
		n.log.Warn("the download of an earlier network's ledger failed; starting again",
			"network", want.Network.Short(), "error", err)
	}
}

// records returns the number of entries in earlier networks, without witness entries.
func (h *history) records() (n uint64) {
	for _, e := range h.networks {
		n += listedRecords(e.Store())
	}
	return n
}

// listedRecords returns the number of entries that lists show of a ledger, or 0 if it cannot be read.
func listedRecords(s *store.Store) (n uint64) {
	c, err := store.CatalogOf(context.Background(), s)
	if err != nil {
		return 0
	}
	for _, kind := range c.Kinds() {
		if kind != ledger.KindWitness {
			n += c.Count(kind)
		}
	}
	return n
}
