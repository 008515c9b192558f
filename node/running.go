package node

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"

	"pyvnode/ledger/election/livetally"
	"pyvnode/node/apps/admission"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/apps/ballots/electionapp"
	"pyvnode/node/apps/books/bookapp"
	"pyvnode/node/apps/files"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/chores"
	"pyvnode/node/base/inflight"
	"pyvnode/node/base/settings"
	"pyvnode/node/core"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/listen"
	"pyvnode/node/core/metrics"
	"pyvnode/node/core/records"
	"pyvnode/node/core/stores"
	"pyvnode/node/frontend/console/feed"
	"pyvnode/node/frontend/reach"
	"pyvnode/node/maintenance/recovery"
	"pyvnode/node/services/audience"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/motions"
	"pyvnode/node/services/unconfirmed"
	"pyvnode/p2p"
)

// Running is a running node: the ledger core, its applications, and their front ends. Its fields do not
// change after [Run] has returned. Parts that are disabled are nil.
type Running struct {
	o       RunOptions
	log     *slog.Logger
	ports   *listen.Ports
	metrics *metrics.Registry
	users   *users.Accounts
	budget  *inflight.Budget // for the requests of all front ends

	core      *core.Node
	host      *core.Host
	elections *electionapp.App
	books     *bookapp.App
	files     *files.App

	// Front ends.
	visitors *audience.Gate // nil in a public network
	casting  *casting.Server
	mail     *mail.Service
	pages    pages
	address  *reach.Service
	site     *addressSite // served at the address
	socket   socket
	exporter *metrics.Server
	practice practiceSlot

	// Housekeeping.
	chores      *chores.Runner
	backups     *recovery.Scheduler
	stores      stores.Monitor
	unconfirmed *unconfirmed.Monitor

	lifecycle
}

// lifecycle is the state of a node's start and end.
type lifecycle struct {
	started       atomic.Bool // startup has completed
	stopping      atomic.Bool // shutdown has begun
	serving       sync.WaitGroup
	failed        chan error    // errors of listeners that failed
	stopAsked     chan struct{} // receives a value when the operator asks the node to stop
	stopElections context.CancelFunc
	close         func() error
	wanted        []string // the configured listen addresses, before ports were pinned for a restart
}

// Run starts a node and returns once all its listeners are up. The node runs until [Running.Close],
// even if ctx is cancelled. A node that is not allowed to write still serves its ledger.
//
// Run may return a [*records.NoLedgerError], an error from [identity.Read], or [durable.ErrLocked].
func Run(ctx context.Context, o RunOptions) (*Running, error) {
	g, err := records.OwnGenesis(o.Data)
	if err != nil {
		return nil, err
	}

	if o.syncOnly {
		err = datadir.CheckHasRun(o.Data)
	} else {
		err = datadir.NoteRun(o.Data)
	}
	if err != nil {
		return nil, err
	}

	r := newRunning(o)
	if err := r.start(ctx); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	r.started.Store(true)
	r.core.Note("node started", nil)
	r.log.Info("node runs", "id", r.host.Own.PeerID(), "network", g.Name,
		"entries", r.core.Recovery().Entries, "api", r.socket.where.Address)
	return r, nil
}

// start starts the parts in order. Each may use those before it.
func (r *Running) start(ctx context.Context) error {
	for _, step := range []func(context.Context) error{
		r.openAccounts,
		r.openCore,
		r.openApps,
		r.serveCards,
		r.openMail,
		r.listenPages,
		r.serveMetrics,
		r.listenSocket,
		r.serveOriginals,
		r.serveAddress,
	} {
		if err := step(ctx); err != nil {
			return err
		}
	}

	// Nothing can fail from here on, so no book is left half carried. The books stop with the chores,
	// after the pages that wait for them.
	r.core.Attach(r.chores.Context(), r.books)
	r.core.Attach(r.chores.Context(), audienceApp{r.audiences(nil)})
	r.core.Attach(r.chores.Context(), r.files)
	r.serveRequests()
	r.core.Start()
	r.startChores()
	r.metrics.WatchStatus(r.Status)
	return nil
}

// stop ends the node's automatic work, then lets requests finish, and closes the ledger last. It also
// cleans up after a start that has failed.
func (r *Running) stop() error {
	r.stopping.Store(true)
	if r.core == nil {
		return r.closeAccounts()
	}

	r.core.Stop()
	r.stopElections()
	r.closeCards()
	err := errors.Join(r.closeAddress(), r.pages.shutdown(), r.practice.EndPractice())
	r.chores.Stop()
	err = errors.Join(err, r.socket.close(), r.closeMetrics())
	r.serving.Wait()
	if r.started.Load() {
		r.backups.Finish()
	}
	if r.files != nil {
		r.files.Close()
	}
	err = errors.Join(err, r.core.Close(), r.closeAccounts())

	if r.started.Load() {
		r.core.Note("node stopped", err)
	}
	return err
}

// Wait blocks until ctx is done or the operator asks the node to stop. It returns early with
// [ErrDecided] if the node must restart, or with the error of a failed listener.
func (r *Running) Wait(ctx context.Context) error {
	select {
	case err := <-r.failed:
		return err
	case <-r.core.Founding().Decided():
		return ErrDecided
	case <-r.core.Restarts():
		return ErrDecided
	case <-r.stopAsked:
		return nil
	case <-ctx.Done():
		return nil
	}
}

// requestStop makes [Running.Wait] return.
func (r *Running) requestStop() {
	select {
	case r.stopAsked <- struct{}{}:
	default: // a request is already pending
	}
}

