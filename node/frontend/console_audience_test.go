package frontend_test

import (
	"net/http"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/node/base/access/users"
	"pyvnode/node/nodetest/webtest"
	"pyvnode/node/services/audience"
)

// wantAudience checks who may read the only subject of a network.
func wantAudience(t *testing.T, api webtest.Program, when, want string) {
	t.Helper()
	answer := api.Send(http.MethodGet, "audiences", "").Want(t, http.StatusOK)
	if !strings.Contains(answer.Text, `"audience":"`+want+`"`) {
		t.Fatalf("%s: got %s, want the audience %s", when, answer.Text, want)
	}
}

func TestOnlyTreasurerChoosesBooksAudience(t *testing.T) {
	t.Parallel()
	const path = "/readers/audience"
	s := startNode(t, ledger.GenesisDoc{Private: true}).Site
	book := strings.TrimPrefix(s.EmptyBook("Fees"), "/books/")
	treasurer, others := s.Officer("tom", users.Treasurer), loginWithout(s, users.Treasurer)
	api := s.As("reader", users.Records)

	// Officers may use the route, but only for votes and meetings.
	s.Post(others, path, "subject", book, "audience", audience.Everyone, "sure", "yes").Want(t, http.StatusForbidden)
	step := s.Post(treasurer, path, "subject", book, "audience", audience.Everyone).Want(t, http.StatusOK, "Fees")
	wantAudience(t, api, "before the confirmation", audience.Members)
	s.Post(treasurer, path, step.FormsTo(t, path, "sure", "yes")...).Want(t, http.StatusSeeOther)
	wantAudience(t, api, "after the confirmation", audience.Everyone)

	s.Post(others, path, "subject", book, "audience", audience.Members).Want(t, http.StatusForbidden)
	wantAudience(t, api, "after a forbidden request", audience.Everyone)
	s.Post(treasurer, path, "subject", book, "audience", audience.Members).Want(t, http.StatusSeeOther)
	wantAudience(t, api, "after closing the book to the public", audience.Members)
}

func TestOnlyTreasurerRepublishesBookAfterKeyRotation(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	const path = "/readers/republish"
	s := startNode(t, ledger.GenesisDoc{Private: true, Parties: ledger.Parties{{}: "Office"}}).Site
	s.EmptyBook("Fees")
	s.As("tina", users.Treasurer).Send(http.MethodPost, "audiences", `{"subject": "Fees", "audience": "everyone"}`).
		Want(t, http.StatusOK)
	oldKey := ownKey(s)
	s = postAndRestart(t, s, s.Officer("anna", users.Admin), "/parties/propose", "rotate", "yes", "seen", "yes", "sure", "yes")
	if ownKey(s) == oldKey {
		t.Fatal("the key was not replaced")
	}
	api := s.As("reader", users.Records)

	s.Post(loginWithout(s, users.Officer|users.Treasurer), path).Want(t, http.StatusForbidden)
	s.Post(loginWithout(s, users.Treasurer), path).Want(t, http.StatusSeeOther) // republishes only votes and meetings
	wantAudience(t, api, "before the treasurer republishes", audience.Members)
	s.Post(s.Officer("tom", users.Treasurer), path).Want(t, http.StatusSeeOther)
	wantAudience(t, api, "after the treasurer republishes", audience.Everyone)
}

func TestAdministratorReplacesMemberLink(t *testing.T) {
	t.Parallel()
	const path = "/readers/link/replace"
	s := startNode(t, ledger.GenesisDoc{Private: true}).Site
	admin := s.Officer("anna", users.Admin)
	s.Post(admin, "/readers/link").Want(t, http.StatusOK)
	first := readAccess(t, s).Links[ownKey(s)]
	if first == nil {
		t.Fatal("no member link was stored")
	}

	s.Post(loginWithout(s, users.Admin), path, "sure", "yes").Want(t, http.StatusForbidden)
	s.Post(admin, path).Want(t, http.StatusOK)
	if !first.Equal(readAccess(t, s).Links[ownKey(s)]) {
		t.Fatal("the link changed before an administrator confirmed")
	}

	s.Post(admin, path, "sure", "yes").Want(t, http.StatusSeeOther)
	if next := readAccess(t, s).Links[ownKey(s)]; next == nil || first.Equal(next) {
		t.Errorf("the link's key is %x, want a new one", next)
	}
}
