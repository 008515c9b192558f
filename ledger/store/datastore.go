package store

import (
	"context"
	"iter"

	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger/store/raw"
)

// Datastore is the key-value store that backs a [Store].
//
// It extends go-datastore's contract. Committing a batch is atomic, even across a crash. Batches
// become durable in commit order, and all batches committed before a call to Sync are durable when
// it returns. If Commit or Sync fails, the outcome is unknown. All methods are safe for concurrent
// use. Package storetest checks implementations against this contract.
type Datastore interface {
	ds.Batching
	// Scan yields the pairs with lower ≤ key < upper in ascending byte order, from a snapshot taken
	// at the start of the scan. Neither bound may be empty. Key and value are valid until the next
	// iteration.
	Scan(ctx context.Context, lower, upper string) iter.Seq2[Pair, error]
}

// Stopper is implemented by a [Datastore] that can fail in the background. After a failure it still
// serves reads where possible, but accepts no more writes.
type Stopper interface {
	Stopped() <-chan struct{} // closed on failure
	Failure() error           // the cause, or nil before a failure
}

// Pair is a key and its value.
type Pair = raw.Pair

// Reader is the read-only subset of a [Datastore].
type Reader = raw.Reader
