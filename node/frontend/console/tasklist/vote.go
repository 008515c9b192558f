package tasklist

import (
	"embed"
	"slices"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/reach"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/mail"
)

// Files holds the package's texts.
//
//go:embed texts/*.json
var Files embed.FS

// Node is the part of the running node that this package uses.
type Node interface {
	Address() *reach.Service
}

// Lister builds task lists.
type Lister struct {
	*site.Site
	Node    Node
	Ballots *ballotpage.Loader
	Mail    *mail.Service
}

// Task is a row in the task list of a vote.
type Task struct {
	Title  string
	Detail string // what the task means, or what came of it
	State  taskState
	// Path is the page that the title links to. It lets the user return to a finished task.
	Path string
	// Actions are the buttons of a task that is ready. Only officers see them.
	Actions []taskAction
	// Urgent puts the first action on the home page, because others are waiting for it.
	Urgent bool
	// Current marks the first task that is ready or waiting. List sets it.
	Current bool

	optional bool // it is possible but not due, so it is never Current
}

// taskAction is a button. It is a link, unless it has fields to post.
type taskAction struct {
	Label, Path string
	Fields      []site.Field
	NewTab      bool // the response is a document to print
}

type taskState string

const (
	taskLater   taskState = "later"   // an earlier task comes first
	taskReady   taskState = "ready"   // this node's officer can do it now
	taskWaiting taskState = "waiting" // a partner or a background job has to act
	taskDone    taskState = "done"
)

func stateOf(done, ready bool) taskState {
	switch {
	case done:
		return taskDone
	case ready:
		return taskReady
	}
	return taskLater
}

// voteTasks lists the tasks of a vote in order. A function returns nil if this node does not have
// the task in this vote.
var voteTasks = []func(voteProgress) *Task{
	voteProgress.questions,
	voteProgress.acceptKey,
	voteProgress.makeKey,
	voteProgress.members,
	voteProgress.address,
	voteProgress.cardsWithEmail,
	voteProgress.openDesk,
	voteProgress.open,
	voteProgress.backUpKey,
	voteProgress.closeWithReminder,
	voteProgress.decrypt,
	voteProgress.sign,
	voteProgress.publishWithEmail,
}

// voteProgress is the state from which the tasks of a vote are derived.
type voteProgress struct {
	ballotpage.View
	lister *Lister
	x      *web.Exchange
}

// List returns this node's tasks in a vote.
func (l *Lister) List(x *web.Exchange, b ballotpage.View) (list []Task) {
	tasks := voteTasks
	if b.Meeting != nil {
		tasks = meetingTasks
	}
	alone := l.RunsAlone(b)
	if alone {
		tasks = runningTasks
	}

	for _, describe := range tasks {
		t := describe(voteProgress{b, l, x})
		if t == nil || (alone && t.State == taskLater) {
			continue
		}
		if !b.Officer {
			t.Path = ""
		}
		if !b.Officer || t.State != taskReady {
			t.Actions = nil
		}
		list = append(list, *t)
	}

	isDue := func(t Task) bool { return (t.State == taskReady && !t.optional) || t.State == taskWaiting }
	if i := slices.IndexFunc(list, isDue); i >= 0 {
		list[i].Current = true
	}
	return list
}

// task returns a task whose texts are key and key-hint.
func (v voteProgress) task(key string, state taskState, actions ...taskAction) *Task {
	return &Task{Title: v.x.Text(key), Detail: v.x.Text(key + "-hint"), State: state, Actions: actions}
}

// action returns a button that leads to one of the vote's pages.
func (v voteProgress) action(key, page string) taskAction {
	return taskAction{Label: v.x.Text(key), Path: v.Path() + page}
}

func (v voteProgress) opened() bool { return v.Opened != nil }
func (v voteProgress) closed() bool { return v.Phase == election.PhaseClosed }
func (v voteProgress) hasKey() bool { return v.KeyDoubt() == "" }

// hasMembers reports whether the vote has members, and no more are being added.
func (v voteProgress) hasMembers() bool {
	return v.Held.Registered.Number > 0 && !v.lister.IsRunning(ballotpage.ListJobName(v.ID))
}

// issuesCards reports whether this node gives out voting cards.
func (v voteProgress) issuesCards() bool {
	return v.Is("registrar") && v.Definition.Voters != string(election.ByDesk)
}

// isSoleTrustee reports whether this node holds the only key of a secret ballot.
func (v voteProgress) isSoleTrustee() bool {
	return v.Sealed != nil && v.Sealed.Sole() && v.Sealed.Own() != 0
}

func (v voteProgress) questions() *Task {
	if !v.Is("registrar") {
		return nil
	}
	t := &Task{Title: v.x.Text("tasks.questions"), State: taskDone,
		Detail: v.x.Text("tasks.questions-fixed", "Count", len(v.Definition.Questions))}
	if !v.opened() {
		t.Path, t.Detail = v.Path()+"/amend", v.x.Text("tasks.questions-editable", "Count", len(v.Definition.Questions))
	}
	return t
}

