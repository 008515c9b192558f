package frontend_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/readers"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

// loginWithout returns a browser of a new user who has every console role except the given ones.
func loginWithout(s *webtest.Site, roles users.Roles) *http.Client {
	s.T.Helper()
	const all = users.Admin | users.Officer | users.Desk | users.Treasurer | users.Records | users.Files
	return s.Officer("without "+roles.String(), all&^roles)
}

// runAgain stops a site's node, completes any change of network, and starts the node again.
func runAgain(t *testing.T, s *webtest.Site) *webtest.Site {
	t.Helper()
	nodetest.Must(t, s.Node.Close())
	nodetest.Must(t, node.DataDir(s.Dir).Settle(t.Context(), slog.New(slog.DiscardHandler)))
	return webtest.RunSite(t, s.Dir, web.Options{}, webtest.Alone)
}

// postAndRestart sends a form whose response waits for the node to stop, and starts the node again.
func postAndRestart(t *testing.T, s *webtest.Site, c *http.Client, path string, pairs ...string) *webtest.Site {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	stopped := make(chan error, 1)
	go func() { stopped <- errors.Join(s.Node.Wait(ctx), s.Node.Close()) }()

	s.Post(c, path, pairs...).Want(t, http.StatusSeeOther)
	if err := <-stopped; !errors.Is(err, node.ErrDecided) {
		t.Fatalf("after %s, the node did not ask for a restart: %v", path, err)
	}
	return runAgain(t, s)
}

// wantRestartRequest fails unless the node asks to be restarted.
func wantRestartRequest(t *testing.T, s *webtest.Site) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := s.Node.Wait(ctx); !errors.Is(err, node.ErrDecided) {
		t.Fatalf("the node did not ask for a restart: %v", err)
	}
}

// networkWith returns the genesis document of a network with partners, whose nodes never run.
func networkWith(partners ...string) ledger.GenesisDoc {
	doc := ledger.GenesisDoc{Name: "Relief", Parties: ledger.Parties{{}: "Office"}}
	for _, name := range partners {
		doc.Members = append(doc.Members, ledgertest.Origin(name))
		doc.Parties[ledgertest.Origin(name)] = name
	}
	return doc
}

func ownKey(s *webtest.Site) ledger.Origin {
	own, _ := s.Node.Core().Host().Reader.Own()
	return own
}

func readAccess(t *testing.T, s *webtest.Site) *readers.State {
	t.Helper()
	state, err := readers.Read(t.Context(), s.Node.Core().Host().Reader)
	nodetest.Must(t, err)
	return state
}

func TestAdministratorAdmitsAndRemovesObserver(t *testing.T) {
	t.Parallel()
	const admit, remove = "/network/observers", "/network/observers/remove"
	s := startNode(t, ledger.GenesisDoc{Private: true}).Site
	admin, others := s.Officer("anna", users.Admin), loginWithout(s, users.Admin)
	auditor := ledgertest.Origin("auditor")
	wantAdmitted := func(when string, want bool) {
		t.Helper()
		if got := readAccess(t, s).IsObserver(auditor); got != want {
			t.Fatalf("%s: admitted = %v, want %v", when, got, want)
		}
	}
	form := []string{"peer", auditor.String(), "name", "Auditor"}
	confirmed := append([]string{"sure", "yes"}, form...)

	s.Post(others, admit, confirmed...).Want(t, http.StatusForbidden)
	s.Post(admin, admit, "peer", "not a key", "name", "Auditor", "sure", "yes").Want(t, http.StatusUnprocessableEntity)
	s.Post(admin, admit, form...).Want(t, http.StatusOK, "Admit the observer")
	wantAdmitted("before the confirmation", false)
	s.Post(admin, admit, confirmed...).Want(t, http.StatusSeeOther)
	wantAdmitted("after the admission", true)

	s.Post(others, remove, confirmed...).Want(t, http.StatusForbidden)
	s.Post(admin, remove, form...).Want(t, http.StatusOK, "Remove the observer")
	wantAdmitted("before the removal is confirmed", true)
	s.Post(admin, remove, confirmed...).Want(t, http.StatusSeeOther)
	wantAdmitted("after the removal", false)
}

