package election

// voterTotals holds the state of all voters and their running totals (rules V20 and D1). A voter is a
// registration together with those it replaced after the opening.
type voterTotals struct {
	voters   []voter
	totals   []QuestionTotals
	doubtful Amount              // late, replaced and contested voters
	changed  []int32             // voters that need recounting
	free     map[string][]uint32 // original clients' votes by voter ID (rule V15)
	evals    []evaluation
	cast     []choiceTotals    // parallel to evals
	evalOf   []uint32          // by choices number: index in evals plus one
	prims    map[string]uint32 // by vprim: index in evals
	work     []candidateEvent  // scratch buffer for one registration's events
}

// choiceTotals totals the counted votes that have the same evaluation.
type choiceTotals struct{ all, doubtful Amount }

// voter is the counting state of one voter.
type voter struct {
	newest  int32 // index of the newest registration
	gone    bool  // withdrawn before the opening
	changed bool  // listed in voterTotals.changed
	counted ballotPaper
}

// ballotPaper is a voter's contribution to the sums.
type ballotPaper struct {
	what      paper
	eval      uint32 // index in evals, for a vote
	contested bool
	class     VoterClass
	weight    int64
}

// paper is the kind of a voter's contribution.
type paper uint8

const (
	noPaper paper = iota // the voter is not in the sums
	notVoted
	voted
	votedSealed
	votedWithdrawn
)

// newVoterTotals returns an empty state with capacity for the given number of voters.
func newVoterTotals(d *Definition, voters int) voterTotals {
	v := voterTotals{voters: make([]voter, 0, voters), changed: make([]int32, 0, voters), free: map[string][]uint32{}, prims: map[string]uint32{}, totals: make([]QuestionTotals, len(d.Questions))}
	for i := range v.totals {
		for _, t := range v.totals[i].parts() {
			t.Options = make([]Amount, len(d.Questions[i].Options))
		}
	}
	return v
}

// parts returns all sums of a question.
func (q *QuestionTotals) parts() []*Totals {
	return []*Totals{&q.All, &q.WithoutContested, &q.Roll, &q.Late, &q.Replaced, &q.Contested, &q.Doubtful}
}

func (t *tally) addVoter(newest int32) int32 {
	t.voters = append(t.voters, voter{newest: newest})
	return int32(len(t.voters) - 1)
}

func (t *tally) replaceVoter(v, newest int32) { t.voters[v].newest = newest }

func (t *tally) removeVoter(v int32) {
	t.voters[v].gone = true
	t.dirtyVoter(v)
}

// dirty marks a registration for recounting.
func (t *tally) dirty(reg int32) {
	if v := t.regs[reg].voter; v >= 0 {
		t.dirtyVoter(v)
	}
}

func (t *tally) dirtyVoter(v int32) {
	if !t.voters[v].changed {
		t.voters[v].changed = true
		t.changed = append(t.changed, v)
	}
}

// recountChanged recounts the voters that are marked as changed.
func (t *tally) recountChanged() {
	t.prove()
	for _, v := range t.changed {
		if !t.steps.next() {
			return
		}
		t.voters[v].changed = false
		was, is := t.voters[v].counted, t.paperOf(v)
		if was == is {
			continue
		}
		t.addPaper(was, -1)
		t.addPaper(is, 1)
		t.voters[v].counted = is
	}
	t.changed = t.changed[:0]
}

// addPaper adds a voter's contribution to the sums, or removes it if sign is -1.
func (t *tally) addPaper(p ballotPaper, sign int64) {
	if p.what == noPaper {
		return
	}
	one := Amount{sign, sign * p.weight}
	doubtful := p.contested || p.class != OnRoll
	if doubtful {
		t.doubtful.Add(one)
	}
	if p.what == voted {
		for len(t.cast) <= int(p.eval) {
			t.cast = append(t.cast, choiceTotals{})
		}
		if t.cast[p.eval].all.Add(one); doubtful {
			t.cast[p.eval].doubtful.Add(one)
		}
	}
	for i := range t.totals {
		q := &t.totals[i]
		var chosen []uint8
		if p.what == voted {
			if chosen = t.evals[p.eval].chosen[i]; t.def.Questions[i].Rule != "" {
				chosen = chosen[:min(1, len(chosen))] // the totals count only first preferences
			}
		}
		q.All.addPaper(p.what, chosen, one)
		switch p.class {
		case OnRoll:
			q.Roll.addPaper(p.what, chosen, one)
		case LateVoter:
			q.Late.addPaper(p.what, chosen, one)
		case ReplacedCard:
			q.Replaced.addPaper(p.what, chosen, one)
		}
		if p.contested {
			q.Contested.addPaper(p.what, chosen, one)
		} else {
			q.WithoutContested.addPaper(p.what, chosen, one)
		}
		if doubtful {
			q.Doubtful.addPaper(p.what, chosen, one)
		}
	}
}

func (s *Totals) addPaper(what paper, chosen []uint8, one Amount) {
	s.Registered.Add(one)
	switch {
	case what == notVoted:
		s.NotVoted.Add(one)
	case what == votedSealed:
		s.Sealed.Add(one)
	case what == votedWithdrawn:
		s.Withdrawn.Add(one)
	case len(chosen) == 0:
		s.Blank.Add(one)
	default:
		s.Valid.Add(one)
		for _, option := range chosen {
			s.Options[option].Add(one)
		}
	}
}

// paperOf resolves a voter's registrations and returns the voter's contribution.
func (t *tally) paperOf(v int32) ballotPaper {
	if t.voters[v].gone {
		return ballotPaper{}
	}
	newest := t.voters[v].newest
	p := ballotPaper{what: notVoted, class: t.regs[newest].class, weight: t.regs[newest].Weight}
	decided := false
	for n := newest; n >= 0; n = t.regs[n].older {
		r := &t.regs[n]
		p.contested = p.contested || r.contested
		events, h := t.resolve(n)
		r.standing = regStatus{last: -1, used: int32(h.used), annulled: h.annulled, withdrawn: h.withdrawn}
		if h.last >= 0 {
			r.standing.last = int32(events[h.last].event)
		}
		if decided || !r.standing.decides(n == newest) {
			continue
		}
		decided = true
		switch {
		case h.withdrawn:
			p.what = votedWithdrawn
		case h.last >= 0 && events[h.last].action == doesCast && t.def.Sealed != nil:
			p.what = votedSealed
		case h.last >= 0 && events[h.last].action == doesCast:
			p.what, p.eval = voted, events[h.last].eval
		}
	}
	return p
}

// deciding returns the registration that determines a voter's vote: the newest one with a winning
// event or annulled votes, or else the newest of all (rule V20).
func (t *tally) deciding(v int32) int32 {
	newest := t.voters[v].newest
	for n := newest; n >= 0; n = t.regs[n].older {
		if t.regs[n].standing.decides(n == newest) {
			return n
		}
	}
	return newest
}
