package network

import (
	"slices"
	"testing"

	"pyvnode/node/core/health"
)

func TestDrawingHasOneBoxForAllObservers(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ parties, observers, boxes int }{{1, 0, 0}, {1, 1000, 1}, {4, 0, 3}, {14, 1000, 14}} {
		h := &health.Holdings{Holders: make([]health.Holder, c.parties), Observers: c.observers}
		h.Holders[0].Own = true

		sides := Draw(h).Sides
		if got := len(slices.Concat(sides[:]...)); got != c.boxes || len(sides[0]) != c.boxes/2 {
			t.Errorf("%+v: the sides have %d and %d boxes", c, len(sides[0]), len(sides[1]))
		}
	}
}
