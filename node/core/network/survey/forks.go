package survey

import (
	"context"
	"fmt"
	"io"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
)

// forkFinder compares a peer's entries with this node's ledger of the same network, and stores the
// evidence of the parties' forks. It stores nothing else that the peer sends.
type forkFinder struct {
	data  string
	own   *store.Store
	ended bool // own is an earlier ledger

	forked []ledger.Origin
	found  ledger.Hash // the ID of the last evidence
}

// compareFile compares the entries in the first network of an entry file.
func (f *forkFinder) compareFile(ctx context.Context, in io.Reader) error {
	file, err := ledger.NewEntryFileReader(in)
	if err != nil {
		return err
	}

	for {
		kind, item, err := file.Next()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}

		if kind == ledger.EvidenceItem {
			err = f.takeEvidence(ctx, slices.Clone(item)) // the reader reuses its buffer
		} else {
			err = f.takeEntry(ctx, slices.Clone(item))
		}
		if err != nil {
			return err
		}
	}
}

func (f *forkFinder) takeEvidence(ctx context.Context, raw []byte) error {
	ev, err := proof.ParseEvidence(raw)
	if err != nil {
		return err
	}
	if err := ev.Verify(f.own.Genesis()); err != nil {
		return err
	}
	if !f.disputes(ev.Origin(), ev.Seq()) {
		return nil
	}
	return f.keep(ctx, ev)
}

func (f *forkFinder) takeEntry(ctx context.Context, raw []byte) error {
	e, err := ledger.DecodeEntry(raw)
	if err != nil {
		return err
	}
	return f.compare(ctx, e)
}

// disputes reports whether a fork at a position would dispute a party's entry that this node accepts.
func (f *forkFinder) disputes(origin ledger.Origin, seq uint64) bool {
	return f.own.Genesis().Names(origin) && seq < f.own.Held().Undisputed(origin)
}

// compare stores the evidence if this node has another entry at the position of theirs.
func (f *forkFinder) compare(ctx context.Context, theirs *ledger.Entry) error {
	at := store.Ref{Origin: theirs.Header.Origin, Seq: theirs.Header.Seq}
	if !f.disputes(at.Origin, at.Seq) || slices.Contains(f.forked, at.Origin) {
		return nil
	}
	ours, err := f.own.Get(ctx, at)
	if err != nil || ours.Hash == theirs.Hash {
		return err
	}

	ev, err := proof.Fork(f.own.Genesis(), ours.Entry, theirs) // verifies both signatures
	if err != nil {
		return fmt.Errorf("the peer's entry %v proves nothing: %w", at, err)
	}
	f.forked = append(f.forked, at.Origin)
	return f.keep(ctx, ev)
}

func (f *forkFinder) keep(ctx context.Context, ev *proof.Evidence) (err error) {
	if f.ended {
		f.found, err = health.SaveFork(f.data, f.own.Genesis(), ev)
		return err
	}

	f.found = ev.ID()
	_, err = f.own.AddEvidence(ctx, ev)
	return err
}
