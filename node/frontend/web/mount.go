package web

import (
	"errors"
	"net/http"
	"strings"

	"pyvnode/ledger"
)

// mounted is a site that is served below a path of another one.
type mounted struct {
	path string
	*Server
}

// Mount serves the site of another network's ledger below a path such as /earlier/3f2a. It must be
// called before [Server.Serve]. The mounted site shuts down with this one.
func (s *Server) Mount(path string, g *ledger.Genesis, site Site) (*Server, error) {
	o := s.o
	o.Base, o.Genesis = s.o.Base+path, g
	m, err := newServer(o, site)
	if err != nil {
		return nil, err
	}
	m.listener = s.listener // for the host check
	s.mounted = append(s.mounted, mounted{path, m})
	return m, nil
}

// mountedAt returns the mounted site that a request belongs to, or nil, and the request with the
// mount path removed.
func (s *Server) mountedAt(r *http.Request) (*Server, *http.Request) {
	for _, m := range s.mounted {
		path := r.URL.Path
		if rest, ok := strings.CutPrefix(path, s.o.Base); ok { // some proxies remove the base path, others do not
			path = rest
		}
		rest, ok := strings.CutPrefix(path, m.path)
		if !ok || (rest != "" && rest[0] != '/') {
			continue
		}
		u := *r.URL
		u.Path, u.RawPath = rest, ""
		if rest == "" {
			u.Path = "/"
		}
		inside := r.WithContext(r.Context())
		inside.URL = &u
		return m.Server, inside
	}
	return nil, nil
}

// closeMounted stops the mounted sites once no more requests can reach them.
func (s *Server) closeMounted() (err error) {
	for _, m := range s.mounted {
		m.stop()
		m.background.Wait()
		if m.site.Close != nil {
			err = errors.Join(err, m.site.Close())
		}
	}
	return err
}
