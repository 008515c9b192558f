package health

import (
	"context"
	"fmt"
	"maps"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// LogSizes holds the number of entries of each log.
type LogSizes map[ledger.Origin]uint64

// SizesOf returns the number of undisputed entries in each log of a frontier.
func SizesOf(f ledger.Frontier) LogSizes {
	sizes := make(LogSizes, len(f))
	for _, row := range f {
		sizes[row.Origin] = row.Size()
	}
	return sizes
}

// KnownSizes works out how much of each log a party is known to have. A party's report may be old,
// because an observer compares its ledger with only a few parties. The party's signed entries prove
// more: it has written those, and has seen all that they cite. It is safe for concurrent use.
type KnownSizes struct {
	store *store.Store

	mu      sync.Mutex
	parties map[ledger.Origin]*citedSizes
}

// citedSizes holds the citations that have been found in one party's log.
type citedSizes struct {
	read  uint64 // the entries before this position need not be read again
	sizes LogSizes
}

// NewKnownSizes returns a KnownSizes that reads the entries in s.
func NewKnownSizes(s *store.Store) *KnownSizes {
	return &KnownSizes{store: s, parties: map[ledger.Origin]*citedSizes{}}
}

// Of returns the sizes that a party has reported, written or cited. own describes this node's ledger.
// After an error, the result still has all sizes that were found.
func (k *KnownSizes) Of(ctx context.Context, party ledger.Origin, report ledger.Frontier, own LogSizes) (LogSizes, error) {
	k.mu.Lock()
	defer k.mu.Unlock()

	cited := k.parties[party]
	if cited == nil {
		cited = &citedSizes{sizes: LogSizes{}}
		k.parties[party] = cited
	}

	known := SizesOf(report)
	cited.read = max(cited.read, known[party]) // the report covers whatever the entries in it cite
	known[party] = max(known[party], own[party])

	lacking := maps.Clone(own)
	maps.DeleteFunc(lacking, func(o ledger.Origin, size uint64) bool { return max(known[o], cited.sizes[o]) >= size })
	err := k.readCitations(ctx, party, own[party], cited, lacking)

	for o, size := range cited.sizes {
		known[o] = max(known[o], min(size, own[o])) // a citation may lead into the disputed part of a log
	}
	return known, err
}

// readCitations reads a party's log backwards from the position end, until it has found the newest
// citation of each log in lacking. An entry cites only the logs that have grown, so the last one is not
// enough.
func (k *KnownSizes) readCitations(ctx context.Context, party ledger.Origin, end uint64, cited *citedSizes, lacking LogSizes) error {
	const atOnce = 256

	for to := end; to > cited.read && len(lacking) > 0; {
		from := to - min(atOnce, to-cited.read)
		for e, err := range k.store.Log(ctx, party, from, to) {
			if err != nil {
				return fmt.Errorf("read the log of %v: %w", party, err)
			}
			for _, c := range e.Header.Seen {
				cited.sizes[c.Origin] = max(cited.sizes[c.Origin], c.Seq+1)
				delete(lacking, c.Origin)
			}
		}
		to = from
	}

	cited.read = max(cited.read, end)
	return nil
}
