package votes

import (
	"slices"
	"testing"
)

func TestReadRankingSortsByPlaceAndRejectsInvalidInput(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		chosen []string
		blank  bool
		want   []string
	}{
		{[]string{"2 ana", "", "1 ben"}, false, []string{"ben", "ana"}},
		{[]string{"3 ana", "1 ben"}, false, []string{"ben", "ana"}}, // a gap closes
		{[]string{"10 ana", "9 ben"}, false, []string{"ben", "ana"}},
		{[]string{"1 an id", ""}, false, []string{"an id"}},
		{[]string{"", ""}, true, []string{blankChoice}},
		{[]string{"", ""}, false, nil},
		{[]string{"1 ana", "1 ben"}, false, nil},
		{[]string{"1 ana", ""}, true, nil},
	} {
		if got := readRanking(c.chosen, c.blank); !slices.Equal(got, c.want) {
			t.Errorf("readRanking(%q, %v) = %q, want %q", c.chosen, c.blank, got, c.want)
		}
	}
}
