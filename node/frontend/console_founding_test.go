package frontend_test

import (
	"bytes"
	"net/http"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/network/founding"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

// startVacant starts a node that has not yet founded or joined a network.
func startVacant(t *testing.T) *webtest.Site {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "node")
	_, err := node.DataDir(dir).FoundProvisional(t.Context())
	nodetest.Must(t, err)
	return webtest.RunSite(t, dir, web.Options{})
}

func readFounding(t *testing.T, s *webtest.Site) *founding.State {
	t.Helper()
	state, err := founding.Read(s.Dir)
	nodetest.Must(t, err)
	return state
}

func genesisOf(s *webtest.Site) *ledger.Genesis { return s.Node.Core().Host().Reader.Genesis() }

func TestAdministratorFoundsNetworkAlone(t *testing.T) {
	t.Parallel()
	const path = "/setup/start"
	s := startVacant(t)
	admin := s.Officer("anna", users.Admin)
	form := []string{"party", "Choir", "who", "alone", "readers", "members"}

	s.Post(loginWithout(s, users.Admin), path, form...).Want(t, http.StatusForbidden)
	s.Post(admin, path, "who", "alone").Want(t, http.StatusUnprocessableEntity)
	s.Post(admin, path, "party", "Choir").Want(t, http.StatusUnprocessableEntity)
	if readFounding(t, s).Decided != nil {
		t.Fatal("a refused request founded a network")
	}

	s = postAndRestart(t, s, admin, path, form...)
	if g := genesisOf(s); g.Name != "Choir" || !g.Private || g.Parties.Of(ownKey(s)) != "Choir" {
		t.Fatalf("the network is %q with the parties %v and private = %v", g.Name, g.Parties, g.Private)
	}

	// Sending the form again must not replace the network.
	s.Post(s.Officer("adam", users.Admin), path, "party", "Band", "who", "alone").Want(t, http.StatusUnprocessableEntity)
	if !bytes.Equal(readFounding(t, s).Decided, genesisOf(s).Bytes()) {
		t.Error("a node that has a network founded another")
	}
}

func TestAdministratorEditsAndAbandonsPlan(t *testing.T) {
	t.Parallel()
	const guests = "/setup/guests"
	s := startVacant(t)
	admin, others := s.Officer("anna", users.Admin), loginWithout(s, users.Admin)
	wantGuests := func(want ...string) []*founding.Guest {
		t.Helper()
		plan := readFounding(t, s).Plan
		if plan == nil {
			t.Fatal("no plan is stored")
		}
		var names []string
		for _, g := range plan.Guests {
			names = append(names, g.Name)
		}
		if !slices.Equal(names, want) {
			t.Fatalf("the guests are %q, want %q", names, want)
		}
		return plan.Guests
	}
	form := []string{"network", "Relief", "party", "Office", "others", "North\r\nSouth"}

	s.Post(others, "/setup/plan", form...).Want(t, http.StatusForbidden)
	if plan := readFounding(t, s).Plan; plan != nil {
		t.Fatalf("a forbidden request stored the plan %+v", plan)
	}
	wantChosen(t, s, nil)
	s.Post(admin, "/setup/plan", form...).Want(t, http.StatusSeeOther)
	wantChosen(t, s, map[string]any{settings.Listen: listenEverywhere()})
	invited := wantGuests("North", "South")
	north, south := invited[0].ID(), invited[1].ID()

	s.Get(others, guests+"/"+north+"/file").Want(t, http.StatusForbidden) // an invitation lets its holder answer
	s.Post(others, guests, "do", "remove", "id", south).Want(t, http.StatusForbidden)
	s.Post(admin, guests, "do", "add", "name", "West").Want(t, http.StatusSeeOther)
	wantGuests("North", "South", "West")
	s.Post(admin, guests, "do", "remove", "id", south).Want(t, http.StatusSeeOther)
	s.Post(admin, guests, "do", "renew", "id", north).Want(t, http.StatusSeeOther)
	renewed := wantGuests("North", "West")[0].ID()
	s.Get(admin, guests+"/"+north+"/file").Want(t, http.StatusNotFound)
	s.Get(admin, guests+"/"+renewed+"/file").Want(t, http.StatusOK)

	s.Post(others, "/setup/abandon", "sure", "yes").Want(t, http.StatusForbidden)
	s.Post(admin, "/setup/abandon").Want(t, http.StatusOK)
	wantGuests("North", "West")
	s.Post(admin, "/setup/abandon", "sure", "yes").Want(t, http.StatusSeeOther)
	if plan := readFounding(t, s).Plan; plan != nil {
		t.Errorf("the abandoned plan is still stored: %+v", plan)
	}
}

