package pebbledb

import (
	"errors"
	"testing"
	"testing/synctest"
)

func TestCloseGivesUpOnAnAbandonedScan(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		u := newUsage()
		if err := u.enter(); err != nil {
			t.Fatal(err)
		}
		if err := u.close(); !errors.Is(err, errStillInUse) {
			t.Errorf("close returned %v", err)
		}
	})
}

func BenchmarkUsage(b *testing.B) {
	u := newUsage()
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			if u.enter() == nil {
				u.leave()
			}
		}
	})
}