func TestAdministratorDismissesKeyAlarm(t *testing.T) {
	t.Parallel()
	const path = "/network/key/dismiss"
	s := startNode(t, networkWith()).Site
	alarm := health.Foreign{Network: s.Node.Status().Network, Origin: ownKey(s), First: 1, Last: 2}
	nodetest.Must(t, alarm.Raise(s.Dir))

	s.Post(loginWithout(s, users.Admin), path).Want(t, http.StatusForbidden)
	if got, err := health.ReadForeign(s.Dir, alarm.Origin); err != nil || got == nil {
		t.Fatalf("after a forbidden request, the alarm is %v, %v", got, err)
	}
	s.Post(s.Officer("anna", users.Admin), path).Want(t, http.StatusSeeOther)
	if got, err := health.ReadForeign(s.Dir, alarm.Origin); err != nil || got != nil {
		t.Errorf("after its dismissal, the alarm is %v, %v", got, err)
	}
}

func isRevoked(s *webtest.Site) bool {
	return s.Node.Core().Host().Reader.Store().EvidenceOf(ownKey(s)) != nil
}

func TestRevokingTheKeyNeedsRoleConfirmationAndCode(t *testing.T) {
	t.Parallel()
	const path = "/network/key/revoke"
	s := startNode(t, networkWith("North", "South", "West")).Site
	adminCode, otherCode := s.AddUser("anna", users.Administrator), s.AddUser("olga", 0)
	_, err := s.Users.ChangeRoles(t.Context(), "olga", users.Officer|users.Treasurer, 0)
	nodetest.Must(t, err)
	admin, other := s.Login("anna", adminCode), s.Login("olga", otherCode)
	code := adminCode()

	s.Post(other, path, "sure", "yes", "code", otherCode()).Want(t, http.StatusForbidden)
	s.Post(admin, path, "code", code).Want(t, http.StatusSeeOther)
	s.Post(admin, path, "sure", "yes").Want(t, http.StatusOK, "Wrong or already used code")
	if isRevoked(s) {
		t.Fatal("a refused request revoked the key")
	}

	s.Post(admin, path, "sure", "yes", "code", code).Want(t, http.StatusSeeOther)
	if !isRevoked(s) {
		t.Error("the key was not revoked")
	}
}

func TestKeyThatTheQuorumNeedsIsNotRevoked(t *testing.T) {
	t.Parallel()
	s := startNode(t, networkWith("North")).Site
	code := s.AddUser("anna", users.Administrator)
	admin := s.Login("anna", code)

	s.Post(admin, "/network/key/revoke", "sure", "yes", "code", code()).Want(t, http.StatusOK, "would remain")
	if isRevoked(s) {
		t.Error("the key was revoked, so no quorum can replace it")
	}
}

// wantChosen compares the settings that the console has saved. A nil map means that it has saved none.
func wantChosen(t *testing.T, s *webtest.Site, want map[string]any) {
	t.Helper()
	var got map[string]any
	raw, err := os.ReadFile(filepath.Join(s.Dir, settings.ChosenFile))
	if !errors.Is(err, fs.ErrNotExist) {
		nodetest.Must(t, errors.Join(err, json.Unmarshal(raw, &got)))
	}
	if len(got)+len(want) > 0 && !reflect.DeepEqual(got, want) {
		t.Errorf("the saved settings are %v, want %v", got, want)
	}
}

// listenEverywhere returns the saved form of the setting that lets other nodes connect.
func listenEverywhere() (addrs []any) {
	for addr := range strings.SplitSeq(settings.ListenEverywhere, ",") {
		addrs = append(addrs, addr)
	}
	return addrs
}

// withSetting tells the console a setting's value and source. The node itself does not use it.
func withSetting(name, text string, source settings.Source) func(*node.RunOptions) {
	return func(o *node.RunOptions) {
		o.Settings = append(o.Settings, settings.Value{Setting: settings.Setting{Name: name}, Text: text, Source: source})
	}
}

