package console

import (
	"context"
	"crypto/rand"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/ballots"
	"pyvnode/node/network/change"
	"pyvnode/node/problem"
	"pyvnode/node/web"
)

// stepData is the data of the confirmation page "step". It lists the effects of an irreversible
// action, and submitting its form performs it.
type stepData struct {
	Do       string // key of the heading and the button
	Who      string // the person concerned; empty if there is none, or the name is unknown
	Of       string // title of the ballot or page that it belongs to
	Back     string // path of that ballot or page
	Path     string // the form's target; defaults to the current path
	Kept     bool   // the action writes a permanent public record
	Changes  []string
	Warnings []string // reasons not to do it now, which the user has to confirm
	Fields   []field  // the form's hidden fields

	Ballot *ballots.BallotDraft // the ballot that is about to open; usually nil
	Tally  *ballots.Tally       // the result that is about to be signed; usually nil
	Change *change.Proposal     // the change of parties that is about to be approved; usually nil
}

// isConfirmed reports whether the user has confirmed the page "step".
func (c *console) isConfirmed(x *web.Exchange) bool { return x.PostFormValue(confirmedField) != "" }

// confirmedField is the field of the form that confirms it.
const confirmedField = "sure"

// approveField is sent by a closing page that warned that the totals could reveal votes. It approves
// their decryption by this node, the sole trustee.
const approveField = "approve"

// showStep asks the user to confirm. It keeps the fields of the form that was sent.
func (c *console) showStep(x *web.Exchange, q stepData) error {
	if q.Path == "" {
		q.Path = x.URL.Path
	}
	for _, name := range slices.Sorted(maps.Keys(x.PostForm)) {
		for _, value := range x.PostForm[name] {
			q.Fields = append(q.Fields, field{name, value})
		}
	}
	return x.ShowPage("step", q)
}

// stepTexts are the actions that need a confirmation, with the keys of their titles. The last one concerns one voter.
var stepTexts = map[election.Action]string{
	election.ActionServe: "step.serve", election.ActionOpen: "step.open", election.ActionClosing: "step.closing", election.ActionClose: "step.close", election.ActionReschedule: "step.reschedule",
	election.ActionConsent: "step.consent", election.ActionCertify: "step.certify", election.ActionKeyOffer: "step.accept", election.ActionCountSum: "step.count", election.ActionResult: "step.result", election.ActionDecide: "step.decide", election.ActionWithdraw: "step.withdraw",
}

// readAct returns the action that a request names.
func (c *console) readAct(x *web.Exchange) (ballots.Act, error) {
	a := ballots.Act{Action: election.Action(x.PathValue("action")), Ballot: x.PathValue("ballot"), Voter: x.FormValue("voter"), At: strings.TrimSpace(x.FormValue("at"))}
	a.RegistrarLost = x.FormValue("registrar-lost") != ""
	if a.Action == election.ActionReschedule {
		itself := x.FormValue("autoclose") != ""
		a.Closes, a.Zone, a.Autoclose = x.FormValue("closes"), x.FormValue("zone"), &itself
	}
	if a.Action == election.ActionDecide {
		a.Decide = &ballots.TieBreak{Question: x.FormValue("question"), By: election.DecidedBy(x.FormValue("by")),
			Order: x.Form["winner"], Exclude: x.FormValue("exclude"), Note: x.FormValue("note")}
	}
	if stepTexts[a.Action] == "" || (a.Action == election.ActionWithdraw) != (a.Voter != "") {
		return a, web.ErrNoPage
	}
	return a, nil
}

func (c *console) confirmStep(x *web.Exchange) error {
	a, err := c.readAct(x)
	if err != nil {
		return err
	}
	a.DryRun = true
	plan, err := c.elections(x).Act(x.Context(), a, nil)
	if err != nil {
		return err
	}
	header, err := newRecordHeader()
	if err != nil {
		return err
	}
	q := stepData{Do: stepTexts[a.Action], Kept: true, Of: plan.Ballot.Title, Back: "/elections/" + plan.Ballot.ID.String(), Changes: plan.Changes, Warnings: plan.Warnings,
		Fields: []field{{"header", header.String()}}}
	if err := c.describeStep(x, a, &q); err != nil {
		return err
	}
	if a.Action == election.ActionReschedule {
		q.Fields = append(q.Fields, field{"closes", a.Closes}, field{"zone", a.Zone}, field{"autoclose", x.FormValue("autoclose")})
	}
	if b := a.Decide; b != nil {
		if plan.Ballot.ItemOf == nil {
			q.Back += "/count"
		}
		q.Fields = append(q.Fields, field{"question", b.Question}, field{"by", string(b.By)}, field{"exclude", b.Exclude}, field{"note", b.Note})
		for _, id := range b.Order {
			q.Fields = append(q.Fields, field{"winner", id})
		}
	}
	if plan.NeedsApproval {
		q.Changes, q.Fields = append(q.Changes, x.Text("step.closing-approves")), append(q.Fields, field{approveField, "yes"})
	}
	if a.At != "" {
		q.Fields = append(q.Fields, field{"at", a.At})
	}
	if a.RegistrarLost {
		q.Fields = append(q.Fields, field{"registrar-lost", "yes"})
	}
	if a.Voter != "" {
		q.Fields = append(q.Fields, field{"voter", plan.Reg})
		q.Back += "/voter/" + plan.Reg
		if q.Who, err = c.voterName(x, plan); err != nil {
			return err
		}
	}
	return c.showStep(x, q)
}

