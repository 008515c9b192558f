package tasklist

import (
	"slices"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/frontend/console/ballotpage"
)

// meetingTasks lists the tasks of a meeting in order, as voteTasks does for a single vote.
var meetingTasks = []func(voteProgress) *Task{
	voteProgress.meetingDetails,
	voteProgress.consent,
	voteProgress.members,
	voteProgress.address,
	voteProgress.cardsWithEmail,
	voteProgress.agenda,
	voteProgress.awaitConsent,
	voteProgress.startCheckIn,
	voteProgress.holdVotes,
	voteProgress.signMinutes,
	voteProgress.emailResults,
}

func (v voteProgress) meetingDetails() *Task {
	if !v.Is("registrar") {
		return nil
	}
	t := v.task("meeting.details", taskDone)
	if v.opened() {
		t.Detail = v.x.Text("meeting.details-fixed")
	} else {
		t.Path = v.Path() + "/amend"
	}
	return t
}

// consent is a partner's one agreement to hold the keys of all secret items.
func (v voteProgress) consent() *Task {
	i := slices.IndexFunc(v.Meeting.Trustees, func(t ballots.MeetingTrustee) bool { return t.Own })
	if i < 0 || v.Is("registrar") {
		return nil
	}
	consented := v.Meeting.Trustees[i].Consented
	if !consented && v.Closing != nil {
		return nil
	}
	t := v.task("meeting.consent", stateOf(consented, true), v.action("step.consent", "/do/consent"))
	t.Urgent = true
	return t
}

func (v voteProgress) awaitConsent() *Task {
	all := len(v.Meeting.Trustees)
	if !v.Is("registrar") || all < 2 || v.Closing != nil {
		return nil
	}
	agreed := 0
	for _, t := range v.Meeting.Trustees {
		if t.Consented {
			agreed++
		}
	}
	needed := v.Definition.Meeting.Threshold
	t := &Task{Title: v.x.Text("meeting.consents"), State: taskWaiting, Detail: v.x.Text("meeting.consents-so-far", "Agreed", agreed, "All", all, "Needed", needed)}
	if agreed >= needed {
		t.State = taskDone
	}
	return t
}

func (v voteProgress) agenda() *Task {
	if !v.Is("registrar") {
		return nil
	}
	items := len(v.Meeting.Agenda)
	t := v.task("meeting.agenda", stateOf(items > 0 || v.opened(), true), v.action("agenda.add", "/agenda/item"))
	if t.State == taskDone {
		t.Path, t.Detail = v.Path()+"/agenda", v.x.Text("meeting.agenda-items", "Count", items)
	}
	return t
}

func (v voteProgress) startCheckIn() *Task {
	if !v.Is("registrar") {
		return nil
	}
	t := v.task("meeting.start", stateOf(v.opened(), v.hasMembers()), v.action("meeting.start", "/do/open"))
	if t.Urgent = passed(v.Definition.Opens); v.opened() {
		t.Path = v.Path() + "/attendance"
	}
	return t
}

func (v voteProgress) holdVotes() *Task {
	if !v.Is("registrar") {
		return nil
	}
	t := v.task("meeting.hold", stateOf(v.Closing != nil, v.opened()), v.action("meeting.hold-do", "/chair"))
	t.Urgent = true
	return t
}

func (v voteProgress) signMinutes() *Task {
	t := v.task("meeting.minutes", stateOf(false, v.closed()), v.action("meeting.minutes-do", "/count"))
	// The page that the task leads to reports a summary that cannot be made.
	if summary, _ := v.lister.Ballots.SummaryOf(v.x, v.View); summary != nil {
		page := ballotpage.Minutes{View: v.View, Summary: summary}
		if t.Urgent = page.MaySign(); page.Signed(v.Node) {
			t.State, t.Path = taskDone, v.Path()+"/count"
		}
	}
	if t.State != taskDone && !v.Ended.IsZero() { // nobody can sign after a change of parties
		return v.task("tasks.publish", stateOf(false, v.closed()), v.action("meeting.minutes-do", "/count"))
	}
	return t
}
