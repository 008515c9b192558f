package livetally

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
)

func TestFinishedBallotsAreNotLoadedAtStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, "desk", []string{"registrar", "desk"}, 0, 0)
		own := ledgertest.Origin(w.own)
		options := store.Options{Key: ledgertest.Key(w.own), CachePath: t.TempDir()}
		var ready atomic.Bool
		ready.Store(true)

		stop := w.run(&ready)
		defer func() { stop() }()
		restart := func() {
			time.Sleep(time.Minute)
			stop()
			s, _, err := store.Open(t.Context(), w.data, w.g, options)
			must(t, err)
			w.store = s
			w.elections = New(s, livecount.New(s, own), own)
			stop = w.run(&ready)
		}
		expectLoaded := func(when string, want bool) {
			t.Helper()
			time.Sleep(time.Minute)
			if read, _ := w.elections.Progress(); read > 0 != want || Idle(w.elections) == want {
				t.Errorf("%s, %d entries were read", when, read)
			}
		}

		restart()
		ballot := w.define("registrar", "desk")
		w.officer("desk", election.ActionServe, ballot, "registrar")
		w.open("registrar", ballot, 0)
		restart()
		expectLoaded("with an open ballot", true)

		w.officer("registrar", election.ActionClosing, ballot)
		w.officer("registrar", election.ActionClose, ballot)
		restart()
		expectLoaded("with a closed ballot", false)

		w.define("registrar")
		expectLoaded("after a new definition", true)
	})
}
