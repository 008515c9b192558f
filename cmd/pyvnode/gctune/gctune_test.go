package gctune

import (
	"runtime"
	"sync/atomic"
	"testing"
	"time"
)

func TestHeapGrowthFollowsScannableHeap(t *testing.T) {
	t.Parallel()
	const mib = 1 << 20
	for _, c := range []struct{ held, searched, most uint64 }{
		{10 * mib, 5 * mib, 20 * mib},       // a small node, as any program
		{200 * mib, 10 * mib, 40 * mib},     // the buffers of the database
		{500 * mib, 200 * mib, 256 * mib},   // a secret ballot of 100,000 votes
		{1500 * mib, 1400 * mib, 700 * mib}, // a ballot of a million votes
		{8000 * mib, 20 * mib, 80 * mib},    // a large cache
		{0, 0, 0},
	} {
		room := c.held * uint64(garbagePercentOf(c.held, c.searched, 0)) / 100
		if room > c.most || room < c.most*9/10 {
			t.Errorf("a heap of %d MiB, %d MiB scannable, may grow by %d MiB, want %d", c.held/mib, c.searched/mib, room/mib, c.most/mib)
		}
	}
}

func TestWaitingClientsLeaveLittleRoomForGarbage(t *testing.T) {
	t.Parallel()
	const held, searched, stacks = 180 << 20, 70 << 20, 40 << 20 // about 8,000 followers
	if room := (held + stacks) * garbagePercentOf(held, searched, stacks) / 100; room > leastGarbage {
		t.Errorf("the heap may grow by %d MiB", room>>20)
	}
}

func TestCallbackRunsAfterEveryCollection(t *testing.T) {
	t.Parallel()
	var seen atomic.Int32
	afterEachCollection(func() { seen.Add(1) })
	for begun := time.Now(); seen.Load() < 3; runtime.GC() {
		if time.Since(begun) > time.Minute {
			t.Fatalf("callback ran %d times, want 3", seen.Load())
		}
	}
}

func TestBulkLimitLeavesRoomForGarbage(t *testing.T) {
	t.Parallel()
	for _, live := range []int64{0, bulkMemory / 2, bulkMemory, 10 * bulkMemory} {
		if limit := bulkLimit(live); limit < bulkMemory || limit-live < live/3 || limit > max(bulkMemory, 2*live) {
			t.Errorf("%d live bytes get a limit of %d, want at least bulkMemory and room for a third more", live, limit)
		}
	}
}
