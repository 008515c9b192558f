package p2p_test

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestTrafficAmongThirteenParties(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		parties := names("party", 13)
		w := found(t, 1, parties, nil, nil)
		for _, name := range parties {
			w.honest = append(w.honest, w.add(name))
		}
		time.Sleep(2 * time.Minute)

		_, before := w.sim.Sent()
		w.honest[0].put()
		time.Sleep(5 * time.Second)
		_, after := w.sim.Sent()

		if events := w.honest[12].live.Events(); events.Confirmed == 0 {
			t.Errorf("the record is not confirmed: %+v", events)
		}
		if sent := after - before; sent > 1_000_000 {
			t.Errorf("one record cost %d bytes", sent)
		}
	})
}
