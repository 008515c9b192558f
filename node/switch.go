package node

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/livehandover"
	"pyvnode/ledger/store"
	"pyvnode/node/network/change"
	"pyvnode/node/network/founding"
	"pyvnode/node/settings"
	"pyvnode/p2p"
)

// followChain moves a stopped node to the last network of its stored chain. Every step is
// idempotent, and the new genesis document is written last, so the next call resumes an interrupted
// switch.
func followChain(ctx context.Context, dir string, log *slog.Logger) error {
	c, err := readStoredChain(dir)
	if c == nil {
		return err
	}
	now, err := store.ReadGenesisFile(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		if exists(filepath.Join(EarlierData(dir, c.Last().Network()), store.GenesisFile)) {
			return nil // the move to an uncertified successor was interrupted
		}
	case err != nil:
		return nil // reported when the ledger is opened
	case now.Network() == c.Last().Network():
		return completeSwitch(ctx, dir, c)
	case certifiedSuccessor(c, now) != nil:
		if err := moveToEarlier(dir, now, ScopeNetwork); err != nil {
			return err
		}
	case c.Index(now.Network()) < 0 && checkUnused(ctx, dir, now) == nil: // a newcomer
		if err := discard(dir); err != nil {
			return err
		}
	default:
		return nil
	}
	if err := store.CheckVacant(ctx, dir); err != nil {
		return err
	}
	if err := errors.Join(installNextKey(dir, c), closeInvitations(dir, c.Last())); err != nil {
		return err
	}
	if err := store.CreateDir(ctx, dir, c.Last()); err != nil {
		return err
	}
	log.Info("switched to the network of the new parties", "network", c.Last().Network().Short())
	return completeSwitch(ctx, dir, c)
}

// JoinChain is like [JoinNetwork] for the last network of a chain. If certified links lead there from
// the network in dir, it switches as a running node would.
func JoinChain(ctx context.Context, dir string, c *handover.Chain, peers ...string) (own ledger.Origin, err error) {
	extended := Extension(dir, c)
	if extended == nil {
		if own, err = JoinNetwork(ctx, dir, c.Last(), peers...); err != nil || len(c.Links) == 0 {
			return own, err
		}
		known, err := ReadChain(dir)
		if err != nil {
			return own, err
		}
		return own, change.WriteChain(dir, known.Merge(c))
	}
	if len(peers) > 0 {
		if err := settings.AddPeers(dir, peers...); err != nil {
			return own, err
		}
	}
	if err := change.WriteChain(dir, extended); err != nil {
		return own, err
	}
	if err := followChain(ctx, dir, slog.New(slog.DiscardHandler)); err != nil {
		return own, err
	}
	key, err := ReadIdentity(dir)
	if err != nil {
		return own, err
	}
	return ledger.OriginOf(key), nil
}

// Extension returns the chain of a data directory, extended by certified links to the last network of
// c. It returns nil if there are no such links.
func Extension(dir string, c *handover.Chain) *handover.Chain {
	now, err := ReadChain(dir)
	if err != nil {
		return nil
	}
	extended := now
	if stored, _ := readStoredChain(dir); stored != nil { // ReadChain has reported any error
		extended = extended.Merge(stored)
	}
	if extended = extended.Merge(c); extended.Index(c.Last().Network()) <= extended.Index(now.Last().Network()) {
		return nil
	}
	return extended
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// certifiedSuccessor returns the successor of g that c certifies, or nil. c may be nil.
func certifiedSuccessor(c *handover.Chain, g *ledger.Genesis) *ledger.Genesis {
	if c == nil {
		return nil
	}
	if i := c.Index(g.Network()); i >= 0 && i < len(c.Links) && c.Links[i].Certified {
		return c.Links[i].Genesis
	}
	return nil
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

// completeSwitch moves the cuts that the node holds to [EarlierDir], and updates the addresses of
// replaced keys. The running node fetches the other cuts, and then comes here again.
func completeSwitch(ctx context.Context, dir string, c *handover.Chain) error {
	for i, link := range c.Links {
		before := link.Genesis.Predecessor
		if cut := change.CutDir(dir, before.Digest); exists(filepath.Join(cut, store.LedgerDir)) {
			if err := replaceLedger(ctx, cut, EarlierData(dir, before.Network)); err != nil {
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

// replacePeers moves the addresses of the keys that were replaced when next was founded. The cut
// says which they are. A private network may refuse it to an observer, which then goes by the
// parties' names, so that it can still reach them.
func replacePeers(ctx context.Context, dir string, before, next *ledger.Genesis) error {
	cut, err := openPredecessor(ctx, dir, next.Predecessor)
	if err != nil {
		if next.Private {
			return moveAddresses(dir, keysByName(before, next))
		}
		return nil
	}
	terms, invalid := livehandover.TermsInForce(ctx, cut.store, next)
	if err := cut.Close(); err != nil || invalid != nil {
		return err // the running node reports an invalid cut
	}
	return moveAddresses(dir, terms.Keys)
}

// keysByName maps each key that next has dropped to the new key with the same party name.
func keysByName(before, next *ledger.Genesis) map[ledger.Origin]ledger.Origin {
	keys := map[ledger.Origin]ledger.Origin{}
	for from, name := range before.Parties {
		if to, err := next.Parties.Parse(name); err == nil && !next.Names(from) && !before.Names(to) {
			keys[from] = to
		}
	}
	return keys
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
