package meetings

import (
	"net/url"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// declaredTexts has the text key of each outcome that the chair can declare.
var declaredTexts = map[election.MotionOutcome]string{
	election.Carried:  "chair.declare-carried",
	election.Rejected: "chair.declare-lost",
}

// confirmation returns the question that the chair answers before an action, or nil if there is none.
func (d *chairData) confirmation(x *web.Exchange, ask *ballots.Chairing, item *ballots.AgendaItem) *site.Step {
	q := &site.Step{Of: d.Title, Back: d.Path() + "/chair", Kept: true}
	switch {
	case ask.Action == ballots.ChairEnd:
		d.describeEnd(x, q)
	case item == nil:
	case ask.Action == ballots.ChairOpen, ask.Action == ballots.ChairRunOff:
		d.describeOpening(x, q, ask, item)
	case item.Phase == ballots.ItemCounting && (ask.Action == ballots.ChairStop || ask.Action == ballots.ChairWithdraw):
		q.Do, q.Changes = "chair.set-aside", []string{x.Text("chair.set-aside-means")}
	case ask.Action != ballots.ChairClose || item.Phase != ballots.ItemOpen:
	case x.PostFormValue("result") == resultFigures:
		q.Do, q.Changes = "chair.record-figures", describeFigures(x, item, ask.Figures)
	case x.PostFormValue("result") == resultUnanimous:
		q.Do, q.Changes = "chair.declare", describeFigures(x, item, ask.Figures)
	case declaredTexts[ask.Declared] != "":
		q.Do, q.Changes = "chair.declare", []string{x.Text(declaredTexts[ask.Declared], "Title", item.Draft.Title)}
	case d.Meeting.Awaited > 0:
		q.Do, q.Changes = "chair.close", []string{x.Text("chair.close-means")}
		q.Notes = []string{x.Text("chair.missing", "Count", d.Meeting.Awaited)}
	}
	if q.Do == "" {
		return nil
	}
	return q
}

func (d *chairData) describeEnd(x *web.Exchange, q *site.Step) {
	q.Do, q.Changes = "chair.end", []string{x.Text("chair.end-means")}
	left := 0
	for _, item := range d.Meeting.Agenda {
		if item.Phase == ballots.ItemWaiting || item.Phase == ballots.ItemStopped || item.Phase == ballots.ItemInvalid {
			left++
		} else if item.Phase == ballots.ItemCounting {
			q.Notes = append(q.Notes, x.Text("chair.end-uncounted", "Number", item.Number))
		}
	}
	if left > 0 {
		q.Notes = append(q.Notes, x.Text("chair.end-left", "Count", left))
	}
}

// describeOpening sets q.Do only if there is something to warn of.
func (d *chairData) describeOpening(x *web.Exchange, q *site.Step, ask *ballots.Chairing, item *ballots.AgendaItem) {
	q.Back += "?item=" + url.QueryEscape(item.ID)
	if item.Lapses != "" {
		q.Notes = append(q.Notes, x.Text("chair.tied-amendment", "Number", item.Lapses))
		q.Back = d.Path() + "/chair" // where the tie is
	}

	var harms []string
	if item.Secret && ask.By == election.ByHands {
		q.Notes = append(q.Notes, x.Text("chair.not-secret"))
		harms = append(harms, x.Text("chair.not-secret-harm"))
	}
	revealsVotes := item.Secret && ask.By == "" && d.Meeting.RevealingWeights
	if revealsVotes {
		q.Notes = append(q.Notes, x.Text("chair.weights"))
		harms = append(harms, x.Text("chair.weights-harm"))
	}
	if revealsVotes || item.Lapses != "" {
		q.Fields = append(q.Fields, site.Field{Name: "accept-risk", Value: "yes"})
	}
	if a := d.Meeting.Attendance; !a.QuorumMet && a.Present.Number > 0 {
		q.Do, q.Changes = "chair.open-anyway", []string{x.Text("chair.no-quorum-means")}
		q.Notes = append(q.Notes, x.Text("chair.no-quorum", "Present", a.Present.Measure(d.Definition.Weights), "Quorum", a.Quorum))
		harms = append(harms, x.Text("chair.no-quorum-harm"))
		q.Fields = append(q.Fields, site.Field{Name: "without-quorum", Value: "yes"})
	} else if len(q.Notes) > 0 {
		q.Do, q.Changes = "step.open", []string{x.Text("chair.open-means")}
	}
	q.Risk = site.Although(x, x.Text("step.open"), harms...)
}
