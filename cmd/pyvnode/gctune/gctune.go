// Package gctune tunes the garbage collector and the timers for a command's workload.
//
// This package is internal to pyvnode, and can change with every release.
package gctune

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// DefaultPercent is the default GOGC. It is high because audits allocate many short-lived objects
// while the live heap is small.
const DefaultPercent = 200

// SetPercent sets the GC percentage, unless the user has set GOGC.
func SetPercent(percent int) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(percent)
	}
}

// PaceNode paces the GC by the scannable heap instead of the live heap. Most of a
// node's heap is a few large database buffers, which cost nothing to scan but would allow twice
// their size in garbage.
func PaceNode() {
	now := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/heap:bytes"}, {Name: "/gc/scan/stack:bytes"}}
	last := DefaultPercent
	afterEachCollection(func() {
		metrics.Read(now)
		percent := garbagePercentOf(now[0].Value.Uint64(), now[1].Value.Uint64(), now[2].Value.Uint64())
		if percent != last { // setting it stops the world
			SetPercent(percent)
			last = percent
		}
	})
}

// leastGarbage is the minimum heap growth between collections, so that a small heap is not
// collected constantly.
const leastGarbage = 40 << 20

// ampleGarbage is the heap growth beyond which memory matters more than the collector's time. A
// large heap may grow by only half of its scannable part.
const ampleGarbage = 256 << 20

// stackWeight is how many bytes of garbage each scanned byte of stack takes away. Thousands of waiting
// clients have stacks that are several times as large as the part in use.
const stackWeight = 4

// garbagePercentOf returns the GC percentage for a live heap, its scannable part, and the scanned stacks.
func garbagePercentOf(held, searched, stacks uint64) int {
	room := min(searched*DefaultPercent/100, ampleGarbage)
	room -= min(room, stackWeight*stacks)
	room = max(room, leastGarbage, searched/2)

	// The collector applies the percentage to the stacks too.
	return int(min(DefaultPercent, max(1, 100*room/max(1, held+stacks))))
}

// afterEachCollection calls do after every garbage collection.
func afterEachCollection(do func()) {
	runtime.AddCleanup(new([64]byte), func(do func()) { // smaller objects may share an allocation, and never be freed
		do()
		afterEachCollection(do)
	}, do)
}
