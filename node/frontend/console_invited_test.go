package frontend_test

import (
	"net/http"
	"path/filepath"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/network/founding"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest/webtest"
)

func TestObserversInvitation(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{}, func(o *node.RunOptions) {
		o.Settings = []settings.Value{{Setting: settings.Setting{Name: settings.Listen}, Source: settings.FromDefault}}
	})
	admin := s.Login("anna", s.AddUser("anna", users.Administrator))
	office := ledgertest.Origin("office").PeerID()
	invitation := &founding.Invitation{
		Network: "Club",
		Node:    office,
		Addrs:   []string{"/ip4/127.0.0.1/tcp/1/p2p/" + office.String()},
		Founded: &ledger.Hash{1},
	}

	// The guest is sent to the page that has the network's fingerprint, and not the ledger's.
	s.Post(admin, "/setup/invited", "invitation", invitation.String()).Want(t, http.StatusOK, "Invite an observer")
	s.Get(admin, "/network/invite").Want(t, http.StatusOK, "Invite an observer", "Fingerprint of this network")

	if durable.Exists(filepath.Join(s.Dir, settings.ChosenFile)) {
		t.Error("reading an observer's invitation has changed the listen setting")
	}
}
