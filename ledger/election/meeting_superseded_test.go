package election_test

import (
	"slices"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
)

// newTellersHall returns a meeting of rules 5 at which ana, ben and cy are present.
func newTellersHall(t *testing.T) *hall {
	t.Helper()
	h := &hall{secret: newSecret(t, func(d *election.Definition) {
		d.Meeting, d.Sealed, d.Proxies, d.Version = new(election.Meeting), nil, 1, election.ProofRulesVersion
	})}
	h.followed = h.replay(h.tip())
	for _, voter := range []string{"ana", "ben", "cy", "dee"} {
		h.register(voter, nil)
	}
	h.openBallot(h.d, 4)
	h.attend([]string{"ana", "ben", "cy"}, nil)
	return h
}

// byHands describes a motion. With a base, it amends the motion "fee".
func byHands(uuid, text, base string) func(*election.Definition) {
	return func(d *election.Definition) {
		d.UUID, d.By, d.Late = uuid, election.ByHands, false
		d.Questions = []election.Question{{
			ID: "q", Details: text, Motion: true, Max: 1, Seats: 1,
			Options:   []election.Option{{ID: "yes", Label: "Yes"}, {ID: "no", Label: "No"}},
			Threshold: &election.Threshold{Of: election.OfForAndAgainst, More: [2]int64{1, 2}},
		}}
		if base != "" {
			d.Rewords = &election.Rewording{Motion: "fee", Base: base}
		}
	}
}

// show opens an item, and reports its show of hands.
func (h *hall) show(item func(*election.Definition), yes, no int64) *secret {
	s := h.within(h.openItem(item))
	count := election.TellersCount{Totals: []election.TellersTotals{{Options: []int64{yes, no}, Valid: yes + no}}}
	h.write((&election.TellersReport{Meeting: h.d.ID, Item: s.d.ID, Count: count}).Payload())
	return s
}

// TestProceedings writes items that an honest office refuses. The second verifier must agree.
func TestProceedings(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	h := newTellersHall(t)
	h.defineItem(byHands("fee", "30 in May", ""))
	steps := []struct {
		name    string
		item    func(*election.Definition)
		yes, no int64
		want    string
	}{
		{"a lost amendment", byHands("a", "10 in May", "30 in May"), 1, 2, "counted rejected"},
		{"a carried amendment", byHands("b", "20 in May", "30 in May"), 2, 1, "counted carried"},
		{"an outdated amendment", byHands("c", "30 in June", "30 in May"), 3, 0, "invalid"},
		{"the same, restated", byHands("c", "20 in June", "20 in May"), 3, 0, "counted carried"},
		{"the motion in old words", byHands("fee", "20 in May", ""), 3, 0, "invalid"},
		{"more hands than members present", byHands("fee", "20 in June", ""), 3, 1, "stopped"},
		{"the motion as amended", byHands("fee", "20 in June", ""), 1, 2, "counted rejected"},
		{"a second vote", byHands("fee", "20 in June", ""), 3, 0, "invalid"},
		{"an amendment after the vote", byHands("d", "5 in June", "20 in June"), 3, 0, "invalid"},
	}
	for _, step := range steps {
		s := h.show(step.item, step.yes, step.no)
		h.do(s, func() { s.end() })
	}

	summary := h.summary(h.net.Entries)
	for i, step := range steps {
		item := summary.Items[i]
		got := string(item.State)
		for _, o := range item.Outcome {
			got += " " + string(o.Motion) + string(item.Document.Questions[0].Motion) // the document has none
		}
		if got != step.want {
			t.Errorf("%s is %s (%s), want %s", step.name, got, summary.Faults[i], step.want)
		}
	}
	ledgertest.Verifier(t, h.net.Genesis, []ledgertest.Case{{Name: "summary", Export: h.export(), Summary: h.bytesOf(summary)}})
}

