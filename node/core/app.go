package core

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	libp2pnet "github.com/libp2p/go-libp2p/core/network"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/record"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/chores"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/p2p/netstatus"
)

// App is an application on a running node.
type App interface {
	// Run does background work until it is finished or ctx is done.
	Run(ctx context.Context)
	// Warnings returns the application's part of the node's status. It must not block.
	Warnings() []health.Warning
	// Unfinished lists the work of one kind that a change of parties would interrupt.
	Unfinished(ctx context.Context, kind change.WorkKind) ([]change.Unfinished, error)
}

// Host is everything that an application may use of its node.
type Host struct {
	Data    string // the data directory
	Own     ledger.Origin
	Log     *slog.Logger
	Reader  *records.Reader // includes earlier networks
	Writer  *intake.Writer  // the only write path; it acts as the operator
	Journal *journal.Journal
	Live    *livecount.Ledger // backed and confirmed entries
	Streams host.Host         // libp2p, behind the private network's gate

	WitnessAfter time.Duration    // see [Options]
	Haste        *livecount.Haste // shortens the witness interval for a while

	net        Network
	writes     *writePath
	safeguards *safeguards
}

func (n *Node) newHost() *Host {
	return &Host{
		Data:         n.o.Data,
		Own:          n.own,
		Log:          n.log,
		Reader:       n.ledger.Reader,
		Writer:       n.ledger.NewWriter(n.o.Rules, n.writes.submit, n.writes.awaitReady).Throttling(n.o.UserRate),
		Journal:      n.journal,
		Live:         livecount.New(n.ledger.Store(), n.own),
		Streams:      n.net.Host(),
		WitnessAfter: n.o.WitnessAfter,
		Haste:        livecount.NewHaste(n.o.HastyWitnessAfter),
		net:          n.net,
		writes:       n.writes,
		safeguards:   n.safeguards,
	}
}

// Host returns the node as its applications see it.
func (n *Node) Host() *Host { return n.host }

// Genesis returns the network's genesis document.
func (h *Host) Genesis() *ledger.Genesis { return h.Reader.Genesis() }

// AutomaticWriter returns a writer whose records the journal attributes to the node itself.
func (h *Host) AutomaticWriter() *intake.Writer {
	return h.Writer.Noting(h.Journal, journal.Entry{Way: journal.Itself, Who: "node"})
}

// Write is [WriteAsNode] with the node's writer.
func (h *Host) Write(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error {
	return WriteAsNode(ctx, h.Writer, records.ToMake{Kind: kind, Payload: payload, MustCite: cite})
}

// MayWrite returns an error if the node cannot write records now.
func (h *Host) MayWrite() error { return h.writes.check() }

// Sealed reports whether the node has ended its log for a change of parties.
func (h *Host) Sealed(ctx context.Context) bool {
	refusal, ok := errors.AsType[*netstatus.NotReadyError](h.writes.gate.Check(ctx))
	return ok && refusal.State == netstatus.SigningSealed
}

// ChangePending reports whether a change of parties has been proposed, and not withdrawn.
func (h *Host) ChangePending(ctx context.Context) bool { return h.writes.gate.Pending(ctx) }

// Observer reports whether the network never lets this node write.
func (h *Host) Observer() bool {
	refusal, ok := errors.AsType[*netstatus.NotReadyError](h.net.MaySign())
	return ok && refusal.State == netstatus.SigningNever
}

// Reachable reports whether this node is connected to a party, directly or through a relay.
func (h *Host) Reachable(party ledger.Origin) bool {
	return h.Streams.Network().Connectedness(party.PeerID()) != libp2pnet.NotConnected
}

// Attach runs an application until ctx is done or the node is closed. Call it before [Node.Start].
func (n *Node) Attach(ctx context.Context, app App) {
	n.apps.mu.Lock()
	defer n.apps.mu.Unlock()
	n.apps.list = append(n.apps.list, app)

	n.apps.tasks.Go(func(closing context.Context) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(closing, cancel)()
		app.Run(ctx)
	})
}

// apps holds the attached applications.
type apps struct {
	tasks *chores.Runner

	mu   sync.Mutex
	list []App // only ever appended to
}

func (a *apps) all() []App {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.list
}

func (a *apps) warnings() (all []health.Warning) {
	for _, app := range a.all() {
		all = append(all, app.Warnings()...)
	}
	return all
}

func (a *apps) unfinished(ctx context.Context, kind change.WorkKind) (all []change.Unfinished, err error) {
	for _, app := range a.all() {
		work, failed := app.Unfinished(ctx, kind)
		all = append(all, work...)
		err = errors.Join(err, failed)
	}
	return all, err
}
