package console

import (
	"pyvnode/node/access/users"
	"pyvnode/node/network/founding"
	"pyvnode/node/web"
)

// inviteData is what the page "invite" shows: an invitation to read the records of a network that exists.
type inviteData struct {
	*founding.Invitation
	Nearby string // key of a warning, if not everybody can reach this node
}

func (c *console) showInvitation(x *web.Exchange) error {
	if x.HasRole(users.Admin) && c.settingUp() { // the node is not in a real network yet
		return x.Redirect("/setup")
	}
	s := c.Node.Status()
	i := c.Node.Founding().ToRead(c.Node.Reader().Genesis())
	_, nearby := reachedAt(s.Listen)
	return x.ShowPage("invite", inviteData{i, nearby})
}
