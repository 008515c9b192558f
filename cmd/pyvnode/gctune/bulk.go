package gctune

import (
	"os"
	"runtime/debug"
	"runtime/metrics"
)

// bulkMemory is the soft memory limit of commands that import a large file. An import of 50,000
// rows has a live heap of up to 200 MiB, and the program's own pages add 35 MiB to its resident size.
const bulkMemory = 280 << 20

// LimitBulk keeps a bulk import within bulkMemory, unless the user tunes the collector. Such a
// command holds the whole file, so DefaultPercent would triple a heap that is already large.
func LimitBulk() {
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

// bulkLimit raises the limit for a heap that does not fit, which would otherwise be collected
// continuously.
func bulkLimit(live int64) int64 { return max(bulkMemory, live+live/3) }
