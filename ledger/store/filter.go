package store

import (
	"context"
	"time"

	"github.com/bits-and-blooms/bloom/v3"

	"pyvnode/ledger/store/raw"
)

// filter is a scalable Bloom filter over the prefixes in the content and header indexes. The
// builder must check the indexes for every record it adds. Most records are new, so the filter
// answers most checks without a read. It is built in the background; until it is ready, the builder
// reads the indexes.
//
// The filter grows by layers, without rescanning the indexes. Only the first layer of a small ledger is
// small.
type filter struct {
	layers []*bloom.BloomFilter
	room   uint64 // remaining capacity of the last layer, in prefixes
}

const (
	// There are few hash functions because each costs a cache miss.
	filterHashes = 4

	// A small layer has smallBits per prefix, for a false positive rate of about 1 in 900.
	smallBits = 20

	// A large layer takes 14 MiB for ten million entries. Its false positive rate is 1 in 150 when it is
	// half full, and 1 in 18 when it is full.
	largeBits  = 6
	largeLayer = 20_000_000 // prefixes
)

// firstLayer is the capacity, in prefixes, of the first layer for an empty index. Tests override
// it.
var firstLayer uint64 = 1 << 18

// newFilter returns a filter with room for more than the given number of prefixes.
func newFilter(prefixes uint64) *filter {
	f := new(filter)
	if prefixes <= firstLayer {
		f.grow(prefixes+firstLayer, smallBits)
	} else {
		f.grow(max(prefixes+prefixes/8, largeLayer), largeBits)
	}
	return f
}

func (f *filter) grow(prefixes, bitsEach uint64) {
	f.layers = append(f.layers, bloom.New(uint(prefixes*bitsEach), filterHashes))
	f.room = prefixes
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
		f.grow(largeLayer, largeBits)
	}
	f.layers[len(f.layers)-1].AddString(prefix)
	f.room--
}

// Building a filter scans the indexes, so a large ledger has one only while it grows fast enough to repay
// that work.
const (
	// alwaysFiltered is the number of entries up to which a ledger always has a filter, because
	// its scan takes a fraction of a second.
	alwaysFiltered = 1 << 15
	demandPeriod   = 10 * time.Minute
)

// filterThreshold returns how many new entries per [demandPeriod] justify a filter for a ledger.
// Looking one entry up costs about as much as scanning 32, so a short sync does not pay for a scan.
func filterThreshold(entries uint64) uint64 {
	if entries <= alwaysFiltered {
		return 0
	}
	return min(max(entries/32, 4096), 100_000)
}

// filterDemand measures the load in the current period.
type filterDemand struct {
	since   time.Time
	size    uint64 // the number of entries in the ledger when the period began
	offered uint64 // the number of entries that were offered in the period
	tried   bool   // a build has been started, which may have failed
}

// adaptFilter builds or drops the filter before a request with a number of entries is served.
func (b *builder) adaptFilter(ctx context.Context, now time.Time, entries int) {
	d := &b.demand
	if now.Sub(d.since) > demandPeriod {
		size := entriesBetween(nil, b.s.heads())
		if d.offered < filterThreshold(size) {
			b.filter = nil
		}
		*d = filterDemand{since: now, size: size}
	}

	d.offered += uint64(entries)
	if b.filter == nil && !b.filling && !d.tried && d.offered >= filterThreshold(d.size) {
		d.tried = true
		b.fill(ctx, d.size)
	}
}

// buildFilter builds a filter by scanning the content and header indexes.
func buildFilter(ctx context.Context, d Datastore, entries uint64) (*filter, error) {
	f := newFilter(2 * entries) // two prefixes for each entry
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