// describeStep shows what the officer is about to fix for good, and words the main steps of a vote
// for officers. Other steps keep the description that commands print.
func (c *console) describeStep(x *web.Exchange, a ballots.Act, q *stepData) error {
	b, err := c.ballotOf(x, "step")
	if err != nil {
		return err
	}
	held := b.Held
	if b.IsMeeting && a.Action == election.ActionOpen {
		q.Do, q.Changes = "meeting.start", []string{x.Text("tasks.members-added", "Count", held.Registered.Number), x.Text("meeting.start-means")}
		return nil
	}
	switch a.Action {
	case election.ActionServe:
		q.Changes = []string{x.Text("step.serve-means")}
	case election.ActionKeyOffer:
		q.Changes = []string{x.Text("step.accept-means", "Needed", b.Sealed.Threshold, "All", len(b.Sealed.Trustees)), x.Text("step.accept-copy")}
	case election.ActionOpen:
		q.Ballot, q.Changes = b.Definition, []string{x.Text("tasks.members-added", "Count", held.Registered.Number)}
		if b.Definition.Weights {
			q.Changes = append(q.Changes, x.Text("step.open-weight", "Weight", held.Registered.Weight))
		}
		if !b.Definition.Late {
			q.Changes = append(q.Changes, x.Text("step.open-no-more"))
		}
		q.Changes = append(q.Changes, x.Text("step.open-means"))
	case election.ActionClosing:
		q.Changes = []string{x.Text("step.closing-means", "Voted", held.Voted.Number, "Registered", held.Registered.Number)}
		if b.Quorum > 0 {
			q.Changes = append(q.Changes, x.Text("step.closing-partners"))
		}
		if b.Sealed.Sole() {
			q.Changes = append(q.Changes, x.Text("step.closing-sole"))
		}
	case election.ActionDecide:
		q.Changes = q.Changes[:1] // the page says itself that the step is final
	case election.ActionCountSum:
		q.Changes = []string{x.Text("step.count-means", "Needed", b.Sealed.Threshold)}
		if b.Sealed.Sole() {
			q.Changes = []string{x.Text("step.count-sole")}
		}
		if a.At == "" {
			q.Changes = append(q.Changes, x.Text("count.turnout", "Voted", held.Voted.Number, "Registered", held.Registered.Number))
		}
	case election.ActionResult:
		q.Changes = []string{x.Text("step.result-means")}
		if b.Close == nil {
			q.Changes = append(q.Changes, x.Text("step.result-unclosed"))
		}
		q.Tally, err = c.elections(x).Tally(x.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: a.Ballot, At: a.At}}, nil)
	}
	return err
}

// performStep performs a confirmed action. Ending a ballot also starts the close, which waits for
// other nodes.
func (c *console) performStep(x *web.Exchange) error {
	a, err := c.readAct(x)
	if err == nil {
		a.Header, err = c.formHeader(x)
	}
	if err != nil {
		return err
	}
	back := "/elections/" + a.Ballot
	if a.Action == election.ActionClose {
		if err := c.startClosing(x, a); err != nil {
			return err
		}
		return x.Redirect(back)
	}
	done, err := c.elections(x).Act(x.Context(), a, nil)
	if err != nil {
		return err
	}
	switch a.Action {
	case election.ActionClosing:
		next := ballots.Act{Action: election.ActionClose, Ballot: done.Ballot.ID.String()}
		if err := c.startClosing(x, next); err != nil {
			return err
		}
	case election.ActionWithdraw:
		back += "/voter/" + done.Reg
	case election.ActionResult, election.ActionDecide:
		if a.At == "" && done.Ballot.ItemOf == nil {
			back += "/count"
		}
	case election.ActionCertify:
		back += "/count"
	case election.ActionOpen:
		if done.Ballot.IsMeeting {
			back += "/chair"
		}
	}
	return x.Redirect(back)
}

// startClosing starts the job that closes a ballot. It waits for the reports of the cosigners.
func (c *console) startClosing(x *web.Exchange, a ballots.Act) error {
	s, err := c.elections(x).Status(x.Context(), ballots.BallotQuestion{Ballot: a.Ballot}, nil)
	if err != nil {
		return err
	}
	elections := c.Node.Elections(c.writer(x))
	approved := c.isConfirmed(x) && x.PostFormValue(approveField) != ""
	err = c.startJob(closingJobName(s.ID), func(ctx context.Context, p problem.Progress) (any, error) {
		done, err := elections.Act(ctx, a, p)
		if err != nil || !done.NeedsApproval || !approved {
			return done, err
		}
		return elections.Act(ctx, ballots.Act{Action: election.ActionCountSum, Ballot: a.Ballot}, p)
	})
	if err == errJobRunning {
		return nil // the button was pressed twice
	}
	return err
}

// newRecordHeader returns the header of the record that a form will write, so that sending the form twice writes one
// record.
func newRecordHeader() (uuid.UUID, error) { return record.NewHeader(time.Now(), rand.Reader) }

// formHeader returns the record header from the form.
func (c *console) formHeader(x *web.Exchange) (*uuid.UUID, error) {
	h, err := uuid.Parse(x.PostFormValue("header"))
	if err != nil {
		return nil, web.BadRequest("open the page again, and do it there", "the form has no header")
	}
	return &h, nil
}
