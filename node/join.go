package node

import (
	"context"
	"errors"
	"path/filepath"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/health"
	"pyvnode/node/network/founding"
	"pyvnode/p2p"
)

// Unused reports whether a data directory has a network that it can leave without loss: nothing was
// ever stored in it, and no other party relies on this node.
func Unused(ctx context.Context, dir string) bool {
	if exists(filepath.Join(dir, EarlierDir)) || exists(filepath.Join(dir, handover.ChainFile)) {
		return false
	}
	for _, s := range storesIn(ScopeNetwork, ScopeChain) {
		if s.Private && exists(filepath.Join(dir, s.Path)) {
			return false
		}
	}
	if state, err := founding.Read(dir); err != nil || state.Plan != nil || state.Joining != nil || restored(dir) {
		return false
	}

	n, err := OpenForReading(ctx, Options{Data: dir})
	if err != nil {
		return false
	}
	g := n.Genesis()
	hasPartners := n.own != nil && g.Names(*n.own) && slices.ContainsFunc(g.Named(), func(o ledger.Origin) bool { return o != *n.own })
	empty := len(n.store.Logs()) == 0 && len(n.store.Evidence()) == 0
	return n.Close() == nil && empty && !hasPartners
}

// LeaveUnused removes the network of an [Unused] data directory, unless it is part of the chain next.
// The key, accounts and settings stay. It returns the removed network, or nil.
func LeaveUnused(ctx context.Context, dir string, next *handover.Chain) (*ledger.Genesis, error) {
	g, err := store.ReadGenesisFile(dir)
	if err != nil || next.Index(g.Network()) >= 0 || succeeds(next.First, g) || !Unused(ctx, dir) {
		return nil, nil // joining reports any ledger that is in the way
	}

	unlock, err := durable.LockDir(filepath.Join(dir, store.LedgerDir), false)
	if err != nil {
		return nil, err
	}
	// A network that was chosen in the console would otherwise be chosen again at the next start.
	if err = new(founding.State).Write(dir); err == nil {
		err = discard(dir)
	}
	return g, errors.Join(err, unlock())
}

// SyncState reports how far the node has caught up with its peers.
func (r *Running) SyncState() health.SyncState {
	s := health.SyncStateOf(r.net.Overview(), r.net.Peers(), &r.node.Genesis().Rules)
	s.Earlier = r.missingEarlier || r.parties.Chain().Last().Network() != r.node.Genesis().Network()
	s.EarlierEntries = r.fetchedEarlier.Load()
	if s.Earlier && s.Obstacle == "" {
		s.Obstacle = "no peer has sent the ledger from before the parties changed"
	}
	return s
}

// MarkNeverSynced records that a node has just joined, so that an audit does not take its empty
// ledger for the network's.
func MarkNeverSynced(dir string) error {
	return p2p.MarkNeverSynced(filepath.Join(dir, health.BacklogFile))
}

// SyncPending reports whether a node has just joined, or was behind when it stopped.
func SyncPending(dir string) bool { return exists(filepath.Join(dir, health.BacklogFile)) }
