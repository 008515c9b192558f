package console

import (
	"context"
	"embed"
	"fmt"
	"html/template"
	"io"
	"log/slog"
	"os"
	"slices"
	"sync/atomic"

	"filippo.io/age"
	"golang.org/x/text/language"

	"pyvnode/ledger"
	"pyvnode/legacy"
	"pyvnode/legacy/replicate"
	"pyvnode/node/access/journal"
	"pyvnode/node/access/users"
	"pyvnode/node/backup"
	"pyvnode/node/ballots"
	"pyvnode/node/books"
	"pyvnode/node/health"
	"pyvnode/node/network/founding"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/records/intake"
	"pyvnode/node/settings"
	"pyvnode/node/text/locale"
	"pyvnode/node/tlog/tiles"
	"pyvnode/node/vault"
	"pyvnode/node/web"
	"pyvnode/node/web/published"
	"pyvnode/p2p"
)

// Node is what the console needs of the node that runs.
type Node interface {
	// Reader reads what the node holds now.
	Reader() *records.Reader
	Status() health.Status
	Peers() []health.Peer
	Links() []p2p.LinkInfo
	Replication(context.Context) ([]replicate.HostInfo, error)
	// Vouchers returns the cosigners that vouch for an entry.
	Vouchers(o ledger.Origin, seq uint64) map[ledger.Origin]bool
	// Originals changes to which original servers records are sent; nil if the node speaks no original
	// protocol.
	Originals() Originals
	// Audits are those of the node's directory. BeginAudit begins one of what the node holds.
	Audits() *health.Audits
	BeginAudit() error
	// Levels are those of what the node logs.
	Levels() *settings.Levels
	// Import takes entries of others from a file into their logs.
	Import(context.Context, io.Reader) (intake.EntrySummary, error)
	// Writer puts records into the node's own log, as the operator: see [intake.Writer.By].
	Writer() *intake.Writer
	// Elections answers about ballots, and acts in them with a writer.
	Elections(*intake.Writer) ballots.Elections
	// Books does the same for books.
	Books(*intake.Writer) books.Books
	// Earlier are the networks that this one succeeds, the newest first, as far as their ledgers are here.
	Earlier() []Earlier
	// Tiles make receipts.
	Tiles() *tiles.Logs
	// CastingPage is the address of the page on which cards vote; empty without it.
	CastingPage() string
	// Founding is the node's part in founding a network with others.
	Founding() *founding.Service
	// RelayCode lets a founder use this node as its relay. It is empty unless the node is vacant.
	RelayCode() string
	// Vacant reports whether nobody has chosen the node's network, nor written in it.
	Vacant() bool
	// Found founds the network that was planned, and FoundAlone one of this node only. Both have the node start again.
	// With force, Found abandons the unfinished ballots of the network that ends.
	Found(ctx context.Context, force bool) error
	FoundAlone(network, party string) error
	// FoundingWarnings lists what would be lost by founding the planned network.
	FoundingWarnings(context.Context) ([]string, error)
	// BackUp makes a backup in a directory, whose secrets are for some recipients. Restore has a backup take the place of a
	// node that is vacant; alone says that nobody else has its ledger.
	BackUp(ctx context.Context, dir string, to []age.Recipient, p problem.Progress) (*backup.Manifest, error)
	Restore(ctx context.Context, from string, alone bool, unlock func(passphrase bool) ([]age.Identity, error), p problem.Progress) error
	// Restart has the node start again, with settings that were chosen here.
	Restart()
}

// Originals are the original servers to which records are sent on, and the files that users of
// original clients keep here.
type Originals interface {
	AddHost(host string) error // as HOST:PORT
	RemoveHost(host string) error

	Files(user string, most int) (some []legacy.File, all int, err error)
	OpenFile(user, name string) (*os.File, int64, error)
	DeleteFile(user, name string) error
}

// Options are what the console shows and changes.
type Options struct {
	Node     Node
	Data     string           // the node's directory, which has the vault
	Settings []settings.Value // of the node
	Journal  *journal.Journal
	Tail     *LogTail // of the node's log
	// Deriver makes private IDs again of what is imported again.
	Deriver func() (vault.Deriver, error)
}

// console is the site for a node's operators and officers.
type console struct {
	*web.Server
	Options
	users *users.Accounts
	log   *slog.Logger

	commands       problem.Commands
	vault          vault.Keeper
	feed           *feed
	pace           pace
	searches       *records.Searches
	jobs           jobs
	firstStepsDone atomic.Bool
}

//go:embed templates/*.html texts/*.json
var files embed.FS

// Listen listens for operators and officers. The server does not answer yet: see [web.Server.Serve].
func Listen(ctx context.Context, w web.Options, o Options) (*web.Server, error) {
	c := &console{Options: o, users: w.Users, log: w.Log, commands: w.Commands, searches: records.NewSearches(o.Node.Reader())}
	c.feed = newFeed(c)
	var err error
	c.Server, err = web.Listen(ctx, w, web.Site{
		Name: "console", Languages: []language.Tag{language.English}, Routes: c.routes(), Menu: menu, Find: "/find", Sections: sections, TaskPages: taskPages,
		Files: files, Functions: templateFunctions, Close: c.close,
	})
	if err == nil {
		c.Go(c.measurePace)
	}
	return c.Server, err
}

func (c *console) close() error {
	c.searches.Stop()
	return c.vault.Lock()
}