func TestLateCastingVoteLetsAmendmentLapse(t *testing.T) {
	t.Parallel()
	h := newTellersHall(t)
	h.defineItem(byHands("fee", "30", ""))
	for _, item := range []func(*election.Definition){byHands("a", "20", "30"), byHands("fee", "30", "")} {
		s := h.show(item, 1, 1)
		h.do(s, func() { s.end() })
	}
	tied := h.summary(h.net.Entries).Items[0]
	digest, err := tied.Document.Digest()
	h.must(err)
	casting := election.Decision{Ballot: tied.Ballot, Digest: digest, Question: "q", By: election.ByChair, Options: []string{"yes", "no"}}
	h.write(casting.Payload())

	s := h.summary(h.net.Entries, casting)
	got := []election.ItemState{s.Items[0].State, s.Items[1].State}
	if !slices.Equal(got, []election.ItemState{election.StateInvalid, election.StateCounted}) {
		t.Errorf("the amendment and the motion are %v: %q", got, s.Faults)
	}
	ledgertest.Verifier(t, h.net.Genesis, []ledgertest.Case{{Name: "summary", Export: h.export(), Summary: h.bytesOf(s)}})
}

func TestTellersCountIsBounded(t *testing.T) {
	t.Parallel()
	item := election.Item{Definition: &election.Definition{
		By: election.ByPaper, Questions: []election.Question{{Options: make([]election.Option, 3), Max: 2}},
	}}
	for name, c := range map[string]struct {
		totals election.TellersTotals
		valid  bool
	}{
		"everybody":              {election.TellersTotals{Options: []int64{8, 8, 0}, Valid: 8, Blank: 1, Spoilt: 1}, true},
		"a paper too many":       {election.TellersTotals{Options: []int64{8, 8, 0}, Valid: 8, Blank: 1, Spoilt: 2}, false},
		"too many marks":         {election.TellersTotals{Options: []int64{8, 8, 1}, Valid: 8}, false},
		"too few marks":          {election.TellersTotals{Options: []int64{3, 3, 1}, Valid: 8}, false},
		"more votes than papers": {election.TellersTotals{Options: []int64{9, 0, 0}, Valid: 8}, false},
		"negative":               {election.TellersTotals{Options: []int64{11, 0, 0}, Valid: 11, Blank: -1}, false},
		"a missing option":       {election.TellersTotals{Options: []int64{8}, Valid: 8}, false},
	} {
		count := &election.TellersCount{Totals: []election.TellersTotals{c.totals}}
		if err := item.CheckCount(count, election.Attendance{Present: election.Amount{Number: 10}}); (err == nil) != c.valid {
			t.Errorf("%s: %v", name, err)
		}
	}
	if item.CheckCount(&election.TellersCount{Declared: election.Carried}, election.Attendance{}) == nil {
		t.Error("an election was declared without totals")
	}
}

func TestAmountCountsOnlyIfVotersSeeIt(t *testing.T) {
	t.Parallel()
	d, amount := secretDefinition(), book.Amount{Asset: "GBP/2", Units: 400_000}
	byHands("roof", "Limit: 4000.00 GBP", "")(d)
	d.By, d.Questions[0].Amount = "", amount
	payload, err := d.Payload()
	if err != nil {
		t.Fatal(err)
	}
	questions, _ := payload.Get(record.Text("questions"))
	for details, want := range map[string]book.Amount{"Limit: 4000.00 GBP": amount, "Limit: 40.00 GBP": {}, "": {}} {
		questions.(record.List)[0].(*record.Dict).Set(record.Text("details"), record.Text(details))
		r, err := record.FromDict(new(record.Dict).Set(record.Text(record.KeyPayload), payload))
		if err != nil {
			t.Fatal(err)
		}
		if got := election.Decode(election.KindBallot, r).Definition.Questions[0].Amount; got != want {
			t.Errorf("with the details %q, the amount is %v", details, got)
		}
	}
}
