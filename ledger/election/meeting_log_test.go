package election_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
)

// hall is an open meeting of ana, ben, cy and dee, who has given her vote to ana. Ana and ben are
// checked in. It follows the log incrementally, and compares that with a replay.
type hall struct {
	*secret
	followed *election.MeetingLog
}

func newHall(t *testing.T, change func(*election.Meeting)) *hall {
	t.Helper()
	h := &hall{secret: newSecret(t, func(d *election.Definition) {
		d.Meeting, d.Sealed, d.Late, d.Proxies, d.Overwrite = &election.Meeting{Sealed: d.Sealed, Quorum: 3}, nil, true, 1, -1
		if change != nil {
			change(d.Meeting)
		}
	})}
	h.followed = h.replay(h.tip())
	for _, voter := range []string{"ana", "ben", "cy"} {
		h.register(voter, nil)
	}
	h.register("dee", func(r *election.Registration) { r.Proxy = "ana" })
	h.attend([]string{"cy"}, nil) // too early
	h.openBallot(h.d, 4)
	h.attend([]string{"ana", "ben", "stranger"}, nil)
	return h
}

func (h *hall) tip() count.ID {
	log, _ := h.graph.LogOf(h.d.Registrar)
	return h.graph.Tail(h.graph.Chains(log)[0])
}

func (h *hall) replay(tip count.ID) *election.MeetingLog {
	h.Helper()
	m, err := election.ReplayMeeting(h.graph, &h.net.Genesis.Rules, h.ev, h.d.ID, tip)
	h.must(err)
	return m
}

func (h *hall) log() *election.MeetingLog {
	h.Helper()
	h.followed.Extend(h.tip())
	m := h.replay(h.tip())
	if got, want := canonical(h.followed), canonical(m); got != want || h.followed.Attendance() != m.Attendance() {
		h.Errorf("following the log gives %s, and replaying it %s", got, want)
	}
	return m
}

func (h *hall) write(payload *record.Dict, err error) record.ContentID {
	h.Helper()
	id := h.say("registrar", election.KindBallot, payload, err)
	h.log()
	return id
}

func (h *hall) attend(in, out []string) {
	h.write((&election.Attend{Meeting: h.d.ID, In: in, Out: out}).Payload())
}

func (h *hall) openBallot(d *election.Definition, voters int64) {
	h.write((&election.Open{Registered: voters, Weight: voters}).Payload(d.ID))
}

func (h *hall) defineItem(change func(*election.Definition)) *election.Definition {
	d := secretDefinition()
	d.Sealed, d.Item, d.Members, d.Late, d.Proxies = nil, &h.d.ID, 4, true, 1
	if change != nil {
		change(d)
	}
	d.ID = h.write(d.Payload())
	return d
}

func (h *hall) copyVoter(item *election.Definition, voter string, change func(*election.Registration)) {
	r := *h.regs[voter]
	if r.Ballot, r.Replaces = item.ID, nil; change != nil {
		change(&r)
	}
	payload, err := r.Payload()
	h.say("registrar", election.KindVote, payload, err)
}

// openItem opens an item whose roll has the given voters.
func (h *hall) openItem(change func(*election.Definition), voters ...string) *election.Definition {
	d := h.defineItem(change)
	for _, voter := range voters {
		h.copyVoter(d, voter, nil)
	}
	h.openBallot(d, int64(len(voters)))
	return d
}

var present = []string{"ana", "ben", "dee"}

func TestAttendance(t *testing.T) {
	t.Parallel()
	h := newHall(t, nil)
	want := func(voters string, byProxy int64, quorum bool) {
		t.Helper()
		var got []string
		m := h.log()
		for r, present := range m.Members() {
			if present {
				got = append(got, r.VoterID)
			}
		}
		a := m.Attendance()
		if strings.Join(got, " ") != voters || a.Present.Number != int64(len(got)) || a.ByProxy.Number != byProxy || a.QuorumMet != quorum {
			t.Errorf("present are %v with %+v, want %s", got, a, voters)
		}
	}
	want("ana ben dee", 1, true)
	before := h.tip()

	payload, err := (&election.Attend{Meeting: h.d.ID, In: []string{"cy"}}).Payload()
	h.say("anna", election.KindBallot, payload, err)
	want("ana ben dee", 1, true) // only the office checks in

	h.attend([]string{"dee"}, []string{"ana"})
	want("ben", 0, false) // a proxy leaves with its holder
	h.register("cy", func(r *election.Registration) { r.Proxy, r.Replaces = "ben", &h.regs["cy"].ID })
	want("ben cy", 1, false)

	h.write((&election.MeetingNote{Meeting: h.d.ID, Text: "Motion 2 was withdrawn"}).Payload())
	h.write(election.OfficerPayload(election.ActionClosing, h.d.ID))
	h.attend([]string{"ana"}, nil)
	want("ben cy", 1, false)
	if notes := h.log().Notes; len(notes) != 1 || notes[0].Text != "Motion 2 was withdrawn" {
		t.Errorf("the notes are %v", notes)
	}
	if m := h.replay(before); m.Attendance().Present.Number != 3 || len(m.Notes) > 0 || m.Closing != nil {
		t.Errorf("an earlier entry sees later ones: %+v", m)
	}
}