// menu is at the head of every page, in this order.
var menu = []web.MenuEntry{
	{Page: "overview", Path: "/"},
	{Page: "live", Path: "/live"},
	{Page: "records", Path: "/records"},
	{Page: "network", Path: "/network"},
	{Page: "audit", Path: "/audit"},
	{Page: "elections", Path: "/elections", Needs: users.Officer | users.Desk},
	{Page: "voters", Path: "/voters", Needs: users.Officer},
	{Page: "books", Path: "/books", Needs: users.Treasurer},
	{Page: "administration", Path: "/administration", Needs: users.Admin},
}

// sections names the page of the menu to which another page belongs.
var sections = map[string]string{
	"record": "records", "search": "records", "invite": "network", "setup": "overview", "invited": "overview", "invitation": "overview", "enrolment": "administration", "onetime": "administration", "backup": "administration", "recount": "audit", "userfiles": "administration", "person": "voters",
	"ballot": "elections", "define": "elections", "count": "elections", "checks": "elections", "roll": "elections", "voter": "elections",
	"list": "elections", "move": "elections", "desk": "elections", "keypart": "elections", "book": "books", "entry": "books", "inbox": "books", "report": "books", "bank": "books", "earlier": "books", "opening": "books",
}

// Routes returns all pages, forms and files of the console, and its API.
func Routes() []web.Route { return new(console).routes() }

func (c *console) routes() []web.Route {
	return slices.Concat(
		[]web.Route{
			web.AssetsRoute,
		},
		web.LoginRoutes(),
		web.WelcomeRoutes(),
		c.apiRoutes(),
		[]web.Route{
			{Pattern: "GET /{$}", Handle: c.showOverview},
			{Pattern: "GET /find", Handle: c.find},
			{Pattern: "POST /find", Handle: c.find},
			{Pattern: "POST /overview/key-saved", Needs: users.Admin, Handle: c.confirmKeySaved},
			{Pattern: "GET /live", Handle: c.showLive},
			{Pattern: "POST /live/level", Needs: users.Admin, Handle: c.setLogLevels},
			{Pattern: "GET /records", Handle: c.showRecords},
			{Pattern: "GET /record", Handle: c.showRecord},
			{Pattern: "GET /record/file", Handle: c.sendRecord},
			{Pattern: "GET /receipts/{origin}/{seq}", Handle: c.sendReceipt},
			{Pattern: "GET /records/search", Handle: c.showSearch},
			{Pattern: "POST /records/search", Handle: c.startSearch},
			{Pattern: "POST /records/search/stop", Handle: c.stopSearch},
			{Pattern: "GET /network", Handle: c.showNetwork},
			{Pattern: "GET /network/invite", Handle: c.showInvitation},
			{Pattern: "GET /network/evidence/{id}", Handle: c.sendEvidence},
			{Pattern: "POST /network/hosts", Needs: users.Admin, Handle: c.addOriginalServer},
			{Pattern: "POST /network/hosts/remove", Needs: users.Admin, Handle: c.removeOriginalServer},
			{Pattern: "GET /audit", Handle: c.showAudit},
			{Pattern: "POST /audit", Handle: c.startAudit},
			{Pattern: "POST /audit/stop", Handle: c.stopAudit},
		},
		c.setupRoutes(),
		c.backupRoutes(),
		c.recountRoutes(),
		c.electionRoutes(),
		c.vaultRoutes(),
		c.passphraseRoutes(),
		c.bookRoutes(),
		c.earlierRoutes(),
		c.administrationRoutes(),
	)
}

// status says how the node is.
func (c *console) status() *health.Status {
	s := c.Node.Status()
	return &s
}

// withJournal does something in the party's name and notes it in the journal. What cannot be noted is not
// done.
func (c *console) withJournal(x *web.Exchange, what, on, detail string, do func() error) error {
	return c.Journal.Do(x.Context(), journal.Entry{Way: journal.Web, Who: x.User.Name, From: x.From.String(), What: what, On: on, Detail: detail}, do)
}

// templateFunctions are what the console's templates can call besides those of every site.
var templateFunctions = template.FuncMap{
	"languages":    locale.Languages, // of voters
	"languageName": locale.Name,
	"languageOf":   func(tag string) string { return locale.Name(locale.Spoken(tag)) },
	"sentence":     func(s *health.Status) string { _, text := s.Sentence(); return text },
	"moodOf":       func(s *health.Status) health.Mood { mood, _ := s.Sentence(); return mood },
	"questions":    published.Questions,
	"question":     uncountedQuestion,
	"replaceable":  replaceableText,
	"standing":     standingText,
	"paceChart":    paceChart,
	"heldBy":       heldBy,
}

// uncountedQuestion wraps a question of a draft for the templates that results use too.
func uncountedQuestion(q ballots.DraftQuestion, weights bool) published.Question {
	return published.Question{DraftQuestion: q, Weights: weights}
}

// replaceableText says how often a vote may be replaced; nothing if there is no limit.
func replaceableText(limit *int) string {
	if limit == nil || *limit < 0 {
		return ""
	}
	return ballots.Replaceable(*limit)
}

// standingText says how far an entry is vouched for, in a cell.
func standingText(s *records.Standing) (template.HTML, error) {
	switch {
	case s.State == records.Confirmed:
		return web.StateText(health.Good, s.State)
	case s.Lapsed:
		return web.StateText(health.Warn, "confirmed before")
	}
	return web.StateText(health.None, fmt.Sprintf("%s, %d of %d", s.State, s.Backers, s.Cosigners))
}
