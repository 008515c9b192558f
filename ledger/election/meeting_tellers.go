package election

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger/record"
)

// Method is the way in which a meeting votes on an item. The zero value means voting cards.
type Method string

// The methods in which tellers count the votes. They require [ProofRulesVersion].
const (
	ByHands Method = "hands"
	ByPaper Method = "paper"
)

// TellersTotals holds the tellers' figures for one question. In a weighted meeting they are weights.
type TellersTotals struct {
	Options []int64 `json:"options"` // in definition order
	Valid   int64   `json:"valid"`
	Blank   int64   `json:"blank"`
	Spoilt  int64   `json:"spoilt"` // counted like blank votes
}

// TellersCount is the result of an item that was taken by hands or on paper. It rests on the
// office's word, and has either totals or a declaration.
type TellersCount struct {
	Totals   []TellersTotals `json:"totals,omitempty"`   // by question
	Declared MotionOutcome   `json:"declared,omitempty"` // the chair's declaration, without figures
	// Present is the attendance at the opening or, if greater, at the count. It is not in the record.
	Present int64 `json:"present"`
}

// TellersReport is the record of a [TellersCount].
type TellersReport struct {
	Meeting, Item record.ContentID
	Count         TellersCount
}

// Payload returns the payload of the tellers record.
func (t *TellersReport) Payload() (*record.Dict, error) {
	totals := record.List{}
	for _, of := range t.Count.Totals {
		options := record.List{}
		for _, votes := range of.Options {
			options = append(options, record.NewInt(votes))
		}
		p := payload{new(record.Dict)}.number(fieldValid, of.Valid).number(fieldBlank, of.Blank).number(fieldSpoilt, of.Spoilt)
		totals = append(totals, p.dict.Set(record.Text(fieldOptions), options))
	}
	p := act(ActionTellers).text(fieldSubject, t.Meeting.String()).text(fieldItem, t.Item.String())
	p.dict.Set(record.Text(fieldTotals), totals)
	return p.optional(fieldDeclared, string(t.Count.Declared)).checked(KindBallot)
}

func (f *fields) tellersReport() *TellersReport {
	t := &TellersReport{Meeting: f.ID(fieldSubject), Item: f.ID(fieldItem)}
	t.Count.Declared = MotionOutcome(f.Text(fieldDeclared, MaxName, false))
	for _, v := range f.List(fieldTotals, MaxQuestions) {
		dict, _ := v.(*record.Dict)
		in := newFields(dict)
		number := func(key string) int64 { return in.Number(key, 0, maxCount, nil) }
		of := TellersTotals{Valid: number(fieldValid), Blank: number(fieldBlank), Spoilt: number(fieldSpoilt)}
		for _, v := range in.List(fieldOptions, MaxOptions) {
			one := newFields(new(record.Dict).Set(record.Text(fieldOptions), v))
			of.Options = append(of.Options, one.Number(fieldOptions, 0, maxCount, nil))
			f.Why = cmp.Or(f.Why, one.Why)
		}
		t.Count.Totals = append(t.Count.Totals, of)
		f.Why = cmp.Or(f.Why, in.Why)
	}
	return t
}

// validateMethod checks the form of the field by.
func (d *Definition) validateMethod() error {
	switch {
	case d.By == "":
	case d.By != ByHands && d.By != ByPaper:
		return fmt.Errorf("by is %q; want %s or %s", record.Shorten(string(d.By)), ByHands, ByPaper)
	case d.Item == nil || d.Sealed != nil || d.Late:
		return errors.New("by requires item, and excludes sealed and late")
	case slices.ContainsFunc(d.Questions, func(q Question) bool { return q.Rule != "" }):
		return errors.New("a ranked question can be voted on by card only")
	}
	return nil
}

// CheckCount checks the tellers' count of the item against the attendance, and sets its Present
// (rule M5).
func (i *Item) CheckCount(c *TellersCount, now Attendance) error {
	d := i.Definition
	c.Present = max(i.Attendance.Present.Measure(d.Weights), now.Present.Measure(d.Weights))
	switch {
	case d.By == "":
		return errors.New("the item is voted on by card")
	case c.Declared == "" && len(c.Totals) != len(d.Questions):
		return fmt.Errorf("there are totals for %d of %d questions", len(c.Totals), len(d.Questions))
	case c.Declared == "":
	case (c.Declared != Carried && c.Declared != Rejected) || len(c.Totals) > 0:
		return fmt.Errorf("a motion is declared %s or %s, without totals", Carried, Rejected)
	case d.By != ByHands || d.Weights || !d.isMotion():
		return errors.New("only an unweighted motion by show of hands can be declared without totals")
	}
	for n, of := range c.Totals {
		if err := of.check(&d.Questions[n], c.Present); err != nil {
			return fmt.Errorf("question %d: %w", n+1, err)
		}
	}
	return nil
}

func (t *TellersTotals) check(q *Question, present int64) error {
	if len(t.Options) != len(q.Options) {
		return fmt.Errorf("there are totals for %d of %d options", len(t.Options), len(q.Options))
	}
	all := append([]int64{t.Valid, t.Blank, t.Spoilt}, t.Options...)
	if slices.Min(all) < 0 || slices.Max(all) > maxCount {
		return errors.New("a total is negative or too large")
	}
	if cast := t.Valid + t.Blank + t.Spoilt; cast > present {
		return fmt.Errorf("%d votes were counted, but those present have only %d", cast, present)
	}

	var sum int64
	for _, votes := range t.Options {
		sum += votes
	}
	if slices.Max(t.Options) > t.Valid || sum < t.Valid*int64(max(1, q.Min)) || sum > t.Valid*int64(q.Max) {
		return fmt.Errorf("the totals of the options cannot come from %d valid votes", t.Valid)
	}
	return nil
}

// Attested returns a copy of an item's result with the totals of a checked tellers' count, or r if c
// is nil. The copy yields outcomes and question results. The result document is always that of r.
func (r *Result) Attested(c *TellersCount) *Result {
	if c == nil {
		return r
	}
	amount := func(n int64) Amount {
		if r.Definition.Weights {
			return Amount{Weight: n}
		}
		return Amount{n, n}
	}

	out := *r
	out.tellers, out.Questions = c, slices.Clone(r.Questions)
	for i, of := range c.Totals {
		all := Totals{
			Registered: amount(c.Present),
			Valid:      amount(of.Valid),
			Blank:      amount(of.Blank + of.Spoilt),
			NotVoted:   amount(c.Present - of.Valid - of.Blank - of.Spoilt),
		}
		for _, votes := range of.Options {
			all.Options = append(all.Options, amount(votes))
		}
		q := &out.Questions[i]
		q.All, q.WithoutContested, q.Roll = all, all, all
	}
	return &out
}

// lacksFigures reports whether r is the empty card count of an item that tellers count.
func (r *Result) lacksFigures() bool {
	return r.Definition.By != "" && (r.tellers == nil || r.tellers.Declared != "")
}
