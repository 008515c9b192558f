package frontend_test

import (
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/network/founding"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

// startNewcomer starts a node that has answered an invitation from a node that is now offline.
func startNewcomer(t *testing.T, handover bool) *webtest.Site {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "node")
	_, err := node.DataDir(dir).FoundProvisional(t.Context())
	nodetest.Must(t, err)

	office := ledgertest.Origin("office").PeerID()
	i := &founding.Invitation{
		Network:  "Town",
		From:     "Office",
		To:       "Oak",
		Node:     office,
		Addrs:    []string{"/ip4/127.0.0.1/tcp/1/p2p/" + office.String()},
		Token:    make([]byte, 16),
		Handover: handover,
	}
	if handover {
		i.Succeeds = &ledger.Hash{1}
	}
	state := founding.State{Joining: &founding.Joining{Invitation: i, Party: "Oak", Same: true, Key: ledgertest.Origin("oak")}}
	nodetest.Must(t, state.Write(dir))
	return webtest.RunSite(t, dir, web.Options{})
}

func TestNewcomerWaitsInTheConsole(t *testing.T) {
	t.Parallel()
	for answerPage, handover := range map[string]bool{"/parties": true, "/setup": false} {
		t.Run(answerPage[1:], func(t *testing.T) {
			t.Parallel()
			s := startNewcomer(t, handover)
			admin := s.Officer("anna", users.Admin|users.Officer)

			home := s.Get(admin, "/").Want(t, http.StatusOK, "Waiting to join", "See your answer")
			for _, offer := range []string{"Finish setting up", "/votes/new"} {
				if strings.Contains(home.Text, offer) {
					t.Errorf("Home offers %q", offer)
				}
			}
			s.Get(admin, "/records").Want(t, http.StatusOK, "has answered an invitation")
			s.Get(admin, "/setup/vote").Want(t, http.StatusSeeOther)
			s.Post(admin, "/setup/start", "party", "Oak", "who", "alone").Want(t, http.StatusUnprocessableEntity, "waits to join")
			s.Get(admin, answerPage).Want(t, http.StatusOK, "Withdraw your answer")

			const withdraw = "/setup/withdraw"
			s.Post(loginWithout(s, users.Admin), withdraw, "sure", "yes").Want(t, http.StatusForbidden)
			s.Post(admin, withdraw).Want(t, http.StatusOK, "do not count on you")
			s.Post(admin, withdraw, "sure", "yes").Want(t, http.StatusOK, "may still count on this node", "I have told")
			s.Post(admin, withdraw, "force", "yes").Want(t, http.StatusOK, "I have told")
			if readFounding(t, s).Joining == nil {
				t.Fatal("the answer was withdrawn without the user's consent to the risk")
			}
			s.Post(admin, withdraw, "sure", "yes", "force", "yes").Want(t, http.StatusSeeOther)
			s.Get(admin, "/").Want(t, http.StatusOK, "Finish setting up")
		})
	}
}

func TestInvitationToAChangeCanBeWithdrawn(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	admin := s.Officer("anna", users.Admin)
	_, err := s.Node.Core().Parties().Invite(t.Context(), "Eml")
	nodetest.Must(t, err)

	const path = "/parties/uninvite"
	s.Get(admin, "/parties").Want(t, http.StatusOK, path)
	s.Post(loginWithout(s, users.Admin), path, "guest", "Eml", "sure", "yes").Want(t, http.StatusForbidden)
	s.Post(admin, path, "guest", "Eml").Want(t, http.StatusOK, "stops working")
	s.Post(admin, path, "guest", "Eml", "sure", "yes").Want(t, http.StatusSeeOther)
	s.Post(admin, path, "guest", "Eml", "sure", "yes").Want(t, http.StatusUnprocessableEntity, "has not been invited")
}