// Close shuts the node down gracefully: it finishes requests in flight, leaves the network, and
// closes and unlocks the ledger. It returns once all the node's goroutines have ended.
func (r *Running) Close() error { return r.close() }

// Core returns the ledger node.
func (r *Running) Core() *core.Node { return r.core }

func newRunning(o RunOptions) *Running {
	r := &Running{o: o, budget: inflight.NewBudget(), chores: chores.New(context.Background())}
	if o.Levels == nil {
		r.o.Levels = settings.NewLevels(slog.LevelInfo)
	}
	if o.Web != nil {
		r.pages.tail = feed.NewLogTail()
		r.o.Logger = r.pages.tail.Logger(o.Logger)
	}
	if o.Metrics != "" {
		r.metrics = metrics.New(o.Version)
	}
	r.o.Backup.Data = o.Data
	r.o.Backup.Stores = Stores
	r.log = r.logger(settings.PartNode)
	r.ports = listen.NewPorts(o.FallbackPorts, o.portsBefore, r.log)

	r.lifecycle = lifecycle{
		failed:    make(chan error, 5), // room for every listener
		stopAsked: make(chan struct{}, 1),
		close:     sync.OnceValue(r.stop),
		wanted:    o.Network.Listen,
	}
	return r
}

func (r *Running) logger(part string) *slog.Logger { return settings.PartLogger(r.o.Logger, part) }

func (r *Running) openAccounts(context.Context) (err error) {
	if r.o.Legacy != nil || r.o.Web != nil {
		r.users, err = OpenAccounts(Options{Data: r.o.Data, Logger: r.log})
	}
	return err
}

func (r *Running) closeAccounts() error {
	if r.users == nil {
		return nil
	}
	return r.users.Close()
}

func (r *Running) openCore(ctx context.Context) (err error) {
	network := r.o.Network
	network.VisitorLimits = p2p.VisitorLimits{}
	if r.o.Cast {
		network.VisitorLimits = casting.VisitorLimits
	}

	r.core, err = core.Open(ctx, core.Options{
		Options:           r.o.Options,
		Network:           network,
		Rules:             admission.Rules,
		WitnessAfter:      r.o.WitnessAfter,
		HastyWitnessAfter: livetally.ItemWitnessAfter,
		UserRate:          r.o.UserRate,
		Patience:          r.o.Patience,
		Ports:             r.ports,
		Metrics:           r.metrics,
		Commands:          r.o.Commands,
		Join:              r.o.join,
		Hooks: core.Hooks{
			Progress:  r.o.Progress,
			Locked:    func() { nodeStores.SetAsideDamagedCaches(r.o.Data, r.log) },
			Submitted: noteSubmitted,
			Retiring:  func(ctx context.Context) { r.address.Release(ctx) },
		},
	})
	return err
}

// openApps builds the applications, and the housekeeping that depends on them. Elections start at
// once, so that the count is under way before the first voter connects.
func (r *Running) openApps(context.Context) error {
	r.host = r.core.Host()
	r.openFiles()
	r.elections = electionapp.New(r.host, r.o.ViewAfter)
	r.address = r.newAddress()
	r.elections.SetOutages(r.address)
	r.books = bookapp.New(r.host, motions.Finder{Ballots: r.elections.Reader()})
	r.core.SetBookRoles(r.books)

	ctx, cancel := context.WithCancel(context.Background())
	r.stopElections = cancel
	r.core.Attach(ctx, r.elections)

	r.unconfirmed = &unconfirmed.Monitor{
		Reader: r.host.Reader,
		Writer: r.host.Writer,
		Books:  r.books.Books(r.host.Writer),
		Ready:  r.books.Writable,
		Log:    r.log,
	}
	r.backups = &recovery.Scheduler{
		Options: r.o.Backup,
		Every:   r.o.BackupEvery,
		Reader:  r.host.Reader,
		Ready:   r.books.Carried(),
		Log:     r.log,
	}
	return nil
}

func (r *Running) serveCards(context.Context) error {
	r.visitors = r.newVisitorGate()
	o := electionapp.CardOptions{
		Count: r.metrics.CountStatements(), // the series exist even if no cards are accepted
		Log:   r.logger(settings.PartCast),
	}
	if r.visitors != nil { // a nil pointer in the interface would give a public network a gate
		o.Gate = r.visitors
	}

	if r.o.Cast {
		r.casting = r.elections.ServeCards(o)
	}
	return nil
}

func (r *Running) closeCards() {
	if r.casting != nil {
		r.casting.Close()
	}
}

func (r *Running) serveOriginals(ctx context.Context) error {
	if r.o.Legacy == nil {
		return nil
	}
	return r.core.ServeOriginals(ctx, *r.o.Legacy, r.users, r.o.Replication)
}

// serveRequests lets commands and browsers in, now that every part exists.
func (r *Running) serveRequests() {
	r.socket.served = true
	r.serve(func() error { return r.socket.server.Serve(r.socket.listener) })
	for _, s := range r.pages.all() {
		r.serve(s.Serve)
	}
}

func (r *Running) serve(serve func() error) {
	r.serving.Go(func() {
		if err := serve(); err != nil {
			r.log.Error("a listener failed", "error", err)
			r.failed <- err
		}
	})
}

func (r *Running) startChores() {
	r.chores.Go(r.unconfirmed.Run)
	r.chores.Go(func(ctx context.Context) { recovery.FindLostNames(ctx, r.o.Data, r.host.Reader, r.log) })
	r.backups.Start(r.chores)
	if r.o.AuditEvery > 0 {
		r.core.ScheduleAudits(r.chores, r.o.AuditEvery)
	}
	if !r.o.syncOnly {
		r.chores.Go(r.mail.Run)
	}
}
