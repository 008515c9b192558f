package meetings

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/frontend/web"
)

// Values of the field "result", besides the outcomes that the chair can declare.
const (
	resultFigures   = "figures"
	resultUnanimous = "unanimous"
)

// TellersMayCount reports whether the current item can be voted on without cards.
func (d *chairData) TellersMayCount() bool {
	isRanked := func(q ballots.DraftQuestion) bool { return q.Rule != "" }
	return d.Meeting.Definition.Meeting.Tellers && !slices.ContainsFunc(d.Now.Draft.Questions, isRanked)
}

// readResult adds the form's result of a vote by hands or on paper, and records errors at their fields.
func (d *chairData) readResult(x *web.Exchange, ask *ballots.Chairing, item *ballots.AgendaItem) {
	switch result := d.Form.Value("result"); result {
	case resultFigures:
		for i, q := range item.Draft.Questions {
			figure := func(name any) int64 {
				field := fmt.Sprintf("q%d-%v", i, name)
				n, err := strconv.ParseInt(cmp.Or(d.Form.Value(field), "0"), 10, 64)
				if err != nil || n < 0 {
					d.Form.Fail(field, x.Text("chair.bad-figure"))
				}
				return n
			}
			f := ballots.TellersFigures{Votes: map[string]int64{}, Valid: figure("valid"), Blank: figure("blank"), Spoilt: figure("spoilt")}
			for n, o := range q.Options {
				f.Votes[o.ID] = figure(n)
			}
			ask.Figures = append(ask.Figures, f)
		}
	case resultUnanimous:
		inFavour, present := item.Draft.Questions[0].Options[0].ID, d.Meeting.Attendance.Present
		ask.Figures = []ballots.TellersFigures{{Votes: map[string]int64{inFavour: present.Measure(d.Definition.Weights)}}}
	default:
		ask.Declared = election.MotionOutcome(result)
	}

	if ask.Action != ballots.ChairClose || d.Form.Failed() {
		return
	}
	if err := d.Meeting.CheckCount(ask); err != nil {
		d.Form.FailWith("", err)
	}
}

// describeFigures lists the figures for the chair to compare with the tellers' sheet.
func describeFigures(x *web.Exchange, item *ballots.AgendaItem, figures []ballots.TellersFigures) (lines []string) {
	for i, q := range item.Draft.Questions {
		f := figures[i]
		lines = append(lines, cmp.Or(q.Text, item.Draft.Title))
		for _, o := range q.Options {
			lines = append(lines, fmt.Sprintf("%s: %d", o.Label, f.Votes[o.ID]))
			if q.Max == 1 {
				f.Valid += f.Votes[o.ID]
			}
		}
		lines = append(lines, x.Text("majority.papers", "Valid", f.Valid, "Blank", f.Blank, "Spoilt", f.Spoilt))
	}
	return lines
}
