package election

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/election/ranked"
)

// ofRanking returns a ballot in which people rank options.
func ofRanking(rule ranked.Rule, seats int) *Definition {
	d := ofStatutes()
	d.Questions = []Question{{ID: "board", Options: []Option{{ID: "ann", Label: "Ann"}, {ID: "ben", Label: "Ben"}, {ID: "cem", Label: "Cem"}}, Max: 3, Seats: seats, Rule: rule, Lot: []string{"cem", "ann", "ben"}}}
	return d
}

// TestRanking: a ranking keeps its order from what people type to what is counted, and passes through records as any choice.
func TestRanking(t *testing.T) {
	t.Parallel()
	d := ofRanking(ranked.InstantRunoff, 1)
	p, err := d.Payload()
	if err != nil {
		t.Fatal(err)
	}
	if got := decodeBallot(t, p).Definition.Questions; !reflect.DeepEqual(got, d.Questions) {
		t.Errorf("read as %+v, want %+v", got, d.Questions)
	}
	c, err := d.Choose([]string{"board=Cem,ann"})
	if err != nil || c.Validate() != nil || !reflect.DeepEqual(c, c.Canonical()) {
		t.Fatalf("chose %v, %v, %v", c, err, c.Validate())
	}
	if e := d.evaluate(c); e.bad || !slices.Equal(e.chosen[0], []uint8{2, 0}) || d.Say(c) != "Cem, Ann" || d.CheckChoices(c) != nil {
		t.Errorf("%v is worth %+v, and says %q", c, e, d.Say(c))
	}
	for _, bad := range [][]string{{"ann"}, {"002.ann"}, {"001.ann", "003.ben"}, {"001.ann", "002.ann"}, {"001.dan"}, {"001."}, {"1.ann"}} {
		c := Choices{"board": bad}
		if !d.evaluate(c).bad || d.CheckChoices(c) == nil {
			t.Errorf("%v is a ranking", bad)
		}
	}
	if e := d.evaluate(Choices{}); e.bad || len(e.chosen[0]) > 0 {
		t.Errorf("a blank vote is worth %+v", e)
	}
}

// TestRankingRefused: rankings that cannot be counted, or not yet, are no definition.
func TestRankingRefused(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*Definition){
		"secret ballot yet":       func(d *Definition) { d.Sealed = new(Sealed) },
		"original clients":        func(d *Definition) { d.Original = true },
		"the rule is":             func(d *Definition) { d.Questions[0].Rule = "borda" },
		"fills one seat":          func(d *Definition) { d.Questions[0].Seats = 2 },
		"motion cannot be ranked": func(d *Definition) { d.Questions[0].Motion = true },
		"cannot have a threshold": func(d *Definition) { d.Questions[0].Threshold = &Threshold{Of: OfValid, More: [2]int64{1, 2}} },
		"lot must list every":     func(d *Definition) { d.Questions[0].Lot = []string{"ann", "ann", "ben"} },
		"question is 60":          func(d *Definition) { d.Questions[0].Options[0].ID = strings.Repeat("x", 61) },
		"at most 200":             func(d *Definition) { d.Questions = manyRanked(201) },
	} {
		d := ofRanking(ranked.InstantRunoff, 1)
		change(d)
		if err := d.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func manyRanked(options int) []Question {
	q := Question{ID: "q", Max: 1, Seats: 2, Rule: ranked.ScottishSTV}
	for i := range options {
		q.Options = append(q.Options, Option{ID: fmt.Sprint("o", i), Label: "x"})
	}
	return []Question{q}
}

// TestVotesText: votes with decimal places are written without loss.
func TestVotesText(t *testing.T) {
	t.Parallel()
	for votes, want := range map[int64]string{0: "0", 100000: "1", 121268736: "1212.68736", 100050: "1.0005", 1: "0.00001"} {
		if got := votesText(votes, 100000); got != want {
			t.Errorf("%d is written %s, want %s", votes, got, want)
		}
	}
}

// TestRankingDepends lets a doubtful voter rank whatever he likes. If that can elect somebody else, the result nearly always
// says so, and only then.
func TestRankingDepends(t *testing.T) {
	t.Parallel()
	possible := [][]uint8{nil}
	for a := range uint8(4) {
		possible = append(possible, []uint8{a})
		for b := range uint8(4) {
			if b != a {
				possible = append(possible, []uint8{a, b})
			}
		}
	}
	for _, c := range []struct {
		rule  ranked.Rule
		seats int
	}{{ranked.InstantRunoff, 1}, {ranked.ScottishSTV, 2}} {
		r := rand.New(rand.NewPCG(3, 4))
		q := &Question{ID: "board", Options: []Option{{ID: "a"}, {ID: "b"}, {ID: "c"}, {ID: "d"}}, Max: 4, Seats: c.seats, Rule: c.rule, Lot: []string{"c", "a", "d", "b"}}
		missed, turnable := 0, 0
		for range 1000 {
			all := make([]ranked.Ballot, 12+r.IntN(30))
			for i := range all {
				all[i] = ranked.Ballot{Ranking: possible[min(r.IntN(len(possible)), r.IntN(len(possible)))], Weight: 1} // some are liked better
			}
			result, err := q.count(all)
			if err != nil {
				t.Fatal(err)
			}
			doubtful := &measuredTotals{registered: 1}
			if all[0].Ranking != nil {
				doubtful.cast = 1
			}
			depends, err := q.rankingDepends(result, &QuestionTotals{Rankings: all, Certain: all[1:]}, &measuredTotals{}, doubtful)
			if err != nil {
				t.Fatal(err)
			}
			turned := false
			for _, other := range possible {
				now, err := q.count(append([]ranked.Ballot{{Ranking: other, Weight: 1}}, all[1:]...))
				if err != nil {
					t.Fatal(err)
				}
				turned = turned || !sameSeats(result, now)
			}
			if turned {
				turnable++
			}
			if depends && !turned {
				t.Fatalf("%s: nothing that one voter can do turns %v", c.rule, all)
			}
			if turned && !depends {
				missed++
			}
		}
		if missed*20 > turnable || turnable < 50 {
			t.Errorf("%s: %d of %d results that one voter can turn do not say so", c.rule, missed, turnable)
		}
		t.Logf("%s: %d of %d missed", c.rule, missed, turnable)
	}
}
