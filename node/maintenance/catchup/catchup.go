// Package catchup lets a node follow the handovers in an entry file, when it cannot reach its peers.
//
// This package is internal to pyvnode, and can change with every release.
package catchup

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/frontend/localapi"
)

// FollowFile prepares the import of an entry file. If the file's certified handovers lead beyond the
// network of a data directory, it switches the node, running or not, to the file's network. It returns
// a reader of the whole file. An invalid file is left for the import to report.
func FollowFile(ctx context.Context, by operations.Caller, data datadir.Dir, in io.Reader) (file io.Reader, switched bool, err error) {
	dir := data.Path
	var head bytes.Buffer
	f, err := ledger.NewEntryFileReader(io.TeeReader(in, &head))
	file = io.MultiReader(bytes.NewReader(head.Bytes()), in)
	if err != nil {
		return file, false, nil
	}
	c, err := handover.ChainOf(f)
	if err != nil || datadir.Extension(dir, c) == nil {
		return file, false, nil
	}

	if client, err := localapi.Dial(ctx, dir); err == nil {
		_, err := client.ImportEntries(ctx, &head, nil) // the head has the handovers
		client.Close()
		if refused, ok := errors.AsType[*problem.RefusedError](err); ok && refused.Reason != intake.ReasonSwitching {
			return file, false, nil
		}
		return file, true, awaitNetwork(ctx, dir, c.Last().Network())
	}
	if signedWithOwnKey(dir, c) {
		return file, false, nil
	}
	return file, true, operations.JoinNetwork.Do(ctx, by, c.Last().Name, func(n *operations.Note) error {
		n.Detail = c.Last().Network().String()
		_, err := data.JoinChain(ctx, c)
		return err
	})
}

// signedWithOwnKey reports whether a handover that a stopped node has yet to follow has the signature
// of its key. Unless the node was restored, the key may have been stolen.
func signedWithOwnKey(dir string, c *handover.Chain) bool {
	key, noKey := identity.Read(dir)
	g, err := store.ReadGenesisFile(dir)
	if noKey != nil || err != nil || datadir.ExpectsOwnEntries(dir, ledger.OriginOf(key)) {
		return false
	}
	return slices.ContainsFunc(c.Links[max(0, c.Index(g.Network())):], func(link handover.Link) bool {
		_, signed := link.Signatures[ledger.OriginOf(key)]
		return signed
	})
}

// awaitNetwork waits until the node on a data directory has restarted in a network.
func awaitNetwork(ctx context.Context, dir string, network ledger.Hash) error {
	const patience, retry = 2 * time.Minute, 100 * time.Millisecond
	ctx, cancel := context.WithTimeoutCause(ctx, patience, problem.Refuse(problem.ClassPending, intake.ReasonSwitching,
		"see the node's log, and import the file again", "the node has not switched to network %s yet", network.Short()))
	defer cancel()
	for {
		if client, err := localapi.Dial(ctx, dir); err == nil {
			s, err := client.Status(ctx)
			client.Close()
			if err == nil && s.Network == network {
				return nil
			}
		}
		select {
		case <-time.After(retry):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}
