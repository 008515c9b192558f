package datadir

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/founding"
)

// A network that has lost its quorum cannot approve a handover. The remaining parties then found an
// uncertified successor, whose genesis document names the old network and its final digest. Each
// node sets the old ledger aside read-only, and its elections and books can still be counted.

// setAside moves the current network to [store.EarlierDir] for an uncertified successor next, if it is that
// network's predecessor. Otherwise it does nothing.
func (d Dir) setAside(next *ledger.GenesisDoc) error {
	before := next.Predecessor
	now, err := store.ReadGenesisFile(d.Path)
	if before == nil || err != nil || now.Network() != before.Network {
		return nil // nothing to set aside; a damaged genesis document is reported when the ledger is opened or created
	}
	if now.Private && !next.Private {
		return founding.ErrPublicSuccessor
	}
	if c, _ := ReadStoredChain(d.Path); CertifiedSuccessor(c, now) != nil { // a damaged chain must not block the way out
		return problem.Refuse(problem.ClassDisagree, "already-succeeded", "start the node, which switches to it",
			"the parties of %q have already approved a successor", now.Name).Try(problem.RunNode, d.Path)
	}
	if former := health.ReadRestoreState(d.Path).Signed.In(now); former > 0 {
		return problem.Refuse(problem.ClassFailure, "entries-lost", problem.HintShortLog,
			"ending %q now would lose records: this node's log once had %d entries, and some are missing", now.Name, former).Try(problem.RebuildLedger)
	}
	return d.moveToEarlier(now, false)
}

// moveToEarlier moves the stores of the network now to [store.EarlierDir]. The genesis
// document moves last, so the next call resumes an interrupted move.
func (d Dir) moveToEarlier(now *ledger.Genesis, certified bool) error {
	unlock, err := durable.LockDir(filepath.Join(d.Path, store.LedgerDir), false)
	if err == nil {
		err = unlock() // some systems cannot move open files
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("the ledger of %q cannot be set aside for its successor: %w", now.Name, err)
	}
	to := store.EarlierData(d.Path, now.Network())
	if err := durable.MkdirAll(to); err != nil {
		return err
	}
	for _, s := range d.Stores {
		if certified && s.Inherited {
			continue
		}
		if err := durable.Rename(filepath.Join(d.Path, s.Name), filepath.Join(to, s.Name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return errors.Join(durable.SyncDir(to), durable.SyncDir(d.Path))
}

// succeeds reports whether next is the successor of now.
func succeeds(next, now *ledger.Genesis) bool {
	return next.Predecessor != nil && next.Predecessor.Network == now.Network()
}

// seal updates the predecessor's digest in a successor's unpublished genesis document, now that the
// old ledger is closed.
func (d Dir) seal(ctx context.Context, state *founding.State, next *ledger.Genesis) (*ledger.Genesis, error) {
	l, err := d.Open(ctx, Options{Data: d.Path})
	if err != nil {
		return nil, err
	}
	digest := l.Holding().Digest
	if err := l.Close(); err != nil || digest == next.Predecessor.Digest {
		return next, err
	}
	var doc ledger.GenesisDoc
	if err := json.Unmarshal(next.Bytes(), &doc); err != nil {
		return nil, err
	}
	doc.Predecessor.Digest = digest
	if next, err = ledger.NewGenesis(doc); err != nil {
		return nil, err
	}
	state.Decided = next.Bytes()
	return next, state.Write(d.Path)
}
