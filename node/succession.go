package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/ledger/store"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/trustee"
	"pyvnode/node/network/founding"
	"pyvnode/node/problem"
	"pyvnode/node/vault"
)

// A network never changes its parties. When they change, all of them found another one, whose genesis document names this one and
// all that it held. Each node sets the ledger of the earlier network aside: nothing is written there any more, and its elections
// and books can be counted as before.

// EarlierDir is the directory, in a data directory, of the networks that the node's network succeeds. Each has a data directory of
// its own there, named after the beginning of its hash.
const EarlierDir = "earlier"

// EarlierData returns the data directory of a network that the node's network succeeds.
func EarlierData(data string, network ledger.Hash) string {
	return filepath.Join(data, EarlierDir, network.Short())
}

// boundDirs are the directories of a data directory that belong to its network, besides the ledger.
var boundDirs = []string{vault.Dir, trustee.Dir}

// setAside makes room in a data directory for the successor of the network that is there. Without a predecessor, or with another
// one, nothing happens. If it is interrupted, the next call goes on: the genesis document is moved last.
func setAside(dir string, before *ledger.Predecessor) error {
	now, err := store.ReadGenesisFile(dir)
	if before == nil || err != nil || now.Network() != before.Network {
		return nil // nothing to set aside; a damaged genesis document is reported when the ledger is opened or created
	}
	unlock, err := durable.LockDir(filepath.Join(dir, store.LedgerDir), false)
	if err == nil {
		err = unlock() // open files cannot be moved everywhere
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("the ledger of %q cannot be set aside for its successor: %w", now.Name, err)
	}
	to := EarlierData(dir, now.Network())
	if err := durable.MkdirAll(to); err != nil {
		return err
	}
	for _, name := range slices.Concat(boundFiles, boundDirs, []string{store.LedgerDir, store.GenesisFile}) {
		if err := os.Rename(filepath.Join(dir, name), filepath.Join(to, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return errors.Join(durable.SyncDir(to), durable.SyncDir(dir))
}

// succeeds reports whether a network goes on with another one.
func succeeds(next, now *ledger.Genesis) bool {
	return next.Predecessor != nil && next.Predecessor.Network == now.Network()
}

// seal names in the genesis document of a successor, which nobody else has seen yet, all that the ledger holds now that it is closed.
func seal(ctx context.Context, dir string, state *founding.State, next *ledger.Genesis) (*ledger.Genesis, error) {
	n, err := OpenForReading(ctx, Options{Data: dir})
	if err != nil {
		return nil, err
	}
	digest := n.Holding().Digest
	if err := n.Close(); err != nil || digest == next.Predecessor.Digest {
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
	return next, state.Write(dir)
}

// checkEnded refuses to end a network in which somebody may still vote, or votes are still to be counted.
func (r *Running) checkEnded(ctx context.Context) error {
	all, err := r.office(nil).List(ctx, ballots.ListBallots{}, nil)
	if err != nil {
		return err
	}
	var open []string
	for _, b := range all {
		if b.Official && (b.Phase == election.PhaseOpen || b.Phase == election.PhaseClosing || b.Hidden) {
			open = append(open, b.Title)
		}
	}
	if len(open) == 0 {
		return nil
	}
	return problem.New(problem.ClassFailure, "ballots-open", "not closed and counted yet: "+strings.Join(open, ", "),
		"close these ballots first: nobody can vote in a network that has ended")
}
