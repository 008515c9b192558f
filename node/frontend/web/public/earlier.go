package public

import (
	"cmp"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/node/frontend/web"
)

// earlierPath is the path prefix of predecessor networks' sites. It is followed by the network's
// abbreviated hash.
const earlierPath = "/earlier/"

// EarlierNode is the interface to a network that has ended.
type EarlierNode interface {
	Node
	// Certified reports whether a quorum of its parties signed its successor.
	Certified() bool
}

// mount serves the site of a predecessor network.
func (s *server) mount(n EarlierNode, dir string) error {
	g := n.Ledger().Genesis()
	path := earlierPath + g.Network().Short()
	e := newServer(n, s.gate)
	e.approved = n.Certified()
	dir = filepath.Join(dir, g.Network().Short())
	var err error
	if e.Server, err = s.Mount(path, g, e.site(dir)); err != nil {
		return err
	}
	e.downloads, e.after = newDownloads(e.Server, dir), s
	s.before = append(s.before, e)
	return nil
}

// networkLink leads to the site of another network.
type networkLink struct {
	Name     string
	Path     string // path of its home page, including the site's base
	Approved bool   // a quorum of its parties signed its successor
}

// linkTo returns a link to this site, or nil if s is nil.
func (s *server) linkTo(language string) *networkLink {
	if s == nil {
		return nil
	}
	return &networkLink{s.genesis().Name, s.Href("/" + language), s.approved}
}

func (s *server) genesis() *ledger.Genesis { return s.node.Ledger().Genesis() }

// movedTo returns a redirect to the same path on the site of an earlier network, or nil if ended is
// zero or names this site's own network.
func (s *server) movedTo(x *web.Exchange, ended ledger.Hash) error {
	if site := s.siteOf(ended); site != s {
		return &web.MovedError{Site: site.Server, Path: x.URL.Path}
	}
	return nil
}

// siteOf returns the site of an earlier network, or s if there is none with that ID.
func (s *server) siteOf(ended ledger.Hash) *server {
	for _, site := range cmp.Or(s.after, s).before {
		if site.genesis().Network() == ended {
			return site
		}
	}
	return s
}
