package network

import (
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/network/founding"
	"pyvnode/node/frontend/web"
)

// inviteData is what the page "invite" shows: an invitation to read the records of a network that exists.
type inviteData struct {
	*founding.Invitation
	Nearby string // key of a warning, if not everybody can reach this node
}

func (h *Handlers) showInvitation(x *web.Exchange) error {
	if x.HasRole(users.Admin) && h.SettingUp() { // the node is not in a real network yet
		return x.Redirect("/setup")
	}
	s := h.Node.Status()
	var tunnel []string
	if addr := s.TunnelAddr(); addr != "" {
		tunnel = []string{addr}
	}

	i := h.Node.Founding().ToRead(h.Reader().Genesis(), tunnel...)
	_, nearby := reachedAt(append(tunnel, s.Listen...))
	return x.ShowPage("invite", inviteData{i, nearby})
}
