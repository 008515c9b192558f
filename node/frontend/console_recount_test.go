package frontend_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/node/base/access/users"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

func TestRecountAcceptsIntactCopyAndDetectsTampering(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	_, file := nodetest.Exported(t, 5) // of another network
	officer := s.Officer("olga", users.Officer)
	check := func(copied string, wants ...string) {
		t.Helper()
		s.Upload(officer, "/audit/copy", copied).Want(t, http.StatusBadRequest) // the field has another name
		r := s.UploadAs(officer, "/audit/copy", "file", copied)
		r.Want(t, http.StatusSeeOther)
		for {
			page := s.Get(officer, "/audit/copy").Want(t, http.StatusOK)
			if strings.Contains(page.Text, "is being checked") {
				continue
			}
			page.Want(t, http.StatusOK, wants...)
			webtest.CheckPage(t, "/audit/copy", page.Text)
			return
		}
	}
	check(string(file), "Nothing in it is damaged. It has 5 signed entries.", "It belongs to a different network")
	check(strings.Replace(string(file), "ballot", "ballet", 1), `class="note bad"`)
	if left, err := os.Stat(filepath.Join(s.Dir, "copy-to-check")); err == nil {
		t.Errorf("the upload %s was not removed", left.Name())
	}
}

func TestRecountMarksARehearsal(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{}, webtest.Alone)
	officer := s.Officer("olga", users.Officer)
	s.DefineVote(officer, "title", "Board", "q0-list", "Ana\nBo", "votes", "recorded", "test", "yes")

	file := s.Get(officer, "/audit/records").Want(t, http.StatusOK).Text
	s.UploadAs(officer, "/audit/copy", "file", file).Want(t, http.StatusSeeOther)
	s.WaitFor(officer, "/audit/copy", "Rehearsal")
}

func TestChangingPassphraseRequiresTheOldOne(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	officer := s.Officer("olga", users.Officer)
	s.Post(officer, "/voters/vault", "passphrase", "four words for voters", "again", "four words for voters").Want(t, http.StatusSeeOther)
	s.Post(officer, "/voters/lock").Want(t, http.StatusSeeOther)
	s.Post(officer, "/voters/erase", "of", vault.MemberList, "sure", "yes").Want(t, http.StatusOK, `name="passphrase"`)
	s.Post(officer, "/voters/unlock", "passphrase", "four words for voters").Want(t, http.StatusSeeOther)
	change := []string{"passphrase", "four words for voters", "new", "four other words for them", "again"}
	webtest.CheckPage(t, "passphrase", s.Get(officer, "/voters/passphrase").Want(t, http.StatusOK, "when someone who knows it leaves").Text)
	s.Post(officer, "/voters/passphrase", append(change, "four words")...).Want(t, http.StatusUnprocessableEntity, `id="again-error"`)
	s.Post(officer, "/voters/passphrase", append(change, "four other words for them")...).Want(t, http.StatusOK, "The passphrase was changed")
	s.Post(officer, "/voters/passphrase", append(change, "four other words for them")...).Want(t, http.StatusUnprocessableEntity, `id="passphrase-error"`) // the old one is over
	s.Get(s.Officer("tina", users.Treasurer), "/voters/passphrase").Want(t, http.StatusOK)
	s.Get(s.Officer("dora", users.Desk), "/voters/passphrase").Want(t, http.StatusForbidden)
	s.Post(officer, "/voters/lock").Want(t, http.StatusSeeOther)
	s.Post(officer, "/voters/unlock", "passphrase", "four words for voters").Want(t, http.StatusUnprocessableEntity, `id="passphrase-error"`)
	s.Post(officer, "/voters/unlock", "passphrase", "four other words for them").Want(t, http.StatusSeeOther)
}

func TestFindRespectsRoles(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c, err := localapi.Dial(t.Context(), s.Dir)
	nodetest.Must(t, err)
	t.Cleanup(c.Close)
	treasurer := s.Officer("tina", users.Treasurer)
	s.EmptyBook("Roof fund")
	if to := s.Post(treasurer, "/find", "q", "roof").Want(t, http.StatusSeeOther).Header.Get("Location"); !strings.HasPrefix(to, "/books/") {
		t.Errorf("search redirects to %s, want the book", to)
	}
	s.Post(treasurer, "/find", "q", "nothing <b>").Want(t, http.StatusOK, "Nothing matches", "nothing &lt;b&gt;")
	s.Post(s.Officer("dora", users.Desk), "/find", "q", "roof").Want(t, http.StatusOK, "Nothing matches")
	s.Get(treasurer, "/find").Want(t, http.StatusOK, "You can search for")
}
