package election_test

import (
	"bytes"
	"cmp"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/electiontest"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/ledgertest"
)

// within returns a view of the hall whose helpers act on one of its items.
func (h *hall) within(item *election.Definition) *secret {
	s := *h.secret
	s.d, s.regs = item, map[string]*election.Registration{}
	return &s
}

// do runs steps of an item, and keeps the entries that they add.
func (h *hall) do(s *secret, steps func()) {
	s.held = h.held
	steps()
	h.held = s.held
}

// hold defines and opens an item for those present, lets them vote for the given options, and closes it.
func (h *hall) hold(secretly bool, chosen ...int) *secret {
	s := h.within(h.defineItem(func(d *election.Definition) {
		if secretly {
			d.Sealed = &election.Sealed{Trustees: h.d.Meeting.Sealed.Trustees[:2], Threshold: 2}
		}
	}))
	h.do(s, func() {
		if secretly {
			s.Trustees = electiontest.NewTrustees(s, s.d, s.net.Genesis.Network())
			s.makeKey()
		}
		for _, voter := range present {
			s.register(voter, func(r *election.Registration) { r.Proxy = h.regs[voter].Proxy })
		}
		if secretly {
			s.open(s.key, 3, 3)
		} else {
			payload, err := (&election.Open{Registered: 3, Weight: 3}).Payload(s.d.ID)
			s.say("registrar", election.KindBallot, payload, err)
		}
		for i, option := range chosen {
			if secretly {
				s.vote(present[i], present[i], 1, nil, option)
			} else {
				s.cast(present[i], present[i], &election.Statement{
					Action: election.ActionCast, N: 1, Choices: election.Choices{"q": {s.d.Questions[0].Options[option].ID}},
				})
			}
		}
		s.end()
	})
	return s
}

// summary summarises the meeting from the given entries, as of the office's newest one.
func (h *hall) summary(entries []*ledger.Entry, decisions ...election.Decision) *election.Summarised {
	h.Helper()
	s := &secret{TB: h.TB, graph: count.NewGraph()}
	s.ev = election.NewEvents(s.graph, h.net.Genesis.Network())
	var at election.Place
	for _, e := range entries {
		if s.add(e); e.Header.Origin == h.d.Registrar {
			at = election.Place{Origin: e.Header.Origin, Seq: e.Header.Seq, Hash: e.Hash}
		}
	}
	summariser := election.Summariser{Rules: &h.net.Genesis.Rules, Ballot: h.d.ID}
	summariser.Decisions = func(r *election.Result, _ ledger.Hash, upTo election.Place) ([]election.Decision, uint64) {
		if upTo != at { // decisions are the newest entries
			return nil, 0
		}
		return slices.DeleteFunc(slices.Clone(decisions), func(d election.Decision) bool { return d.Ballot != r.Definition.ID }), 0
	}
	made, err := summariser.At(s.graph, s.ev.SnapshotMeeting(s.graph, h.d.ID), at, nil)
	h.must(err)
	return made
}

// byHeight returns the entries in the order of an export, which differs from the order of writing.
func (h *hall) byHeight() []*ledger.Entry {
	return slices.SortedFunc(slices.Values(h.net.Entries), func(a, b *ledger.Entry) int {
		return cmp.Or(cmp.Compare(a.Header.Height, b.Header.Height), a.Header.Origin.Compare(b.Header.Origin))
	})
}

func (h *hall) export() []byte {
	var out bytes.Buffer
	w, err := ledger.NewEntryFileWriter(&out, h.net.Genesis)
	h.must(err)
	for _, e := range h.byHeight() {
		h.must(w.Write(e))
	}
	h.must(w.Close())
	return out.Bytes()
}

func (h *hall) bytesOf(s *election.Summarised) []byte {
	raw, err := s.Bytes()
	h.must(err)
	return raw
}

