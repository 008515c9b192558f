package p2p

import (
	"sync/atomic"

	"pyvnode/ledger/store"
)

// Received counts the entries received since the node started, by transport. Refused entries are
// not counted.
type Received struct {
	Gossip Came `json:"gossip"`
	Links  Came `json:"links"`
	Sync   Came `json:"sync"` // pulls and branch requests
}

// Came counts received entries. Duplicate gossip messages are not counted, because GossipSub
// filters them out.
type Came struct {
	New  uint64 `json:"new"`
	Held uint64 `json:"held"` // entries that were already stored
}

// received is the atomic counterpart of [Received].
type received struct{ gossip, links, sync entryCounters }

// entryCounters is the atomic counterpart of [Came].
type entryCounters struct{ new, held atomic.Uint64 }

func (c *entryCounters) add(r store.Result) {
	c.new.Add(uint64(r.Joined))
	c.held.Add(uint64(r.Held))
}

func (c *entryCounters) load() Came { return Came{New: c.new.Load(), Held: c.held.Load()} }

func (r *received) load() Received {
	return Received{Gossip: r.gossip.load(), Links: r.links.load(), Sync: r.sync.load()}
}
