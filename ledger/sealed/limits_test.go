package sealed

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"strings"
	"testing"
)

// TestLimits goes to each bound, and one beyond.
func TestLimits(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		trustees, threshold int
		ok                  bool
	}{
		{0, 0, false}, {1, 1, true}, {2, 2, true}, {2, 1, false}, {2, 3, false}, {3, 2, true}, {4, 2, false}, {4, 3, true},
		{32, 16, false}, {32, 17, true}, {32, 32, true}, {32, 33, false}, {33, 17, false},
	} {
		if err := (&Ceremony{Trustees: c.trustees, Threshold: c.threshold}).Validate(); (err == nil) != c.ok {
			t.Errorf("%d trustees, threshold %d: %v", c.trustees, c.threshold, err)
		}
	}

	trustee, err := NewTrustee(Ceremony{Trustees: 2, Threshold: 2}, 2, TrusteeSeed{77})
	if got := fmt.Sprint(trustee, TrusteeSeed{77}); err != nil || got != "trustee 2 (a trustee's seed)" {
		t.Errorf("a log would have %q, %v", got, err)
	}

	key := encodePoint(generator())
	questions := func(n int, q Question) (all []Question) {
		for range n {
			all = append(all, q)
		}
		return all
	}
	text := func(length int) Question {
		return Question{Text: strings.Repeat("é", length/2) + strings.Repeat("e", length%2), Options: []string{"yes"}, Max: 1}
	}
	for what, c := range map[string]struct {
		questions []Question
		ok        bool
	}{
		"no question":              {nil, false},
		"as many questions as fit": {questions(51, question(1, 0, 1)), true},
		"a question too many":      {questions(52, question(1, 0, 1)), false},
		"no option":                {questions(1, question(0, 0, 0)), false},
		"all options":              {questions(1, question(MaxOptions, 1, MaxOptions)), true},
		"an option too many":       {questions(1, question(MaxOptions+1, 1, 1)), false},
		"the largest vote":         {append(questions(2, question(MaxOptions, 0, 1)), question(35, 0, 2)), true},
		"a larger vote":            {append(questions(2, question(MaxOptions, 0, 1)), question(35, 0, 3)), false},
		"more than there is":       {questions(1, question(2, 0, 3)), false},
		"less than nothing":        {questions(1, question(2, -1, 1)), false},
		"nothing to choose":        {questions(1, question(2, 0, 0)), false},
		"more at least than":       {questions(1, question(2, 2, 1)), false},
		"the longest text":         {questions(1, text(MaxText)), true},
		"a longer text":            {questions(1, text(MaxText+1)), false},
		"a text that is no UTF8":   {questions(1, Question{Text: "\xff", Options: []string{"yes"}, Max: 1}), false},
	} {
		e, err := NewElection([32]byte{1}, [32]byte{2}, "A title", c.questions, key)
		if (err == nil) != c.ok {
			t.Errorf("%s: %v", what, err)
		}
		if err != nil {
			continue
		}
		if what == "the largest vote" && e.VoteSize() != MaxVote {
			t.Errorf("a vote of %d bytes", e.VoteSize())
		}
		if again, err := ParseElection(e.Document()); err != nil || again.Hash() != e.Hash() {
			t.Errorf("%s: read again: %v", what, err)
		}
	}
}

// TestWeights has a vote of the greatest weight, which opens, and one more, which has no place.
func TestWeights(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 11, 2, 2, question(2, 0, 1))
	sum, v := w.election.NewSum(), w.vote(t, 1, [][]bool{{false, true}})
	if err := sum.Add(v.sealed, 0); err == nil {
		t.Error("a vote without weight")
	}
	if err := sum.Add(v.sealed, MaxWeight); err != nil {
		t.Fatal(err)
	}
	if err := sum.Add(v.sealed, 1); err == nil {
		t.Error("more weight than a total is looked for")
	}
	one := w.election.NewSum()
	if err := one.Add(v.sealed, 1); err != nil {
		t.Fatal(err)
	}
	if err := sum.Merge(one); err == nil {
		t.Error("more weight by another sum")
	}
	for _, s := range []*Sum{sum, w.election.NewSum()} { // and one of no votes
		var shares []Share
		for _, trustee := range w.trustees {
			share, err := trustee.Share(w.offers, w.deals, s, w)
			if err != nil {
				t.Fatal(err)
			}
			shares = append(shares, *share)
		}
		totals, err := s.Totals(w.key, shares)
		if err != nil || totals[0][0] != 0 || totals[0][1] != 0 || totals[0][2] != s.Weight {
			t.Errorf("totals %v, %v", totals, err)
		}
	}
}

// TestVotersTogether has all voters choose random numbers that add up to nothing. The sum is neutral
// where nobody may be, and opens all the same.
func TestVotersTogether(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 12, 2, 2, question(2, 0, 1))
	sum := w.election.NewSum()
	for _, minus := range []bool{false, true} {
		seed := w.bytes32()
		card := ed25519.NewKeyFromSeed(seed[:])
		vote, _, err := w.election.encryptVote(card, [][]bool{{false, true}}, scalars{&counting{minus: minus}})
		if err != nil {
			t.Fatal(err)
		}
		if err := w.election.CheckVote(Point(card.Public().(ed25519.PublicKey)), vote); err != nil {
			t.Fatal(err)
		}
		if err := sum.Add(vote, 1); err != nil {
			t.Fatal(err)
		}
	}
	var shares []Share
	for _, trustee := range w.trustees {
		share, err := trustee.Share(w.offers, w.deals, sum, w)
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(share.Share[:32], neutral[:]) {
			t.Error("the sum is not neutral")
		}
		shares = append(shares, *share)
	}
	if totals, err := sum.Totals(w.key, shares); err != nil || totals[0][2] != 2 {
		t.Errorf("totals %v, %v", totals, err)
	}
}

// counting gives the numbers 1, 2, 3 and so on, the first three negative if minus is set.
type counting struct {
	minus bool
	count int64
}

func (c *counting) Read(p []byte) (int, error) {
	c.count++
	n := number(c.count)
	if c.minus && c.count <= 3 {
		n.Negate(n)
	}
	clear(p)
	copy(p, n.Bytes())
	return len(p), nil
}
