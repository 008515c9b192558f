package core

import (
	"context"
	"crypto/ed25519"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/chores"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/network/founding"
	"pyvnode/node/core/original"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/follow"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/core/tlog/cosign"
	"pyvnode/node/core/tlog/tiles"
)

// Node is a running ledger node: its ledger is open and locked, and it is connected to its network.
// Its fields do not change after [Node.Start].
type Node struct {
	o       Options
	log     *slog.Logger
	key     ed25519.PrivateKey
	own     ledger.Origin
	started time.Time

	safeguards *safeguards
	shared     atomic.Bool // [datadir.SharedFile] exists

	// The parts, in the order in which they start.
	journal   *journal.Journal
	ledger    *datadir.Ledger
	access    *Access
	parties   *parties
	net       Network
	writes    *writePath
	host      *Host
	cosigning *cosign.Service
	tiles     *tiles.Logs
	founding  *founding.Service
	history   *history
	originals *original.Server // nil if disabled
	audits    *health.Audits
	apps      apps

	// The sources of [Node.Holdings].
	settled    *health.SettledFrontier
	knownSizes *health.KnownSizes

	tasks    *chores.Runner
	listened []string      // the listen addresses given to libp2p
	restarts chan struct{} // capacity 1
	stop     func()
	close    func() error
}

// Open starts a node in the network of its data directory. The node replicates, witnesses and accepts
// records until [Node.Close], even if ctx is cancelled. A node that is not allowed to write still
// serves its ledger.
//
// Open may return a [*records.NoLedgerError], an error from [identity.Read], or [durable.ErrLocked].
func Open(ctx context.Context, o Options) (*Node, error) {
	o.setDefaults()
	n := &Node{
		o:        o,
		log:      settings.PartLogger(o.Logger, settings.PartNode),
		started:  time.Now(),
		audits:   health.NewAudits(o.Data),
		apps:     apps{tasks: chores.New(context.Background())},
		tasks:    chores.New(context.Background()),
		restarts: make(chan struct{}, 1),
	}
	n.safeguards = &safeguards{data: o.Data}
	n.stop = sync.OnceFunc(n.stopDuties)
	n.close = sync.OnceValue(n.closeParts)

	if err := n.openParts(ctx); err != nil {
		return nil, errors.Join(err, n.Close())
	}
	return n, nil
}

func (n *Node) openParts(ctx context.Context) (err error) {
	if err := n.openLedger(ctx); err != nil {
		return err
	}
	n.cleanUp()
	n.settled = health.NewSettledFrontier(n.ledger.Store())
	n.knownSizes = health.NewKnownSizes(n.ledger.Store())

	// Set n.access and n.parties before joining the network, which consults both as soon as a peer
	// connects.
	n.access = newAccess(n.safeguards, n.ledger.Reader, n.own)
	if n.parties, err = n.newParties(); err != nil {
		return err
	}
	if err := n.joinNetwork(ctx); err != nil {
		return err
	}

	n.writes = n.newWritePath()
	n.host = n.newHost()
	n.startWitnessing()
	n.startCosigning()
	n.startFounding()
	n.openHistory(ctx)

	n.o.Metrics.WatchStore(n.ledger.Store())
	n.o.Metrics.WatchNetwork(n.overview)
	n.o.Metrics.WatchConfirmations(n.host.Live, n.o.witnessInterval())
	return nil
}

func (n *Node) openLedger(ctx context.Context) error {
	g, err := records.OwnGenesis(n.o.Data)
	if err != nil {
		return err
	}
	if n.key, err = identity.Read(n.o.Data); err != nil {
		return err
	}
	n.own = ledger.OriginOf(n.key)
	if err := datadir.CheckNotContradicted(n.o.Data); err != nil {
		return err
	}
	if n.journal, err = journal.Open(n.o.Data, nil); err != nil {
		return err
	}

	count := n.o.Metrics.CountCommits()
	watch := &ownLogWatch{data: n.o.Data, own: n.own, log: n.log}
	n.ledger, err = datadir.OpenForSigning(ctx, n.o.Options, g, datadir.Signer{
		Key:      n.key,
		Progress: n.o.Hooks.Progress,
		HasPeers: len(n.o.Network.Peers)+len(n.o.Network.Links) > 0,
		Committed: func(c store.Commit) {
			if count != nil {
				count(c)
			}
			watch.check()
		},
	})
	if err != nil {
		return err
	}
	n.ledger.WatchImports(n.o.Data, n.Restart) // The next start refuses, and says why.

	// Read the restore state only now, because opening the ledger may have detected that the
	// directory is a copy. A node that has just given up on missing entries is no longer paused,
	// but peers may still return those entries. Its state then has a gap.
	watch.restored = datadir.Restored(n.o.Data) || !health.ReadRestoreState(n.o.Data).Gap.IsZero()
	if row, _ := n.ledger.Store().Row(n.own); row.Size() == 0 && !watch.restored {
		watch.usedKey = sync.OnceFunc(n.recordUsedKey)
	}
	watch.store.Store(n.ledger.Store())
	return nil
}