// Release 0.2.0 cannot see an item of rules 5, and must compute the same summary.
func TestMeetingIgnoresItemsOfNewerRules(t *testing.T) {
	t.Parallel()
	h := newHall(t, nil)
	h.openItem(func(d *election.Definition) { d.Version = election.ProofRulesVersion }, present...)
	h.openItem(nil, present...)
	if items := h.log().Items; len(items) != 1 || items[0].Fault != "" {
		t.Errorf("the items are %+v", items)
	}
}

func TestMalformedAttend(t *testing.T) {
	t.Parallel()
	many := make([]string, election.MaxAttend+1)
	for i := range many {
		many[i] = fmt.Sprintf("%04d", i)
	}
	for _, a := range []election.Attend{
		{In: []string{"b", "a"}}, {In: []string{"a", "a"}}, {Out: []string{""}}, {In: []string{"a"}, Out: []string{"a"}}, {In: many},
	} {
		if _, err := a.Payload(); err == nil {
			t.Errorf("in %.3q and out %q are accepted", a.In, a.Out)
		}
	}
}

func TestItemValidity(t *testing.T) {
	t.Parallel()
	defined := func(change func(*election.Definition)) func(*hall) {
		return func(h *hall) { h.openItem(change, present...) }
	}
	copied := func(change func(*election.Registration)) func(*hall) {
		return func(h *hall) {
			d := h.defineItem(nil)
			h.copyVoter(d, "ana", nil)
			h.copyVoter(d, "ben", nil)
			h.copyVoter(d, "dee", change)
			h.openBallot(d, 3)
		}
	}
	otherCard := func(r *election.Registration) { r.Card = election.CardKeyOf(cardKey("office")) }
	for name, c := range map[string]struct {
		fault string
		run   func(*hall)
	}{
		"valid":         {"", defined(nil)},
		"weights":       {"weights or proxies", defined(func(d *election.Definition) { d.Weights = true })},
		"proxies":       {"weights or proxies", defined(func(d *election.Definition) { d.Proxies = 2 })},
		"desks":         {"without a card", defined(func(d *election.Definition) { d.Voters = election.ByBoth })},
		"amends":        {"amends", defined(func(d *election.Definition) { d.Amends = []record.ContentID{{1}} })},
		"fewer members": {"counts 3 members", defined(func(d *election.Definition) { d.Members = 3 })},
		"left off":      {"roll of 2", func(h *hall) { h.openItem(nil, "ana", "dee") }},
		"absent":        {"roll of 4", func(h *hall) { h.openItem(nil, "ana", "ben", "cy", "dee") }},
		"swapped":       {`"ben" was present`, func(h *hall) { h.openItem(nil, "ana", "cy", "dee") }},
		"other card":    {`"dee" was present`, copied(otherCard)},
		"other person":  {`"dee" was present`, copied(func(r *election.Registration) { r.Commit = "y" })},
		"other holder":  {`"dee" was present`, copied(func(r *election.Registration) { r.Proxy = "ben" })},
		"two at once":   {"still open", func(h *hall) { h.openItem(nil, present...); h.openItem(nil, present...) }},
		"after a stop": {"", func(h *hall) {
			h.write(election.StopPayload(h.openItem(nil, present...).ID))
			h.openItem(nil, present...)
		}},
		"after the meeting": {"not open", func(h *hall) {
			h.write(election.OfficerPayload(election.ActionClosing, h.d.ID))
			h.openItem(nil, present...)
		}},
		"arrival":            {"", func(h *hall) { h.copyVoter(h.openItem(nil, present...), "cy", nil) }},
		"arrival's own card": {"late registration", func(h *hall) { h.copyVoter(h.openItem(nil, present...), "cy", otherCard) }},
		"late stranger": {"late registration", func(h *hall) {
			h.copyVoter(h.openItem(nil, present...), "cy", func(r *election.Registration) { r.VoterID = "stranger" })
		}},
	} {
		h := newHall(t, nil)
		c.run(h)
		items := h.log().Items
		if got := items[len(items)-1].Invalid(nil); (got == "") != (c.fault == "") || !strings.Contains(got, c.fault) {
			t.Errorf("%s: the fault is %q, want %q", name, got, c.fault)
		}
	}
}

