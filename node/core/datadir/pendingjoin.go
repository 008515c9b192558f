package datadir

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/durable/jsonfile"
	"pyvnode/ledger/store"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/network/founding"
)

// PendingJoinFile records a failed attempt to join a network. It keeps the node from creating a network
// of its own, which it could no longer leave once somebody has written a record.
const PendingJoinFile = "pending-join.json"

// PendingJoin is the content of [PendingJoinFile].
type PendingJoin struct {
	Peers   []string     `json:"peers,omitempty"`
	Network *ledger.Hash `json:"network,omitempty"`
	// TrustPeer means that the operator accepts whichever network the peers report.
	TrustPeer bool   `json:"trust_peer,omitempty"`
	Error     string `json:"error"` // why the attempt failed
}

// CanRetry reports whether the node knows both whom to ask and which answer to accept.
func (j *PendingJoin) CanRetry() bool {
	return len(j.Peers) > 0 && (j.Network != nil || j.TrustPeer)
}

// KeepPendingJoin records a failed attempt to join, and reports whether it did. It records nothing if
// the directory has a network that somebody chose or used.
func (d Dir) KeepPendingJoin(ctx context.Context, j *PendingJoin) (kept bool, err error) {
	if !d.awaitsNetwork(ctx) {
		return false, nil
	}
	if err := durable.MkdirAll(d.Path); err != nil {
		return false, err
	}
	if err := jsonfile.WriteIndented(filepath.Join(d.Path, PendingJoinFile), j, 0o600); err != nil {
		return false, err
	}
	return true, nil
}

// PendingJoin returns the attempt to join that the node has yet to complete, or nil. If the record of
// the attempt is damaged, the result cannot be retried.
func (d Dir) PendingJoin(ctx context.Context) *PendingJoin {
	j := new(PendingJoin)
	found, err := jsonfile.Read(filepath.Join(d.Path, PendingJoinFile), settings.MaxFile, j)
	if !found || !d.awaitsNetwork(ctx) {
		return nil
	}
	if err != nil {
		return &PendingJoin{Error: err.Error()}
	}
	return j
}

// awaitsNetwork reports whether the directory has no network, or only an unused provisional one.
func (d Dir) awaitsNetwork(ctx context.Context) bool {
	g, err := store.ReadGenesisFile(d.Path)
	if err != nil {
		return errors.Is(err, fs.ErrNotExist) && store.CheckVacant(ctx, d.Path) == nil
	}

	state, err := founding.Read(d.Path)
	provisional := err == nil && state.MadeUp != nil && *state.MadeUp == g.Network()
	return provisional && d.Unused(ctx)
}

// forgetPendingJoin removes [PendingJoinFile], once the directory has a network.
func (d Dir) forgetPendingJoin() error {
	if err := os.Remove(filepath.Join(d.Path, PendingJoinFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("forget the failed attempt to join: %w", err)
	}
	return nil
}
