package election

// voting is what became of the voters (rules 3 and 4). A voter is a registration with what it
// replaced after the opening.
type voting struct {
	voters   []voter
	totals   []QuestionTotals
	doubtful Amount              // of the late, replaced and contested voters
	changed  []int32             // voters to be counted again
	free     map[string][]uint32 // by voter ID: votes that programs of the original made (rule 7)
	evals    []evaluation
	cast     []castSo          // by number in evals
	evalOf   []uint32          // by number of choices: one more than the index in evals
	prims    map[string]uint32 // likewise by vprim
	work     []held            // room for one registration's events
}

// castSo are those whose votes are worth the same, and hold.
type castSo struct{ all, doubtful Amount }

// voter is one that is counted.
type voter struct {
	newest  int32 // registration
	gone    bool  // withdrawn before the opening
	changed bool  // is in voting.changed
	counted ballotPaper
}

// ballotPaper is what a voter adds to the sums.
type ballotPaper struct {
	what      paper
	eval      uint32 // of a vote
	contested bool
	class     VoterClass
	weight    int64
}

// paper is what is in a voter's place.
type paper uint8

const (
	noPaper paper = iota // the voter is not in the sums
	notVoted
	voted
	votedSealed
	votedWithdrawn
)

// newVoting returns what became of nobody yet, with room for that many voters.
func newVoting(d *Definition, voters int) voting {
	v := voting{voters: make([]voter, 0, voters), changed: make([]int32, 0, voters), free: map[string][]uint32{}, prims: map[string]uint32{}, totals: make([]QuestionTotals, len(d.Questions))}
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

// dirty notes that a registration has to be counted again.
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

// recountChanged counts again the voters for whom something has changed.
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

// addPaper adds what a voter put in the box to the sums, or takes it out.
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
			t.cast = append(t.cast, castSo{})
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
				chosen = chosen[:min(1, len(chosen))] // each vote is one, for the first preference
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

// paperOf counts a voter's registrations, and returns what is in the box.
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
		events, h := t.held(n)
		r.standing = standing{last: -1, used: int32(h.used), annulled: h.annulled, withdrawn: h.withdrawn}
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

// deciding returns the registration that decides for a voter: the newest with an event that holds,
// or with votes that annul each other; else the newest.
func (t *tally) deciding(v int32) int32 {
	newest := t.voters[v].newest
	for n := newest; n >= 0; n = t.regs[n].older {
		if t.regs[n].standing.decides(n == newest) {
			return n
		}
	}
	return newest
}