func (v voteProgress) acceptKey() *Task {
	state := v.OwnTrusteeState()
	if state == "" || v.Sealed.Sole() {
		return nil
	}
	t := v.task("tasks.accept", stateOf(state != ballots.TrusteeAccepts, true), v.action("step.accept", "/do/key-offer"))
	t.Urgent = true
	if t.State == taskDone {
		t.Path = v.Path() + "/key"
	}
	if state == ballots.TrusteeHolds && !v.Sealed.Destroyed {
		t.Detail = v.x.Text("tasks.accepted")
	}
	return t
}

func (v voteProgress) makeKey() *Task {
	if v.Sealed == nil {
		return nil
	}
	t := v.task("tasks.key", taskWaiting)
	switch {
	case v.Sealed.Destroyed:
		t.State, t.Detail = taskDone, v.x.Text("tasks.key-destroyed")
		if v.Decryption == election.DecryptionUnproved { // a saved copy can still prove the totals
			t.Path = v.Path() + "/key"
		}
	case v.Sealed.Sole() && !v.isSoleTrustee():
		return nil
	case v.OwnTrusteeState() == ballots.TrusteeLost: // the page's notice explains it
		t.Path = v.Path() + "/key"
		t.Detail = v.x.Text("tasks.key-lost")
	case v.Sealed.Sole():
		if t.Detail = v.x.Text("tasks.key-sole"); v.hasKey() {
			t.State, t.Path = taskDone, v.Path()+"/key"
		}
	case v.hasKey():
		t.State, t.Detail = taskDone, v.x.Text("tasks.key-made", "Needed", v.Sealed.Threshold, "All", len(v.Sealed.Trustees))
	}
	return t
}

// backUpKey asks for a backup while a running secret ballot could not be counted after the loss of this
// computer.
func (v voteProgress) backUpKey() *Task {
	if v.OwnTrusteeState() != ballots.TrusteeHolds || !v.opened() || v.closed() {
		return nil
	}
	unsaved := []string{health.KeyShareUnsaved, health.BackupNoRecipient, health.BackupFailed, health.OldBackup}
	if w := health.BackupWarning(v.lister.Status().Warnings); w == nil || !slices.Contains(unsaved, w.Reason) {
		return nil
	}
	t := v.task("tasks.back-up", taskReady, taskAction{Label: v.x.Text("tasks.back-up"), Path: "/backup"})
	t.optional = true
	return t
}

func (v voteProgress) members() *Task {
	if !v.Is("registrar") {
		return nil
	}
	t := v.task("tasks.members", stateOf(v.opened() || v.hasMembers(), true), v.action("tasks.members-do", "/list"))
	switch job := v.lister.Job(ballotpage.ListJobName(v.ID)); {
	case job != nil && !job.Over:
		t.State, t.Detail = taskWaiting, v.x.Text("tasks.members-adding", "Number", v.Held.Registered.Number)
	case job != nil && job.Problem != nil && !v.opened():
		t.State, t.Detail = taskReady, web.Sentence(job.Problem.Message)
	case t.State == taskDone:
		t.Path, t.Detail = v.Path()+"/voters", v.x.Text("tasks.members-added", "Count", v.Held.Registered.Number)
	}
	return t
}

func (v voteProgress) address() *Task {
	if !v.issuesCards() || v.Closing != nil {
		return nil
	}
	a, path := v.lister.Node.Address().Status(), "/address?next="+v.Path()
	t := v.task("tasks.address", stateOf(a.Kind != "" && a.Problem == nil && !a.Pending, true))
	switch {
	case a.Problem != nil:
		t.Detail, t.Urgent = web.Sentence(a.Problem.Message), v.opened()
		t.Actions = []taskAction{{Label: v.x.Text("address.task-fix"), Path: path}}
	case a.Kind == "" && v.x.HasRole(users.Admin) && !a.Fixed:
		t.Actions = []taskAction{
			{Label: v.x.Text("address.room-do"), Path: "/address", Fields: []site.Field{{Name: "address", Value: settings.LAN}, {Name: "next", Value: v.Path()}}},
			{Label: v.x.Text("address.home-do"), Path: path},
		}
	case a.AwaitsPhone():
		t.State = taskReady
		t.Actions = []taskAction{{Label: v.x.Text("address.phone"), Path: path}}
	case t.State != taskDone:
		t.Actions = []taskAction{{Label: v.x.Text("tasks.address-do"), Path: path}}
	case a.Kind == health.AddressLAN && a.Arrived.IsZero():
		t.Path, t.Detail = path, v.x.Text("address.task-room", "URL", a.URL)
	case a.Kind == health.AddressLAN:
		t.Path, t.Detail = path, v.x.Text("address.task-phone", "URL", a.URL)
	case reach.WorksFromOutside(a):
		t.Path, t.Detail = path, v.x.Text("address.task-works", "URL", a.URL)
	case !a.Arrived.IsZero():
		t.Path, t.Detail = path, v.x.Text("address.task-visited", "URL", a.URL)
	case a.Works() && !reach.PassedFromOutside(a):
		t.Path, t.Detail = path, v.x.Text("address.task-inside", "URL", a.URL)
	default:
		t.Path, t.Detail = path, a.URL
	}
	return t
}

