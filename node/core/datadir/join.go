package datadir

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/network/founding"
)

// Found creates a network from doc and initialises d with an empty ledger and, if it has
// none, a key.
//
// It sets the format and a nonce and, unless the network is open, adds this node as a member. If
// doc.Cosigners is nil and there are several members, all of them cosign; an empty non-nil slice
// means no cosigners. With cosigners, a Quorum of 0 selects the default, and witness entries need
// no proof of work unless doc says otherwise. In doc.Parties, the zero origin stands for this node.
func (d Dir) Found(ctx context.Context, doc ledger.GenesisDoc) (*ledger.Genesis, ledger.Origin, error) {
	if j := d.awaitedAnswer(ctx); j != nil {
		return nil, ledger.Origin{}, j.FoundingRefusal()
	}
	if key, err := identity.Read(d.Path); err == nil && doc.Predecessor != nil {
		// Validate first: an invalid successor must not set the old ledger aside.
		if _, err := NewGenesis(ledger.OriginOf(key), doc); err != nil {
			return nil, ledger.Origin{}, err
		}
	}
	return d.initialise(ctx, &doc, func(own ledger.Origin) (*ledger.Genesis, error) { return NewGenesis(own, doc) })
}

// FoundProvisional creates a provisional network for a node that has none. Any other network can replace
// it until something is written.
func (d Dir) FoundProvisional(ctx context.Context) (*ledger.Genesis, error) {
	g, _, err := d.Found(ctx, DefaultGenesis())
	if err != nil {
		return nil, err
	}
	state, err := founding.Read(d.Path)
	if err == nil {
		network := g.Network()
		state.MadeUp = &network
		err = state.Write(d.Path)
	}
	return g, err
}

// Join creates an empty ledger for an existing network, and adds peers to the list of peers.
// If d contains the network's predecessor, that ledger is set aside.
func (d Dir) Join(ctx context.Context, g *ledger.Genesis, peers ...string) (ledger.Origin, error) {
	if j := d.awaitedAnswer(ctx); j != nil {
		if err := j.CheckNetwork(g); err != nil {
			return ledger.Origin{}, err
		}
	}
	_, own, err := d.initialise(ctx, &g.GenesisDoc, func(ledger.Origin) (*ledger.Genesis, error) {
		if len(peers) == 0 {
			return g, nil
		}
		return g, settings.AddPeers(d.Path, peers...) // before the genesis document, which marks the directory as complete
	})
	return own, err
}

func (d Dir) initialise(ctx context.Context, doc *ledger.GenesisDoc, genesis func(ledger.Origin) (*ledger.Genesis, error)) (*ledger.Genesis, ledger.Origin, error) {
	var own ledger.Origin
	if err := d.discardProvisional(ctx); err != nil {
		return nil, own, err
	}
	if err := d.setAside(doc); err != nil {
		return nil, own, err
	}
	if err := store.CheckVacant(ctx, d.Path); err != nil {
		return nil, own, err
	}
	key, _, err := identity.Create(d.Path, rand.Reader)
	if err != nil {
		return nil, own, err
	}
	own = ledger.OriginOf(key)
	g, err := genesis(own)
	if err != nil {
		return nil, own, err
	}
	if !durable.Exists(filepath.Join(d.Path, FingerprintFile)) { // an existing fingerprint may reveal a copied directory
		if err := new(fingerprint).write(d.Path); err != nil {
			return nil, own, err
		}
	}
	if err := d.createLedger(ctx, g); err != nil {
		return nil, own, err
	}
	return g, own, ForgetPendingJoin(d.Path)
}

// Unused reports whether a data directory has a network that it can leave without loss: nothing was
// ever stored in it, and no other party relies on this node.
func (d Dir) Unused(ctx context.Context) bool {
	if durable.Exists(filepath.Join(d.Path, store.EarlierDir)) || durable.Exists(filepath.Join(d.Path, handover.ChainFile)) {
		return false
	}
	for _, s := range d.Stores {
		if s.Private && durable.Exists(filepath.Join(d.Path, s.Name)) {
			return false
		}
	}
	if state, err := founding.Read(d.Path); err != nil || state.Plan != nil || state.Joining != nil || Restored(d.Path) {
		return false
	}

	l, err := d.Open(ctx, Options{Data: d.Path})
	if err != nil {
		return false
	}
	g := l.Genesis()
	own, hasKey := l.Own()
	hasPartners := hasKey && g.Names(own) && slices.ContainsFunc(g.Named(), func(o ledger.Origin) bool { return o != own })
	empty := len(l.Store().Logs()) == 0 && len(l.Store().Evidence()) == 0
	return l.Close() == nil && empty && !hasPartners
}

// LeaveUnused removes the network of a directory that is [Dir.Unused], unless it is part of the chain next.
// The key, accounts and settings stay. It returns the removed network, or nil.
func (d Dir) LeaveUnused(ctx context.Context, next *handover.Chain) (*ledger.Genesis, error) {
	g, err := store.ReadGenesisFile(d.Path)
	if err != nil || next.Index(g.Network()) >= 0 || succeeds(next.First, g) || !d.Unused(ctx) {
		return nil, nil // joining reports any ledger that is in the way
	}

	unlock, err := durable.LockDir(filepath.Join(d.Path, store.LedgerDir), false)
	if err != nil {
		return nil, err
	}
	// A network that was chosen in the console would otherwise be chosen again at the next start.
	if err = new(founding.State).Write(d.Path); err == nil {
		err = d.discard()
	}
	return g, errors.Join(err, unlock())
}

// checkUnused returns an error unless the network is provisional and empty.
func (d Dir) checkUnused(ctx context.Context, g *ledger.Genesis) error {
	if !Provisional(g) {
		return founding.ErrInUse
	}
	l, err := d.Open(ctx, Options{Data: d.Path})
	if err != nil {
		return err
	}
	held := len(l.Store().Frontier())
	if err := l.Close(); err != nil {
		return err
	}
	if held > 0 || health.ReadRestoreState(d.Path).Signed.In(g) > 0 {
		return founding.ErrInUse
	}
	return nil
}

// discardProvisional removes the network created at the node's first run, if nothing was written in
// it.
func (d Dir) discardProvisional(ctx context.Context) error {
	now, err := store.ReadGenesisFile(d.Path)
	if err != nil {
		return nil // no network, or an error that creating the ledger will report
	}
	state, err := founding.Read(d.Path)
	if err != nil || state.MadeUp == nil || *state.MadeUp != now.Network() || d.checkUnused(ctx, now) != nil {
		return nil
	}
	unlock, err := durable.LockDir(filepath.Join(d.Path, store.LedgerDir), false)
	if err != nil {
		return problem.Refuse(problem.ClassFailure, "ledger-exists", "stop the node, and run this command again",
			"a node runs on %s, in the network that it created at its first start", d.Path)
	}
	return errors.Join(d.discard(), unlock())
}

// discard removes an unused network from a data directory, keeping the key.
func (d Dir) discard() error {
	// An empty ledger without a genesis document counts as none, so directories can stay.
	for _, s := range d.Stores {
		if s.Dir {
			continue
		}
		if err := os.Remove(filepath.Join(d.Path, s.Name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return os.RemoveAll(filepath.Join(d.Path, health.BackupFile)) // no backup of that network is of use
}
