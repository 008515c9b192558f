package datadir

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"path/filepath"
	"slices"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/livehandover"
	"pyvnode/ledger/store"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/network/founding"
	"pyvnode/node/core/records"
	"pyvnode/p2p"
)

// followChain moves a stopped node to the last network of its stored chain. Every step is
// idempotent, and the new genesis document is written last, so the next call resumes an interrupted
// switch.
func (d Dir) followChain(ctx context.Context, log *slog.Logger) error {
	c, err := ReadStoredChain(d.Path)
	if c == nil {
		return err
	}
	now, err := store.ReadGenesisFile(d.Path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		if durable.Exists(filepath.Join(store.EarlierData(d.Path, c.Last().Network()), store.GenesisFile)) {
			return nil // the move to an uncertified successor was interrupted
		}
	case err != nil:
		return nil // reported when the ledger is opened
	case now.Network() == c.Last().Network():
		return completeSwitch(ctx, d.Path, c)
	case CertifiedSuccessor(c, now) != nil:
		if err := d.markForResubmitting(now, c.Last()); err != nil {
			return err
		}
		if err := d.moveToEarlier(now, true); err != nil {
			return err
		}
	case c.Index(now.Network()) < 0 && d.checkUnused(ctx, now) == nil: // a newcomer
		if err := d.discard(); err != nil {
			return err
		}
	default:
		return nil
	}
	if err := store.CheckVacant(ctx, d.Path); err != nil {
		return err
	}
	if err := errors.Join(d.InstallNextKey(c), closeInvitations(d.Path, c.Last())); err != nil {
		return err
	}
	if err := d.createLedger(ctx, c.Last()); err != nil {
		return err
	}
	log.Info("switched to the network of the new parties", "network", c.Last().Network().Short())
	return completeSwitch(ctx, d.Path, c)
}

// JoinChain is like [Dir.Join] for the last network of a chain. If certified links lead there from
// the network in d, it switches as a running node would.
func (d Dir) JoinChain(ctx context.Context, c *handover.Chain, peers ...string) (own ledger.Origin, err error) {
	extended := Extension(d.Path, c)
	if extended == nil {
		if own, err = d.Join(ctx, c.Last(), peers...); err != nil || len(c.Links) == 0 {
			return own, err
		}
		known, err := ReadChain(d.Path)
		if err != nil {
			return own, err
		}
		return own, change.WriteChain(d.Path, known.Merge(c))
	}
	if len(peers) > 0 {
		if err := settings.AddPeers(d.Path, peers...); err != nil {
			return own, err
		}
	}
	if err := change.WriteChain(d.Path, extended); err != nil {
		return own, err
	}
	if err := d.followChain(ctx, slog.New(slog.DiscardHandler)); err != nil {
		return own, err
	}
	key, err := identity.Read(d.Path)
	if err != nil {
		return own, err
	}
	return ledger.OriginOf(key), nil
}

// InstallNextKey replaces the node's key by its next one, if a network in c names that. The old key
// is lost, so whatever depends on it is converted first.
func (d Dir) InstallNextKey(c *handover.Chain) error {
	next, err := identity.ReadNext(d.Path)
	if errors.Is(err, identity.ErrMissing) {
		return nil
	}
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(c.Links, func(l handover.Link) bool { return l.Genesis.Names(ledger.OriginOf(next)) }) {
		return nil
	}
	if old, err := identity.Read(d.Path); err == nil {
		if err := d.Rekey(d.Path, old, next); err != nil {
			return err
		}
	}
	if err := durable.Rename(filepath.Join(d.Path, identity.NextFile), filepath.Join(d.Path, identity.File)); err != nil {
		return err
	}
	return durable.SyncDir(d.Path)
}

// closeInvitations ends all founding and invitations, and remembers the addresses of the guests that
// next names.
func closeInvitations(dir string, next *ledger.Genesis) error {
	if state, err := founding.Read(dir); err == nil && state.Plan != nil {
		if err := p2p.UpdatePeersFile(filepath.Join(dir, RememberedFile), nil, state.Plan.GuestsIn(next)); err != nil {
			return err
		}
	}
	return new(founding.State).Write(dir)
}

// completeSwitch moves the cuts that the node holds to [store.EarlierDir], and updates the addresses of
// replaced keys. The running node fetches the other cuts, and then comes here again.
func completeSwitch(ctx context.Context, dir string, c *handover.Chain) error {
	for i, link := range c.Links {
		before := link.Genesis.Predecessor
		if cut := change.CutDir(dir, before.Digest); durable.Exists(filepath.Join(cut, store.LedgerDir)) {
			if err := installFinal(ctx, dir, cut, before.Network); err != nil {
				return err
			}
		}
		if link.Certified && slices.ContainsFunc(c.At(i).Named(), func(o ledger.Origin) bool { return !link.Genesis.Names(o) }) {
			if err := replacePeers(ctx, dir, c.At(i), link.Genesis); err != nil {
				return err
			}
		}
	}
	return change.Clean(dir, c.Last().Network())
}

// replacePeers moves the remembered addresses from the keys that were replaced when next was founded
// to the new keys. The cut lists the replaced keys. An observer that lacks the cut matches the keys
// by party name instead, because it may be able to fetch the cut only from the new keys.
func replacePeers(ctx context.Context, dir string, before, next *ledger.Genesis) error {
	cut, err := openPredecessor(ctx, dir, next.Predecessor)
	if err != nil {
		return moveAddresses(dir, records.KeysByName(before, next))
	}
	terms, invalid := livehandover.TermsInForce(ctx, cut.Store(), next)
	if err := cut.Close(); err != nil || invalid != nil {
		return err // the running node reports an invalid cut
	}
	return moveAddresses(dir, terms.Keys)
}

// moveAddresses gives each old key's configured and remembered addresses to its new key.
func moveAddresses(dir string, keys map[ledger.Origin]ledger.Origin) error {
	if len(keys) == 0 {
		return nil
	}
	replaced := map[peer.ID]peer.ID{}
	for from, to := range keys {
		replaced[from.PeerID()] = to.PeerID()
	}
	return errors.Join(settings.ReplacePeers(dir, replaced), p2p.UpdatePeersFile(filepath.Join(dir, RememberedFile), replaced, nil))
}