func TestNetworkIsFoundedOnlyAfterThePhrasesMatch(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	founder, guest := startVacant(t), startVacant(t)
	founderAdmin, founderOthers := founder.Officer("anna", users.Admin), loginWithout(founder, users.Admin)
	guestAdmin, guestOthers := guest.Officer("nadia", users.Admin), loginWithout(guest, users.Admin)
	founder.Post(founderAdmin, "/setup/plan", "network", "Relief", "party", "Office", "others", "North").Want(t, http.StatusSeeOther)
	wantRestartRequest(t, founder) // to listen for partners
	id := readFounding(t, founder).Plan.Guests[0].ID()
	invitation := founder.Get(founderAdmin, "/setup/guests/"+id+"/file").Want(t, http.StatusOK).Text
	answer := []string{"invitation", invitation, "party", "North"}

	guest.Post(guestOthers, "/setup/answer", answer...).Want(t, http.StatusForbidden)
	if readFounding(t, guest).Joining != nil {
		t.Fatal("a forbidden request answered the invitation")
	}
	guest.Post(guestAdmin, "/setup/answer", answer...).Want(t, http.StatusSeeOther)
	guest.Post(guestAdmin, "/setup/compared", "same", "no").Want(t, http.StatusSeeOther)
	if readFounding(t, guest).Joining != nil {
		t.Fatal("the guest is still joining although the phrases differed")
	}

	guest.Post(guestAdmin, "/setup/answer", answer...).Want(t, http.StatusSeeOther)
	guest.Post(guestOthers, "/setup/compared", "same", "yes").Want(t, http.StatusForbidden)
	joining := readFounding(t, guest).Joining
	if joining == nil || joining.Same {
		t.Fatalf("before the comparison, the guest's state is %+v", joining)
	}
	guest.Post(guestAdmin, "/setup/compared", "same", "yes").Want(t, http.StatusSeeOther)
	if !readFounding(t, guest).Joining.Same {
		t.Error("the guest's comparison was not stored")
	}

	same := []string{"do", "same", "id", id, "phrase", string(joining.Phrase)}
	founder.Post(founderOthers, "/setup/guests", same...).Want(t, http.StatusForbidden)
	founder.Post(founderAdmin, "/setup/guests", "do", "same", "id", id, "phrase", "other").Want(t, http.StatusUnprocessableEntity)
	founder.Post(founderAdmin, "/setup/found", "sure", "yes").Want(t, http.StatusSeeOther) // back to the plan
	founder.Post(founderAdmin, "/setup/guests", same...).Want(t, http.StatusSeeOther)
	founder.Post(founderOthers, "/setup/found", "sure", "yes").Want(t, http.StatusForbidden)
	founder.Post(founderAdmin, "/setup/found").Want(t, http.StatusOK, "Office, North")
	if readFounding(t, founder).Decided != nil {
		t.Fatal("the network was founded before the administrator confirmed")
	}

	founder = postAndRestart(t, founder, founderAdmin, "/setup/found", "sure", "yes")
	if g := genesisOf(founder); g.Name != "Relief" || g.Parties.Of(ownKey(guest)) != "North" {
		t.Errorf("the network is %q with the parties %v", g.Name, g.Parties)
	}
}

func TestBackupIsRestoredOnlyOntoAVacantNode(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	const path, passphrase = "/setup/restore", "four words for later"
	lost := startNode(t, networkWith()).Site
	lost.Store("note", "text", "in the backup")
	code := lost.AddUser("anna", users.Administrator)
	anna := lost.Login("anna", code)
	lost.Post(anna, "/backup", "passphrase", passphrase, "again", passphrase, "code", code()).Want(t, http.StatusSeeOther)
	lost.WaitFor(anna, "/backup", "Your backup is ready.")
	archive := lost.Get(anna, "/backup/file").Want(t, http.StatusOK).Text
	upload := func(s *webtest.Site, c *http.Client) webtest.Answer {
		return s.UploadAs(c, path, "file", archive, "secret", passphrase, "alone", "yes")
	}
	hasUpload := func(s *webtest.Site) bool { return durable.Exists(filepath.Join(s.Dir, "backup-to-restore")) }
	wantNothingStaged := func(s *webtest.Site, when string) {
		t.Helper()
		if readFounding(t, s).Restored || hasUpload(s) {
			t.Fatalf("%s, the backup is staged or its upload remains", when)
		}
	}

	upload(lost, anna).Want(t, http.StatusSeeOther)
	// The restore runs in the background, and removes the upload when it ends.
	for deadline := time.Now().Add(time.Minute); hasUpload(lost) && time.Now().Before(deadline); {
		time.Sleep(10 * time.Millisecond)
	}
	wantNothingStaged(lost, "on a node that is in use")
	key := ownKey(lost)
	nodetest.Must(t, lost.Node.Close())

	s := startVacant(t)
	admin := s.Officer("ben", users.Admin)
	upload(s, loginWithout(s, users.Admin)).Want(t, http.StatusForbidden)
	wantNothingStaged(s, "after a forbidden request")
	s.UploadAs(admin, path, "file", archive[:len(archive)/2+1]).Want(t, http.StatusUnprocessableEntity)
	wantNothingStaged(s, "after a truncated upload")

	upload(s, admin).Want(t, http.StatusSeeOther)
	wantRestartRequest(t, s)
	s = runAgain(t, s)
	if notes := s.Node.Core().Host().Reader.Store().Count("note"); ownKey(s) != key || notes != 1 {
		t.Errorf("the restored node has the key %s and %d notes, want %s and 1", ownKey(s), notes, key)
	}
}
