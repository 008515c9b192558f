package published

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Published is a snapshot of a ballot's public data. It is cached for many visitors, so it uses
// little memory per vote.
type Published struct {
	At        time.Time // when it was counted
	Status    *ballots.BallotStatus
	Tally     *ballots.Tally
	Certified bool // enough parties signed the result

	voters []publishedVoter // in the order of their IDs
	names  publishedNames
}

// publishedVoter is a voter and their events.
type publishedVoter struct {
	id     string
	events []publishedEvent // in chronological order
}

type publishedEvent struct {
	at      records.Place
	time    int64 // in nanoseconds of Unix time
	reg     shortReg
	n       uint64
	verdict *election.Words
	action  election.Action
	chosen  []ballots.ChosenIn
	tracker string
	text    string
}

// shortReg is the start of a registration's ID, which tells one voter's registrations apart.
type shortReg [16]byte

func shortRegOf(id *record.ContentID) shortReg {
	if id == nil {
		return shortReg{}
	}
	return shortReg(id[:])
}

// StoryOf is a voter's history, as shown when they look up their vote.
type StoryOf struct {
	Voter  string       `json:"voter"`
	Name   string       `json:"name,omitempty"` // the hash by which it was found; see [Published.Bucket]
	Events []StoryEvent `json:"events"`
}

// StoryEvent is an event of a voter.
type StoryEvent struct {
	Action   election.Action    `json:"action"`
	Class    count.Class        `json:"class"`
	Reason   count.Reason       `json:"reason"`
	Time     problem.Moment     `json:"time"`
	Chosen   []ballots.ChosenIn `json:"chosen,omitempty"`
	Tracker  string             `json:"tracker,omitempty"` // replaces the choices of a secret vote
	Text     string             `json:"text,omitempty"`
	At       records.Place      `json:"at"`
	Standing *records.Standing  `json:"standing,omitempty"` // set for events that count, if the network has cosigners
	N        uint64             `json:"-"`                  // the sequence number of a card's statement

	reg shortReg
}

// Uses reports whether the event was made with the card or at the desk of a registration.
func (e *StoryEvent) Uses(reg record.ContentID) bool { return e.reg == shortRegOf(&reg) }

// TrackingCode returns the short form of a secret vote's tracker.
func (e *StoryEvent) TrackingCode() string { return sealed.TrackingCode(e.Tracker) }

// Publish counts a ballot and returns its public data.
func Publish(ctx context.Context, e ballots.Reader, ballot string) (*Published, error) {
	q := ballots.BallotQuestion{Ballot: ballot}
	p := &Published{At: time.Now()}
	var err error
	if p.Status, err = e.Status(ctx, q, nil); err != nil {
		return nil, err
	}
	if p.Tally, err = e.Tally(ctx, ballots.TallyQuestion{BallotQuestion: q, Proofs: true}, nil); err != nil {
		return nil, err
	}
	p.Certified = ballots.HasCertificate(ctx, e, p.Status, p.Tally)

	at := map[string]int{} // index in p.voters, by voter ID
	names := map[publishedName]bool{}
	same := map[string][]ballots.ChosenIn{"": nil} // interns identical choices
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
			reg: shortRegOf(t.Reg), n: t.N, action: t.Action, chosen: chosen, tracker: t.Tracker, text: t.Text})
		return nil
	})
	if err != nil {
		return nil, err
	}
	p.sort(names)
	return p, nil
}

// namesOf returns the IDs by which a voter can find an event: the voter ID, the electronic ID, the
// card's key, the hash of a slip's code, and the tracker and tracking code of a secret vote.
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
		names = append(names, strings.ToLower(t.Tracker), strings.ToLower(strings.ReplaceAll(sealed.TrackingCode(t.Tracker), "-", "")))
	}
	return names
}

// sort orders voters by ID, their events by time, and names by hash.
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

// Bits returns the length of the hash prefix that selects a bucket.
func (p *Published) Bits() int { return bucketBits(len(p.voters)) }

// Bucket returns the voters who have an ID whose SHA-256 starts with prefix, so that the client
// need not reveal the ID. The prefix must be [Published.Bits] binary digits; otherwise ok is false.
// Each result's Name is the first 16 hex digits of that hash.
func (p *Published) Bucket(prefix string) (found []StoryOf, ok bool) {
	names, ok := p.names.bucket(prefix, p.Bits())
	for _, n := range names {
		story := p.voters[n.of].story()
		story.Name = n.String()
		found = append(found, story)
	}
	return found, ok
}

// Story returns the history of the voter with an ID. It has no events if there is no such voter.
func (p *Published) Story(voter string) StoryOf {
	i, found := slices.BinarySearchFunc(p.voters, voter, func(v publishedVoter, id string) int {
		return strings.Compare(v.id, id)
	})
	if !found {
		return StoryOf{Voter: voter}
	}
	return p.voters[i].story()
}

// Len returns how many voters there are.
func (p *Published) Len() int { return len(p.voters) }

// ID returns the voter ID at a position of their list.
func (p *Published) ID(i int) string { return p.voters[i].id }

// Stories returns the histories of the voters in the index range [from, to).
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
		s.Events[i] = StoryEvent{
			Action:  e.action,
			Class:   e.verdict.Class,
			Reason:  e.verdict.Reason,
			Time:    problem.Moment{Time: time.Unix(0, e.time)},
			Chosen:  e.chosen,
			Tracker: e.tracker,
			Text:    e.text,
			At:      e.at,
			N:       e.n,
			reg:     e.reg,
		}
	}
	return s
}

// Counts returns the voter's deciding event: the counted vote, its retraction or the withdrawal. It
// returns nil if there is none.
func (s *StoryOf) Counts() *StoryEvent {
	var withdrawal *StoryEvent // a withdrawal no longer decides if its card was replaced
	for i := range s.Events {
		switch s.Events[i].Class {
		case election.Counted, election.Uncast:
			return &s.Events[i]
		case election.Withdrawn:
			withdrawal = &s.Events[i]
		}
	}
	return withdrawal
}
