package public

import (
	"path/filepath"

	"pyvnode/ledger"
)

// earlierPath is the path prefix of predecessor networks' sites. It is followed by the network's
// abbreviated hash.
const earlierPath = "/earlier/"

// mount serves the site of a predecessor network.
func (s *server) mount(n Node, dir string) error {
	g := n.Ledger().Genesis()
	path := earlierPath + g.Network().Short()
	e := newServer(n)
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
	Name string
	Path string // path of its home page, including the site's base
}

// linkTo returns a link to this site, or nil if s is nil.
func (s *server) linkTo(language string) *networkLink {
	if s == nil {
		return nil
	}
	return &networkLink{s.genesis().Name, s.Href("/" + language)}
}

func (s *server) genesis() *ledger.Genesis { return s.node.Ledger().Genesis() }
