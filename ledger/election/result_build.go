package election

import (
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
)

// cloneTotals returns a deep copy of the running totals.
func (t *tally) cloneTotals() []QuestionTotals {
	all := slices.Clone(t.totals)
	for i := range all {
		for _, part := range all[i].parts() {
			part.Options = slices.Clone(part.Options)
		}
		if t.def.Questions[i].Rule != "" {
			all[i].Rankings, all[i].Certain = t.rankings(i)
		}
	}
	return all
}

// state returns the state of an accepted registration. Pending changes must have been recounted.
func (t *tally) state(n int32) RegState {
	reg := &t.regs[n]
	s := RegState{Registration: reg.Registration, At: t.entryOf(t.ev.list[reg.event].id), Class: reg.class, Contested: reg.contested}
	if reg.newer >= 0 {
		s.Replaced = &t.regs[reg.newer].ID
	}
	if reg.voter < 0 {
		return s
	}
	if s.Annulled, s.Used = reg.standing.annulled, int(reg.standing.used); reg.standing.last >= 0 {
		e := &t.ev.list[reg.standing.last]
		s.Holding, s.Stands = e.event(), actions[e.action]
	}
	s.Decides = t.deciding(reg.voter) == n
	return s
}

// states returns the state of every accepted registration.
func (t *tally) states() []RegState {
	all := make([]RegState, len(t.regs))
	for n := range t.regs {
		all[n] = t.state(int32(n))
	}
	return all
}

// beside collects the challenges and stated results.
func (t *tally) beside() (b Beside) {
	for c := range t.challenges() {
		b.Challenges = append(b.Challenges, c.Challenge)
	}
	slices.SortFunc(b.Challenges, func(a, b Challenge) int { return a.Event.Compare(b.Event) })
	b.Results, _ = t.ev.stated(t.ballot, t.plain.Domain())
	return b
}

// Stated returns the results that officers stated for a ballot in a domain, and whether the domain
// contains any challenge. Only a count can tell whether a challenge is authorized.
func (ev *Events) Stated(ballot record.ContentID, domain *count.Set) (results []StatedResult, challenged bool) {
	return ev.stated(ev.ballots[ev.ballotNumber(ballot)], domain)
}

func (ev *Events) stated(ballot *ballotIndex, domain *count.Set) (results []StatedResult, challenged bool) {
	for _, i := range ballot.said {
		e := &ev.list[i]
		switch {
		case !domain.Has(e.id) || e.is(malformed) || !ev.g.Sound(e.id):
		case e.action == doesChallenge:
			challenged = true
		default:
			results = append(results, StatedResult{Place{ev.g.Origin(e.id), ev.g.Seq(e.id), e.hash}, *e.more.result})
		}
	}
	slices.SortFunc(results, func(a, b StatedResult) int { return a.Entry.Hash.Compare(b.Entry.Hash) })
	return results, challenged
}

// validChallenge is an authorized challenge. signed means that it is a card's statement.
type validChallenge struct {
	Challenge
	signed bool
}

// challenges iterates over the distinct authorized challenges.
func (t *tally) challenges() iter.Seq[validChallenge] {
	return func(yield func(validChallenge) bool) {
		told := map[ledger.Hash]bool{}
		for _, i := range t.ballot.said {
			e := &t.ev.list[i]
			if e.action != doesChallenge || !t.plain.Has(e.id) {
				continue
			}
			if out := t.voteFate(e); (out != isCarrier && out != challenges) || told[e.event()] {
				continue
			}
			told[e.event()] = true
			c := validChallenge{Challenge{Event: e.event(), Reg: t.regs[t.registrationOf(e)].ID}, e.is(carrier)}
			if e.more != nil {
				c.Text = e.more.text
			}
			if !yield(c) {
				return
			}
		}
	}
}

// electronicIDIndex maps each electronic ID to the first voter ID it was registered with.
type electronicIDIndex struct {
	first   map[string]string
	several map[string]bool // electronic IDs registered with more than one voter ID
}

func (c *electronicIDIndex) add(r *Registration) {
	if before, ok := c.first[r.ElectronicID]; !ok {
		c.first[r.ElectronicID] = r.VoterID
	} else if before != r.VoterID {
		c.several[r.ElectronicID] = true
	}
}

// flags finds electronic IDs with several voter IDs, and vice versa. It examines only the
// registrations added since the previous call.
func (w *walk) flags() (all []Flag) {
	if w.flagged == 0 {
		w.electronicIDs = electronicIDIndex{make(map[string]string, len(w.regs)), map[string]bool{}}
	}
	for ; w.flagged < len(w.regs); w.flagged++ {
		w.electronicIDs.add(w.regs[w.flagged].Registration)
	}
	for _, id := range slices.Sorted(maps.Keys(w.electronicIDs.several)) {
		all = append(all, Flag{FlagElectronicID, id})
	}
	for _, id := range slices.Sorted(maps.Keys(w.severalElectronic)) {
		all = append(all, Flag{FlagVoterID, id})
	}
	return all
}

// missing finds the serving desks that did not shut for the closing, and the cosigners without a
// view of it.
func (r *report) missing() {
	if r.closing == nil {
		return
	}
	served, shut := map[ledger.Origin]bool{}, map[ledger.Origin]bool{}
	for _, desk := range r.def.Desks {
		log, _ := r.g.LogOf(desk)
		served[desk] = slices.ContainsFunc(r.ev.serves[log], func(i uint32) bool {
			e := &r.ev.list[i]
			return e.ballot == r.number && r.g.Log(e.id) == log && r.g.Origin(e.id) == desk && r.plain.Has(e.id) && r.entryFate(i, e) == servesBallot
		})
	}
	for _, i := range r.ev.closing(r.ev.event(*r.closing).hash).named {
		if e := &r.ev.list[i]; e.action == doesShut && r.plain.Has(e.id) && r.namingFate(e) == shuts {
			shut[r.g.Origin(e.id)] = true
		}
	}
	for _, desk := range r.def.Desks {
		if served[desk] && !shut[desk] {
			r.result.Missing.Desks = append(r.result.Missing.Desks, desk)
		}
	}
	for _, o := range r.rules.Cosigners {
		if log, ok := r.g.LogOf(o); !ok || !r.viewed[log] {
			r.result.Missing.Cosigners = append(r.result.Missing.Cosigners, o)
		}
	}
}

// ErrTwoVerdicts reports that a ballot has no result because of a fault in the rules. See
// [Live.UnsafeWithdrawal].
var ErrTwoVerdicts = errors.New("an event has two verdicts")

// check verifies that the sums add up. An error other than [ErrTwoVerdicts] indicates a bug in this program.
func (r *report) check() error {
	for i := 1; i < len(r.result.Verdicts); i++ {
		if r.result.Verdicts[i-1].Event == r.result.Verdicts[i].Event {
			return fmt.Errorf("%w: %s", ErrTwoVerdicts, r.result.Verdicts[i].Event)
		}
	}
	for i := range r.result.Questions {
		q := &r.result.Questions[i]
		for _, part := range q.parts() {
			if !part.Balanced() {
				return fmt.Errorf("the sums of question %q do not add up", r.def.Questions[i].ID)
			}
		}
		var classes, contested Amount
		for _, part := range []*Totals{&q.Roll, &q.Late, &q.Replaced} {
			classes.Add(part.Registered)
		}
		contested.Add(q.Contested.Registered)
		contested.Add(q.WithoutContested.Registered)
		if classes != q.All.Registered || contested != q.All.Registered {
			return fmt.Errorf("the subtotals of question %q do not cover all voters", r.def.Questions[i].ID)
		}
	}
	return nil
}
