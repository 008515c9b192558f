package frontend_test

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

func TestOnlyOfficerCanAcceptTrusteeRole(t *testing.T) {
	t.Parallel()
	dir, err := os.MkdirTemp("", "w")
	nodetest.Must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	dir = filepath.Join(dir, "node")
	bob := ledgertest.Origin("bob")
	_, _, err = node.FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Name: "Club", Strength: 1, Members: []ledger.Origin{bob}, Parties: ledger.Parties{bob: "Auditors"}})
	nodetest.Must(t, err)
	s := webtest.RunSite(t, dir, web.Options{}, webtest.Alone)
	client, err := localapi.Dial(t.Context(), dir)
	nodetest.Must(t, err)
	t.Cleanup(client.Close)
	defined, err := remote.Elections(client).Act(t.Context(), ballots.Act{Action: election.ActionDefine, Draft: &ballots.BallotDraft{Title: "Board <b>",
		Sealed:    &ballots.DraftSealed{Trustees: []string{"this", "Auditors"}},
		Questions: []ballots.DraftQuestion{{Text: "Who?", Options: []ballots.DraftOption{{Label: "Ana"}, {Label: "Ben"}}}}}}, nil)
	nodetest.Must(t, err)
	ballot := "/elections/" + defined.Ballot.ID.String()

	// Whoever defines a ballot chooses who keeps the key.
	officer := s.Officer("olga", users.Officer)
	form := s.Get(officer, "/votes/new").Want(t, http.StatusOK, "Choose the keyholders", `name="trustee" value="`+bob.String()+`" checked`)
	save(t, s, officer, form, "title", "Chair", "q0-list", "Ana\nBen", "trustee", bob.String()).Want(t, http.StatusUnprocessableEntity, "Choose at least 2 keyholders")
	save(t, s, officer, form, "title", "Chair", "q0-list", "Ana\nBen", "threshold", "1").Want(t, http.StatusUnprocessableEntity, `id="threshold-error"`)
	save(t, s, officer, form, "title", "Chair", "q0-list", "Ana\nBen", "q0-majority", "ranked").Want(t, http.StatusUnprocessableEntity, "Ranking needs a recorded vote")

	const asked = "Become a keyholder"
	desk := s.Officer("dora", users.Desk)
	if page := s.Get(desk, "/").Want(t, http.StatusOK); strings.Contains(page.Text, asked) {
		t.Error("a desk user is asked to accept the trustee role")
	}
	s.Post(desk, ballot+"/do/key-offer", "header", "00000000-0000-1000-8000-000000000000").Want(t, http.StatusForbidden)
	s.Get(officer, "/").Want(t, http.StatusOK, asked, `href="`+ballot+`/do/key-offer"`)
	page := s.Get(officer, ballot).Want(t, http.StatusOK, ballot+"/do/key-offer", "Auditors", "Has to accept")
	webtest.CheckPage(t, ballot, page.Text)
	s.Step(officer, ballot+"/do/key-offer", "2 of the 2 keyholders", "in each backup that you make")
	page = s.Get(officer, ballot).Want(t, http.StatusOK, "Accepted", ballot+"/key")
	if strings.Contains(page.Text, ballot+"/do/key-offer") || strings.Contains(s.Get(officer, "/").Text, asked) {
		t.Error("the officer is asked again after accepting")
	}
	webtest.CheckPage(t, ballot, page.Text)

	// The part of the key is saved, and given back to a machine that lost it.
	key := ballot + "/key"
	s.Get(desk, key).Want(t, http.StatusForbidden)
	webtest.CheckPage(t, key, s.Get(officer, key).Want(t, http.StatusOK, "Make a backup once voting has opened", "needed until the result is final").Text)
	s.Post(officer, key+"/save", "code", "000000").Want(t, http.StatusOK, "Wrong or already used code")
	code := s.AddUser("otto", 0)
	_, err = s.Users.ChangeRoles(t.Context(), "otto", users.Officer, 0)
	nodetest.Must(t, err)
	otto := s.Login("otto", code)
	saved := s.Post(otto, key+"/save", "code", code()).Want(t, http.StatusOK, `"seed"`)
	if !strings.HasPrefix(saved.Header.Get("Content-Disposition"), "attachment") {
		t.Error("the key share is sent inline, want an attachment")
	}
	s.Post(officer, key+"/forget", "sure", "yes").Want(t, http.StatusOK, "still needed")
	s.UploadAs(officer, key+"/restore", "file", saved.Text).Want(t, http.StatusOK, "never overwritten")
	nodetest.Must(t, trustee.In(dir).Forget(t.Context(), defined.Ballot.ID)) // its disk broke
	s.Get(officer, key).Want(t, http.StatusOK, "This computer does not have your part")
	s.UploadAs(officer, key+"/restore", "file", "{}").Want(t, http.StatusOK, "not a trustee")
	s.UploadAs(officer, key+"/restore", "file", saved.Text).Want(t, http.StatusSeeOther)
	s.Get(officer, key).Want(t, http.StatusOK, "Save a copy")
	s.KeepsSecret(regexp.MustCompile(`"seed": "([0-9a-f]+)"`).FindStringSubmatch(saved.Text)[1])
}
