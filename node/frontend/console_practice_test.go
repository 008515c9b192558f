package frontend_test

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

func TestPracticeLeavesNothingBehind(t *testing.T) {
	s, c, _ := newOffice(t)
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	t.Setenv("TMP", temp)
	nodetest.Must(t, os.MkdirAll(filepath.Join(temp, "pyvnode-practice-killed", "node"), 0o700))

	s.Get(c, "/").Want(t, http.StatusOK, `href="/practice"`)
	s.Post(c, "/practice").Want(t, http.StatusSeeOther)
	link := regexp.MustCompile(`href="(http://127\.0\.0\.1:\d+)/login/code#([^"]+)`).FindStringSubmatch(s.Get(c, "/practice").Text)
	if link == nil {
		t.Fatal("the page has no link to the practice node")
	}
	practice := &webtest.Site{T: t, URL: link[1]}
	practice.Post(c, "/login/code", "code", link[2]).Want(t, http.StatusSeeOther)
	practice.Get(c, "/").Want(t, http.StatusOK, "nothing here counts", "Vote as")
	practice.Get(c, "/members").Want(t, http.StatusOK, "Elsie Fable")
	practice.Get(c, "/books").Want(t, http.StatusOK, "Practice book")
	for _, path := range []string{"/mail", "/administration/users"} {
		practice.Post(c, path).Want(t, http.StatusForbidden)
	}

	s.Post(c, "/practice/end").Want(t, http.StatusSeeOther)
	s.Get(c, "/votes").Want(t, http.StatusOK, "There are no votes yet.")
	if left, _ := os.ReadDir(temp); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}
