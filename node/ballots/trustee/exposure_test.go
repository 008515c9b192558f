package trustee

import (
	"reflect"
	"slices"
	"testing"
	"time"
)

func TestExposure(t *testing.T) {
	t.Parallel()
	const planned = "2030-05-04T20:00:00+02:00"
	end := time.Date(2030, 5, 4, 18, 0, 0, 0, time.UTC)
	votes := func(n int, weight int64) []int64 { return slices.Repeat([]int64{weight}, n) }
	ten, early := votes(10, 1), end.Add(-61*time.Second)
	for name, c := range map[string]struct {
		turnout Turnout
		want    Exposure
	}{
		"ten votes":      {Turnout{Weights: ten, Roll: 10}, Exposure{}},
		"nine votes":     {Turnout{Weights: votes(9, 1), Roll: 10}, Exposure{FewVotes: true}},
		"common weights": {Turnout{Weighted: true, Weights: append(votes(10, 5), ten...), Roll: 20}, Exposure{}},
		"a rare weight":  {Turnout{Weighted: true, Weights: append(votes(9, 5), ten...), Roll: 20}, Exposure{RareWeights: []int64{5}}},

		"early, half voted": {Turnout{Weights: ten, Roll: 20, Closing: early, PlannedEnd: planned}, Exposure{EarlyClose: true}},
		"early, most voted": {Turnout{Weights: ten, Roll: 19, Closing: early, PlannedEnd: planned}, Exposure{}},
		"a minute early":    {Turnout{Weights: ten, Roll: 99, Closing: end.Add(-time.Minute), PlannedEnd: planned}, Exposure{}},
		"no planned end":    {Turnout{Weights: ten, Roll: 99, Closing: early}, Exposure{}},
	} {
		if got := c.turnout.Exposure(); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
