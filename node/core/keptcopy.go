package core

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
)

// KeptCopy returns the last ledger that an observer copied, while it lacks the final ledger of a handover
// that it has followed. Otherwise it returns nil. Commands read the same copy; see [datadir.Dir.KeptCopy].
func (n *Node) KeptCopy() *records.Reader {
	if n.history.kept == nil {
		return nil
	}
	return n.history.kept.Reader
}

// LastCopy returns the [Node.KeptCopy] if the node had no newer entries when it started, and otherwise nil. A
// former party or a lapsed observer of a private network never gets any, so its files and receipts depend on this copy.
func (n *Node) LastCopy() *records.Reader { return n.history.lastCopy }

// useLastCopy sets the [Node.LastCopy], if there is one, and makes its receipts available.
func (n *Node) useLastCopy(ctx context.Context) {
	kept := n.KeptCopy()
	hasEntries := func(r *records.Reader) bool { return r.Holding().Entries > 0 }
	if kept == nil || !n.ledger.Genesis().Private || slices.ContainsFunc(n.ledger.Reader.Ledgers(ctx), hasEntries) {
		return
	}

	n.history.lastCopy = kept
	for _, r := range slices.Backward(kept.Ledgers(ctx)) {
		// The copy may not be final, so the node must not sign checkpoints of it as it does for a certified one.
		data := store.EarlierData(n.o.Data, r.Genesis().Network())
		saved := n.cosigning.AddEnded(r.Store(), false, checkpointFiles(data))
		n.tiles.AddEarlier(r.Store(), saved.Checkpoint, true).SetEarliest(saved.Earliest)
	}
}

// openKeptCopy opens the ledger for [Node.KeptCopy], or returns nil if there is none.
func (n *Node) openKeptCopy(ctx context.Context, missing *records.MissingError) *datadir.Ledger {
	// A party never reads from a kept copy, because it must see the records that it writes to the
	// current network.
	if !missing.Certified || n.ledger.Genesis().Names(n.own) {
		return nil
	}
	return datadir.OpenLastCopy(ctx, n.o.Data, n.parties.chain, missing.Network)
}

// missingWarnings warns if the node lacks an earlier ledger. The usual message says that older
// records are left out. It is replaced if the node reads from a [Node.KeptCopy], which has the
// older records.
func (n *Node) missingWarnings() []health.Warning {
	all := datadir.MissingWarnings(n.ledger.Reader)
	if kept := n.KeptCopy(); kept != nil {
		all[0].Message = "records are missing: this node has yet to fetch the final ledger of the earlier network " + kept.Genesis().Network().Short()
	}
	return all
}

// stageFinal stores an earlier network's final ledger, which is to replace the [Node.KeptCopy].
// That copy is still open, so the ledger is stored in a [change.CutDir]. The next restart moves it
// into place.
func (n *Node) stageFinal(ctx context.Context, f *ledger.EntryFileReader, want *ledger.Predecessor, progress func(intake.ImportProgress)) (err error) {
	cut := change.CutDir(n.o.Data, want.Digest)
	staging := cut + ".new"
	if err := os.RemoveAll(staging); err != nil {
		return fmt.Errorf("remove an interrupted download: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(staging)) }()

	if _, err := intake.StageFinal(ctx, staging, f, want, 2*n.o.MinFree, progress); err != nil {
		return err
	}
	return durable.Rename(staging, cut)
}
