package frontend_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/node/nodetest/webtest"
)

func TestMemberListCanBeEditedUpdatedAndReused(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Officer("olga", users.Officer)
	client, err := localapi.Dial(t.Context(), s.Dir)
	nodetest.Must(t, err)
	t.Cleanup(client.Close)
	define := func(title string) string {
		d := ballottest.Roof()
		d.Title, d.Voters, d.Desks = title, string(election.ByCard), nil
		return "/elections/" + ballottest.Act(t, remote.Elections(client), ballots.Act{Action: election.ActionDefine, Draft: d}).Ballot.ID.String()
	}
	check := func(page webtest.Answer) webtest.Answer {
		t.Helper()
		webtest.CheckPage(t, "members", page.Text)
		return page
	}
	s.Get(s.Officer("tina", users.Treasurer), "/members").Want(t, http.StatusForbidden)
	check(s.Get(c, "/members").Want(t, http.StatusOK, "Import a list"))

	// The vault is created in the upload's own form, and a mistake there does not lose the file.
	const passphrase = "a boat for every member"
	const list = "Name;Number;Email;Status\n" + webtest.PlantedName + ";PLANT-7731;z@planted.example;active\nBen;1;;active\nCarla;2;;lapsed\n"
	first := define("First")
	check(s.Get(c, first+"/list").Want(t, http.StatusOK, `name="again"`))
	page := check(s.Upload(c, first+"/list", list, "passphrase", passphrase, "again", "another").Want(t, http.StatusUnprocessableEntity, `id="again-error"`))
	file := page.Value(t, "file")
	check(s.Post(c, first+"/list", "file", file, "passphrase", passphrase, "again", passphrase).Want(t, http.StatusOK, "Add 3 members", "1 person seems to have lapsed", `name="agreed"`))
	check(s.Post(c, first+"/list", "file", file, "lapsed", "omit").Want(t, http.StatusOK, "Add 2 members", "1 lapsed member is left out."))
	s.Post(c, first+"/list/enter", "file", file, "lapsed", "omit", "keep", "on").Want(t, http.StatusSeeOther)
	s.WaitFor(c, first, "2 members can vote.")
	wantUnseen(t, s.Get(c, first+"/list").Want(t, http.StatusOK), "were added")
	check(s.Get(c, "/members").Want(t, http.StatusOK, "2 members.", "1 has no email address.", "Zephyrine &lt;b&gt;"))

	// Errors appear at their field, and keep what was typed.
	check(s.Post(c, "/members/new", "name", "Dana", "email", "dana at home").Want(t, http.StatusUnprocessableEntity, `id="email-error"`, `value="dana at home"`))
	s.Post(c, "/members/new", "name", "Dana", "number", "1").Want(t, http.StatusUnprocessableEntity, `id="number-error"`, "Another member has this number")
	s.Post(c, "/members/new", "name", "Dana", "number", "3").Want(t, http.StatusSeeOther)
	ben := regexp.MustCompile(`/members/[0-9a-f-]{36}`).FindString(s.Post(c, "/members", "find", "ben").Want(t, http.StatusOK, "1 member found.").Text)
	check(s.Get(c, ben).Want(t, http.StatusOK, `value="Ben"`))
	s.Post(c, ben, "name", "Benjamin").Want(t, http.StatusSeeOther)
	s.Get(c, first+"/list").Want(t, http.StatusOK, "Add 1 member", "2 more can already vote.")

	page = check(s.Upload(c, "/members/import", "Name;Email\nBenjamin;ben@example.org\nDana;\nEmil;\n").
		Want(t, http.StatusOK, "ben@example.org", "Emil", "1 member is not in this file", "Zephyrine &lt;b&gt;"))
	apply := []string{"file", page.Value(t, "file"), "apply", page.Value(t, "apply")}
	s.Post(c, "/members/import", apply...).Want(t, http.StatusUnprocessableEntity, `id="missing-error"`)
	apply = append(apply, "missing", "remove")
	check(s.Post(c, "/members/import", apply...).Want(t, http.StatusUnprocessableEntity, "could still vote in", `name="accept-risk"`))
	apply = append(apply, "accept-risk", "yes")
	s.Post(c, "/members/import", apply...).Want(t, http.StatusSeeOther)
	s.Post(c, "/members/import", apply...).Want(t, http.StatusUnprocessableEntity, "has changed since the preview")
	if table := s.Post(c, "/members/table").Want(t, http.StatusOK, "ben@example.org", "Emil").Text; strings.Contains(table, "Zephyrine") {
		t.Error("a removed member is still in the table")
	}
	page = s.Get(c, first+"/list").Want(t, http.StatusOK, "1 person is no longer on your member list", "Zephyrine")
	s.Get(c, first+regexp.MustCompile(`/voter/[0-9a-f]+`).FindString(page.Text)).Want(t, http.StatusOK, "Zephyrine", "Remove from this vote")
	s.Confirm(c, ben+"/remove", "Benjamin", "although this member can still vote")

	second := define("Second")
	check(s.Get(c, second+"/list").Want(t, http.StatusOK, "2 members from your member list"))
	s.Post(c, second+"/list/enter", "source", "members").Want(t, http.StatusSeeOther)
	s.WaitFor(c, second+"/voters", "2 members")

	// A member who may be another person is named, and the page does not claim that all can vote.
	page = s.Upload(c, "/members/import", "Name;Number;Email\nDana Oak;3;oak@example.org\n").Want(t, http.StatusOK, "Dana (3) → Dana Oak (3)")
	s.Post(c, "/members/import", "file", page.Value(t, "file"), "apply", page.Value(t, "apply"), "missing", "keep").Want(t, http.StatusSeeOther)
	if page = check(s.Get(c, second+"/list").Want(t, http.StatusOK, "Dana (3) → Dana Oak (3)")); strings.Contains(page.Text, "can already vote") {
		t.Error("the page says that everybody can vote")
	}

	// The preview of a file says what the checkbox would do with a number that is taken.
	s.Post(c, "/members/new", "name", "Fatima", "number", "107").Want(t, http.StatusSeeOther)
	check(s.Upload(c, second+"/list", "Name;Number\nYara Fresh;107\n").
		Want(t, http.StatusOK, "If you tick this box:", "without a number, because another member has theirs"))

	s.KeepsSecret(passphrase, "Plantagenet", "PLANT-7731", "planted.example", "Benjamin")
}
