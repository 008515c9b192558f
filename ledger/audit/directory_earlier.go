//go:build !js

package audit

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
)

// Earlier extends r, the report on the ledger of the data directory path, to the directory's earlier
// networks and handovers. It audits each ledger with directory, which is usually [Directory].
func Earlier(ctx context.Context, path string, r *Report, o Options, directory func(context.Context, string, Options) (*Report, error)) error {
	if r.genesis == nil {
		return nil
	}
	home := store.HomeOf(path, r.Network)
	if o.NotAdmitted {
		r.warn(WarnNotAdmitted, "the network is private, and its parties refuse this node: its copy ends where they stopped serving it")
	}
	handovers := r.readHandovers(home)
	if handovers != nil && home == path {
		if i := handovers.Index(r.Network); i >= 0 && i < len(handovers.Links) {
			r.warn(WarnBehind, "this node is behind: it has not switched to network %s yet", handovers.Last().Network().Short())
		}
	}

	err := r.addEarlier(handovers, o, func(network ledger.Hash, o Options) (*Report, error) {
		dir := store.EarlierData(home, network)
		if _, err := os.Stat(filepath.Join(dir, store.LedgerDir)); errors.Is(err, fs.ErrNotExist) {
			return nil, nil
		}
		one, err := directory(ctx, dir, o)
		if errors.Is(err, fs.ErrNotExist) {
			one = new(Report)
			one.where(dir, ReasonMissing, "%v", err)
		} else if err != nil {
			return nil, err
		}
		if o.Since == nil {
			one.checkOwnLedger(ctx, dir)
		}
		damaged := filepath.Join(dir, store.DamagedLedgerDir)
		if _, err := os.Stat(damaged); err == nil {
			r.warn(WarnSetAside, "%s is a damaged copy that was replaced; delete it unless this node wrote records that came too late for the handover", damaged)
		}
		return one, ctx.Err()
	})
	if _, err := os.Stat(filepath.Join(home, handover.ChainFile)); r.lacksSignatures && errors.Is(err, fs.ErrNotExist) {
		r.where(handover.ChainFile, ReasonMissing, "copy it from another node, or import that node's entry file")
	}
	return err
}

// readHandovers returns the chain in a data directory, or nil if it is absent or unreadable.
func (r *Report) readHandovers(home string) *handover.Chain {
	text, err := durable.ReadFile(filepath.Join(home, handover.ChainFile), handover.MaxChain)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var c *handover.Chain
	if err == nil {
		c, err = handover.ParseChain(text)
	}
	if err == nil && !bytes.Equal(c.Bytes(), text) { // parsing drops invalid signatures
		err = errors.New("it has an invalid signature, or was edited")
	}
	if err != nil {
		r.where(handover.ChainFile, ReasonFile, "%v", err)
	}
	return c
}

// checkOwnLedger verifies the checksums of the copy that an earlier network's final ledger replaced.
// Its entries are not part of the chain, so they are not audited.
func (r *Report) checkOwnLedger(ctx context.Context, dir string) {
	if err := store.CheckDatabase(ctx, filepath.Join(dir, store.OwnLedgerDir)); err != nil {
		r.where(store.OwnLedgerDir, ReasonUnreadable, "%v; the chain does not need this copy, but it may have dropped records that "+
			"exist nowhere else. Make a backup, which keeps the readable ones, and then move it to an archive", err)
	}
}
