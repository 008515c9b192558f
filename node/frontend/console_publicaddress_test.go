package frontend_test

import (
	"net/http"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/ledger/needtest"
	"pyvnode/node"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/node/nodetest/webtest"
)

// inRoom starts a node whose local network is the address in lan.
func inRoom(t *testing.T, lan *atomic.Value) *webtest.Site {
	t.Helper()
	lan.Store("127.0.0.1")
	return webtest.NewSite(t, web.Options{}, func(o *node.RunOptions) {
		o.Cast, o.Address.Listen = true, "127.0.0.1:0"
		o.Address.FindLAN = func() (netip.Addr, bool) { return netip.MustParseAddr(lan.Load().(string)), true }
	})
}

func TestPublicAddressCanBeSetTestedAndTurnedOff(t *testing.T) {
	t.Parallel()
	s := inRoom(t, new(atomic.Value))
	admin, officer := s.Officer("ada", users.Admin), s.Officer("olga", users.Officer)
	s.Post(officer, "/address", "address", "lan").Want(t, http.StatusForbidden)
	s.Get(officer, "/address").Want(t, http.StatusOK, "Only an administrator")
	rejected := s.Post(admin, "/address", "address", "<b>/x").Want(t, http.StatusUnprocessableEntity, "This is not a web address", `value="&lt;b&gt;/x"`)
	webtest.CheckPage(t, "address", rejected.Text)

	s.Post(admin, "/address", "address", "lan", "next", "/votes").Want(t, http.StatusSeeOther)
	status := s.Node.Status()
	page := s.Get(admin, "/address?next=/votes").Want(t, http.StatusOK, status.CastPage, `<svg class="qr"`, "Waiting for a phone", "not encrypted")
	webtest.CheckPage(t, "address", page.Text)

	public := &webtest.Site{T: t, URL: status.CastPage, Dir: s.Dir, Node: s.Node}
	public.Get(public.Browser(), "/en").Want(t, http.StatusOK, status.Public)
	public.Get(public.Browser(), "/results/en/check").Want(t, http.StatusOK)
	for _, path := range []string{"/login", "/console/login", "/results/login", "/api/v1/status", "/results/../login"} {
		public.Get(admin, path).Want(t, http.StatusNotFound)
	}

	api := s.As("robot", users.Admin)
	if a := webtest.Decode[health.Address](t, api.Send(http.MethodPost, "address/test", "")); !a.Works() || a.URL != status.CastPage {
		t.Errorf("tested address = %+v, want a working voting page", a)
	}
	api.Send(http.MethodPut, "address", `{"address": "off"}`).Want(t, http.StatusOK)
	if status := s.Node.Status(); status.Address != nil || status.CastPage != "" || status.Public != "" {
		t.Errorf("address = %+v after turning it off, want no address or public pages", status.Address)
	}
}

func TestReprintedCardsKeepTheirCodes(t *testing.T) {
	t.Parallel()
	lan := new(atomic.Value)
	s := inRoom(t, lan)
	c := s.Officer("olga", users.Officer|users.Admin)
	const passphrase = "a boat for every member"
	client, err := localapi.Dial(t.Context(), s.Dir)
	nodetest.Must(t, err)
	defer client.Close()
	ballot := "/elections/" + ballottest.Act(t, remote.Elections(client), ballots.Act{Action: election.ActionDefine, Draft: ballottest.Roof()}).Ballot.ID.String()
	list := s.Upload(c, ballot+"/list", "Name;E-mail;Card\nAna;ana@planted.example;card\nBen;;card\nCem;;card\n", "passphrase", passphrase, "again", passphrase)
	s.Post(c, ballot+"/list/enter", "file", list.Value(t, "file")).Want(t, http.StatusSeeOther)
	s.WaitFor(c, ballot+"/cards", "Print 3 cards")
	webtest.CheckPage(t, "cards", s.Get(c, ballot+"/cards").Want(t, http.StatusOK, "cannot vote on their phones yet", "Print the 2 without email").Text)

	codes := func(page string, form ...string) []string {
		t.Helper()
		return regexp.MustCompile(`class="code">[^/]+`).FindAllString(s.Post(c, ballot+"/cards/print", form...).Want(t, http.StatusOK, page).Text, -1)
	}
	first := codes("pyvnode program")
	s.Post(c, "/address", "address", "lan").Want(t, http.StatusSeeOther)
	s.Get(c, ballot).Want(t, http.StatusOK, "The address has changed since you printed")
	page, records := s.Node.Status().CastPage, s.Node.Status().Records
	if again := codes(page, "layout", "small"); len(first) != 3 || !slices.Equal(first, again) || s.Node.Status().Records != records {
		t.Errorf("printed codes %v, then %v; want the same 3 codes and no new records", first, again)
	}
	if some := codes(page, "who", "no-email"); !slices.Equal(some, first[1:]) {
		t.Errorf("codes of members without email = %v, want all but the first", some)
	}
	s.Post(c, ballot+"/cards/print", "find", "nobody").Want(t, http.StatusBadRequest)
	api := s.As("petra", users.Officer).Send(http.MethodPost, ballot[1:]+"/cards", `{"no_email": true}`).Want(t, http.StatusOK, page, first[1], first[2])
	if strings.Contains(api.Text, first[0]) {
		t.Error("the API returned the card of a member who has an email address")
	}
	s.As("dora", users.Desk).Send(http.MethodPost, ballot[1:]+"/cards", `{}`).Want(t, http.StatusForbidden)

	// A replaced card is left out, and its replacement is printed.
	reg := regexp.MustCompile(`/voter/[0-9a-f]+`).FindString(s.Post(c, ballot+"/voters", "find", "Ben").Text)
	s.Post(c, ballot+reg+"/card", "sure", "yes").Want(t, http.StatusSeeOther)
	if now := codes(page); len(now) != 3 || now[0] != first[0] || now[1] == first[1] {
		t.Errorf("codes went from %v to %v, want only the second replaced", first, now)
	}

	needtest.LoopbackAddress(t, "127.0.0.9")
	lan.Store("127.0.0.9") // where nothing listens
	if refused := s.Post(c, ballot+"/cards/print"); refused.StatusCode == http.StatusOK || !strings.Contains(refused.Text, "Nothing answered") {
		t.Errorf("printing with an unreachable address: %s, want a refusal that names the cause", refused.Status)
	}
	s.Get(c, ballot).Want(t, http.StatusOK, "Fix the address")
	codes("http://127.0.0.9", "untested", "yes")

	s.Confirm(c, ballot+"/cards/remove", "can no longer be printed")
	s.Get(c, ballot+"/cards").Want(t, http.StatusOK, "There are no cards to print")
}
