package frontend_test

import (
	"net/http"
	"testing"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/nodetest/webtest"
)

func TestDraftsStayOutOfTheLedger(t *testing.T) {
	t.Parallel()
	s, c, e := newOffice(t)
	send := func(path string, form webtest.Answer, edits ...string) string {
		t.Helper()
		return lastPage(t, s.Post(c, path, form.FilledForm(t, edits...)...))
	}
	for n, path := range []string{"/votes/new", "/meetings/new"} {
		unwanted := send(path, s.Get(c, path+"?kind=motion"), "save", "yes", "title", "Unwanted")
		draft := send(path, s.Get(c, path+"?kind=motion"), "save", "yes", "title", "Dara's arrears")
		s.Get(c, "/votes").Want(t, http.StatusOK, draft, unwanted)
		s.Confirm(c, unwanted+"/delete")
		s.Get(c, unwanted).Want(t, http.StatusNotFound)

		title := webtest.PlantedTitle + path
		send(draft+"/edit", s.Get(c, draft+"/edit"), "save", "yes", "title", title)
		page := s.Get(c, draft).Want(t, http.StatusOK, "anyone can read this")
		webtest.CheckPage(t, draft, page.Text)
		send(draft+"/edit", s.Get(c, draft+"/edit"), "save", "yes", "title", "A colleague's edit")
		theirs := s.Get(c, draft)

		send(path, page, "publish", "yes")
		send(path, page, "publish", "yes") // a second click
		s.Post(c, path, theirs.FilledForm(t, "publish", "yes")...).Want(t, http.StatusNotFound)
		s.Get(c, draft).Want(t, http.StatusSeeOther) // to its ballot
		all, err := e.List(t.Context(), ballots.ListBallots{}, nil)
		if err != nil || len(all) != n+1 || all[n].Title != title || len(all[n].Amends) > 0 {
			t.Fatalf("%s published %+v, %v; want only the wording that was shown", path, all, err)
		}
	}
}
