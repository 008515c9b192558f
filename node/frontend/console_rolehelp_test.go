package frontend_test

import (
	"net/http"
	"testing"

	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest/webtest"
)

func TestRolesAreExplainedWhereTheyAreChosen(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	s.Get(s.Officer("anna", users.Admin), "/administration").Want(t, http.StatusOK, "Keeps the books.", "erases files.")
}
