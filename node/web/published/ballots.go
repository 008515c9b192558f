package published

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/node/ballots"
	"pyvnode/node/problem"
	"pyvnode/node/records"
)

// Published is what everybody may see of a ballot, as it was at one time. It is kept for many who
// ask, so it takes little memory for each vote.
type Published struct {
	At     time.Time // when it was counted
	Status *ballots.BallotStatus
	Tally  *ballots.Tally

	voters []publishedVoter // in the order of their IDs
	names  publishedNames
}

// publishedVoter is a voter, and which events are his.
type publishedVoter struct {
	id     string
	events []publishedEvent // in the order of their times
}

type publishedEvent struct {
	at      records.Place
	time    int64 // in nanoseconds of Unix time
	verdict *election.Words
	action  election.Action
	chosen  []ballots.ChosenIn
	tracker string
	text    string
}

// StoryOf is what became of a voter: what the voter asks for who looks for his vote.
type StoryOf struct {
	Voter  string       `json:"voter"`
	Name   string       `json:"name,omitempty"` // how it was found: see [Published.Bucket]
	Events []StoryEvent `json:"events"`
}

// StoryEvent is an event of a voter.
type StoryEvent struct {
	Action   election.Action    `json:"action"`
	Class    count.Class        `json:"class"`
	Reason   count.Reason       `json:"reason"`
	Time     problem.Moment     `json:"time"`
	Chosen   []ballots.ChosenIn `json:"chosen,omitempty"`
	Tracker  string             `json:"tracker,omitempty"` // of a secret vote, in the place of what was chosen
	Text     string             `json:"text,omitempty"`
	At       records.Place      `json:"at"`
	Standing *records.Standing  `json:"standing,omitempty"` // of what counts, where somebody cosigns
}

// Publish counts a ballot for everybody.
func Publish(ctx context.Context, e ballots.Reader, ballot string) (*Published, error) {
	q := ballots.BallotQuestion{Ballot: ballot}
	p := &Published{At: time.Now()}
	var err error
	if p.Status, err = e.Status(ctx, q, nil); err != nil {
		return nil, err
	}
	if p.Tally, err = e.Tally(ctx, ballots.TallyQuestion{BallotQuestion: q}, nil); err != nil {
		return nil, err
	}
	at := map[string]int{} // of voters, by ID
	names := map[publishedName]bool{}
	same := map[string][]ballots.ChosenIn{"": nil} // what many chose stands once in memory
	err = e.Events(ctx, ballots.EventsQuestion{BallotQuestion: q}, nil, func(t *ballots.ToldEvent) error {
		if t.Voter == "" || t.At == nil || t.Reason == election.ReasonCarrier || t.Class == election.Copy {
			return nil
		}
		i, ok := at[t.Voter]
		if !ok {
			i = len(p.voters)
			at[t.Voter] = i
			p.voters = append(p.voters, publishedVoter{id: t.Voter})
		}
		for _, id := range namesOf(t) {
			names[publishedName{nameOfID(id), int32(i)}] = true
		}
		chosen, ok := same[t.Chosen]
		if !ok {
			chosen = t.ChosenIn(p.Tally.Definition)
			same[t.Chosen] = chosen
		}
		p.voters[i].events = append(p.voters[i].events, publishedEvent{at: *t.At, time: t.Time.UnixNano(), verdict: election.WordsOf(t.Class, t.Reason),
			action: t.Action, chosen: chosen, tracker: t.Tracker, text: t.Text})
		return nil
	})
	if err != nil {
		return nil, err
	}
	p.sort(names)
	return p, nil
}

// namesOf returns the IDs by which a voter finds an event that is his: the voter ID, the electronic ID,
// the card's key, the hash of a slip's code, and the tracker of a secret vote.
func namesOf(t *ballots.ToldEvent) []string {
	names := []string{strings.ToLower(t.Voter)}
	if r := t.Registers; r != nil {
		names = append(names, strings.ToLower(r.ElectronicID))
		if r.Card != nil {
			names = append(names, r.Card.String())
		}
	}
	if t.Slip != nil {
		names = append(names, t.Slip.String())
	}
	if t.Tracker != "" {
		names = append(names, strings.ToLower(t.Tracker))
	}
	return names
}

// sort brings voters into the order of their IDs, their events into that of their times, and names into
// their own.
func (p *Published) sort(names map[publishedName]bool) {
	order := make([]int32, len(p.voters))
	for i := range order {
		order[i] = int32(i)
	}
	slices.SortFunc(order, func(a, b int32) int { return strings.Compare(p.voters[a].id, p.voters[b].id) })
	sorted, to := make([]publishedVoter, len(order)), make([]int32, len(order))
	for i, from := range order {
		sorted[i], to[from] = p.voters[from], int32(i)
		slices.SortStableFunc(sorted[i].events, func(a, b publishedEvent) int { return cmp.Compare(a.time, b.time) })
	}
	p.voters = sorted
	for n := range names {
		p.names = append(p.names, publishedName{n.name, to[n.of]})
	}
	slices.SortFunc(p.names, publishedName.compare)
}

// Bits returns how many bits of a name's hash say where it is looked for.
func (p *Published) Bits() int { return bucketBits(len(p.voters)) }

// Bucket returns the voters with an ID whose SHA-256 begins with some bits: [Published.Bits] of them,
// as digits 0 and 1. So whoever asks does not say which ID he has. The name of each is the beginning
// of that hash, 16 hex digits. Without that many bits ok is false.
func (p *Published) Bucket(prefix string) (found []StoryOf, ok bool) {
	names, ok := p.names.bucket(prefix, p.Bits())
	for _, n := range names {
		story := p.voters[n.of].story()
		story.Name = n.String()
		found = append(found, story)
	}
	return found, ok
}

// Len returns how many voters there are.
func (p *Published) Len() int { return len(p.voters) }

// ID returns the voter ID at a position of their list.
func (p *Published) ID(i int) string { return p.voters[i].id }

// Stories returns the voters from one position of their list up to another.
func (p *Published) Stories(from, to int) (some []StoryOf) {
	for i := range p.voters[from:to] {
		some = append(some, p.voters[from+i].story())
	}
	return some
}

func (v *publishedVoter) story() StoryOf {
	s := StoryOf{Voter: v.id, Events: make([]StoryEvent, len(v.events))}
	for i := range v.events {
		e := &v.events[i]
		s.Events[i] = StoryEvent{Action: e.action, Class: e.verdict.Class, Reason: e.verdict.Reason, Time: problem.Moment{Time: time.Unix(0, e.time)}, Chosen: e.chosen, Tracker: e.tracker, Text: e.text, At: e.at}
	}
	return s
}

// Counts returns the event that decides for the voter: the vote that counts, what took it back, or the
// withdrawal; nil if there is none.
func (s *StoryOf) Counts() *StoryEvent {
	for i := range s.Events {
		switch s.Events[i].Class {
		case election.Counted, election.Uncast, election.Withdrawn:
			return &s.Events[i]
		}
	}
	return nil
}
