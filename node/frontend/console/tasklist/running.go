package tasklist

import (
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/services/mail"
)

// RunsAlone reports whether a vote has opened, and involves no partner or desk. Its page then shows only
// what matters now, instead of numbered tasks.
func (l *Lister) RunsAlone(b ballotpage.View) bool {
	return ballots.OneParty(&l.Reader().Genesis().Rules) && b.Opened != nil && !b.IsMeeting && len(b.Desks) == 0
}

// runningTasks replaces voteTasks in a vote for which [Lister.RunsAlone] is true.
var runningTasks = []func(voteProgress) *Task{
	voteProgress.brokenAddress,
	voteProgress.backUpKey,
	voteProgress.delivery,
	voteProgress.closeWhenDue,
	voteProgress.pendingDecryption,
	voteProgress.sign,
	voteProgress.publishWithEmail,
	voteProgress.keyState,
}

func (v voteProgress) brokenAddress() *Task {
	if t := v.address(); t != nil && t.State != taskDone {
		return t
	}
	return nil
}

// delivery shows the progress of the emails, and offers to email or print the cards that they did not cover.
func (v voteProgress) delivery() *Task {
	t := v.cardsWithEmail()
	if t == nil || v.Closing != nil || v.ClosingHeld {
		return nil
	}
	t.Title = v.x.Text("tasks.delivery")

	sum := v.lister.Mail.Summary(mail.Card, v.First())
	emailed := sum.Accepted + sum.Unrecorded + sum.Queued
	rest := int(v.Held.Registered.Number) - emailed
	_, printed := v.lister.Ballots.CardFiles(v.First()).Printed()
	if rest <= 0 || printed || v.isPaused(sum) || !registry.HasCodes(v.lister.Data, v.First()) {
		return t
	}

	// The page "cards" splits a long roll into print jobs.
	printRest := v.action("tasks.cards-print", "/cards")
	if emailed > 0 || rest <= registry.MaxSheets {
		printRest = taskAction{
			Label:  v.x.Text("cards.print", "Count", rest),
			Path:   v.Path() + "/cards/print",
			Fields: []site.Field{{Name: "who", Value: "not-emailed"}},
			NewTab: true,
		}
	}
	options := v.action("cards.task-options", "/cards")
	email := v.action("mailing.task.cards", "/mail?kind=card")

	t.State = taskReady
	switch unsent := rest - sum.Refused - sum.LeftOut; {
	case emailed == 0:
		t.Actions = []taskAction{printRest, options, email}
	case unsent > 0: // voters were added after the mailing, or it was stopped
		// The label has no number, because the task cannot read which of these voters have an address.
		email.Label = v.x.Text("mailing.task.cards-unsent")
		t.Actions = []taskAction{email, printRest, options}
	default:
		t.Actions = []taskAction{printRest, options, v.action("mailing.see-who", "/mail?kind=card&show=attention")}
	}
	return t
}

func (v voteProgress) closeWhenDue() *Task {
	t := v.closeWithReminder()
	if t == nil || v.closed() {
		return nil
	}
	t.optional = !t.Urgent
	return t
}

func (v voteProgress) pendingDecryption() *Task {
	if v.Counted() {
		return nil
	}
	return v.decrypt()
}

// keyState is the task of the key once that is lost or destroyed.
func (v voteProgress) keyState() *Task {
	if v.Sealed == nil || (!v.Sealed.Destroyed && v.OwnTrusteeState() != ballots.TrusteeLost) {
		return nil
	}
	t := v.makeKey()
	if t != nil {
		t.Title = v.x.Text("tasks.key-copy")
	}
	return t
}
