package node

import (
	"context"
	"errors"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger/election"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/registry"
	"pyvnode/node/reach"
	"pyvnode/node/settings"
	"pyvnode/node/web"
	"pyvnode/node/web/public"
)

// newAddress returns the service for the public address. It is not started yet.
func (r *Running) newAddress() *reach.Service {
	g := r.node.Genesis()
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
	config.ExtraConnections = r.extraConnections
	return reach.New(reach.Options{
		Config: config, Dir: r.o.Data, Host: r.net.Host(), Parties: parties, Relays: relays, Replaced: r.replacedKeys(),
		Site: r.site, Votes: r.o.Cast, Voting: r.voting, Cards: r.cardPages, Log: settings.PartLogger(r.o.Logger, settings.PartWeb),
		Separate: func() (voting, pages string) {
			_, pages, voting = r.pages.addresses()
			return voting, pages
		},
	})
}

// exposeConsole sets the options for serving the console at the public address. That address must be
// the operator's own, so that no choice in the console can move logins to plain HTTP or to a relay.
func (o *RunOptions) exposeConsole() error {
	u := o.Address.Address.URL
	if o.Web == nil || !o.Address.Fixed || u == nil || u.Scheme != "https" || o.Web.URL != nil || o.Web.Base != "" {
		return &settings.Error{Where: settings.PublicConsole, Detail: "the console cannot be served at the public address",
			Hint: "set " + settings.PublicAddress + " to a name with HTTPS, and leave " + settings.WebURL + " and " + settings.WebBase + " unset"}
	}
	o.PublicConsole, o.Web.URL, o.Web.Base = true, u, "/console"
	return nil
}

// Address returns the node's public address.
func (r *Running) Address() *reach.Service { return r.address }

// voting reports whether an official ballot is open.
func (r *Running) voting(ctx context.Context) bool {
	all, err := r.office(nil).List(ctx, ballots.ListBallots{}, nil)
	return err != nil || slices.ContainsFunc(all, func(b ballots.ListedBallot) bool { return b.Official && b.Phase == election.PhaseOpen })
}

// cardPages returns the voting pages on the cards of the ballots that have not ended.
func (r *Running) cardPages(ctx context.Context) (pages []string) {
	all, _ := r.office(nil).List(ctx, ballots.ListBallots{}, nil) // the next check tries again
	for _, b := range all {
		if b.Phase == election.PhaseDefined || b.Phase == election.PhaseOpen {
			pages = append(pages, registry.CardPages(registry.CardFilesOf(r.o.Data, b.First()))...)
		}
	}
	return pages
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
func (s *addressSite) close() (err error) {
	s.once.Do(func() { s.err = http.ErrServerClosed })
	for _, site := range s.pages.all() {
		err = errors.Join(err, site.Shutdown())
	}
	return err
}
