package election_test

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
)

func decodePayload(t *testing.T, payload record.Value) election.Event {
	t.Helper()
	r, err := record.FromDict(new(record.Dict).Set(record.Text(record.KeyPayload), payload))
	if err != nil {
		t.Fatal(err)
	}
	return election.Decode(election.KindBallot, r)
}

func TestRules4Vectors(t *testing.T) {
	t.Parallel()
	const file = "testdata/rules4.json"
	raw, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var vectors struct {
		Cases []struct {
			Name, Reason string
			Definition   any
		}
	}
	dec := json.NewDecoder(bytes.NewReader(raw))
	dec.UseNumber()
	if err := dec.Decode(&vectors); err != nil {
		t.Fatal(err)
	}
	for _, c := range vectors.Cases {
		e := decodePayload(t, realValue(integers(c.Definition)))
		if (e.Malformed == "") != (c.Reason == "") || !strings.Contains(e.Malformed, c.Reason) {
			t.Errorf("%s: malformed is %q, want %q", c.Name, e.Malformed, c.Reason)
		}
		if e.Definition == nil {
			continue
		}
		payload, err := e.Definition.Payload()
		if err != nil {
			t.Fatalf("%s: %v", c.Name, err)
		}
		again := decodePayload(t, payload).Definition
		if again.ID = e.Definition.ID; canonical(again) != canonical(e.Definition) {
			t.Errorf("%s: encoding changes %+v to %+v", c.Name, e.Definition, again)
		}
	}
	ledgertest.VerifierFile(t, file)
}

// TestRollsOfRules4 compares an ordinary open ballot with a meeting and an item.
func TestRollsOfRules4(t *testing.T) {
	t.Parallel()
	outside, err := hex.DecodeString("003789297ce02defa2f4bc7635d1d7ce99b96d76eb91d31f905101674ddab720")
	if err != nil {
		t.Fatal(err)
	}
	for want, change := range map[string]func(*election.Definition){
		"registered registered registered proxy-late":     func(*election.Definition) {},
		"duplicate-registration malformed malformed late": func(d *election.Definition) { d.Meeting = new(election.Meeting) },
		"registered registered registered late":           func(d *election.Definition) { d.Item = &record.ContentID{1} },
	} {
		s := newSecret(t, func(d *election.Definition) {
			d.Sealed, d.Late, d.Proxies = nil, true, 1
			change(d)
		})
		var got []string
		try := func(voter string, change func(*election.Registration)) {
			s.register(voter, change)
			got = append(got, s.latest())
		}
		s.register("holder", nil)
		try("same card", func(r *election.Registration) { r.Card = s.regs["holder"].Card })
		try("outside the group", func(r *election.Registration) { r.Card = election.CardKey(outside) })
		try("heavy", func(r *election.Registration) { r.Weight = 2 })
		s.vouch()
		roll := s.count().Questions[0].All.Registered
		payload, err := (&election.Open{Registered: roll.Number, Weight: roll.Weight}).Payload(s.d.ID)
		s.say("registrar", election.KindBallot, payload, err)
		try("grantor", func(r *election.Registration) { r.Proxy = "holder" })
		if strings.Join(got, " ") != want {
			t.Errorf("verdicts are %v, want %s", got, want)
		}
	}
}

func TestMajorityOfMembers(t *testing.T) {
	t.Parallel()
	for members, elected := range map[int64]int{120: 0, 99: 1} {
		d := secretDefinition()
		d.Sealed, d.Item, d.Members = nil, &record.ContentID{1}, members
		d.Questions[0].Threshold = &election.Threshold{Of: election.OfMembers, More: [2]int64{1, 2}, Members: members}
		present := election.Amount{Number: 84, Weight: 84}
		totals := election.Totals{Registered: present, Valid: present, Options: []election.Amount{{Number: 50, Weight: 50}, {Number: 34, Weight: 34}}}
		r := &election.Result{Definition: d, Questions: []election.QuestionTotals{{All: totals}}}
		if o, err := r.Outcomes(nil); err != nil || len(o[0].Elected) != elected {
			t.Errorf("50 of %d members: %+v, %v", members, o, err)
		}
	}
}

// TestOlderRulesIgnoreNewerServes checks that a ballot which release 0.1.0 cannot see does not take
// the uuid of one that it counts.
func TestOlderRulesIgnoreNewerServes(t *testing.T) {
	t.Parallel()
	for version, want := range map[int]string{election.StatutesRulesVersion: "already", election.MeetingRulesVersion: "serve"} {
		s := newSecret(t, func(d *election.Definition) {
			d.Sealed, d.Voters, d.Desks = nil, election.ByDesk, []ledger.Origin{ledgertest.Origin("anna")}
		})
		rival := *s.d
		rival.Version = version
		payload, err := rival.Payload()
		for _, id := range []record.ContentID{s.say("registrar", election.KindBallot, payload, err), s.d.ID} {
			payload, err := election.OfficerPayload(election.ActionServe, id)
			s.say("anna", election.KindBallot, payload, err)
		}
		if got := s.latest(); got != want {
			t.Errorf("after a serve for rules %d, the verdict is %s, want %s", version, got, want)
		}
	}
}
