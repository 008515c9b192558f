package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/prometheus/client_golang/prometheus"

	"pyvnode/ledger"
	"pyvnode/ledger/book/livebook"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/access/audience"
	"pyvnode/node/access/journal"
	"pyvnode/node/access/users"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/casting"
	"pyvnode/node/health"
	"pyvnode/node/localapi"
	"pyvnode/node/mail"
	"pyvnode/node/network/earlier"
	"pyvnode/node/network/founding"
	"pyvnode/node/network/unconfirmed"
	"pyvnode/node/original"
	"pyvnode/node/reach"
	"pyvnode/node/records"
	"pyvnode/node/settings"
	"pyvnode/node/tlog/cosign"
	"pyvnode/node/tlog/tiles"
	"pyvnode/node/web/console/feed"
	"pyvnode/p2p"
)

// RememberedFile is the file in which a node keeps peer addresses between runs.
const RememberedFile = "peers.json"

// CosignedFile is the file in which a node records the checkpoints that it cosigned.
const CosignedFile = "cosigned.json"

// CheckedFile is the file in which a node caches verified card signatures.
const CheckedFile = "checked-cards"

// ProofsFile is the file in which a node caches which secret votes it has verified.
const ProofsFile = "checked-proofs"

// network is the part of [p2p.Network] that a running node uses.
type network interface {
	Submit(ctx context.Context, drafts ...*ledger.Draft) (store.Pending, error)
	MaySign() error
	ConfirmOnlyCopy() error
	Overview() p2p.Overview
	Peers() []p2p.PeerInfo
	Links() []p2p.LinkInfo
	Host() host.Host
	Meet(peers []peer.AddrInfo)
	EnrolSuccessor(context.Context, *handover.Chain)
	Counts(party ledger.Origin, name protocol.ID) (counts, known bool)
	Close() error
}

func join(ctx context.Context, o p2p.Options) (network, error) {
	n, err := p2p.New(ctx, o)
	if err != nil {
		return nil, err // a nil *p2p.Network would make a non-nil interface
	}
	return n, nil
}

// Running is a running node: its ledger is open and locked, it is connected to its network, and it
// serves the local API.
type Running struct {
	o              RunOptions
	node           *Node
	net            network
	api            *localapi.Server
	where          localapi.Endpoint
	metrics        *metricsServer
	originals      *original.Server
	pages          pages
	address        *reach.Service
	site           *addressSite  // served at the address
	tail           *feed.LogTail // recent log lines; nil without a console
	casting        *casting.Server
	visitors       *audience.Gate // nil in a public network
	stale          *staleAccess
	cosigning      *cosign.Service
	tiles          *tiles.Logs
	users          *users.Accounts
	journal        *journal.Journal
	live           *livecount.Ledger
	elections      *livetally.Elections
	books          *livebook.Books
	acting         sync.Mutex                           // serialises election actions
	lostShares     atomic.Pointer[[]ballots.ShareLoss]  // as of the scheduler's last check
	carryFailed    atomic.Pointer[error]                // as of the last attempt
	carried        chan struct{}                        // closed when users need not wait for books to be carried
	unconfirmed    atomic.Pointer[[]unconfirmed.Record] // as of the start
	keptShares     atomic.Pointer[[]keptShare]
	founding       *founding.Service
	earlier        []*earlierNetwork // predecessors, newest first
	handing        *earlier.Service  // serves their ledgers, and cuts
	missingEarlier bool              // one of those ledgers is being fetched
	fetchedEarlier atomic.Uint64     // entries of those ledgers received so far
	parties        *parties
	listened       []string      // the listen addresses given to the host
	wanted         []string      // the configured listen addresses, before ports were pinned for a restart
	again          chan struct{} // restart request; capacity 1
	stopAsked      chan struct{} // closed when the operator asks the node to stop
	mail           *mail.Service
	audits         *health.Audits
	backups        *backups
	stores         storeMonitor
	chores         *chores
	practice       practiceSlot
	started        time.Time
	log            *slog.Logger

	serving sync.WaitGroup
	failed  chan error // errors of listeners that failed
	close   sync.Once
	closed  error

	stopVouching func()
	runs         bool        // startup completed
	opened       atomic.Bool // node is set
	listens      atomic.Bool
}

// note records a node event in the journal. Failure is only logged, so that a node can start and
// stop on a full disk.
func (r *Running) note(what string, ended error) {
	if err := r.journal.Note(context.Background(), journal.Entry{Way: journal.Itself, Who: "node", What: what}, ended); err != nil {
		r.log.Warn("not recorded in the journal", "what", what, "error", err)
	}
}

