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
	"pyvnode/node/books/disclosure"
	"pyvnode/node/health"
	"pyvnode/node/mail"
	"pyvnode/node/network/change"
	"pyvnode/node/network/founding"
	"pyvnode/node/problem"
	"pyvnode/node/reach"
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

// Node is the console's interface to the running node.
type Node interface {
	// Reader reads the node's ledger.
	Reader() *records.Reader
	Status() health.Status
	Peers() []health.Peer
	Links() []p2p.LinkInfo
	Replication(context.Context) ([]replicate.HostInfo, error)
	// Vouchers returns the cosigners that vouch for an entry.
	Vouchers(o ledger.Origin, seq uint64) map[ledger.Origin]bool
	// Originals manages the original protocol's servers and files. It is nil if that protocol is
	// off.
	Originals() Originals
	// Audits returns the data directory's audits. BeginAudit starts an audit of the ledger.
	Audits() *health.Audits
	BeginAudit() error
	// Levels returns the node's log levels.
	Levels() *settings.Levels
	// Import adds other parties' entries from a file to their logs.
	Import(context.Context, io.Reader) (intake.EntrySummary, error)
	// Writer puts records into the node's own log, as the operator: see [intake.Writer.By].
	Writer() *intake.Writer
	// Elections returns the elections service, acting through the given writer.
	Elections(*intake.Writer) ballots.Elections
	// Books does the same for books.
	Books(*intake.Writer) books.Books
	// Earlier returns the predecessor networks whose ledgers are stored here, newest first.
	Earlier() []Earlier
	// Tiles provides receipts.
	Tiles() *tiles.Logs
	// CastingPage is the address of the page on which cards vote; empty without it.
	CastingPage() string
	// Address is the public address, at which voters vote.
	Address() *reach.Service
	// Parties changes the network's parties. CreateNextKey creates the key that is to replace this node's.
	Parties() change.Service
	CreateNextKey() error
	// Founding is the node's part in founding a network with others.
	Founding() *founding.Service
	// RelayCode lets a founder use this node as its relay. It is empty unless the node is vacant.
	RelayCode() string
	// Vacant reports whether the node is unused: it has no chosen network and no records.
	Vacant() bool
	// Found founds the network that was planned, and FoundAlone one of this node only. Both have the node start again.
	// With force, Found abandons the unfinished ballots of the network that ends.
	Found(ctx context.Context, force bool) error
	FoundAlone(network, party string) error
	// FoundingWarnings lists what would be lost by founding the planned network.
	FoundingWarnings(context.Context) ([]string, error)
	// BackUp writes a backup to dir, with its secrets encrypted to the recipients. Restore replaces
	// a vacant node with a backup; alone declares that no other node has its ledger.
	BackUp(ctx context.Context, dir string, to []age.Recipient, p problem.Progress) (*backup.Manifest, error)
	Restore(ctx context.Context, from string, alone bool, unlock func(passphrase bool) ([]age.Identity, error), p problem.Progress) error
	// Revocation prepares an entry file that revokes the node's key once it is imported.
	Revocation() (file []byte, warnings []string, err error)
	// Restart restarts the node with the settings chosen in the console.
	Restart()
}

// Originals manages the original servers that records are forwarded to, and the files that original
// clients store here.
type Originals interface {
	AddHost(host string) error // as HOST:PORT
	RemoveHost(host string) error

	Files(user string, most int) (some []legacy.File, all int, err error)
	OpenFile(user, name string) (*os.File, int64, error)
	DeleteFile(user, name string) error
}

// Options configures the console.
type Options struct {
	Node     Node
	Data     string           // the node's directory, which has the vault
	Settings []settings.Value // of the node
	Journal  *journal.Journal
	Mail     *mail.Service
	Tail     *LogTail // of the node's log
	// Deriver derives private IDs, so that a repeated import gets the same ones.
	Deriver func() (vault.Deriver, error)
	// Disclosures reads the payees and invoices that other parties sent with their proposals.
	Disclosures func() (*disclosure.Reader, error)
}

// console is the site for a node's operators and officers.
type console struct {
	*web.Server
	Options
	users *users.Accounts
	log   *slog.Logger

	commands problem.Commands
	vault    vault.Keeper
	feed     *feed
	pace     pace
	searches *records.Searches
	jobs     jobs
	keySaved atomic.Pointer[bool] // nil until the journal has been searched
}

