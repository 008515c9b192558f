package node

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/ledger/store"
	"pyvnode/node/health"
	"pyvnode/node/localapi"
	"pyvnode/node/network/founding"
	"pyvnode/node/settings"
	"pyvnode/node/web"
)

// A node that finds no ledger creates a provisional network, so that it is usable at once. Until
// something is written there, an administrator can found or join another network instead. The
// choice is stored in [founding.File], and [Settle] applies it before the node restarts.

// provisional reports whether g is public, with a generated name, no named parties and a single member.
func provisional(g *ledger.Genesis) bool {
	return !g.Private && len(g.Members) == 1 && len(g.Parties) == 0 && g.Name == defaultNetworkName(g.Members[0])
}

// defaultNetworkName returns the generated name of an unnamed network.
func defaultNetworkName(own ledger.Origin) string { return "network-" + own.Short() }

// ErrDecided means that the node must restart with [Running.Again], to apply the network or the
// settings that an administrator chose.
var ErrDecided = errors.New("the node must restart")

// Settle completes the switch to a certified successor, and then moves the node into the network
// chosen in the console, if it is not there yet. Unless the choice is a successor, it does nothing if the current network was chosen deliberately or has
// entries.
func Settle(ctx context.Context, dir string, log *slog.Logger) error {
	if err := followChain(ctx, dir, log); err != nil {
		return err
	}
	state, err := founding.Read(dir)
	if err != nil {
		return nil // treat as undecided; founding.Start logs the error
	}
	if state.Restored {
		if err := settleRestored(ctx, dir, log); err != nil {
			return err
		}
		return (&founding.State{}).Write(dir)
	}
	decided, err := state.Genesis()
	if err != nil || decided == nil {
		return err
	}
	now, err := store.ReadGenesisFile(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return err
	case now.Network() == decided.Network():
		return nil
	case succeeds(decided, now):
		if state.Plan != nil { // this node is the founder
			if decided, err = seal(ctx, dir, state, decided); err != nil {
				return err
			}
		}
	default:
		if err := checkUnused(ctx, dir, now); err != nil {
			log.Warn("the node stays in its current network; the choice made in the console is discarded", "decided", decided.Name, "reason", err)
			return (&founding.State{}).Write(dir)
		}
		if err := discard(dir); err != nil {
			return err
		}
	}
	_, err = JoinNetwork(ctx, dir, decided, state.Peers...)
	return err
}

