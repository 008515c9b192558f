package frontend_test

import (
	"net/http"
	"regexp"
	"testing"

	"pyvnode/node/nodetest/webtest"
)

// valueOf returns the value of the first button or choice of a name.
func valueOf(t testing.TB, page webtest.Answer, name string) string {
	t.Helper()
	found := regexp.MustCompile(`name="` + name + `" value="([^"]+)"`).FindStringSubmatch(page.Text)
	if found == nil {
		t.Fatalf("the page has no %s:\n%s", name, page.Text)
	}
	return found[1]
}

// checkIn checks in the member whom a search finds.
func (s *meetingSite) checkIn(name string) {
	s.T.Helper()
	page := s.path + "/attendance"
	found := s.Post(s.officer, page, "find", name).Want(s.T, http.StatusOK)
	s.Post(s.officer, page, "in", valueOf(s.T, found, "in")).Want(s.T, http.StatusOK, "is checked in")
}

func (s *meetingSite) appoint(voter, holder string) {
	s.T.Helper()
	s.Post(s.officer, s.path+"/proxy", "voter", voter, "holder", holder, "sure", "yes").Want(s.T, http.StatusSeeOther)
}

// addMotion adds a recorded vote to the agenda, and returns its ID.
func (s *meetingSite) addMotion(title string) string {
	s.T.Helper()
	s.submit(s.path+"/agenda/item", "title", title, "votes", "recorded", "save", "yes").Want(s.T, http.StatusSeeOther)
	agenda := s.status().Agenda
	return agenda[len(agenda)-1].ID
}

// chair presses a button of the chair's page, and confirms it.
func (s *meetingSite) chair(item, action string, more ...string) {
	s.T.Helper()
	s.Post(s.officer, s.path+"/chair", append(more, "item", item, "action", action, "sure", "yes")...).Want(s.T, http.StatusSeeOther)
}

func TestMinutesNameEveryProxyHolder(t *testing.T) {
	t.Parallel()
	s := newMeetingSite(t)
	item := s.addMotion("Accounts")
	s.submit(s.path+"/do/open").Want(t, http.StatusSeeOther)
	s.appoint("Ben Roe", "Ana Lee")
	s.checkIn("Ana Lee")
	s.chair(item, "hands")
	s.chair(item, "close", "result", "carried")

	s.appoint("Ben Roe", "Cy Doe")
	s.checkIn("Cy Doe")
	wantBoth := func() {
		t.Helper()
		s.Post(s.officer, s.path+"/minutes/print", "as", "table").Want(t, http.StatusOK, "Ben Roe,M2,no,", "Ana Lee; Cy Doe")
		minutes := s.Post(s.officer, s.path+"/minutes/print").Want(t, http.StatusOK).Text
		if !regexp.MustCompile(`Ben Roe.*Represented by.*Ana Lee.*Then represented by.*Cy Doe`).MatchString(minutes) {
			t.Errorf("the minutes do not name both holders:\n%s", minutes)
		}
	}
	wantBoth() // Cy's check-in is still queued
	s.chair("", "end")
	wantBoth()
}

func TestProxyConfirmationWarnsOfALostQuorum(t *testing.T) {
	t.Parallel()
	const lost = "The meeting loses its quorum: it needs 1, and would have 0"
	s := newMeetingSite(t)
	s.submit(s.path+"/do/open").Want(t, http.StatusSeeOther)
	ask := func(voter, holder string, wants ...string) webtest.Answer {
		t.Helper()
		return s.Post(s.officer, s.path+"/proxy", "voter", voter, "holder", holder).Want(t, http.StatusOK, wants...)
	}

	s.checkIn("Ana Lee")
	ask("Ana Lee", "Ben Roe", "Ben Roe is absent, so Ana Lee no longer counts as present", lost)
	wantUnseen(t, ask("Ben Roe", "Ana Lee"), "quorum", "is absent")

	s.checkIn("Cy Doe")
	wantUnseen(t, ask("Ana Lee", "Ben Roe", "no longer counts as present"), "quorum")
	wantUnseen(t, ask("Ana Lee", "Cy Doe"), "quorum", "is absent")
}

func TestProxyMistakesAreAnsweredInTheForm(t *testing.T) {
	t.Parallel()
	s := newMeetingSite(t)
	s.Post(s.officer, s.path+"/add", "name", "Ana Lee", "email", "ana@example.org", "sure", "yes")
	s.appoint("Cy Doe", "Ben Roe")
	refused := func(path string, fields []string, wants ...string) webtest.Answer {
		t.Helper()
		return s.Post(s.officer, path, fields...).Want(t, http.StatusUnprocessableEntity, wants...)
	}

	form := s.path + "/proxy"
	refused(form, []string{"voter", "Zed", "holder", "Ben Roe"}, `id="voter-error"`, `value="Zed"`, `value="Ben Roe"`)
	refused(form, []string{"voter", "M1", "holder", " "}, `id="holder-error"`, `value="M1"`)
	refused(form, []string{"voter", "M1", "holder", "Ben Roe"}, `id="holder-error"`, "Ben Roe holds 1 vote for others already")
	refused(s.path+"/voter/M1/proxy", []string{"holder", "Zed"}, `id="holder-error"`, `value="Zed"`, "History")

	names := []string{"voter", "Cy Doe", "holder", "Ana Lee"}
	choice := valueOf(t, refused(form, names, "Which member do you mean?", "M1", "ana@example.org"), "holder-choice")
	step := s.Post(s.officer, form, append(names, "holder-choice", choice)...).Want(t, http.StatusOK, "Ana Lee holds the vote of Cy Doe")
	for range 2 { // a double click
		s.Post(s.officer, form, step.FilledForm(t)...).Want(t, http.StatusSeeOther)
	}
	s.Get(s.officer, s.path+"/voter/"+choice).Want(t, http.StatusOK, "Also votes for", "Cy Doe")
}

func TestUndoIsOfferedOnlyForAQueuedCheckIn(t *testing.T) {
	t.Parallel()
	s := newMeetingSite(t)
	item := s.addMotion("Accounts")
	s.submit(s.path+"/do/open").Want(t, http.StatusSeeOther)
	attendance := s.path + "/attendance"

	s.checkIn("Ana Lee")
	voter := valueOf(t, s.Get(s.officer, attendance), "undo")
	page := s.Post(s.officer, attendance, "undo", voter).Want(t, http.StatusOK, "is undone")
	wantUnseen(t, page, "Check out", "Undo check-in")

	s.checkIn("Ana Lee")
	s.chair(item, "announce")
	page = s.Post(s.officer, attendance, "undo", voter).Want(t, http.StatusUnprocessableEntity, "add a note to the minutes")
	wantUnseen(t, page, "Undo check-in")
}
