package frontend_test

import (
	"net/http"
	"testing"

	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest/webtest"
)

func TestEncodingTakesOneClick(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	c := s.Officer("olga", users.Officer|users.Treasurer)
	const passphrase = "correct horse battery staple"
	s.Post(c, "/voters/vault", "passphrase", passphrase, "again", passphrase).Want(t, http.StatusSeeOther)
	header := func() string { return s.Get(c, "/books/new").Value(t, "header") }
	book := s.Post(c, "/books/new", "title", "Aid", "currency", "GBP", "header", header()).Header.Get("Location")
	gift := book + "/do/donate"
	s.Post(c, gift, s.Get(c, gift).FilledForm(t, "amount", "5", "to", "Bank", "ref", "G1", "do", "write", "header", header())...).Want(t, http.StatusSeeOther)
	vote := s.DefineVote(c, "title", "Chair", "q0-list", "Ana\nBen")

	const turkish = "Ay\xfee Y\xfdlmaz" // in windows-1254
	for _, upload := range []struct{ path, field, table string }{
		{"/members/import", "list", "name\n" + turkish + "\n"},
		{vote + "/list", "list", "name\n" + turkish + "\n"},
		{book + "/donors", "table", "reference,name\nG1," + turkish + "\n"},
	} {
		question := s.UploadAs(c, upload.path, upload.field, upload.table).
			Want(t, http.StatusOK, "Which of these reads right?", "Ayþe Yýlmaz", "Ayşe Yılmaz", `value="windows-1254"`)
		webtest.CheckPage(t, upload.path, question.Text)
		s.UploadAs(c, upload.path, upload.field, "", "encoding", "windows-1254", "file", question.Value(t, "file")).
			Want(t, http.StatusOK, "Ayşe Yılmaz")
	}
}