// Run starts a node and returns once all its listeners are up. The node runs until [Running.Close],
// even if ctx is cancelled. A node that is not allowed to write still serves its ledger.
//
// Run may return a [*records.NoLedgerError], an error from [ReadIdentity], or [durable.ErrLocked].
func Run(ctx context.Context, o RunOptions) (*Running, error) {
	if o.join == nil {
		o.join = join
	}
	if o.Levels == nil {
		o.Levels = settings.NewLevels(slog.LevelInfo)
	}
	r := &Running{o: o, wanted: o.Network.Listen, started: time.Now(), failed: make(chan error, 5), again: make(chan struct{}, 1), audits: health.NewAudits(o.Data)}
	r.backups, r.chores = &backups{r: r}, newChores()
	r.carried = make(chan struct{})
	r.stopAsked = make(chan struct{})
	r.stale = newStaleAccess(o.Data)
	if o.Web != nil {
		r.tail = feed.NewLogTail()
		r.o.Logger = r.tail.Logger(r.o.Logger)
	}
	r.log = settings.PartLogger(r.o.Logger, settings.PartNode)
	if err := r.start(ctx); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

func (r *Running) start(ctx context.Context) error {
	data := r.o.Data
	g, err := records.OwnGenesis(data)
	if err != nil {
		return err
	}
	key, err := ReadIdentity(data)
	if err != nil {
		return err
	}
	if r.journal, err = journal.Open(data, nil); err != nil {
		return err
	}
	if g.Private {
		r.o.applyPrivateDefaults()
	}
	if r.o.Legacy != nil || r.o.Web != nil {
		if r.users, err = OpenAccounts(Options{Data: data, Logger: r.log}); err != nil {
			return err
		}
	}
	var registry *prometheus.Registry
	if r.o.Metrics != "" {
		registry = newRegistry(r.o.Version)
		r.o.committed = countCommits(registry)
	}
	r.watchOwnLog()
	if r.node, err = openOwn(ctx, r.o.Options, g, key, r.o.Progress); err != nil {
		return err
	}
	r.opened.Store(true)
	setAsideDamagedCaches(data, false, r.log)
	if err := durable.RemoveUnfinished(data, RememberedFile, CosignedFile, health.BacklogFile, settings.StartedFile); err != nil {
		r.log.Warn("cannot remove the temporary files of a killed process", "error", err)
	}
	if r.node.Recovery.Unclean {
		r.log.Warn("the last run did not shut down cleanly; the newest entries were checked and are sound", "checked", r.node.Recovery.Checked)
	}
	for _, what := range r.node.Recovery.Mended {
		r.log.Warn("repaired after a crash", "what", what)
	}

	if r.parties, err = r.newParties(key); err != nil {
		return err
	}
	own := r.node.own.PeerID()
	o := r.networkOptions(key, own)
	if registry != nil {
		registry.MustRegister(&ledgerCollector{store: r.node.store, changed: time.Now()}, diskCollector{r.node.store}, backupAge{data})
		o.Metrics = registry
	}
	err = r.listenWithFallback(settings.Listen, func() error { return checkFree(ctx, o.Listen, r.log) }, func() { o.Listen = anyPorts(o.Listen) })
	if err != nil {
		return err
	}
	if err := checkAlone(ctx, own, slices.Concat(r.o.Network.Peers, r.o.Network.Links)); err != nil {
		return err
	}
	r.listened = o.Listen
	if r.net, err = r.o.join(ctx, o); err != nil {
		return wrapListenError(settings.Listen, fmt.Errorf("join the network: %w", err))
	}
	r.node.submitTo(r.submit)
	r.vouch()
	r.cosign(key)
	if registry != nil {
		registry.MustRegister(networkCollector{r.overview}, vouchingCollector{r.live, r.witnessAfter()})
	}

	if err := r.startFounding(); err != nil {
		return err
	}
	r.openEarlier(ctx)
	r.visitors = r.newVisitorGate(key)
	r.serveCards(registry)
	if r.mail, err = r.newMail(key); err != nil {
		return err
	}
	if err := r.serveAll(ctx, registry); err != nil {
		return err
	}
	r.parties.start()
	r.beginChores()
	if !r.o.syncOnly {
		r.startMail()
	}
	if registry != nil {
		registry.MustRegister(warningsCollector{r.Status}) // last, because Status reads the listeners' addresses
	}
	r.runs = true
	r.listens.Store(true)
	r.note("node started", nil)
	r.log.Info("node runs", "id", own, "network", g.Name, "entries", r.node.Recovery.Entries, "api", r.where.Address)
	return nil
}

// Wait blocks until ctx is done or the operator asks the node to stop. It returns early with
// [ErrDecided] if the node must restart, or with the error of a failed listener.
func (r *Running) Wait(ctx context.Context) error {
	select {
	case err := <-r.failed:
		return err
	case <-r.founding.Decided():
		return ErrDecided
	case <-r.again:
		return ErrDecided
	case <-r.stopAsked:
		return nil
	case <-ctx.Done():
		return nil
	}
}

// Close shuts the node down gracefully: it finishes requests in flight, leaves the network, and
// closes and unlocks the ledger. It returns once all the node's goroutines have ended.
func (r *Running) Close() error {
	r.close.Do(func() {
		var errs []error
		if r.parties != nil {
			r.parties.close()
		}
		if r.stopVouching != nil {
			r.stopVouching()
		}
		if r.casting != nil {
			r.casting.Close()
		}
		if r.cosigning != nil {
			r.cosigning.Close()
		}
		if r.founding != nil {
			r.founding.Close()
		}
		if r.handing != nil {
			r.handing.Close()
		}
		if r.address != nil {
			r.address.Close()
			errs = append(errs, r.site.close())
		}
		for _, s := range r.pages.all() {
			errs = append(errs, s.Shutdown())
		}
		errs = append(errs, consoleNode{r}.EndPractice())
		r.chores.end()
		r.audits.Stop()
		if r.originals != nil {
			errs = append(errs, r.originals.Close())
		}
		if r.api != nil {
			errs = append(errs, r.api.Shutdown())
		}
		if r.metrics != nil {
			errs = append(errs, r.metrics.shutdown())
		}
		r.serving.Wait()
		if r.net != nil {
			errs = append(errs, r.net.Close())
		}
		if r.users != nil {
			errs = append(errs, r.users.Close())
		}
		if r.node != nil {
			errs = append(errs, r.node.Close())
		}
		r.closed = errors.Join(errs...)
		if r.runs {
			r.note("node stopped", r.closed)
		}
	})
	return r.closed
}
