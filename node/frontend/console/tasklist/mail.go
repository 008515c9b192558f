package tasklist

import (
	"slices"
	"strings"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/services/mail"
)

// withEmail adds a button for a mailing to a task, and the mailing's progress. If email is set up,
// the button that emails cards comes first. withEmail reads only counts, so it needs no vault.
func (v voteProgress) withEmail(t *Task, kind mail.Kind, label, sent string) *Task {
	if t == nil || !v.Is("registrar") {
		return t
	}
	action, sum := v.action(label, "/mail?kind="+string(kind)), v.lister.Mail.Summary(kind, v.First())
	if kind == mail.Card && v.lister.Mail.Status().Mailbox != nil {
		t.Actions = slices.Insert(t.Actions, 0, action)
	} else {
		t.Actions = append(t.Actions, action)
	}
	var details []string
	add := func(key string, count int) {
		if count > 0 {
			details = append(details, v.x.Text(key, "Count", count))
		}
	}
	add(sent, sum.Accepted)
	add("mailing.task.unrecorded", sum.Unrecorded)
	add("mailing.task.queued", sum.Queued)
	add("mailing.sum.refused", sum.Refused)
	add("mailing.sum.moved", sum.Moved)
	if len(details) == 0 {
		return t
	}
	if kind == mail.Card && v.isPaused(sum) {
		t.State = taskReady
		t.Path = action.Path
		t.Detail = strings.Join(append(details, v.x.Text("mailing.task.paused")), " ")
		t.Actions = slices.Insert(t.Actions, 0, taskAction{Label: v.x.Text("mailing.check-mailbox"), Path: "/mail"})
		return t
	}
	if kind != mail.Card {
		t.Detail += " " + strings.Join(details, " ")
		return t
	}
	if _, printed := v.lister.Ballots.CardFiles(v.First()).Printed(); printed {
		details = append(details, t.Detail)
	} else if rest := int(v.Held.Registered.Number) - sum.Accepted - sum.Unrecorded - sum.Queued; rest <= 0 {
		t.State = taskDone
	} else if v.Closing == nil {
		add("mailing.task.rest", rest)
	}
	if sum.Moved > 0 && v.Closing == nil {
		t.State = taskReady
	}
	t.Detail, t.Path = strings.Join(details, " "), action.Path
	return t
}

// isPaused reports whether a mailing waits for the mailbox, or for the vault after a restart.
func (v voteProgress) isPaused(sum mail.Summary) bool {
	return sum.Queued > 0 && v.lister.Mail.Status().Paused()
}

func (v voteProgress) cardsWithEmail() *Task {
	return v.withEmail(v.cards(), mail.Card, "mailing.task.cards", "mailing.task.cards-sent")
}

func (v voteProgress) closeWithReminder() *Task {
	if v.Closing != nil || v.BallotStatus.DeadlinePassed() {
		return v.close()
	}
	return v.withEmail(v.close(), mail.Reminder, "mailing.task.reminder", "mailing.task.reminders-sent")
}

// publishWithEmail offers the result email, but asks for an open tie to be settled first.
func (v voteProgress) publishWithEmail() *Task {
	if v.Is("registrar") && v.Ended.IsZero() && v.hasOpenTie() {
		return v.task("tasks.tie", taskReady, v.action("tasks.publish-do", "/count"))
	}
	return v.withResultEmail(v.publish())
}

// emailResults is the last task of a meeting.
func (v voteProgress) emailResults() *Task {
	if !v.Is("registrar") {
		return nil
	}
	t := v.task("meeting.email", stateOf(false, v.closed()))
	t.optional = true
	return v.withResultEmail(t)
}

// withResultEmail adds the result email to a task. It warns if earlier emails announced a tie that
// is now settled.
func (v voteProgress) withResultEmail(t *Task) *Task {
	t = v.withEmail(t, mail.Result, "mailing.task.result", "mailing.task.results-sent")
	if told := v.lister.Mail.Summary(mail.Result, v.First()).Tied; told > 0 && !v.hasOpenTie() {
		t.Detail += " " + v.x.Text("mailing.task.told-tie", "Count", told)
	}
	return t
}

// hasOpenTie reports whether a counted vote, or an item of a meeting, has a tie that is not settled.
func (v voteProgress) hasOpenTie() bool {
	if v.IsMeeting {
		return slices.ContainsFunc(v.Meeting.Agenda, func(item ballots.AgendaItem) bool {
			return item.Result != nil && item.Result.IsTied()
		})
	}
	if !v.Counted() || v.Contradicted() {
		return false
	}
	q := ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: v.ID.String()}}
	t, err := v.lister.Elections(v.x).Tally(v.x.Context(), q, nil)
	return err == nil && t.IsTied() // the result page reports the error
}
