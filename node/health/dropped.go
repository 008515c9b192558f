package health

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
)

// Parties could hide a rewrite by handing the rewritten ledger over to a successor network: a node
// then takes that ledger as final, and sets its own copy aside. A final ledger cannot gain evidence,
// so the proof is derived from the two copies whenever it is needed.

// DroppedFork is a party's fork of which an earlier network's final ledger shows nothing.
type DroppedFork struct {
	audit.Fork
	Proof *proof.Evidence
}

// droppedCache is the database cache for comparing two copies, in bytes. Few entries are read.
const droppedCache = 1 << 20

// DroppedForks compares an earlier network's final ledger with the copy that it replaced, if there is
// one in data, that network's data directory.
func DroppedForks(ctx context.Context, data string, final *store.Store) (all []DroppedFork, err error) {
	if !hasReplacedCopy(data) {
		return nil, nil
	}
	options := store.PebbleOptions{ReadOnly: true, MustExist: true, Frugal: true, CacheBytes: droppedCache}
	db, err := store.OpenPebble(filepath.Join(data, store.OwnLedgerDir), options)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()

	g := final.Genesis()
	own, _, err := store.Open(ctx, db, g, store.Options{ReadOnly: true})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, own.Close()) }()

	counted := livecount.New(own, ledger.Origin{})
	for _, party := range slices.SortedFunc(slices.Values(g.Named()), ledger.Origin.Compare) {
		fork, err := droppedFork(ctx, party, own, final, counted)
		if err != nil {
			return all, fmt.Errorf("log of %s: %w", g.Parties.Of(party), err)
		}
		if fork != nil {
			all = append(all, *fork)
		}
	}
	return all, nil
}

func hasReplacedCopy(data string) bool {
	_, err := os.Lstat(filepath.Join(data, store.OwnLedgerDir))
	return data != "" && !errors.Is(err, fs.ErrNotExist)
}

// droppedFork returns the fork of one party, or nil. counted is the count of own.
func droppedFork(ctx context.Context, party ledger.Origin, own, final *store.Store, counted *livecount.Ledger) (*DroppedFork, error) {
	ours, theirs, err := firstDifference(ctx, party, own, final)
	if err != nil {
		return nil, err
	}

	g, ev := final.Genesis(), own.EvidenceOf(party)
	if ours != nil {
		if ev, err = proof.Fork(g, ours, theirs); err != nil {
			return nil, err
		}
	}
	if known := final.EvidenceOf(party); ev == nil || known != nil && known.Seq() <= ev.Seq() {
		return nil, nil
	}

	if _, err := counted.Update(ctx, time.Now()); err != nil {
		return nil, err
	}
	fork := audit.ForkOf(ev, g, own.Frontier(), auditAlarms(counted.Alarms()))
	fork.Ended = g.Network()
	if ours != nil && g.Quorum > 0 && counted.Standing(party, ours.Header.Seq, ours.Hash).Confirmed {
		fork.Alarms = append(fork.Alarms, "this node saw one branch confirmed, but the parties handed over the other")
	}
	return &DroppedFork{Fork: fork, Proof: ev}, nil
}

// firstDifference returns the first undisputed entries in which two copies of a log differ, or nil.
// Entries are hash-linked, so a binary search finds them.
func firstDifference(ctx context.Context, o ledger.Origin, a, b *store.Store) (inA, inB *ledger.Entry, err error) {
	low, high := uint64(0), min(a.Held().Undisputed(o), b.Held().Undisputed(o))
	for low < high {
		middle := store.Ref{Origin: o, Seq: low + (high-low)/2}
		x, errA := a.Get(ctx, middle)
		y, errB := b.Get(ctx, middle)
		if err := errors.Join(errA, errB); err != nil {
			return nil, nil, err
		}

		if x.Hash == y.Hash {
			low = middle.Seq + 1
			continue
		}
		high = middle.Seq
		inA, inB = x.Entry, y.Entry
	}
	return inA, inB, nil
}

// addDroppedForks adds the dropped forks in an earlier network's data directory to its audit.
func addDroppedForks(ctx context.Context, data string, r *audit.Report) error {
	if !r.Clean() || !hasReplacedCopy(data) {
		return nil
	}
	options := store.DirOptions{Options: store.Options{ReadOnly: true}, Frugal: true, CacheBytes: droppedCache}
	final, _, err := store.OpenDir(ctx, data, options)
	if err != nil {
		return err
	}

	dropped, err := DroppedForks(ctx, data, final.Store)
	for _, f := range dropped {
		r.Evidence = append(r.Evidence, f.Evidence)
		r.Forks = append(r.Forks, f.Fork)
	}
	return errors.Join(err, final.Close())
}
