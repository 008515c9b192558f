package terminal

import (
	"bytes"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// TestProgress checks that work that is over at once leaves nothing on a terminal, and that longer
// work takes its bar away.
func TestProgress(t *testing.T) {
	t.Parallel()
	for _, long := range []bool{false, true} {
		var b bytes.Buffer
		p := &Progress{t: new(Terminal), bar: newBar(&b, "counting", 0), start: time.Now().Add(time.Hour)}
		if long {
			p.start = time.Time{}
		}
		p.Tell(1, 4)
		if shown := strings.Contains(b.String(), "/4)"); shown != long {
			t.Errorf("long %v: shown is %q", long, b.String())
		}
		p.Stop()
		if lines := strings.Split(b.String(), "\r"); strings.TrimSpace(lines[len(lines)-1]) != "" {
			t.Errorf("long %v: left is %q", long, b.String())
		}
	}
}

func TestRateIgnoresResumedWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var screen strings.Builder
		p := new(Terminal).Progress("syncing", "entries", 901_000)
		p.bar = newBar(&screen, p.what, p.total)
		for i := range uint64(6) {
			time.Sleep(time.Second / 4) // on the fake clock
			p.Set(900_000 + 25*i)
		}
		if got := screen.String(); strings.Count(got, "/s") != 1 || !strings.Contains(got, "100 entries/s, 9s left") {
			t.Errorf("the screen shows %q", got)
		}
	})
}
