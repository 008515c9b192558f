package frontend_test

import (
	"net/http"
	"testing"

	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest/webtest"
)

// TestLogin goes the way of every operator: sent to log in, in, and out again.
func TestLogin(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	code := s.AddUser("anna", 0)
	c := s.Browser()
	to := s.Get(c, "/").Want(t, http.StatusSeeOther).Header.Get("Location")
	s.Get(c, to).Want(t, http.StatusOK, "<h1>Log in</h1>", "City &lt;election&gt;")
	s.Get(c, "/api/v1/status").Want(t, http.StatusUnauthorized, `"reason":"login-needed"`)
	s.Post(c, "/login", "name", "anna", "password", "another password", "code", code()).Want(t, http.StatusForbidden, "That did not work.", `value="anna"`)
	s.Post(c, "/login", "name", "anna", "password", webtest.Password, "code", code()).Want(t, http.StatusSeeOther)
	s.Get(c, "/").Want(t, http.StatusOK, "<h1>Home</h1>", "anna")
	s.Get(c, "/network").Want(t, http.StatusOK, s.Node.Status().Fingerprint.String())
	s.Get(c, "/api/v1/status").Want(t, http.StatusOK, `"signing":"ready"`)
	s.Post(c, "/logout").Want(t, http.StatusSeeOther)
	s.Get(c, "/").Want(t, http.StatusSeeOther)
}