// cleanUp removes and reports what a crash or a rollback has left behind.
func (n *Node) cleanUp() {
	if n.o.Hooks.Locked != nil {
		n.o.Hooks.Locked()
	}
	files := []string{
		datadir.RememberedFile, datadir.SharedFile, datadir.CosignedFile, datadir.CheckpointsFile,
		health.BacklogFile, health.ComparisonsFile, settings.StartedFile,
	}
	if err := durable.RemoveUnfinished(n.o.Data, files...); err != nil {
		n.log.Warn("cannot remove the temporary files of a killed process", "error", err)
	}

	if w := n.safeguards.state().DoubtWarning(); w != nil {
		n.log.Warn(w.Message, "reason", w.Reason)
	}

	recovery := n.ledger.Recovery
	if recovery.Unclean {
		n.log.Warn("the last run did not shut down cleanly; the newest entries were checked and are sound",
			"checked", recovery.Checked)
	}
	for _, what := range recovery.Mended {
		n.log.Warn("repaired after a crash", "what", what)
	}
}

// Start lets the node take part in changes of parties. Attach all applications first, so that no change
// overlooks their unfinished work.
func (n *Node) Start() {
	n.parties.start()
	n.tasks.Go(n.cosigning.Run)
	n.tasks.Go(n.ledger.Keys.Run)
	n.tasks.Go(n.settled.Run)
	n.tasks.Go(n.storeSavedEntries)
	n.tasks.Go(func(ctx context.Context) { n.access.watch(ctx, n.net, n.log) })
	n.tasks.Go(func(ctx context.Context) { n.access.exchangeLapses(ctx, n.net, n.log) })
}

// Stop ends the node's duties to its peers. The ledger stays open for requests that are in flight.
func (n *Node) Stop() { n.stop() }

func (n *Node) stopDuties() {
	if n.history == nil { // Open has failed before any duty began
		return
	}
	n.parties.close()
	n.cosigning.Flush()
	n.tasks.Cancel()
	n.cosigning.Close()
	n.founding.Close()
	n.history.service.Close()
}

// Close stops the node and its applications, leaves the network, and closes and unlocks the ledger. It
// returns once all their goroutines have ended.
func (n *Node) Close() error { return n.close() }

func (n *Node) closeParts() (err error) {
	n.Stop()
	n.audits.Stop()
	if n.originals != nil {
		err = n.originals.Close()
	}
	n.apps.tasks.Stop()
	n.tasks.Stop()

	if n.net != nil {
		err = errors.Join(err, n.net.Close())
	}
	if n.history != nil && n.history.kept != nil {
		err = errors.Join(err, n.history.kept.Close())
	}
	if n.ledger != nil {
		err = errors.Join(err, n.ledger.Close())
	}
	return err
}

// Restart asks the program to restart the node.
func (n *Node) Restart() {
	select {
	case n.restarts <- struct{}{}:
	default: // a restart is already pending
	}
}

// Restarts delivers a value when the node must be closed, settled and opened again.
func (n *Node) Restarts() <-chan struct{} { return n.restarts }

// Key returns the node's key.
func (n *Node) Key() ed25519.PrivateKey { return n.key }

// Ledger returns the service with which programs put, follow and prove records. It writes through w.
func (n *Node) Ledger(w *intake.Writer) *ledgerapi.Service {
	return &ledgerapi.Service{
		Source:           follow.Source{Reader: n.ledger.Reader, Live: n.host.Live, Chain: n.parties.chain, MaySign: n.net.MaySign},
		Writer:           w,
		HurryCosigners:   n.net.HurryCosigners,
		Receipts:         n.tiles.ReceiptsIn,
		EarliestReceipts: n.tiles.EarliestReceiptsIn,
		FindSightings:    n.tiles.Sightings,
		Refused:          n.access.stale.refused.isSet,
		Keys:             n.ledger.Keys,
		OutOfTouch:       n.OutOfTouch,
	}
}

// Importer returns the importer for other nodes' entries.
func (n *Node) Importer() *intake.Importer { return n.ledger.Importer }

// Recovery describes the state in which the node found its ledger.
func (n *Node) Recovery() *store.Recovery { return n.ledger.Recovery }

// Note records a node event in the journal. Failure is only logged, so that a node can start and
// stop on a full disk.
func (n *Node) Note(what string, ended error) {
	if err := n.journal.Note(context.Background(), journal.Entry{Way: journal.Itself, Who: "node", What: what}, ended); err != nil {
		n.log.Warn("not recorded in the journal", "what", what, "error", err)
	}
}
