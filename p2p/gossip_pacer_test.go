package p2p

import (
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger"
)

func TestPacer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := newPacer()
		expect := func(when string, want time.Duration) {
			t.Helper()
			if got := p.sent(quietBurst); got != want {
				t.Errorf("%s: the pause is %v, want %v", when, got, want)
			}
		}
		expect("in a short burst", 0)
		expect("as the only writer", gatherDelay)
		for i := range byte(10) {
			p.received(ledger.Origin{i % 2})
		}
		expect("with two others", gatherDelay+2*writerDelay)
		for i := range byte(200) {
			p.received(ledger.Origin{i})
		}
		expect("in a flood", gatherDelay+maxWriters*writerDelay)
		time.Sleep(2 * writerWindow)
		expect("after a rest", 0)
		expect("after the others have stopped", gatherDelay)

		p.hurry()
		if len(p.interrupt) == 0 {
			t.Error("a waiting client does not end the current pause")
		}
		expect("while a client waits", gatherDelay/hurriedSpeedup)
		time.Sleep(hurryTime)
		expect("after the client has its answer", gatherDelay)
	})
}

func TestPacerExtendsPausesOnlyForAStreamThatNobodyAwaits(t *testing.T) {
	t.Parallel()
	const slowStream = 1 + int(streamRate*gatherDelay/time.Second) // entries in each pause

	for name, c := range map[string]struct {
		waiting func(pauses int) int
		hurried bool
		want    time.Duration
	}{
		"a slow stream":       {waiting: func(n int) int { return n * slowStream }, want: streamDelay},
		"a fast stream":       {waiting: func(n int) int { return n * streamEntries / 3 }, want: 3 * gatherDelay},
		"a stream that stops": {waiting: func(int) int { return 20 }, want: 2 * gatherDelay},
		"a trickle":           {waiting: func(n int) int { return n }, want: gatherDelay},
		"a waiting client":    {waiting: func(n int) int { return n * slowStream }, hurried: true, want: gatherDelay},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newPacer()
			began := time.Now()
			pause := p.sent(maxRun)
			if c.hurried {
				p.hurry()
			}

			for n := 1; pause > 0; n++ {
				time.Sleep(pause)
				pause = p.extend(c.waiting(n))
			}
			if got := time.Since(began); got != c.want {
				t.Errorf("%s: entries wait for %v, want %v", name, got, c.want)
			}
		})
	}
}
