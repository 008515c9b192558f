package trustee

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"
)

func TestExposure(t *testing.T) {
	t.Parallel()
	const planned = "2030-05-04T20:00:00+02:00"
	end := time.Date(2030, 5, 4, 18, 0, 0, 0, time.UTC)
	votes := func(people int, weight int64) (all []Vote) {
		for i := range people {
			all = append(all, Vote{CastBy: fmt.Sprint(weight, "-", i), Weight: weight})
		}
		return slices.Clip(all)
	}
	ten, early := votes(10, 1), end.Add(-61*time.Second)
	for name, c := range map[string]struct {
		turnout Turnout
		want    Exposure
	}{
		"ten votes":      {Turnout{Votes: ten, Roll: 10}, Exposure{}},
		"nine votes":     {Turnout{Votes: votes(9, 1), Roll: 10}, Exposure{FewVotes: true}},
		"common weights": {Turnout{Weighted: true, Votes: append(votes(10, 5), ten...), Roll: 20}, Exposure{}},
		"a rare weight":  {Turnout{Weighted: true, Votes: append(votes(9, 5), ten...), Roll: 20}, Exposure{RareWeights: []int64{5}}},

		"nine people with proxies": {Turnout{Votes: slices.Repeat(votes(9, 1), 2)}, Exposure{FewVotes: true}},
		"one holder has a weight":  {Turnout{Weighted: true, Votes: append(slices.Repeat(votes(1, 5), 10), ten...)}, Exposure{RareWeights: []int64{5}}},
		"an item of three people":  {Turnout{Item: true, Votes: votes(3, 1)}, Exposure{}},
		"an item of one holder":    {Turnout{Item: true, Votes: slices.Repeat(votes(1, 1), 3)}, Exposure{FewVotes: true}},

		"early, half voted": {Turnout{Votes: ten, Roll: 20, Closing: early, PlannedEnd: planned}, Exposure{EarlyClose: true}},
		"early, most voted": {Turnout{Votes: ten, Roll: 19, Closing: early, PlannedEnd: planned}, Exposure{}},
		"a minute early":    {Turnout{Votes: ten, Roll: 99, Closing: end.Add(-time.Minute), PlannedEnd: planned}, Exposure{}},
		"no planned end":    {Turnout{Votes: ten, Roll: 99, Closing: early}, Exposure{}},
	} {
		if got := c.turnout.Exposure(); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
