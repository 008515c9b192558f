package frontend_test

import (
	"net/http"
	"os"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/datadir"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

func TestAdministratorConfirmsOnlyCopy(t *testing.T) {
	t.Parallel()
	const page = "/network/only-copy"
	dir, err := os.MkdirTemp("", "w")
	nodetest.Must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	_, _, err = node.FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Name: "Relief", Strength: 1, Members: []ledger.Origin{ledgertest.Origin("auditor")}})
	nodetest.Must(t, err)
	s := webtest.RunSite(t, dir, web.Options{})
	admin := s.Login("anna", s.AddUser("anna", users.Administrator))

	s.Post(s.Officer("tom", users.Treasurer), page, "sure", "yes").Want(t, http.StatusForbidden)
	s.Post(admin, page) // the box is not ticked
	s.Get(admin, "/").Want(t, http.StatusOK, page)
	s.Get(admin, page).Want(t, http.StatusOK, "the two will conflict")

	s.Post(admin, page, "sure", "yes")
	s.Get(admin, page).Want(t, http.StatusOK, "You can work now.")
	s.Store("note", "text", "written alone")
}

func TestOnlyCopyPageNamesTheCause(t *testing.T) {
	t.Parallel()
	const page = "/network/only-copy"
	dir, err := os.MkdirTemp("", "w")
	nodetest.Must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	_, _, err = node.FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Name: "Relief", Strength: 1})
	nodetest.Must(t, err)
	nodetest.Must(t, datadir.MarkCopied(t.Context(), dir))
	s := webtest.RunSite(t, dir, web.Options{})
	admin := s.Login("anna", s.AddUser("anna", users.Administrator))

	s.Get(admin, "/").Want(t, http.StatusOK, page, "its files were copied")
	s.Get(admin, page).Want(t, http.StatusOK, "copied, moved or put back")

	s.Post(admin, page, "sure", "yes")
	s.Store("note", "text", "written in the copy")
	if pause := datadir.Pause(dir); pause != "" {
		t.Errorf("after a restart, the node would be paused as %q", pause)
	}
}

func TestCopiedSolePartyMustAskItsObservers(t *testing.T) {
	t.Parallel()
	const page = "/network/only-copy"
	dir, err := os.MkdirTemp("", "w")
	nodetest.Must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	_, _, err = node.FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Name: "Relief", Strength: 1, Private: true})
	nodetest.Must(t, err)
	var secondFactor func() string
	t.Run("admit an observer", func(t *testing.T) {
		s := webtest.RunSite(t, dir, web.Options{})
		secondFactor = s.AddUser("anna", users.Administrator)
		form := []string{"name", "Auditor", "peer", ledgertest.Origin("auditor").String(), "sure", "yes"}
		s.Post(s.Login("anna", secondFactor), "/network/observers", form...).Want(t, http.StatusSeeOther)
	})
	nodetest.Must(t, datadir.MarkCopied(t.Context(), dir))
	s := webtest.RunSite(t, dir, web.Options{})
	admin := s.Login("anna", secondFactor)

	s.Get(admin, page).Want(t, http.StatusOK, "These observers keep a copy", "Auditor")
	s.Post(admin, page, "sure", "yes")
	if datadir.Pause(dir) == "" {
		t.Fatal("the pause ended although nobody has asked the observer")
	}
	s.Post(admin, page, "sure", "yes", "asked", "yes")
	s.Store("note", "text", "written in the copy")
}

func TestAdministratorSaysWhetherAnythingWasLost(t *testing.T) {
	t.Parallel()
	const page = "/network/moved"
	dir := t.TempDir()
	_, _, err := node.FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Name: "Relief", Strength: 1})
	nodetest.Must(t, err)
	nodetest.Must(t, datadir.MarkCopied(t.Context(), dir))
	s := webtest.RunSite(t, dir, web.Options{}, webtest.Alone)
	admin := s.Login("anna", s.AddUser("anna", users.Administrator))

	s.Post(s.Officer("tom", users.Treasurer), page, "lost", "no").Want(t, http.StatusForbidden)
	s.Post(admin, page) // no answer is chosen
	s.Get(admin, "/").Want(t, http.StatusOK, page)
	s.Get(admin, "/records").Want(t, http.StatusOK, "The latest records may be missing")
	s.Get(admin, page).Want(t, http.StatusOK, "Was anything lost?")

	s.Post(admin, page, "lost", "yes")
	s.Get(admin, "/backup/report").Want(t, http.StatusOK, "Repeat recent card replacements")
}