func TestAdministratorAnnouncesAddress(t *testing.T) {
	t.Parallel()
	const path = "/setup/address"
	s := webtest.NewSite(t, web.Options{})
	admin := s.Officer("anna", users.Admin)

	s.Post(loginWithout(s, users.Admin), path, "address", "localhost", "page", "/network").Want(t, http.StatusForbidden)
	for _, invalid := range []string{"two words", "localhost:port", "localhost/tcp/1", "localhost:70000"} {
		s.Post(admin, path, "address", invalid, "page", "/network").Want(t, http.StatusBadRequest)
	}
	wantChosen(t, s, nil)

	listen := listenEverywhere()
	for typed, want := range map[string]string{
		"localhost":      "/dns/localhost/tcp/4711",
		"127.0.0.1:4712": "/ip4/127.0.0.1/tcp/4712",
		"[::1]":          "/ip6/::1/tcp/4711",
	} {
		s.Post(admin, path, "address", typed, "page", "/network").Want(t, http.StatusSeeOther)
		wantChosen(t, s, map[string]any{settings.Announce: []any{want}, settings.Listen: listen})
		wantRestartRequest(t, s)
	}

	s.Post(admin, path, "address", "", "page", "/network").Want(t, http.StatusSeeOther)
	wantChosen(t, s, map[string]any{settings.Listen: listen})
}

func TestConsoleLeavesTheOperatorsListenSetting(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{}, withSetting(settings.Listen, "/ip4/127.0.0.1/tcp/0", settings.FromFlag))

	s.Post(s.Officer("anna", users.Admin), "/setup/address", "address", "localhost").Want(t, http.StatusSeeOther)
	wantChosen(t, s, map[string]any{settings.Announce: []any{"/dns/localhost/tcp/4711"}})
}

func TestTurningThePublicAddressOffClosesSeparatePages(t *testing.T) {
	t.Parallel()
	const listen = "127.0.0.1:4781"
	s := webtest.NewSite(t, web.Options{}, withSetting(settings.WebPublicListen, listen, settings.FromConsole))
	nodetest.Must(t, settings.Choose(s.Dir, map[string]string{settings.WebPublicListen: listen}))

	s.Post(loginWithout(s, users.Admin), "/address", "address", settings.Off).Want(t, http.StatusForbidden)
	wantChosen(t, s, map[string]any{settings.WebPublicListen: listen})

	s.Post(s.Officer("anna", users.Admin), "/address", "address", settings.Off).Want(t, http.StatusSeeOther)
	wantChosen(t, s, nil)
	wantRestartRequest(t, s)
}

func TestAdministratorChangesPartysAddress(t *testing.T) {
	t.Parallel()
	s := startNode(t, networkWith("North")).Site
	admin, north := s.Officer("anna", users.Admin), ledgertest.Origin("North")
	post := func(c *http.Client, party ledger.Origin, address string) webtest.Answer {
		return s.Post(c, "/setup/peer", "party", party.String(), "address", address, "page", "/network")
	}

	post(admin, north, "127.0.0.1:1").Want(t, http.StatusSeeOther)
	post(admin, north, "127.0.0.1:2").Want(t, http.StatusSeeOther)
	wantRestartRequest(t, s)
	post(loginWithout(s, users.Admin), north, "127.0.0.1:3").Want(t, http.StatusForbidden)
	post(admin, ledgertest.Origin("stranger"), "127.0.0.1:4").Want(t, http.StatusBadRequest)
	post(admin, north, "").Want(t, http.StatusBadRequest)

	peers, err := settings.ReadPeers(filepath.Join(s.Dir, settings.BootstrapFile))
	nodetest.Must(t, err)
	want := fmt.Sprintf("[{%s: [/ip4/127.0.0.1/tcp/2]}]", north.PeerID())
	if got := fmt.Sprint(peers); got != want {
		t.Errorf("the saved peers are %s, want %s", got, want)
	}
}

