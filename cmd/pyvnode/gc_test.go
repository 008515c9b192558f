package main

import (
	"runtime"
	"sync/atomic"
	"testing"
	"time"
)

// TestGarbageOfNode checks how much garbage a node lets come together, and that it looks after each collection.
func TestGarbageOfNode(t *testing.T) {
	t.Parallel()
	const mib = 1 << 20
	for _, c := range []struct{ held, searched, most uint64 }{
		{10 * mib, 5 * mib, 20 * mib},       // a small node, as any program
		{200 * mib, 20 * mib, 64 * mib},     // the buffers of the database
		{500 * mib, 200 * mib, 256 * mib},   // a secret ballot of 100,000 votes
		{1500 * mib, 1400 * mib, 700 * mib}, // a ballot of a million votes
		{8000 * mib, 20 * mib, 80 * mib},    // a large cache
		{0, 0, 0},
	} {
		room := c.held * uint64(garbagePercentOf(c.held, c.searched)) / 100
		if room > c.most || room < c.most*9/10 {
			t.Errorf("%d MiB, of which %d are searched, have room for %d, want %d", c.held/mib, c.searched/mib, room/mib, c.most/mib)
		}
	}
	var seen atomic.Int32
	afterEachCollection(func() { seen.Add(1) })
	for begun := time.Now(); seen.Load() < 3; runtime.GC() {
		if time.Since(begun) > patience {
			t.Fatalf("%d collections were noticed", seen.Load())
		}
	}
}