func TestSummary(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	h := newHall(t, nil)
	for _, voter := range []string{"ana", "cy"} { // the office never checks cy in
		h.cast(voter, voter, &election.Statement{Action: election.ActionCast, N: 1})
	}
	tied := h.hold(false, 0, 1)
	h.write(election.StopPayload(h.openItem(nil, present...).ID))
	h.write(election.StopPayload(h.openItem(nil, "ana", "dee").ID))
	sealed := h.hold(true, 1, 1, 0)
	h.write((&election.MeetingNote{Meeting: h.d.ID, Text: "Motion 5 was withdrawn"}).Payload())
	h.attend(nil, []string{"ben"})
	h.end()

	before := h.summary(h.net.Entries)
	digest, err := before.Items[0].Document.Digest()
	h.must(err)
	lot := election.Decision{Ballot: tied.d.ID, Digest: digest, Question: "q", By: election.ByLot, Options: []string{"b", "a"}}
	sum, err := before.Results[3].Sealed.Sum()
	h.must(err)
	for trustee := 1; trustee <= 2; trustee++ {
		h.say(secretParties[trustee-1], election.KindBallot, livetally.SumPayload(sealed.d.ID, sum.Hash(), nil), nil)
		h.say(secretParties[trustee-1], election.KindBallot, sealed.Share(trustee, 1, sum).Payload(sealed.d.ID), nil)
	}
	if late := h.summary(h.net.Entries); !bytes.Equal(h.bytesOf(late), h.bytesOf(before)) {
		t.Error("partial decryptions outside the past of the office's entry change the summary")
	}
	h.write(lot.Payload())
	after := h.summary(h.net.Entries, lot)
	raw := h.bytesOf(after)
	if !bytes.Equal(h.bytesOf(h.summary(h.byHeight(), lot)), raw) {
		t.Error("the summary depends on the order of delivery")
	}

	var states []election.ItemState
	for _, item := range append(after.Items, before.Items[3]) {
		states = append(states, item.State)
	}
	if want := []election.ItemState{"counted", "stopped", "invalid", "counted", "unfinished"}; !slices.Equal(states, want) {
		t.Fatalf("the states are %v, want %v", states, want)
	}
	first, last := after.Items[0], after.Items[3]
	if !slices.Equal(before.Items[0].Outcome[0].Tied, []string{"a", "b"}) || !slices.Equal(first.Outcome[0].Elected, []string{"b"}) {
		t.Errorf("the lot changes the outcome from %+v to %+v", before.Items[0].Outcome, first.Outcome)
	}
	if want := (election.RollChecks{Unsigned: 1, LeftOff: 1}); *first.Roll != want {
		t.Errorf("the checks of the roll are %+v, want %+v", *first.Roll, want)
	}
	if !slices.Equal(last.Outcome[0].Elected, []string{"b"}) || !slices.Equal(last.Omitted, []ledger.Origin{ledgertest.Origin("cora")}) {
		t.Errorf("the secret item is %+v", last)
	}
	if m := after.Meeting; !m.Ended || m.Attended.Number != 3 || m.Attendance.Present.Number != 2 || len(m.Notes) != 1 {
		t.Errorf("the meeting is %+v", m)
	}

	export := h.export()
	cases := []ledgertest.Case{
		{Name: "summary", Export: export, Summary: raw}, {Name: "earlier summary", Export: export, Summary: h.bytesOf(before)},
	}
	for old, changed := range map[string]string{
		`"state":"invalid"`: `"state":"stopped"`, `"quorum_met":true`: `"quorum_met":false`, `"by":"lot"`: `"by":"chair"`,
		`"decisions":[0],"elected":["b"]`: `"decisions":[0],"elected":["a"]`, "Motion 5": "Motion 6",
	} {
		cases = append(cases, ledgertest.Case{Name: changed, Reason: "summary", Export: export, Summary: bytes.Replace(raw, []byte(old), []byte(changed), 1)})
	}
	ledgertest.Verifier(t, h.net.Genesis, append(cases, h.certificates(after.Summary)...))
}

// TestSummaryOfForkedOffice forks the office's log. Each summary reports only the branch of its entry.
func TestSummaryOfForkedOffice(t *testing.T) {
	t.Parallel()
	h := newHall(t, nil)
	note := func(text string) *ledger.Entry { // signs the next entry without advancing the log
		payload, err := (&election.MeetingNote{Meeting: h.d.ID, Text: text}).Payload()
		h.must(err)
		checker := ledger.Checker{Genesis: h.net.Genesis}
		draft, err := checker.Draft(election.KindBallot, ledgertest.Fresh(t, payload))
		h.must(err)
		e, err := h.net.Log("registrar").Sign(h.net.Genesis, ledgertest.Key("registrar"), draft, nil, ledgertest.Start.UnixMilli(), nil)
		h.must(err)
		return e
	}
	one, other := note("one"), note("other")
	for want, entries := range map[string][]*ledger.Entry{"one": {other, one}, "other": {one, other}} {
		if notes := h.summary(slices.Concat(h.net.Entries, entries)).Meeting.Notes; !slices.Equal(notes, []string{want}) {
			t.Errorf("the branch of %q has the notes %q", want, notes)
		}
	}
}

// certificates lets parties sign a summary, checks the certificates that can be made of that, and
// returns them as cases for the second verifier.
func (h *hall) certificates(s *election.Summary) (cases []ledgertest.Case) {
	statement, err := s.Certification()
	h.must(err)
	sign := func(party string, c election.Certification) *ledger.Entry {
		payload, err := c.Payload()
		h.say(party, election.KindBallot, payload, err)
		return h.net.Entries[len(h.net.Entries)-1]
	}
	other := statement
	other.Digest[0]++
	anna, bert, cora, office := sign("anna", statement), sign("bert", statement), sign("cora", other), sign("registrar", statement)
	made, err := election.NewSummaryCertificate(h.net.Genesis, s, []*ledger.Entry{office, cora, bert, anna})
	h.must(err)
	for name, entries := range map[string][]*ledger.Entry{
		"": {anna, bert}, "too few": {anna}, "twice": {anna, anna}, "another summary": {anna, cora}, "no cosigner": {anna, office},
	} {
		c := &election.Certificate{Format: made.Format, Document: made.Document}
		for _, e := range entries {
			c.Results = append(c.Results, e.Append(nil))
		}
		raw, err := c.Bytes()
		h.must(err)
		if _, signed, err := election.CheckSummaryCertificate(h.net.Genesis, raw); (err == nil) != (name == "") {
			h.Errorf("certificate %q: signed by %v, error %v", name, signed, err)
		}
		if name == "" && !slices.EqualFunc(c.Results, made.Results, bytes.Equal) {
			h.Error("the certificate has other signatures than those of the cosigners that agree")
		}
		cases = append(cases, ledgertest.Case{Name: "certificate " + name, Unproved: true, Reason: name, Certificate: raw})
	}
	return cases
}
