package election

import (
	"strings"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
)

// ofStatutes returns a ballot with all that rules 3 add.
func ofStatutes() *Definition {
	return &Definition{Registrar: ledgertest.Origin("registrar"), Title: "Fee", UUID: "u", Voters: ByCard, Overwrite: -1, Questions: []Question{{
		ID: "fee", Options: []Option{{ID: "yes", Label: "Yes"}, {ID: "no", Label: "No"}, {ID: "abstain", Label: "Abstain"}}, Max: 1, Seats: 1, Motion: true,
		Threshold: &Threshold{Of: OfForAndAgainst, Least: [2]int64{2, 3}}, Turnout: &Threshold{Of: OfRegistered, More: [2]int64{1, 5}},
	}}}
}

// TestOlderRulesPassOver: fields that rules 3 gave a meaning have none in a ballot of older ones, in which anything could
// stand beside what is read.
func TestOlderRulesPassOver(t *testing.T) {
	t.Parallel()
	p, err := ofStatutes().Payload()
	if err != nil {
		t.Fatal(err)
	}
	if d := decodeBallot(t, p).Definition; d == nil || d.Rules() != StatutesRulesVersion || !d.Questions[0].Motion || d.Questions[0].Turnout == nil {
		t.Fatalf("read as %+v", d)
	}
	p.Set(record.Text(fieldRules), record.NewInt(RulesVersion))
	if e := decodeBallot(t, p); e.Malformed == "" {
		t.Errorf("older rules know no votes for and against")
	}
	questions, _ := p.Get(record.Text(fieldQuestions))
	q := questions.(record.List)[0].(*record.Dict)
	more := record.List{record.NewInt(1), record.NewInt(2)}
	q.Set(record.Text(fieldThreshold), new(record.Dict).Set(record.Text("of"), record.Text(OfValid)).Set(record.Text("more"), more).Set(record.Text("least"), record.Text("?")))
	q.Set(record.Text(fieldTurnout), record.Text("?"))
	e := decodeBallot(t, p)
	if e.Definition == nil {
		t.Fatal(e.Malformed)
	}
	got := &e.Definition.Questions[0]
	if e.Definition.Rules() != RulesVersion || got.Motion || got.Turnout != nil || got.Threshold.Least != [2]int64{} {
		t.Errorf("by rules %d: %+v", e.Definition.Rules(), got)
	}
}

func decodeBallot(t *testing.T, p *record.Dict) Event {
	t.Helper()
	r, err := record.FromDict(new(record.Dict).Set(record.Text(record.KeyPayload), p))
	if err != nil {
		t.Fatal(err)
	}
	return Decode(KindBallot, r)
}

// TestStatutesRefused: what no count could decide is no definition.
func TestStatutesRefused(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*Question){
		"options are":      func(q *Question) { q.Options = q.Options[:1] },
		"max and seats":    func(q *Question) { q.Max = 2 },
		"needs a thresh":   func(q *Question) { q.Threshold = nil },
		"only motions":     func(q *Question) { q.Motion = false },
		"both more and":    func(q *Question) { q.Threshold.More = [2]int64{1, 2} },
		"at least 0 of 3":  func(q *Question) { q.Threshold.Least[0] = 0 },
		"at least 4 of 3":  func(q *Question) { q.Threshold.Least[0] = 4 },
		"of registered":    func(q *Question) { q.Turnout.Of = OfCast },
		"more than 2 of 1": func(q *Question) { q.Turnout.More = [2]int64{2, 1} },
	} {
		d := ofStatutes()
		change(&d.Questions[0])
		if err := d.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
