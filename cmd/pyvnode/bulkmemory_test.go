package main

import "testing"

func TestBulkLimitLeavesRoomForGarbage(t *testing.T) {
	t.Parallel()
	for _, live := range []int64{0, bulkMemory / 2, bulkMemory, 10 * bulkMemory} {
		if limit := bulkLimit(live); limit < bulkMemory || limit-live < live/3 || limit > max(bulkMemory, 2*live) {
			t.Errorf("%d live bytes get a limit of %d", live, limit)
		}
	}
}
