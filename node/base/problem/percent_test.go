package problem

import (
	"testing"
)

func TestPercent(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		part, whole int64
		want        string
	}{
		{2, 3, "66.7 %"}, {1, 3, "33.3 %"}, {9, 19, "47.4 %"}, {5, 6, "83.3 %"}, {1, 8, "12.5 %"}, {1, 2000, "0.1 %"}, {1, 16, "6.3 %"},
		{0, 7, "0.0 %"}, {7, 7, "100.0 %"}, {1, 300_000, "0.1 %"}, {299_999, 300_000, "99.9 %"},
		{1_000_000_000_000_000 - 1, 2_000_000_000_000_000, "50.0 %"},
	} {
		if got := Percent(c.part, c.whole); got != c.want {
			t.Errorf("%d of %d: %s, want %s", c.part, c.whole, got, c.want)
		}
	}
}
