package node

import (
	"context"
	"net/http"
	"path/filepath"
	"strings"
	"sync"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/node/base/settings"
	"pyvnode/node/frontend/reach"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/public"
)

// newAddress returns the service for the public address. It is not started yet.
func (r *Running) newAddress() *reach.Service {
	g := r.host.Genesis()
	parties := map[peer.ID]string{}
	for _, o := range g.Named() {
		parties[o.PeerID()] = g.Parties[o]
	}
	var relays []peer.ID
	for _, code := range r.o.Network.Relays {
		relays = append(relays, code.ID)
	}
	for _, p := range r.o.Network.Peers {
		relays = append(relays, p.ID)
	}
	r.site = &addressSite{r: r}
	config := r.o.Address
	config.ExtraConnections = r.elections.ExtraConnections
	config.Tunnel = r.core.Tunnel()
	config.Proxies = r.o.Proxies
	return reach.New(reach.Options{
		Config:    config,
		Dir:       r.o.Data,
		Host:      r.host.Streams,
		Parties:   parties,
		Relays:    relays,
		Replaced:  r.core.ReplacedKeys(),
		Site:      r.site,
		Votes:     r.o.Cast,
		Voting:    r.elections.Voting,
		StayAwake: reach.StayAwake,
		Cards:     r.elections.CardPages,
		Log:       r.logger(settings.PartWeb),
		Separate: func() (voting, pages string) {
			_, pages, voting = r.pages.addresses()
			return voting, pages
		},
	})
}

// Address returns the node's public address.
func (r *Running) Address() *reach.Service { return r.address }

func (r *Running) serveAddress(context.Context) error { return r.address.Start() }

func (r *Running) closeAddress() error {
	if r.address == nil {
		return nil
	}
	r.address.Close()
	return r.site.close()
}

// addressSite serves the public address: the voting page at the root, and the public pages below
// [reach.ResultsPath]. They are set up on the first request, because many nodes never get one.
type addressSite struct {
	r     *Running
	once  sync.Once
	pages pages
	err   error
}

func (s *addressSite) open() {
	r := s.r
	o := r.withNode(web.Options{Proxies: r.o.Proxies})
	if r.o.Cast {
		s.pages.cast, s.err = r.listenVoting(context.Background(), o)
	}
	if s.err == nil {
		o.Base = reach.ResultsPath
		s.pages.public, s.err = public.Listen(context.Background(), o, r.publicOptions(filepath.Join(r.o.Data, DownloadsDir, "address")))
	}
	if s.err != nil {
		r.log.Error("cannot set up the pages of the public address", "error", s.err)
	}
}

func (s *addressSite) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.once.Do(s.open)
	switch {
	case s.err != nil:
		http.Error(w, http.StatusText(http.StatusServiceUnavailable), http.StatusServiceUnavailable)
	case s.r.o.PublicConsole && strings.HasPrefix(r.URL.Path+"/", s.r.o.Web.Base+"/"):
		s.r.pages.console.ServeHTTP(w, r)
	case strings.HasPrefix(r.URL.Path+"/", reach.ResultsPath+"/") || s.pages.cast == nil:
		s.pages.public.ServeHTTP(w, r)
	default:
		s.pages.cast.ServeHTTP(w, r)
	}
}

// close ends the sites' background work.
func (s *addressSite) close() error {
	s.once.Do(func() { s.err = http.ErrServerClosed })
	return s.pages.shutdown()
}
