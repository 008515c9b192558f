package raw

import (
	"context"
	"iter"

	ds "github.com/ipfs/go-datastore"
)

// Pair is a key and its value.
type Pair struct {
	Key   []byte
	Value []byte
}

// Reader provides read access to a ledger's datastore.
type Reader interface {
	// Get returns a copy of the value under a key, or [ds.ErrNotFound].
	Get(ctx context.Context, key ds.Key) ([]byte, error)
	// Scan yields the pairs with lower ≤ key < upper in ascending byte order, from a snapshot taken
	// at the start of the scan. Neither bound may be empty. Key and value are valid until the next
	// iteration.
	Scan(ctx context.Context, lower, upper string) iter.Seq2[Pair, error]
}
