package p2p

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestPacer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var p pacer
		expect := func(when string, want time.Duration) {
			t.Helper()
			if got := p.remaining(); got != want {
				t.Errorf("%s: the pause is %v, want %v", when, got, want)
			}
		}
		p.received()
		expect("before the first message", 0)
		p.published()
		expect("with one writer", gatherDelay)
		p.received()
		p.received()
		expect("with three writers", 3*gatherDelay)
		for range 1000 {
			p.received()
		}
		expect("in a flood", maxGatherDelay)
		time.Sleep(maxGatherDelay)
		p.received()
		expect("after the longest pause", 0)
	})
}
