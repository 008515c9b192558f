package election_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/election/ranked"
	"pyvnode/ledger/ledgertest"
)

// What rules 3 add, as the naive counter has it: motions, majorities and turnouts, and whether doubtful voters could
// have turned the outcome.

// decided is what the votes of a question decide.
type decided struct {
	Elected       []string `json:"elected"` // by ID
	Tied          []string `json:"tied"`    // for the last seat, and above the threshold
	Motion        string   `json:"motion,omitempty"`
	TurnoutMissed int      `json:"turnout_missed"`
	Depends       int      `json:"outcome_depends"`
}

// votes are those of a question, by weight.
type votes struct {
	registered, cast, valid int64
	of                      map[string]int64
}

func votesOf(t totals) votes {
	v := votes{registered: t.Registered[1], cast: t.Valid[1] + t.Blank[1], valid: t.Valid[1], of: map[string]int64{}}
	for o, p := range t.Options {
		v.of[o] = p[1]
	}
	return v
}

// decides3 is the outcome of rules 3; nil for ballots of older ones.
func (n *naive) decides3(q map[string]any) *decided {
	if n.def["rules"] != int64(3) {
		return nil
	}
	if n.sealed() && !n.isOpen() {
		return &decided{Elected: []string{}, Tied: []string{}}
	}
	if q["rule"] != nil {
		return n.decidesRanked(q)
	}
	all := votesOf(n.ofAll(q))
	d := decide(q, all)
	doubtful := func(r *registered) bool { return r.class != "roll" || r.isContested() }
	some := n.sum(q, doubtful)
	weight, voted := some.Registered[1], some.Valid[1]+some.Blank[1]+some.Sealed[1]
	if weight == 0 {
		return d
	}
	others := []votes{}
	if !n.sealed() {
		v := votesOf(n.sum(q, func(r *registered) bool { return !doubtful(r) }))
		v.registered = all.registered
		others = append(others, v)
	}
	for o := range all.of { // any option may have had their secret votes
		if n.sealed() {
			v := votesOf(n.ofAll(q))
			v.of[o] -= min(v.of[o], voted)
			v.cast, v.valid = v.cast-voted, v.valid-min(v.valid, voted)
			others = append(others, v)
		}
	}
	for _, v := range others {
		d.differs(decide(q, v))
		v.cast += weight
		d.differs(decide(q, v))
		v.valid += weight
		for o := range v.of {
			v.of[o] += weight
			d.differs(decide(q, v))
			v.of[o] -= weight
		}
	}
	return d
}

// unranked returns the options that choices name: in a ranked question the first choice is 001.a, the next 002.b.
func unranked(q map[string]any, choices []string) (options []string, ok bool) {
	if q["rule"] == nil {
		return choices, true
	}
	for i, choice := range choices {
		option, ranked := strings.CutPrefix(choice, fmt.Sprintf("%03d.", i+1))
		if !ranked {
			return nil, false
		}
		options = append(options, option)
	}
	return options, true
}

// decidesRanked gives the rankings that count to package ranked, which has a second counter of its own.
func (n *naive) decidesRanked(q map[string]any) *decided {
	options := texts(q["options"])
	var certain, doubtful []ranked.Ballot
	var weight, voted int64 // of the doubtful voters, and of those who voted
	for _, r := range n.newest {
		if r.removed || r.replacedBy != nil {
			continue
		}
		b := ranked.Ballot{Weight: r.weight}
		d := r.decides()
		ranking, _ := unranked(q, d.vote[q["id"].(string)])
		for _, o := range ranking {
			b.Ranking = append(b.Ranking, uint8(slices.Index(options, o)))
		}
		is := r.class != "roll" || r.isContested()
		if is {
			weight += r.weight
		}
		switch {
		case d.state != "cast":
		case is:
			voted += r.weight
			doubtful = append(doubtful, b)
		default:
			certain = append(certain, b)
		}
	}
	all := votesOf(n.ofAll(q))
	decide := func(cast int64, some []ranked.Ballot) *decided {
		d := &decided{Elected: []string{}, Tied: []string{}}
		turnout := decide(map[string]any{"turnout": q["turnout"], "options": []any{}, "seats": int64(1)}, votes{registered: all.registered, cast: cast})
		if d.TurnoutMissed = turnout.TurnoutMissed; d.TurnoutMissed == 1 {
			return d
		}
		e := &ranked.Election{Rule: ranked.Rule(q["rule"].(string)), Candidates: len(options), Seats: int(q["seats"].(int64)), Ballots: some}
		result, err := ranked.Count(e)
		if err != nil {
			panic(err)
		}
		for _, i := range result.Elected {
			d.Elected = append(d.Elected, options[i])
		}
		if result.Open != nil {
			for _, i := range result.Open.Lot {
				d.Tied = append(d.Tied, options[i])
			}
		}
		slices.Sort(d.Elected)
		slices.Sort(d.Tied)
		return d
	}
	d := decide(all.cast, slices.Concat(certain, doubtful))
	if weight == 0 || int(q["seats"].(int64)) >= len(options) {
		return d
	}
	d.differs(decide(all.cast-voted, certain))
	for i := range options {
		d.differs(decide(all.cast-voted+weight, slices.Concat(certain, []ranked.Ballot{{Ranking: []uint8{uint8(i)}, Weight: weight}})))
	}
	return d
}

