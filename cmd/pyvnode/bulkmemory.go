package main

import (
	"os"
	"runtime/debug"
	"runtime/metrics"

	"pyvnode/ledger/store"
	"pyvnode/node"
)

// bulkMemory is the soft memory limit of commands that import a large file. An import of 50,000
// rows has a live heap of up to 200 MiB, and the program's own pages add 35 MiB to its resident size.
const bulkMemory = 272 << 20

// limitBulkMemory keeps a bulk import within bulkMemory, unless the user tunes the collector. Such a
// command holds the whole file, so garbagePercent would triple a heap that is already large.
func (a *app) limitBulkMemory() {
	a.bulk = true
	if os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != "" {
		return
	}
	debug.SetMemoryLimit(bulkMemory)
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	afterEachCollection(func() {
		metrics.Read(live)
		debug.SetMemoryLimit(bulkLimit(int64(live[0].Value.Uint64())))
	})
}

// bulkCacheBytes is the database cache of a bulk import, which reads each entry about once.
const bulkCacheBytes = 8 << 20

// useBulkBuffers shrinks the database's buffers, except a cache whose size the user has changed.
func useBulkBuffers(o *node.Options) {
	o.Frugal = true
	if o.CacheBytes == store.DefaultCacheBytes {
		o.CacheBytes = bulkCacheBytes
	}
}

// bulkLimit raises the limit for a heap that does not fit, which would otherwise be collected
// continuously.
func bulkLimit(live int64) int64 { return max(bulkMemory, live+live/3) }