// discard removes an unused network from a data directory, keeping the key.
func discard(dir string) error {
	// An empty ledger without a genesis document counts as none, so directories can stay.
	for _, s := range storesIn(ScopeNetwork, ScopeChain) {
		if s.Dir {
			continue
		}
		if err := os.Remove(filepath.Join(dir, s.Path)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return os.RemoveAll(filepath.Join(dir, health.BackupFile)) // no backup of that network is of use
}

// FoundMadeUp creates a provisional network for a node that has none. Any other network can replace
// it until something is written.
func FoundMadeUp(ctx context.Context, dir string) (*ledger.Genesis, error) {
	g, _, err := FoundNetwork(ctx, dir, DefaultGenesis())
	if err != nil {
		return nil, err
	}
	state, err := founding.Read(dir)
	if err == nil {
		network := g.Network()
		state.MadeUp = &network
		err = state.Write(dir)
	}
	return g, err
}

// discardProvisional removes the network created at the node's first run, if nothing was written in
// it.
func discardProvisional(ctx context.Context, dir string) error {
	now, err := store.ReadGenesisFile(dir)
	if err != nil {
		return nil // no network, or an error that creating the ledger will report
	}
	state, err := founding.Read(dir)
	if err != nil || state.MadeUp == nil || *state.MadeUp != now.Network() || checkUnused(ctx, dir, now) != nil {
		return nil
	}
	unlock, err := durable.LockDir(filepath.Join(dir, store.LedgerDir), false)
	if err != nil {
		return nil // a node is running in it
	}
	return errors.Join(discard(dir), unlock())
}

// checkUnused returns an error unless the network is provisional and empty.
func checkUnused(ctx context.Context, dir string, g *ledger.Genesis) error {
	if !provisional(g) {
		return founding.ErrInUse
	}
	n, err := OpenForReading(ctx, Options{Data: dir})
	if err != nil {
		return err
	}
	held := len(n.store.Frontier())
	if err := n.Close(); err != nil {
		return err
	}
	if held > 0 {
		return founding.ErrInUse
	}
	return nil
}

// vacant reports whether the node can still switch to another network.
func (r *Running) vacant() bool {
	return provisional(r.node.Genesis()) && len(r.node.store.Frontier()) == 0
}

// Again restarts the node with new options, which it loads after closing. It keeps its listen
// addresses, so that browsers and peers can reconnect.
func (r *Running) Again(ctx context.Context, options func() (RunOptions, error)) (*Running, error) {
	defer localapi.BeginRestart(ctx, r.o.Data)()

	var kept *web.Handover
	if r.pages.console != nil {
		kept = r.pages.console.Keep()
	}
	listened := samePorts(r.listened, r.net.Host())
	if err := r.Close(); err != nil {
		r.log.Error("the node did not shut down cleanly", "error", err)
	}
	o, err := retryWhileLocked(ctx, r.log, options)
	if err != nil {
		return nil, errors.Join(err, kept.Close())
	}
	o.fallbacks = r.o.fallbacks
	wanted := o.Network.Listen
	if slices.Equal(wanted, r.wanted) {
		o.Network.Listen = listened
		if slices.Equal(wanted, anyPorts(wanted)) { // another program may be given the same port meanwhile
			o.FallbackPorts = append(slices.Clip(o.FallbackPorts), settings.Listen)
		}
	}
	if kept != nil && o.Web != nil && o.Web.Listen == r.o.Web.Listen {
		o.Web.Kept = kept
	} else if err := kept.Close(); err != nil {
		return nil, err
	}
	next, err := retryWhileLocked(ctx, r.log, func() (*Running, error) { return Run(ctx, o) })
	if err != nil {
		return nil, errors.Join(err, kept.Close())
	}
	next.wanted = wanted
	return next, nil
}

// lockRetry is the interval at which a restarting node tries to lock its data directory.
const lockRetry = 50 * time.Millisecond

// retryWhileLocked repeats step while the data directory is locked. A command may open the ledger
// during a restart, and if the node gave up, nothing would start it again.
func retryWhileLocked[T any](ctx context.Context, log *slog.Logger, step func() (T, error)) (T, error) {
	for first := true; ; first = false {
		result, err := step()
		if !errors.Is(err, durable.ErrLocked) {
			return result, err
		}
		if first {
			log.Info("waiting to start again", "reason", err)
		}
		select {
		case <-time.After(lockRetry):
		case <-ctx.Done():
			return result, err
		}
	}
}

// samePorts replaces port 0 in listen with the ports that h actually uses.
func samePorts(listen []string, h host.Host) []string {
	fixed := slices.Clone(listen)
	for i, text := range anyPorts(listen) {
		if text != listen[i] {
			continue
		}
		for _, addr := range h.Network().ListenAddresses() {
			if slices.Equal(anyPorts([]string{addr.String()}), []string{text}) {
				fixed[i] = addr.String()
			}
		}
	}
	return fixed
}

// plannedGenesis drafts the genesis document of the planned network, once all parties have answered.
// The succession is nil if the network is the node's first.
func (r *Running) plannedGenesis(ctx context.Context) (doc ledger.GenesisDoc, peers []string, s *Succession, err error) {
	plan := r.founding.State().Plan
	if plan == nil || plan.Handover || !r.vacant() && (plan.Succeeds == nil || *plan.Succeeds != r.node.Genesis().Network()) {
		return doc, nil, nil, founding.ErrInUse
	}
	doc = consoleGenesis()
	if doc.Parties, peers, err = plan.Members(); err != nil {
		return doc, nil, nil, err
	}
	doc.Name, doc.Members = plan.Network, slices.SortedFunc(maps.Keys(doc.Parties), ledger.Origin.Compare)
	doc.Parties[*r.node.own] = plan.Party
	doc.Private = plan.Private
	if plan.Succeeds != nil {
		if s, err = r.node.succession(ctx, r.office(nil)); err != nil {
			return doc, nil, nil, err
		}
		s.Inherit(&doc) // [seal] updates the digest once the ledger is closed
	}
	return doc, peers, s, nil
}

// foundingWarnings lists what would be lost by founding the planned network.
func (r *Running) foundingWarnings(ctx context.Context) ([]string, error) {
	doc, _, s, err := r.plannedGenesis(ctx)
	if s == nil {
		return nil, err
	}
	return s.Warnings(&doc), nil
}

// found commits to the planned network. With force, it abandons unfinished ballots.
func (r *Running) found(ctx context.Context, force bool) error {
	doc, peers, s, err := r.plannedGenesis(ctx)
	if s != nil && !force {
		err = s.CheckBallots(*r.node.own, &doc)
	}
	if err != nil {
		return err
	}
	if s != nil {
		r.keepCheckpoints(ctx)
	}
	return r.decide(doc, peers...)
}

// foundAlone commits to a network with this node as its only member.
func (r *Running) foundAlone(network, party string, private bool) error {
	if !r.vacant() {
		return founding.ErrInUse
	}
	doc := consoleGenesis()
	doc.Name, doc.Parties = network, ledger.Parties{*r.node.own: party}
	doc.Private = private
	return r.decide(doc)
}

func (r *Running) decide(doc ledger.GenesisDoc, peers ...string) error {
	g, err := newGenesis(*r.node.own, doc)
	if err != nil {
		return err
	}
	return r.founding.Decide(g, peers...)
}

// DefaultGenesis returns the default parameters of a new network.
func DefaultGenesis() ledger.GenesisDoc {
	return ledger.GenesisDoc{Strength: ledger.DefaultStrength, PrivateKinds: []string{"voter"}, MaxHops: 1}
}

// consoleGenesis returns the parameters of a network that is founded in the console. Votes and
// registrations need no proof of work, because each item of a meeting copies the whole roll.
func consoleGenesis() ledger.GenesisDoc {
	doc := DefaultGenesis()
	doc.KindStrength = map[string]int{election.KindVote: 0}
	return doc
}

// startFounding starts the service that sends and answers invitations.
func (r *Running) startFounding() error {
	key, err := ReadIdentity(r.o.Data)
	if err == nil {
		r.founding = founding.Start(founding.Options{
			Dir: r.o.Data, Key: key, Host: r.net.Host(), Network: r.node.Genesis().Network(), Vacant: r.vacant, Log: settings.PartLogger(r.o.Logger, settings.PartNode),
			KeyFor: r.keyFor, PartyAddrs: r.partyAddrs, Private: r.node.Genesis().Private,
			Addrs: func() []string { return withoutLoopback(r.net.Overview().Listen) },
		})
	}
	return err
}

// withoutLoopback removes loopback addresses, unless there are no others.
func withoutLoopback(addrs []string) []string {
	others := slices.DeleteFunc(slices.Clone(addrs), func(text string) bool {
		addr, err := multiaddr.NewMultiaddr(text)
		return err != nil || manet.IsIPLoopback(addr)
	})
	if len(others) == 0 {
		return addrs
	}
	return others
}

// restart makes [Running.Wait] return [ErrDecided].
func (r *Running) restart() {
	select {
	case r.again <- struct{}{}:
	default: // a restart is already pending
	}
}
