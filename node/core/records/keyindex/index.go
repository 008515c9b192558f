package keyindex

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"pyvnode/node/core/records"
	"pyvnode/node/core/records/logindex"
)

// Dir is the subdirectory of a data directory that holds the index.
const Dir = "key-index"

var layout = logindex.Layout{Name: "index of keys", Dir: Dir, Version: "v2", Rows: addRows}

const (
	// maxBacklog is the number of entries that [Index.Run] leaves to the next lookup, so a small ledger has no
	// index until it needs one.
	maxBacklog = logindex.BatchEntries
	// checkInterval limits how often [Index.Run] looks at a busy ledger.
	checkInterval = time.Second
	// burstEntries is the growth in one interval at which [Index.Run] pauses, so that it does not slow
	// down a node that is catching up.
	burstEntries = 4096
	// unusedBurstEntries is used instead of burstEntries until the index has had its first lookup.
	// Indexing costs a busy node a tenth of its throughput, and many nodes never look up a key.
	unusedBurstEntries = 1024
)

// Index finds records by key. It is safe for concurrent use.
type Index struct {
	*logindex.Index
	log  *slog.Logger
	used atomic.Bool // there has been a lookup
}

// New returns the index of the ledger in a data directory, which r reads. If data is empty, the index
// has no files, and every lookup scans the ledger. Close the index before the ledger.
func New(r *records.Reader, data string, log *slog.Logger) *Index {
	return &Index{Index: logindex.New(layout, r, data, log), log: log}
}

// withView calls read with the records of a kind. If key is not nil, read needs only those with that key.
func (x *Index) withView(ctx context.Context, kind string, key *Key, read func(*logindex.View) error) error {
	x.used.Store(true)
	wanted := logindex.Scope{Kind: kind}
	if key != nil {
		wanted.Has = func(header uuid.UUID) bool { return KeyOf(kind, header) == *key }
	}
	return x.Read(ctx, wanted, read)
}

// Run indexes new entries in the background until ctx is done, so that lookups need not wait for that.
func (x *Index) Run(ctx context.Context) {
	changed, stop := x.Reader().Store().Watch()
	defer stop()

	for {
		before := x.countEntries(ctx)
		select {
		case <-time.After(checkInterval):
		case <-ctx.Done():
			return
		}
		entries := x.countEntries(ctx)
		if entries >= before+x.burst() {
			continue
		}

		if entries >= x.Indexed()+maxBacklog {
			if err := x.Update(ctx); err != nil && ctx.Err() == nil {
				x.log.Warn("cannot update the index of keys", "error", err)
			}
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// burst returns the growth in one interval at which [Index.Run] pauses.
func (x *Index) burst() uint64 {
	if x.used.Load() {
		return burstEntries
	}
	return unusedBurstEntries
}

func (x *Index) countEntries(ctx context.Context) (n uint64) {
	for _, in := range x.Reader().Ledgers(ctx) {
		n += in.Store().Held().Entries
	}
	return n
}
