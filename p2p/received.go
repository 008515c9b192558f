package p2p

import (
	"sync/atomic"

	"pyvnode/ledger/store"
	"pyvnode/p2p/netstatus"
)

// received is the atomic counterpart of [netstatus.ReceivedEntries].
type received struct{ gossip, links, sync entryCounters }

// entryCounters is the atomic counterpart of [netstatus.EntryCounts].
type entryCounters struct{ new, held atomic.Uint64 }

func (c *entryCounters) add(r store.Result) {
	c.new.Add(uint64(r.Joined))
	c.held.Add(uint64(r.Held))
}

func (c *entryCounters) load() netstatus.EntryCounts {
	return netstatus.EntryCounts{New: c.new.Load(), Held: c.held.Load()}
}

func (r *received) load() netstatus.ReceivedEntries {
	return netstatus.ReceivedEntries{Gossip: r.gossip.load(), Links: r.links.load(), Sync: r.sync.load()}
}
