package election

import (
	"cmp"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// The IDs of a meeting's only question and its only option. A member checks in with a cast, and
// leaves with an uncast. A blank cast is a check-in at a shared device.
const (
	AttendanceQuestion = "attendance"
	AttendancePresent  = "present"
)

// MaxAttend is the length limit of each list in an attend record.
const MaxAttend = 256

// Attendance says how many members of a meeting are present.
type Attendance struct {
	Members   Amount `json:"members"`
	Present   Amount `json:"present"` // in person or by proxy
	ByProxy   Amount `json:"by_proxy"`
	Quorum    int64  `json:"quorum"` // see [Meeting.Quorum]
	QuorumMet bool   `json:"quorum_met"`
}

// MeetsQuorum computes the value for QuorumMet from the other fields. weights says whether members count
// by their weights.
func (a Attendance) MeetsQuorum(weights bool) bool { return a.Present.Measure(weights) >= a.Quorum }

// Attend is the office's statement that members have arrived or left.
type Attend struct {
	Meeting record.ContentID
	In, Out []string // voter IDs in ascending order
	// Answers lists the IDs of the members' own statements that the office has acted on, so that it
	// acts on each only once. They do not affect who is present.
	Answers []ledger.Hash
}

// Payload returns the payload of the attend record.
func (a *Attend) Payload() (*record.Dict, error) {
	p := act(ActionAttend).text(fieldSubject, a.Meeting.String())
	answers := make([]string, len(a.Answers))
	for i, h := range a.Answers {
		answers[i] = h.String()
	}
	return p.texts(fieldIn, a.In).texts(fieldOut, a.Out).texts(fieldAnswers, answers).checked(KindBallot)
}

// texts sets a list, unless it is empty.
func (p payload) texts(key string, values []string) payload {
	if len(values) > 0 {
		list := make(record.List, len(values))
		for i, v := range values {
			list[i] = record.Text(v)
		}
		p.dict.Set(record.Text(key), list)
	}
	return p
}

func (f *fields) attend() *Attend {
	a := &Attend{Meeting: f.ID(fieldSubject), In: f.voterIDs(fieldIn), Out: f.voterIDs(fieldOut)}
	for _, id := range a.In {
		if _, both := slices.BinarySearch(a.Out, id); both {
			f.Bad("voter %q is both in and out", record.Shorten(id))
		}
	}
	for _, v := range f.List(fieldAnswers, MaxAttend) {
		text, _ := v.(record.Text)
		id, err := record.ParseContentID(string(text))
		if err != nil {
			f.Bad("answers is not a list of statement IDs")
		}
		a.Answers = append(a.Answers, ledger.Hash(id))
	}
	return a
}

// voterIDs decodes a list of voter IDs. They must be sorted, so that the list does not reveal the
// order of the member list or of the queue at the door.
func (f *fields) voterIDs(key string) (ids []string) {
	last := ""
	for _, v := range f.List(key, MaxAttend) {
		id, _ := v.(record.Text)
		if string(id) <= last || len(id) > MaxName {
			f.Bad("%s is not a list of distinct voter IDs in ascending order", key)
		}
		last, ids = string(id), append(ids, string(id))
	}
	return ids
}

// CheckIn is the effective statement of a member's card in a meeting.
type CheckIn struct {
	VoterID      string
	Statement    ledger.Hash
	Present      bool // a cast; otherwise the member has left
	SharedDevice bool // the cast is blank
}

// CheckIns returns the effective statements of a meeting's members, in the order of their voter IDs.
// It fails like [Live.Brief].
func (l *Live) CheckIns() (all []CheckIn, err error) {
	t, err := l.settled()
	if err != nil {
		return nil, err
	}
	for v := range t.voters {
		if t.voters[v].gone {
			continue
		}
		r := &t.regs[t.deciding(int32(v))]
		if r.standing.last < 0 {
			continue
		}
		e := &t.ev.list[r.standing.last]
		present := e.action == doesCast
		blank := len(t.ev.chosen[e.choices][AttendanceQuestion]) == 0
		all = append(all, CheckIn{r.VoterID, e.event(), present, present && blank})
	}
	slices.SortFunc(all, func(a, b CheckIn) int { return cmp.Compare(a.VoterID, b.VoterID) })
	return all, nil
}
