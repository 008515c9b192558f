package store

import (
	"context"

	"github.com/bits-and-blooms/bloom/v3"

	"pyvnode/ledger/store/raw"
)

// filter is a scalable Bloom filter over the prefixes in the content and header indexes. The
// builder must check the indexes for every record it adds. Most records are new, so the filter
// answers most checks without a read. It is built in the background; until it is ready, the builder
// reads the indexes.
//
// Each new layer is as large as all earlier layers together, so the filter grows without rescanning
// the indexes.
type filter struct {
	layers   []*bloom.BloomFilter
	capacity uint64 // of all layers, in prefixes
	room     uint64 // remaining capacity of the last layer
}

// Bits per prefix and hash functions per layer. There are few hash functions because each costs a
// cache miss. The false positive rate is about 1 in 900.
const (
	filterBits   = 20
	filterHashes = 4
)

// firstLayer is the capacity, in prefixes, of the first layer for an empty index. Tests override
// it.
var firstLayer uint64 = 1 << 18

func newFilter(capacity uint64) *filter {
	f := new(filter)
	f.grow(capacity)
	return f
}

func (f *filter) grow(capacity uint64) {
	f.layers = append(f.layers, bloom.New(uint(capacity*filterBits), filterHashes))
	f.capacity += capacity
	f.room = capacity
}

// mayHold reports false only if there are certainly no rows under the prefix.
func (f *filter) mayHold(prefix string) bool {
	for _, layer := range f.layers {
		if layer.TestString(prefix) {
			return true
		}
	}
	return false
}

func (f *filter) add(prefix string) {
	if f.room == 0 {
		f.grow(f.capacity)
	}
	f.layers[len(f.layers)-1].AddString(prefix)
	f.room--
}

// buildFilter builds a filter by scanning the content and header indexes.
func buildFilter(ctx context.Context, d Datastore, entries uint64) (*filter, error) {
	f := newFilter(2*entries + firstLayer) // two prefixes for each entry
	for _, prefix := range []string{raw.PrefixContent, raw.PrefixHeader} {
		for pair, err := range d.Scan(ctx, prefix, raw.After(prefix)) {
			if err != nil {
				return nil, err
			}
			f.add(string(pair.Key[:max(0, len(pair.Key)-raw.PlaceText)]))
		}
	}
	return f, nil
}