func (d *decided) differs(other *decided) {
	if d.Motion != other.Motion || !slices.Equal(d.Elected, other.Elected) || !slices.Equal(d.Tied, other.Tied) {
		d.Depends = 1
	}
}

func (v votes) forAndAgainst(options []string) int64 {
	if len(options) < 2 {
		return 0
	}
	return v.of[options[0]] + v.of[options[1]]
}

func decide(q map[string]any, v votes) *decided {
	d := &decided{Elected: []string{}, Tied: []string{}}
	options := texts(q["options"])
	enough := func(name string, got int64) bool {
		h, has := q[name].(map[string]any)
		if !has {
			return true
		}
		base := map[any]int64{"registered": v.registered, "cast": v.cast, "valid": v.valid, "for-and-against": v.forAndAgainst(options)}[h["of"]]
		share, least := h["least"].([]any)
		if !least {
			share = h["more"].([]any)
		}
		num, den := share[0].(int64), share[1].(int64)
		return base > 0 && (got*den > base*num || (least && got*den == base*num))
	}
	if !enough("turnout", v.cast) {
		d.TurnoutMissed = 1
	}
	if q["motion"] == int64(1) {
		if d.Motion = "rejected"; d.TurnoutMissed == 0 && enough("threshold", v.of[options[0]]) {
			d.Motion = "carried"
		}
		return d
	}
	for _, o := range options {
		var above, level int64
		for _, other := range options {
			switch {
			case v.of[other] > v.of[o]:
				above++
			case v.of[other] == v.of[o]:
				level++ // itself too
			}
		}
		switch seats := q["seats"].(int64); {
		case d.TurnoutMissed == 1 || !enough("threshold", v.of[o]) || above >= seats:
		case above+level > seats:
			d.Tied = append(d.Tied, o)
		default:
			d.Elected = append(d.Elected, o)
		}
	}
	return d
}

// amend gives the ballot that was configured rules 3, with some of what only those have.
func (h *history) amend() {
	h.config["rules"] = int64(3)
	if h.percent(70) {
		h.config["proxies"] = int64(1 + h.choose.IntN(2))
	}
	share := func(of ...string) map[string]any {
		return map[string]any{"of": pick(h, of...), pick(h, "more", "least"): pick(h, []any{int64(1), int64(2)}, []any{int64(2), int64(3)}, []any{int64(1), int64(4)})}
	}
	for _, q := range h.config["questions"].([]any) {
		q := q.(map[string]any)
		if len(q["options"].([]any)) <= 3 && h.percent(60) {
			q["motion"], q["min"], q["max"], q["seats"] = int64(1), int64(h.choose.IntN(2)), int64(1), int64(1)
			q["threshold"] = share("registered", "cast", "valid", "for-and-against", "for-and-against")
		} else if h.percent(40) {
			q["threshold"] = share("registered", "cast", "valid")
		}
		if h.percent(30) {
			q["turnout"] = share("registered")
		}
		if h.ranks && q["motion"] == nil {
			delete(q, "threshold")
			h.config["original"] = int64(0) // whose programs rank nothing
			q["rule"], q["min"], q["max"] = pick(h, "instant-runoff", "scottish-stv"), int64(0), int64(len(q["options"].([]any)))
			if q["rule"] == "instant-runoff" {
				q["seats"] = int64(1)
			}
		}
	}
}

// ranked puts choices into some order, few of them with a wrong rank.
func (h *history) ranked(list []any) []any {
	out := []any{}
	for len(list) > 0 {
		i := h.choose.IntN(len(list))
		rank := len(out) + 1
		if h.percent(4) {
			rank++
		}
		out = append(out, fmt.Sprintf("%03d.%s", rank, list[i]))
		list = slices.Delete(slices.Clone(list), i, i+1)
	}
	slices.SortFunc(out, func(a, b any) int { return strings.Compare(a.(string), b.(string)) }) // as statements have to have them
	return out
}

// statutesSeeded makes the history of a ballot by rules 3.
func statutesSeeded(seed uint64, steps int) *history {
	return (&history{choose: rand.New(rand.NewPCG(seed, 23)), statutes: true}).run(steps)
}

// TestStatutesAgreement is [TestAgreement] for ballots with rules version 3.
func TestStatutesAgreement(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	type kind struct {
		motion  string
		depends int
	}
	seen := map[kind]bool{}
	for seed := range histories(t, 24) {
		h := statutesSeeded(seed, 40)
		if seed%3 == 2 {
			h = (&history{choose: rand.New(rand.NewPCG(seed, 23)), statutes: true, ranks: true}).run(40)
		}
		agreement(t, seed, h)
		if n := h.countIn(h.ballot, h.everything()); n != nil {
			for _, q := range n.questions() {
				d := n.decides3(q)
				seen[kind{d.Motion, d.Depends}] = true
			}
		}
	}
	for _, k := range []kind{{"carried", 0}, {"carried", 1}, {"rejected", 0}, {"rejected", 1}, {"", 0}, {"", 1}} {
		if !seen[k] && ledgertest.SeedStride == 1 && !testing.Short() {
			t.Errorf("no history has %+v", k)
		}
	}
}
