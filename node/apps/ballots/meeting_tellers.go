package ballots

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// TellersFigures holds the tellers' totals for one question. In a weighted meeting they are weights.
type TellersFigures struct {
	Votes  map[string]int64 `json:"votes"`           // by option ID; a missing option has none
	Valid  int64            `json:"valid,omitempty"` // needed only if voters may choose several options
	Blank  int64            `json:"blank,omitempty"`
	Spoilt int64            `json:"spoilt,omitempty"`
}

func badCount(format string, args ...any) error {
	return problem.Refuse(problem.ClassUsage, "bad-count", "", format, args...)
}

// withMethod returns an item as it is voted on by a method.
func (m *sitting) withMethod(item *AgendaItem, by election.Method) (*AgendaItem, error) {
	switch {
	case by == "":
		return item, nil
	case m.Rules() < election.ProofRulesVersion:
		return nil, badAgenda("this meeting votes by card only: it was defined with older counting rules")
	case by == election.ByHands && m.Meeting.Secret:
		return nil, badAgenda("the meeting allows only secret votes, so there can be no show of hands")
	}
	out, d := *item, *item.Draft
	d.By, out.Draft, out.Secret = by, &d, false
	return &out, nil
}

// writeCount writes the tellers' count of the open item, if it is not voted on by card.
func (o *Office) writeCount(ctx context.Context, m *sitting, item *election.Item, c *Chairing) error {
	count, err := checkedCount(item, m.attendance, c)
	if count == nil || err != nil {
		return err
	}
	if reflect.DeepEqual(item.Tellers, count) { // an earlier call was interrupted
		return nil
	}

	report := election.TellersReport{Meeting: m.ID, Item: item.Definition.ID, Count: *count}
	payload, err := report.Payload()
	if err != nil {
		return err
	}
	return o.put(ctx, payload)
}

// CheckCount returns the refusal that closing the open item with c's figures would meet, or nil. It
// checks nothing if the status came from another process.
func (s *MeetingStatus) CheckCount(c *Chairing) error {
	if s.open == nil {
		return nil
	}
	_, err := checkedCount(s.open, s.Attendance, c)
	return err
}

// checkedCount validates the tellers' count with which the chair closes an item. It returns nil if the
// item needs none.
func checkedCount(item *election.Item, attendance Attendance, c *Chairing) (*election.TellersCount, error) {
	d := item.Definition
	switch given := len(c.Figures) > 0 || c.Declared != ""; {
	case !given && (d.By == "" || item.Tellers != nil):
		return nil, nil
	case !given:
		return nil, badCount("item %s is voted on by %s: close it with the tellers' figures, or stop it", d.Number, d.By)
	case len(c.Figures) > len(d.Questions):
		return nil, badCount("there are figures for %d questions, but the item has %d", len(c.Figures), len(d.Questions))
	}

	count := &election.TellersCount{Declared: c.Declared}
	for i, f := range c.Figures {
		totals, err := f.totals(&d.Questions[i])
		if err != nil {
			return nil, err
		}
		count.Totals = append(count.Totals, totals)
	}
	if err := item.CheckCount(count, attendance); err != nil {
		return nil, badCount("%v", err)
	}
	return count, nil
}

func (f *TellersFigures) totals(q *election.Question) (election.TellersTotals, error) {
	t := election.TellersTotals{Options: make([]int64, len(q.Options)), Valid: f.Valid, Blank: f.Blank, Spoilt: f.Spoilt}
	var ids []string
	for _, option := range q.Options {
		ids = append(ids, option.ID)
	}
	for id, votes := range f.Votes {
		i := slices.Index(ids, id)
		if i < 0 {
			return t, badCount("%q is not one of the options, which are %s", record.Shorten(id), strings.Join(ids, ", "))
		}
		t.Options[i] = votes
		if f.Valid == 0 && q.Max == 1 {
			t.Valid += votes
		}
	}
	return t, nil
}

// Tellers returns the count of a closed item that was voted on by hands or on paper, or nil.
func (t *Tally) Tellers() *election.TellersCount {
	if t.Item == nil {
		return nil
	}
	return t.Item.Tellers
}

// counted returns the totals of the question at an index, before any decision on a tie.
func (t *Tally) counted(question int) *election.QuestionResult {
	if question < len(t.Attested) {
		return &t.Attested[question]
	}
	return &t.Document.Questions[question]
}

// DescribeAttested says in English how an item without cards was counted.
func DescribeAttested(by election.Method, c *election.TellersCount) string {
	how := "counted by tellers"
	if c.Declared != "" {
		how = "declared by the chair"
	}
	return fmt.Sprintf("by %s, %s: this is attested, and cannot be checked from the ledger", by, how)
}