func TestAdministratorProposesFinishesAndWithdrawsChange(t *testing.T) {
	t.Parallel()
	s := startNode(t, networkWith("North")).Site
	admin, others := s.Officer("anna", users.Admin), loginWithout(s, users.Admin)
	wantProposals := func(when string, want int) []*change.Proposal {
		t.Helper()
		status, err := s.Node.Core().Parties().Status(t.Context())
		nodetest.Must(t, err)
		if len(status.Proposals) != want {
			t.Fatalf("%s: %d proposals are pending, want %d", when, len(status.Proposals), want)
		}
		return status.Proposals
	}
	confirmed := []string{"party", "Head office", "force", "yes", "seen", "yes", "sure", "yes"}

	s.Post(others, "/parties/propose", confirmed...).Want(t, http.StatusForbidden)
	// Confirming the override of a refusal does not confirm the change itself.
	s.Post(admin, "/parties/propose", "party", "Head office", "force", "yes", "sure", "yes").
		Want(t, http.StatusOK, "Propose the change")
	wantProposals("before the confirmation", 0)
	s.Post(admin, "/parties/propose", confirmed...).Want(t, http.StatusSeeOther)
	proposal := wantProposals("after the confirmation", 1)[0]

	decided := func() bool {
		raw, err := os.ReadFile(filepath.Join(s.Dir, change.Dir, "decisions.json"))
		if !errors.Is(err, fs.ErrNotExist) {
			nodetest.Must(t, err)
		}
		var decisions struct{ Finish ledger.Hash }
		return json.Unmarshal(raw, &decisions) == nil && decisions.Finish == proposal.ID
	}
	s.Post(others, "/parties/finish", "sure", "yes").Want(t, http.StatusForbidden)
	s.Post(admin, "/parties/finish").Want(t, http.StatusOK, `name="sure"`)
	s.Post(admin, "/parties/finish", "by", "North", "sure", "yes").
		Want(t, http.StatusUnprocessableEntity, "No change is under way")
	s.Post(admin, "/parties/finish", "follow", "yes", "sure", "yes").
		Want(t, http.StatusUnprocessableEntity, "waiting for your consent")
	if decided() {
		t.Fatal("a refused request stored the decision to finish")
	}
	s.Post(admin, "/parties/finish", "sure", "yes").Want(t, http.StatusSeeOther)
	if !decided() {
		t.Error("the decision to finish was not stored")
	}

	s.Post(others, "/parties/withdraw", "sure", "yes").Want(t, http.StatusForbidden)
	s.Post(admin, "/parties/withdraw").Want(t, http.StatusOK, "Withdraw the proposal")
	wantProposals("before the withdrawal is confirmed", 1)
	s.Post(admin, "/parties/withdraw", "sure", "yes").Want(t, http.StatusSeeOther)
	wantProposals("after the withdrawal", 0)
}

func TestConsoleLeavesTheOperatorsPeerList(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{}, withSetting(settings.Peers, "peers.json", settings.FromFlag))

	s.Post(s.Officer("anna", users.Admin), "/setup/peer", "party", ownKey(s).String(), "address", "127.0.0.1:1").
		Want(t, http.StatusBadRequest, "peers.json")
	if durable.Exists(filepath.Join(s.Dir, settings.BootstrapFile)) {
		t.Error("the console saved a peer list that the node would not read")
	}
}

func TestAdministratorChoosesAndRemovesRelay(t *testing.T) {
	t.Parallel()
	const path, token = "/setup/relay", "SECRETRELAYTOKEN23456723"
	s := webtest.NewSite(t, web.Options{})
	admin := s.Officer("anna", users.Admin)
	code := "/ip4/127.0.0.1/tcp/1/p2p/" + ledgertest.Origin("relay").String() + "#" + token

	s.Post(loginWithout(s, users.Admin), path, "relay", code, "page", "/network").Want(t, http.StatusForbidden)
	s.Post(admin, path, "relay", code[:30], "page", "/network").Want(t, http.StatusBadRequest)
	wantChosen(t, s, nil)

	s.Post(admin, path, "relay", code[:30]+"\r\n"+code[30:], "page", "/network").Want(t, http.StatusSeeOther)
	wantChosen(t, s, map[string]any{settings.Relays: []any{code}, settings.Listen: listenEverywhere()})
	s.KeepsSecret(token)

	s.Post(admin, path, "relay", "", "page", "/network").Want(t, http.StatusSeeOther)
	wantChosen(t, s, map[string]any{settings.Listen: listenEverywhere()})
}

func TestAdministratorInvitesParty(t *testing.T) {
	t.Parallel()
	s := startNode(t, networkWith()).Site

	s.Post(loginWithout(s, users.Admin), "/parties/invite", "name", "South").Want(t, http.StatusForbidden)
	wantChosen(t, s, nil)
	s.Post(s.Officer("anna", users.Admin), "/parties/invite", "name", "North").Want(t, http.StatusSeeOther)
	wantChosen(t, s, map[string]any{settings.Listen: listenEverywhere()})
	if plan := readFounding(t, s).Plan; plan == nil || len(plan.Guests) != 1 || plan.Guests[0].Name != "North" {
		t.Errorf("the stored plan is %+v, want one with North as its only guest", plan)
	}
}
