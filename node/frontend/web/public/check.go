package public

import (
	"cmp"
	"crypto/sha256"
	"net/url"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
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

	Fingerprint ledger.Hash
	Founding    string // path of the file with which the verifier accepts Fingerprint

	Recount     recountLink
	RecountPage ledger.Hash // zero if the program lacks recount.html
}

// fingerprint returns the ID of the earliest network from which only certified handovers lead to the site's.
func (s *server) fingerprint() ledger.Hash {
	own := s.genesis().Network()
	chain := cmp.Or(s.after, s).chain
	if chain == nil || chain.Index(own) < 0 {
		return own
	}
	return chain.Root(chain.Index(own)).Network()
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
	data.Fingerprint = s.fingerprint()
	data.Founding = "/files/genesis.json"
	if data.Fingerprint != data.Network {
		data.Founding = "/files/" + handover.ChainFile
	}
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
