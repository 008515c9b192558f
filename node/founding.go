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
	"pyvnode/ledger/store"
	"pyvnode/node/health"
	"pyvnode/node/network/founding"
	"pyvnode/node/settings"
	"pyvnode/node/web"
)

// A node that finds no ledger founds a network of its own, so that it is of use at once. Nobody has chosen that network.
// As long as nothing was written in it, an administrator can found or join another one in its place: the choice is put
// into [founding.File], and [Settle] carries it out before the node starts again.

// provisional reports whether nobody chose a network: it has the name that a node makes up, no parties, and one member.
func provisional(g *ledger.Genesis) bool {
	return len(g.Members) == 1 && len(g.Parties) == 0 && g.Name == madeUpName(g.Members[0])
}

// madeUpName is the name of a network that nobody has named.
func madeUpName(own ledger.Origin) string { return "network-" + own.Short() }

// ErrDecided says that the node has to start again, with [Running.Again], in the network that an administrator has decided
// on or with the settings that he has chosen.
var ErrDecided = errors.New("the node starts again")

// boundFiles are the files of a data directory that are about its network and not about the node.
var boundFiles = []string{store.WatermarkFile, RememberedFile, CosignedFile, CheckedFile, health.AuditFile, health.BackupFile}

// Settle puts the node of a data directory into the network that was decided on, if it is not there yet. It changes nothing
// if the node is in another network that somebody chose, or has written something.
func Settle(ctx context.Context, dir string, log *slog.Logger) error {
	state, err := founding.Read(dir)
	if err != nil {
		return nil // as if nothing was decided; who starts the node's part in founding says it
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
		if state.Plan != nil { // this node founds it
			if decided, err = seal(ctx, dir, state, decided); err != nil {
				return err
			}
		}
	default:
		if err := checkUnused(ctx, dir, now); err != nil {
			log.Warn("the node stays in the network that it is in; what was decided in the console is forgotten", "decided", decided.Name, "reason", err)
			return (&founding.State{}).Write(dir)
		}
		if err := discard(dir); err != nil {
			return err
		}
	}
	_, err = JoinNetwork(ctx, dir, decided, state.Peers...)
	return err
}

// discard takes a network in which nothing was written out of a data directory. The key stays.
func discard(dir string) error {
	for _, file := range append(slices.Clone(boundFiles), store.GenesisFile) { // without its document, an empty ledger is none
		if err := os.Remove(filepath.Join(dir, file)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// FoundMadeUp founds a network for a node that has none, so that it is of use at once. Until something is written in it,
// any other network can take its place.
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

// discardMadeUp makes room for another network if the one in a data directory was made up when the node first ran, and
// nothing was written in it.
func discardMadeUp(ctx context.Context, dir string) error {
	now, err := store.ReadGenesisFile(dir)
	if err != nil {
		return nil // there is none, or who creates a ledger will say what is wrong
	}
	state, err := founding.Read(dir)
	if err != nil || state.MadeUp == nil || *state.MadeUp != now.Network() || checkUnused(ctx, dir, now) != nil {
		return nil
	}
	unlock, err := durable.LockDir(filepath.Join(dir, store.LedgerDir), false)
	if err != nil {
		return nil // a node runs in it
	}
	return errors.Join(discard(dir), unlock())
}

// checkUnused returns nil if a network is provisional and nothing was written in it.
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

// vacant reports whether the node can still be put into another network.
func (r *Running) vacant() bool {
	return provisional(r.node.Genesis()) && len(r.node.store.Frontier()) == 0
}

// Again closes the node, and runs it with new options, which are read when it is closed. Browsers, and the nodes of others,
// find it where they found it before.
func (r *Running) Again(ctx context.Context, options func() (RunOptions, error)) (*Running, error) {
	var kept *web.Handover
	if r.pages.console != nil {
		kept = r.pages.console.Keep()
	}
	listened := samePorts(r.listened, r.net.Host())
	if err := r.Close(); err != nil {
		r.log.Error("the node did not stop in order", "error", err)
	}
	o, err := retryWhileLocked(ctx, r.log, options)
	if err != nil {
		return nil, errors.Join(err, kept.Close())
	}
	wanted := o.Network.Listen
	if slices.Equal(wanted, r.wanted) {
		o.Network.Listen = listened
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

// lockRetry is how often a node that starts again tries to get its data directory back.
const lockRetry = 50 * time.Millisecond

// retryWhileLocked repeats a step for as long as the data directory is locked. A command that finds no node running opens the
// ledger itself, and nobody would be there to start the node again if it gave up.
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

// samePorts returns where a host listens, if it was told to choose ports itself.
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
	if plan == nil || !r.vacant() && (plan.Succeeds == nil || *plan.Succeeds != r.node.Genesis().Network()) {
		return doc, nil, nil, founding.ErrInUse
	}
	doc = DefaultGenesis()
	if doc.Parties, peers, err = plan.Members(); err != nil {
		return doc, nil, nil, err
	}
	doc.Name, doc.Members = plan.Network, slices.SortedFunc(maps.Keys(doc.Parties), ledger.Origin.Compare)
	doc.Parties[*r.node.own] = plan.Party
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

// found decides on the planned network. With force, it abandons unfinished ballots.
func (r *Running) found(ctx context.Context, force bool) error {
	doc, peers, s, err := r.plannedGenesis(ctx)
	if s != nil && !force {
		err = s.CheckBallots(*r.node.own, &doc)
	}
	if err != nil {
		return err
	}
	return r.decide(doc, peers...)
}

// foundAlone decides on a network of this node alone.
func (r *Running) foundAlone(network, party string) error {
	if !r.vacant() {
		return founding.ErrInUse
	}
	doc := DefaultGenesis()
	doc.Name, doc.Parties = network, ledger.Parties{*r.node.own: party}
	return r.decide(doc)
}

func (r *Running) decide(doc ledger.GenesisDoc, peers ...string) error {
	g, err := newGenesis(*r.node.own, doc)
	if err != nil {
		return err
	}
	return r.founding.Decide(g, peers...)
}

// DefaultGenesis is what a network is like unless more is said.
func DefaultGenesis() ledger.GenesisDoc {
	return ledger.GenesisDoc{Strength: ledger.DefaultStrength, PrivateKinds: []string{"voter"}, MaxHops: 1}
}

// startFounding begins to take part in founding a network, and to answer those who were invited.
func (r *Running) startFounding() error {
	key, err := ReadIdentity(r.o.Data)
	if err == nil {
		r.founding = founding.Start(founding.Options{
			Dir: r.o.Data, Key: key, Host: r.net.Host(), Network: r.node.Genesis().Network(), Vacant: r.vacant, Log: part(r.o.Logger, settings.PartNode),
			Addrs: func() []string { return forOthers(r.net.Overview().Listen) },
		})
	}
	return err
}

// forOthers leaves out addresses that only this machine can reach, unless there are no others.
func forOthers(addrs []string) []string {
	others := slices.DeleteFunc(slices.Clone(addrs), func(text string) bool {
		addr, err := multiaddr.NewMultiaddr(text)
		return err != nil || manet.IsIPLoopback(addr)
	})
	if len(others) == 0 {
		return addrs
	}
	return others
}

// restart has [Running.Wait] say that the node is to start again.
func (r *Running) restart() {
	select {
	case r.again <- struct{}{}:
	default: // it is going to
	}
}
