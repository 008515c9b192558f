package network

import (
	"slices"
	"time"

	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/web"
)

// The steps of the first start that follow the question of what the user wants to do.
const (
	stepVote     = "vote"     // who will check the votes
	stepMeeting  = "meeting"  // the same, before a meeting
	stepBooks    = "books"    // who will check the books
	stepPartners = "partners" // the names of the partners to invite
	stepJoin     = "join"
	stepRestore  = "restore"
)

var startSteps = []string{stepVote, stepMeeting, stepBooks, stepPartners, stepJoin, stepRestore}

// restartTimeout bounds the wait for a restart that has been requested.
const restartTimeout = 10 * time.Second // includes waiting for running commands

func (h *Handlers) showStartStep(x *web.Exchange) error {
	data := h.setupData()
	if data.Step = x.PathValue("step"); !slices.Contains(startSteps, data.Step) {
		return web.ErrNoPage
	}
	if !h.SettingUp() || h.Node.Founding().Awaited() != nil {
		return x.Redirect("/setup")
	}
	return h.showSetupWith(x, data)
}

// start takes the answer to who will check the records. Alone, the organisation gets a network of
// its own at once, and goes on to its first vote, meeting or book.
func (h *Handlers) start(x *web.Exchange) error {
	if err := h.Node.Founding().CheckNotWaiting(); err != nil { // the form is from before the answer
		return h.showSetupProblem(x, err)
	}
	data, form := h.setupData(), x.TypedForm()
	data.Form, data.Step = form, stepVote
	next := "/address?next=/votes/new"
	switch form.Value("for") {
	case stepBooks:
		data.Step, next = stepBooks, "/books/new"
	case stepMeeting:
		data.Step, next = stepMeeting, "/meetings/new"
	}
	name, alone := form.Value("party"), form.Has("who", "alone")
	if !alone && !form.Has("who", "partners") {
		form.Fail("who", x.Text("start.who-missing"))
	}
	if name == "" {
		form.Fail("party", x.Text("start.name-missing"))
	}
	if form.Failed() {
		return h.showSetupWith(x, data)
	}
	if !alone {
		data.Step = stepPartners
		form.Values.Set("network", name)
		return h.showSetupWith(x, data)
	}
	err := operations.CreateNetwork.Do(x.Context(), h.Caller(x), name, func(*operations.Note) error {
		return h.Node.FoundAlone(name, name, choosesPublic(form))
	})
	switch {
	case err == nil:
		return h.redirectAfterRestart(x, next)
	case explain.Error(err).Class == problem.ClassFailure:
		return err
	}
	form.FailWith("party", err)
	return h.showSetupWith(x, data)
}

// choosesPublic reports whether a form answers that anybody may read.
func choosesPublic(form *web.Form) bool { return form.Has("readers", "anybody") }

// redirectAfterRestart redirects once this server is stopping, so that the page comes from the node
// in its new network. The browser waits at the listener meanwhile.
func (h *Handlers) redirectAfterRestart(x *web.Exchange, path string) error {
	select {
	case <-h.Stopping().Done():
	case <-x.Context().Done():
	case <-time.After(restartTimeout):
	}
	x.Answer.Header().Set("Connection", "close")
	return x.Redirect(path)
}
