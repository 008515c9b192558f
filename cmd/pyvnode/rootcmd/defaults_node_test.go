package rootcmd

import (
	"net/http"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pyvnode/ledger"
	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/network/founding"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

var nodeActions = []action{{
	name:    "add a user",
	command: "user add anna --password-file {dir}/passphrase",
	form:    "/administration", to: []string{"/administration/users"}, typed: []string{"name", "anna", "password", passphrase},
	stored: []string{"user show anna"},
}, {
	name:    "add a user with a short password",
	command: "user add anna --password-file {dir}/short",
	form:    "/administration", to: []string{"/administration/users"}, typed: []string{"name", "anna", "password", "short"},
	stored:  []string{"user show anna"},
	refused: true,
}, {
	name:    "add a file",
	command: "file add {dir}/members.csv",
	route:   "files?name=members.csv", request: files["members.csv"],
	form: "/files", to: []string{"/files"}, upload: "members.csv",
}}

// Founding restarts the node, so it is not among the actions.
func TestFrontEndsFoundTheSameNetwork(t *testing.T) {
	t.Parallel()
	settings := func(g *ledger.Genesis) []any {
		return []any{g.Name, g.Private, g.Strength, g.Quorum, len(g.Cosigners)}
	}

	byCommand := filepath.Join(t.TempDir(), "node")
	if out, ok := runIn(t, byCommand, "network create --name Choir --party Choir"); !ok {
		t.Fatal(out)
	}

	byForm := filepath.Join(t.TempDir(), "node")
	_, err := node.DataDir(byForm).FoundProvisional(t.Context())
	nodetest.Must(t, err)
	s := webtest.RunSite(t, byForm, web.Options{})
	admin := s.Officer("anna", users.Admin)
	fields := s.Get(admin, "/setup/vote").FormsTo(t, "/setup/start", "party", "Choir")
	s.Post(admin, "/setup/start", fields...).Want(t, http.StatusSeeOther)
	state, err := founding.Read(byForm)
	nodetest.Must(t, err)
	decided, err := ledger.ParseGenesis(state.Decided)
	nodetest.Must(t, err)
	created, err := records.OwnGenesis(byCommand)
	nodetest.Must(t, err)

	if diff := cmp.Diff(settings(created), settings(decided)); diff != "" {
		t.Errorf("the command (-) and the form (+) differ:\n%s", diff)
	}
}
