package site

import (
	"context"
	"embed"
	"log/slog"

	"pyvnode/ledger"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	printed "pyvnode/node/base/text/paper"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/privacy"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/mail"
)

// Files holds the package's templates and texts.
//
//go:embed templates/*.html texts/*.json
var Files embed.FS

// Node is the part of the running node that this package uses.
type Node interface {
	Reader() *records.Reader
	Status() health.Status
	// Writer writes to the node's own log, as the operator: see [intake.Writer.By].
	Writer() *intake.Writer
	PersonalStores() []privacy.Store
}

// Apps gives the console the services of the node's applications, acting through a writer.
type Apps struct {
	Elections func(records.Writer) *ballots.Office
	Books     func(records.Writer) *books.Local
	InVault   privacy.Apps
	// Compartments returns the index of the vault's compartments.
	Compartments func(context.Context, ballots.Reader, books.Reader) (privacy.Index, error)
	Kept         *KeptCopy // nil unless an observer is following a change of parties
}

// Site is the state that all pages of the console share.
type Site struct {
	*web.Server        // nil until the console listens
	Data        string // the node's data directory
	Journal     *journal.Journal
	Log         *slog.Logger
	Commands    problem.Commands
	Vault       vault.Keeper

	node Node
	apps Apps
	mail *mail.Service // resumed whenever the vault is unlocked
	jobs jobs
}

// New returns a site with a locked vault.
func New(node Node, apps Apps, data string, j *journal.Journal, m *mail.Service, w web.Options) *Site {
	return &Site{Data: data, Journal: j, Log: w.Log, Commands: w.Commands, node: node, apps: apps, mail: m}
}

// Require restricts all routes to users with one of the roles, and returns the routes.
func Require(roles users.Roles, routes []web.Route) []web.Route {
	for i := range routes {
		routes[i].Needs = roles
	}
	return routes
}

// Reader returns the reader of the node's ledger.
func (s *Site) Reader() *records.Reader { return s.node.Reader() }

// Writer returns a writer for records of the user.
func (s *Site) Writer(x *web.Exchange) *intake.Writer {
	by := authority.Author{Who: x.User.Name, Roles: x.User.Roles()}
	return s.node.Writer().ByUser(by).Noting(s.Journal, s.Caller(x).Entry())
}

// Elections returns the elections service, acting as the request's user.
func (s *Site) Elections(x *web.Exchange) ballots.Elections {
	x.AllowMoreTime()
	if s.showsKeptCopy(x) {
		return s.apps.Kept.Elections
	}
	return s.ElectionsFor(s.Writer(x))
}

// ElectionsFor returns the elections service for a writer. Unlike a request, it may be kept for a job.
func (s *Site) ElectionsFor(w *intake.Writer) ballots.Elections { return s.apps.Elections(w) }

// Books returns the bookkeeping service, acting as the request's user.
func (s *Site) Books(x *web.Exchange) books.Books { return s.LocalBooks(x) }

// LocalBooks is like [Site.Books], with the methods that only work in the node's own process.
func (s *Site) LocalBooks(x *web.Exchange) *books.Local {
	x.AllowMoreTime()
	words := printed.Words{Format: x.Format()}
	if s.showsKeptCopy(x) {
		return s.apps.Kept.Books.In(words)
	}
	return s.apps.Books(s.Writer(x)).In(words)
}

// BooksFor returns the bookkeeping service for a writer.
func (s *Site) BooksFor(w *intake.Writer) books.Books { return s.apps.Books(w) }

// Status returns the node's current status.
func (s *Site) Status() *health.Status {
	return new(s.node.Status())
}

// Earlier is a predecessor of the node's network. Its ledger is read-only.
type Earlier struct {
	Genesis *ledger.Genesis
	Data    string // its data directory
	Ballots ballots.Reader
	Books   *books.Local // read-only
}

// HasEarlier reports whether the node's network succeeds another one.
func (s *Site) HasEarlier() bool { return s.Reader().Genesis().Predecessor != nil }

// GenesisOf returns the genesis document of an earlier network, or the current one for a zero ID.
func (s *Site) GenesisOf(x *web.Exchange, ended ledger.Hash) *ledger.Genesis {
	return s.ShownReader().InNetwork(x.Context(), ended).Genesis()
}

// Caller returns the request's user as the caller of an operation.
func (s *Site) Caller(x *web.Exchange) operations.Caller {
	return operations.Caller{
		Name: x.User.Name, Roles: x.User.Roles(), Way: journal.Web, From: x.From.String(),
		Data: s.Data, Vault: &s.Vault, Log: s.Log,
	}
}
