package public

import (
	"context"
	"embed"
	"errors"
	"io"
	"io/fs"
	"os"
	"slices"
	"sync/atomic"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/proof"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/core/tlog/tiles"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/published"
	"pyvnode/node/services/audience"
)

// Node is the public pages' read-only interface to the running node.
type Node interface {
	Ledger() Ledger
	Status() health.Status
	Writer() Writer
	// Restores returns the rollbacks of this node, including one that is still in doubt.
	Restores() ([]health.PastRestore, error)
	Elections() ballots.Reader
	Books() books.Reader
	// RedactedBooks omits the wording of the motions that the gate keeps from strangers.
	RedactedBooks(*audience.Gate) books.Reader
	// Standings returns the confirmation states of entries; see [records.Vouching].
	Standings(context.Context, []records.Place) ([]records.Standing, error)
	// Tiles serves the logs in transparency log format, and their receipts.
	Tiles() *tiles.Logs
	// PublicPages and CastingPage return those sites' URLs, or "" if they are disabled.
	PublicPages() string
	CastingPage() string
	// Partners returns the URLs of the other parties' public pages, for a visitor who came by the
	// given host.
	Partners(visited string) []string
}

// Ledger is the public pages' read-only interface to the ledger.
type Ledger interface {
	Genesis() *ledger.Genesis
	Holding() records.Holding
	HoldsLog(ledger.Origin) bool
	Evidence() []*proof.Evidence
	ExportChain(ctx context.Context, w io.Writer, progress func(done uint64)) (uint64, error)
}

// Options configures the public pages.
type Options struct {
	Node Node
	Gate *audience.Gate // nil in a public network
	Dir  string         // a directory used only for generated downloads
	// Earlier lists the predecessor networks, newest first. Each gets its own site below this one.
	Earlier []EarlierNode
	// Chain ends with the node's network. It may be nil if that has no predecessor.
	Chain *handover.Chain
}

//go:embed templates/*.html texts/*.json
var files embed.FS

// server serves the public pages.
type server struct {
	*web.Server
	guard
	node     Node
	chain    *handover.Chain
	before   []*server // sites of earlier networks
	after    *server   // the successor network's site; nil for the current one
	approved bool      // see [EarlierNode]

	ballots *countCache[published.Published]
	books   *countCache[published.PublishedBook]
	// redacted caches the books as visitors without a member link see them.
	redacted      *countCache[published.PublishedBook]
	closes        closeCache
	downloads     *downloads
	downloadSlots *web.Slots
	exported      atomic.Value // the digest of the ledger in the cached entry file
}

// Listen starts the public site, where visitors see elections and books and trace a vote or a
// gift. It is read-only and has no accounts.
func Listen(ctx context.Context, w web.Options, o Options) (*web.Server, error) {
	if err := os.RemoveAll(o.Dir); err != nil { // left by a node that was killed
		return nil, err
	}
	s := newServer(o.Node, o.Gate)
	s.chain = o.Chain
	var err error
	if s.Server, err = web.Listen(ctx, w, s.site(o.Dir)); err != nil {
		return nil, err
	}
	s.downloads = newDownloads(s.Server, o.Dir)
	for _, n := range o.Earlier {
		if err := s.mount(n, o.Dir); err != nil {
			return nil, errors.Join(err, s.Shutdown())
		}
	}
	return s.Server, nil
}

func newServer(n Node, gate *audience.Gate) *server {
	s := &server{guard: guard{gate}, node: n, downloadSlots: web.NewSlots(maxDownloads, addressDownloads)}
	s.openCaches()
	return s
}

func (s *server) site(dir string) web.Site {
	return web.Site{
		Name: "public pages", Public: true, Admit: s.admit, Languages: locale.Languages(), Routes: s.routes(),
		Menu:      []web.MenuEntry{{Page: "home", Path: "/"}, {Page: "check", Path: "/check"}},
		Files:     []fs.FS{files},
		Functions: published.Functions(),
		Close:     func() error { return os.RemoveAll(dir) },
	}
}

