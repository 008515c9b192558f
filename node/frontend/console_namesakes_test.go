package frontend_test

import (
	"net/http"
	"regexp"
	"testing"

	"pyvnode/node/nodetest/webtest"
)

func TestMemberListAsksAboutANamesake(t *testing.T) {
	t.Parallel()
	const question = "This is a different person"
	l := newLaptop(t)
	pageOf := func(name string) string {
		return regexp.MustCompile(`/members/[0-9a-f-]{36}`).FindString(l.Post(l.officer, "/members", "find", name).Text)
	}
	ada, ben := pageOf("Ada"), pageOf("Ben")

	again := []string{"name", "Ada", "email", "ADA@example.org", "phone", "0123"}
	asked := l.Post(l.officer, "/members/new", again...).Want(t, http.StatusUnprocessableEntity, question, ada, `value="0123"`)
	webtest.CheckPage(t, "/members/new", asked.Text)
	l.Post(l.officer, ben, "name", "Ada").Want(t, http.StatusUnprocessableEntity, question)
	l.page("/members", "5 members")

	l.post("/members/new", asked.FilledForm(t, "namesake", "yes")...)
	l.page("/members", "6 members")
	l.post(ada, l.page(ada).FilledForm(t, "phone", "0456")...) // the question has been answered
}