func TestItemEndsWithItsFirstClosing(t *testing.T) {
	t.Parallel()
	h := newHall(t, nil)
	h.defineItem(nil) // never opened
	first := h.openItem(nil, present...)
	h.write(election.OfficerPayload(election.ActionClosing, first.ID))
	h.write(election.StopPayload(first.ID))
	h.write(election.OfficerPayload(election.ActionClose, first.ID))
	closed := &election.Place{Seq: h.graph.Seq(h.tip())}
	h.copyVoter(first, "cy", func(r *election.Registration) { r.VoterID = "stranger" })
	h.write(election.StopPayload(h.openItem(nil, present...).ID))

	m := h.log()
	if len(m.Defined) != 3 || len(m.Items) != 2 || m.Items[0].Stopped || !m.Items[1].Stopped {
		t.Fatalf("%d items are defined, and opened are %+v", len(m.Defined), m.Items)
	}
	if item := m.Item(first.ID); item.Invalid(closed) != "" || item.Invalid(nil) == "" {
		t.Errorf("a registration after the close: %+v", item)
	}
}

func TestSecrecyOfItemsAndAmendedMeetings(t *testing.T) {
	t.Parallel()
	trustees := secretDefinition().Sealed.Trustees
	meeting := secretDefinition()
	meeting.ID, meeting.Meeting, meeting.Sealed = record.ContentID{1}, &election.Meeting{Sealed: meeting.Sealed, Secret: true}, nil
	for name, c := range map[string]struct {
		sealed *election.Sealed
		kept   bool
	}{
		"the same":        {meeting.Meeting.Sealed, true},
		"one omitted":     {&election.Sealed{Trustees: trustees[:2], Threshold: 2}, true},
		"not secret":      {nil, false},
		"lower threshold": {&election.Sealed{Trustees: trustees[:1], Threshold: 1}, false},
		"new trustee":     {&election.Sealed{Trustees: append(slices.Clone(trustees), ledgertest.Origin("x")), Threshold: 3}, false},
	} {
		item, amended := secretDefinition(), *meeting
		item.Item, item.Sealed, amended.Meeting = &meeting.ID, c.sealed, &election.Meeting{Sealed: c.sealed, Secret: true}
		if err := meeting.CheckItem(item); (err == nil) != c.kept || amended.KeepsSecrecy(meeting) != c.kept {
			t.Errorf("%s: as an item %v, as an amendment %t", name, err, amended.KeepsSecrecy(meeting))
		}
	}
	for name, change := range map[string]func(*election.Definition){
		"no meeting": func(d *election.Definition) { d.Meeting = nil },
		"weights":    func(d *election.Definition) { d.Weights = true },
		"open items": func(d *election.Definition) { d.Meeting = &election.Meeting{Sealed: d.Meeting.Sealed} },
	} {
		amended := *meeting
		if change(&amended); amended.KeepsSecrecy(meeting) {
			t.Errorf("%s: the amendment keeps the secrecy", name)
		}
	}
}

// TestMeetingRecordsAreNoEvents checks that the new records leave an existing ballot's result alone.
func TestMeetingRecordsAreNoEvents(t *testing.T) {
	t.Parallel()
	s := newSecret(t, func(d *election.Definition) { d.Sealed = nil })
	s.register("ana", nil)
	s.vouch()
	before := canonical(s.count())
	for _, payload := range []func() (*record.Dict, error){
		(&election.Attend{Meeting: s.d.ID, In: []string{"ana"}}).Payload,
		(&election.MeetingNote{Meeting: s.d.ID, Text: "note"}).Payload,
		func() (*record.Dict, error) { return election.ConsentPayload(s.d.ID) },
	} {
		p, err := payload()
		s.say("registrar", election.KindBallot, p, err)
	}
	if s.vouch(); canonical(s.count()) != before {
		t.Errorf("the result changes from %s to %s", before, canonical(s.count()))
	}
}