// Routes returns the public site's routes.
func Routes() []web.Route { return new(server).routes() }

func (s *server) routes() []web.Route {
	return slices.Concat(s.loginRoutes(), s.resultLinkRoutes(), s.witnessRoutes(), s.bookRoutes(), []web.Route{
		web.AssetsRoute,
		{Pattern: "GET /{$}", Open: true, Audience: web.Anybody, Localized: true, Shared: true, Handle: s.showHome},
		{Pattern: "GET /check", Open: true, Audience: web.Anybody, Localized: true, Shared: true, Handle: s.showCheck},
		{Pattern: "GET /check-device", Open: true, Audience: web.Anybody, Localized: true, Shared: true, Handle: s.showDevice},
		{Pattern: "GET /elections/{ballot}", Open: true, Audience: web.OfBallot, Localized: true, Shared: true, Spoken: s.languageOfBallot, Handle: s.showElection},
		{Pattern: "GET /elections/{ballot}/minutes", Open: true, Audience: web.OfBallot, Localized: true, Shared: true, Spoken: s.languageOfBallot, Handle: s.showMinutes},
		{Pattern: "GET /elections/{ballot}/certificate", Open: true, Audience: web.OfBallot, Localized: true, Shared: true, Spoken: s.languageOfBallot, Handle: s.showCertificate},
		{Pattern: "GET /elections/{ballot}/my-vote", Open: true, Audience: web.OfBallot, Localized: true, Shared: true, Spoken: s.languageOfBallot, Handle: s.showMyVote},
		{Pattern: "GET /elections/{ballot}/voters/{range}", Open: true, Audience: web.OfBallot, Localized: true, Shared: true, Spoken: s.languageOfBallot, Handle: s.showVotes},
		{Pattern: "GET /api/v1/elections/{ballot}/voters/{bucket}", Open: true, Audience: web.OfBallot, Handle: s.sendVoterBucket},
		{Pattern: "GET /files/handovers.json", Open: true, Audience: web.Anybody, Shared: true, Handle: s.sendHandovers},
		{Pattern: "GET /files/genesis.json", Open: true, Audience: web.Anybody, Shared: true, Handle: s.sendGenesis},
		{Pattern: "GET /files/" + VerifierName, Open: true, Audience: web.Anybody, Shared: true, Handle: s.sendVerifier},
		{Pattern: "GET " + recountPath, Open: true, Audience: web.Anybody, Handle: sendRecountPage},
		{Pattern: "GET /files/chain.entries", Open: true, Audience: web.Members, Handle: s.sendChain},
		{Pattern: "GET /receipts/{origin}/{seq}", Open: true, Audience: web.Members, Handle: s.sendReceipt},
		{Pattern: "GET /receipts/{network}/{origin}/{seq}", Open: true, Audience: web.Members, Handle: s.sendReceipt},
		{Pattern: "GET /tlog/{log}/checkpoint", Open: true, Audience: web.Anybody, Shared: true, Handle: s.sendCheckpoint},
		{Pattern: "GET /tlog/{log}/tile/{tile...}", Open: true, Audience: web.Members, Handle: s.sendTile},
		{Pattern: "GET /tlog/{log}/record/{seq}", Open: true, Audience: web.Members, Handle: s.sendTiledRecord},
		{Pattern: "GET /files/{ballot}/{name}", Open: true, Audience: web.OfBallot, Handle: s.sendElectionFile},
	})
}

func (s *server) status() *health.Status {
	now := s.node.Status()
	return &now
}

// standings returns the confirmation states of any number of entries.
func (s *server) standings(x *web.Exchange, places []records.Place) (all []records.Standing, err error) {
	for some := range slices.Chunk(places, records.MaxPlaces) {
		standings, err := s.node.Standings(x.Context(), some)
		if err != nil {
			return nil, err
		}
		all = append(all, standings...)
	}
	return all, nil
}