//go:embed templates/*.html texts/*.json
var files embed.FS

// Listen opens the console's listener. Call [web.Server.Serve] to handle requests.
func Listen(ctx context.Context, w web.Options, o Options) (*web.Server, error) {
	c := &console{Options: o, users: w.Users, log: w.Log, commands: w.Commands, searches: records.NewSearches(o.Node.Reader())}
	c.feed = newFeed(c)
	var err error
	c.Server, err = web.Listen(ctx, w, web.Site{
		Name: "console", Languages: []language.Tag{language.English}, Routes: c.routes(), Menu: c.menu(), Find: "/find", Sections: sections, Bare: []string{"start"}, TaskPages: taskPages,
		Files: files, Functions: templateFunctions, Close: c.close,
	})
	if err == nil {
		c.Go(c.measurePace)
		c.Mail.SetTaskLister(c.noticesFor)
	}
	return c.Server, err
}

func (c *console) close() error {
	c.searches.Stop()
	return c.vault.Lock()
}

// Routes returns all pages, forms and files of the console, and its API.
func Routes() []web.Route { return new(console).routes() }

func (c *console) routes() []web.Route {
	return c.withUnlocking(slices.Concat(
		[]web.Route{
			web.AssetsRoute,
		},
		web.LoginRoutes(),
		web.WelcomeRoutes(),
		c.apiRoutes(),
		[]web.Route{
			{Pattern: "GET /{$}", Handle: c.showOverview},
			{Pattern: "GET /api/parts/home", Quiet: true, Handle: c.followOverview},
			{Pattern: "GET /find", Handle: c.find},
			{Pattern: "POST /find", Handle: c.find},
			{Pattern: "POST /overview/key-saved", Needs: users.Admin, Handle: c.confirmKeySaved},
			{Pattern: "GET /live", Handle: c.showLive},
			{Pattern: "POST /live/level", Needs: users.Admin, Handle: c.setLogLevels},
			{Pattern: "GET /records", Handle: c.showRecords},
			{Pattern: "GET /record", Handle: c.showRecord},
			{Pattern: "GET /record/file", Handle: c.sendRecord},
			{Pattern: "GET /receipts/{origin}/{seq}", Handle: c.sendReceipt},
			{Pattern: "GET /receipts/{network}/{origin}/{seq}", Handle: c.sendReceipt},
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
		c.partiesRoutes(),
		c.addressRoutes(),
		c.printRoutes(),
		c.backupRoutes(),
		c.mailRoutes(),
		c.recountRoutes(),
		c.electionRoutes(),
		c.vaultRoutes(),
		c.passphraseRoutes(),
		c.bookRoutes(),
		c.earlierRoutes(),
		c.administrationRoutes(),
		c.accountRoutes(),
		c.unlockRoutes(),
		redirectRoutes(),
	))
}

func (c *console) status() *health.Status {
	s := c.Node.Status()
	return &s
}

// withJournal runs an action on the party's behalf and records it in the journal. An action that
// cannot be recorded does not run.
func (c *console) withJournal(x *web.Exchange, what, on, detail string, do func() error) error {
	return c.Journal.Do(x.Context(), journal.Entry{Way: journal.Web, Who: x.User.Name, From: x.From.String(), What: what, On: on, Detail: detail}, do)
}

// templateFunctions are the console's additional template functions.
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
	"lines":        textLines,
	"paceChart":    paceChart,
	"heldBy":       heldBy,
}

// uncountedQuestion wraps a question of a draft for the templates that results use too.
func uncountedQuestion(q ballots.DraftQuestion, of *ballots.BallotDraft) published.Question {
	return published.Question{DraftQuestion: q, Weights: of.Weights, InMeeting: of.Item != nil}
}

// replaceableText describes how often a vote may be replaced. It is empty if there is no limit.
func replaceableText(limit *int) string {
	if limit == nil || *limit < 0 {
		return ""
	}
	return ballots.Replaceable(*limit)
}

// standingText renders an entry's confirmation state for a table cell.
func standingText(s *records.Standing) (template.HTML, error) {
	switch {
	case s.State == records.Confirmed:
		return web.StateText(health.Good, s.State)
	case s.Lapsed:
		return web.StateText(health.Warn, "confirmed before")
	}
	return web.StateText(health.None, fmt.Sprintf("%s, %d of %d", s.State, s.Backers, s.Cosigners))
}