func (v voteProgress) cards() *Task {
	if !v.issuesCards() {
		return nil
	}
	page, members := v.lister.Ballots.VotingPage(), v.Held.Registered.Number
	was, printed := v.lister.Ballots.CardFiles(v.First()).Printed()
	t := v.task("tasks.cards", stateOf(printed || v.opened(), v.hasMembers()), v.action("tasks.cards-print", "/cards"))
	switch {
	case printed && was != page && page != "" && v.Closing == nil:
		t.State, t.Detail = taskReady, v.x.Text("cards.task-outdated")
		t.Actions = []taskAction{v.action("cards.task-again", "/cards")}
	case t.State == taskDone:
		if t.Path = t.Actions[0].Path; printed {
			t.Detail = v.x.Text("cards.task-printed")
		}
	case page != "" && v.hasKey() && members <= registry.MaxSheets:
		t.Actions = []taskAction{
			{Label: v.x.Text("cards.print", "Count", members), Path: v.Path() + "/cards/print", Fields: []site.Field{{Name: "part", Value: "0"}}, NewTab: true},
			v.action("cards.task-options", "/cards"),
		}
	}
	return t
}

func (v voteProgress) openDesk() *Task {
	if !v.Is("desk") {
		return nil
	}
	serves := slices.ContainsFunc(v.Desks, func(d ballots.DeskStatus) bool { return d.Own && d.Serves })
	if !serves && v.Closing != nil {
		return nil
	}
	t := v.task("tasks.desk", stateOf(serves, true), v.action("step.serve", "/do/serve"))
	t.Urgent = true
	return t
}

func (v voteProgress) open() *Task {
	if !v.Is("registrar") {
		return nil
	}
	ready := v.hasKey() && v.hasMembers()
	t := v.task("tasks.open", stateOf(v.opened(), ready), v.action("step.open", "/do/open"))
	t.Urgent = passed(v.Definition.Opens)
	return t
}

func (v voteProgress) close() *Task {
	if !v.Is("registrar") {
		return nil
	}
	t := v.task("tasks.close", stateOf(v.closed(), v.opened()), v.action("step.closing", "/do/closing"))
	t.Urgent = passed(v.Definition.Closes)
	if v.ClosingHeld { // the notice advises extending the deadline instead
		t.Detail = v.x.Text("tasks.close-held")
		t.Urgent = false
		t.optional = true
		t.Actions = []taskAction{v.action("ballot.count-now", "/do/closing")}
	}
	if v.Closing == nil || v.closed() {
		return t
	}
	if v.lister.IsRunning(ballotpage.ClosingJobName(v.ID)) {
		t.State, t.Detail = taskWaiting, v.x.Text("tasks.closing")
		if v.Quorum == 0 {
			t.Detail = v.x.Text("tasks.closing-alone")
		}
	} else {
		t.Urgent, t.Detail, t.Actions[0] = true, v.x.Text("tasks.close-unfinished"), v.action("step.close", "/do/close")
	}
	return t
}

func (v voteProgress) decrypt() *Task {
	if v.Sealed == nil {
		return nil
	}
	t := v.task("tasks.decrypt", stateOf(v.Counted(), false), v.action("step.count", "/do/count-sum"))
	if v.isSoleTrustee() {
		t.Detail = v.x.Text("tasks.decrypt-sole")
	} else if v.Sealed.Sole() {
		t.Detail = v.x.Text("tasks.decrypt-elsewhere")
	}
	switch {
	// The closing job may already have the officer's approval to decrypt, so the task does not ask
	// for it.
	case v.lister.IsRunning(ballotpage.ClosingJobName(v.ID)) && v.Sealed.Sole() && !v.Counted():
		t.State = taskWaiting
	case v.OwnTrusteeState() == ballots.TrusteeDecides:
		t.State, t.Urgent, t.Detail = taskReady, true, v.x.Text("tasks.decrypt-decide")
	case v.closed() && !v.Counted():
		t.State = taskWaiting
	}
	return t
}

func (v voteProgress) sign() *Task {
	if !v.Is("cosigner") || v.Contradicted() {
		return nil
	}
	if !v.Ended.IsZero() && !v.HasSigned() { // nobody can sign after a change of parties
		return nil
	}
	t := v.task("tasks.sign", stateOf(v.HasSigned(), v.Counted()), v.action("tasks.sign-do", "/do/result"))
	t.Urgent = true
	return t
}

func (v voteProgress) publish() *Task {
	return v.task("tasks.publish", stateOf(false, v.Counted()), v.action("tasks.publish-do", "/count"))
}

// passed reports whether an RFC 3339 time is in the past.
func passed(text string) bool {
	at, err := time.Parse(time.RFC3339, text)
	return err == nil && time.Now().After(at)
}
