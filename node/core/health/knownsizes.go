package health

import (
	"context"
	"fmt"
	"maps"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// maxUnreportedEntries limits how far back a party's log is read if the party has not reported. A quiet log
// may have been cited last at the very beginning, and a page must not wait for millions of entries.
const maxUnreportedEntries = 10_000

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
	// skipped means that old entries were left unread, so a log that is not in sizes may have been cited.
	skipped bool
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
	return k.sizes(ctx, party, report, own)
}

// OfUnreported is like [KnownSizes.Of] for a party that has not reported. It returns nil if the party has
// written nothing, or if its recent entries do not tell how much of each log it has cited.
func (k *KnownSizes) OfUnreported(ctx context.Context, party ledger.Origin, own LogSizes) (LogSizes, error) {
	if own[party] == 0 {
		return nil, nil
	}

	k.mu.Lock()
	defer k.mu.Unlock()

	cited := k.citedBy(party)
	if cited.read == 0 && own[party] > maxUnreportedEntries {
		cited.read = own[party] - maxUnreportedEntries
		cited.skipped = true
	}
	known, err := k.sizes(ctx, party, nil, own)
	if err != nil {
		return nil, err
	}

	for log, size := range own {
		if cited.skipped && size > 0 && known[log] == 0 {
			return nil, nil
		}
	}
	return known, nil
}

// citedBy returns the citations found so far in a party's log. The caller holds mu.
func (k *KnownSizes) citedBy(party ledger.Origin) *citedSizes {
	if k.parties[party] == nil {
		k.parties[party] = &citedSizes{sizes: LogSizes{}}
	}
	return k.parties[party]
}

// sizes implements [KnownSizes.Of]. The caller holds mu.
func (k *KnownSizes) sizes(ctx context.Context, party ledger.Origin, report ledger.Frontier, own LogSizes) (LogSizes, error) {
	cited := k.citedBy(party)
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
