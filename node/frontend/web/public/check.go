package public

import (
	"crypto/sha256"
	"net/url"

	"pyvnode/ledger"
	"pyvnode/node/core/health"
	"pyvnode/node/core/tlog/tiles"
	"pyvnode/node/frontend/web"
)

// checkData is what the page "check" shows.
type checkData struct {
	*health.Status
	Others    []string // public pages of other members
	Addresses []string // addresses of this node's peers
	Logs      []shownLog
	Verifier  ledger.Hash // hash of verify.html

	Recount     recountLink
	RecountPage ledger.Hash // zero if the program lacks recount.html
}

// shownLog is the log of a member, for tools that read transparency logs.
type shownLog struct {
	Origin ledger.Origin
	Path   string // path of its newest checkpoint
}

func (s *server) showCheck(x *web.Exchange) error {
	data := checkData{Status: s.status(), Others: linksFor(x, s.node).partners, Verifier: sha256.Sum256(Verifier())}
	data.Recount = s.linkToRecount(x, url.Values{})
	data.RecountPage = RecountPageHash()
	for _, p := range data.Named {
		if s.node.Ledger().HoldsLog(p.Origin) {
			data.Logs = append(data.Logs, shownLog{p.Origin, "/tlog/" + tiles.Name(data.Network, p.Origin).String() + "/checkpoint"})
		}
		if p.Peer != nil && p.Peer.Addr != "" {
			data.Addresses = append(data.Addresses, p.Peer.Addr)
		}
	}
	return x.ShowPage("check", data)
}
