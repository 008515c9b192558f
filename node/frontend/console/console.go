package console

import (
	"context"
	"html/template"
	"io/fs"
	"maps"
	"slices"
	"time"

	"golang.org/x/text/language"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/books/disclosure"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/settings"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/console/admin"
	"pyvnode/node/frontend/console/api"
	"pyvnode/node/frontend/console/ballotform"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/console/books"
	"pyvnode/node/frontend/console/explorer"
	"pyvnode/node/frontend/console/feed"
	filepages "pyvnode/node/frontend/console/files"
	"pyvnode/node/frontend/console/home"
	mailpages "pyvnode/node/frontend/console/mail"
	"pyvnode/node/frontend/console/meetings"
	"pyvnode/node/frontend/console/members"
	"pyvnode/node/frontend/console/network"
	"pyvnode/node/frontend/console/peoplefile"
	"pyvnode/node/frontend/console/readers"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/console/statements"
	"pyvnode/node/frontend/console/tasklist"
	"pyvnode/node/frontend/console/votes"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/published"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/practice"
	"pyvnode/node/services/serviceops"
)

// Node is the console's interface to the running node. Each package declares the methods it uses.
type Node interface {
	admin.Node
	api.Node
	ballotform.Node
	ballotpage.Node
	explorer.Node
	feed.Node
	filepages.Node
	home.Node
	meetings.Node
	network.Node
	readers.Node
	site.Node
	tasklist.Node
	votes.Node
}

// Options configures the console.
type Options struct {
	Node     Node
	Apps     site.Apps
	Data     string           // the node's directory, which has the vault
	Settings []settings.Value // of the node
	Journal  *journal.Journal
	Mail     *mail.Service
	Tail     *feed.LogTail // of the node's log
	// Deriver derives private IDs, so that a repeated import gets the same ones.
	Deriver func() (vault.Deriver, error)
	// Disclosures reads the payees and invoices that other parties sent with their proposals.
	Disclosures func() (*disclosure.Reader, error)
}

// console holds the assembled packages.
type console struct {
	site   *site.Site
	feed   *feed.Feed
	home   *home.Handlers
	routes []web.Route
}

// files holds the templates and texts of all packages.
var files = []fs.FS{
	site.Files, ballotpage.Files, ballotform.Files, bookpage.Files, tasklist.Files, peoplefile.Files,
	home.Files, votes.Files, meetings.Files, members.Files, books.Files, statements.Files,
	mailpages.Files, network.Files, explorer.Files, admin.Files, readers.Files, filepages.Files,
}

// Listen opens the console's listener. Call [web.Server.Serve] to handle requests.
func Listen(ctx context.Context, w web.Options, o Options) (*web.Server, error) {
	shown := o.Node.Reader()
	if o.Apps.Kept != nil {
		shown = o.Apps.Kept.Reader
		w.KeptCopy = true
	}

	searches := records.NewSearches(shown)
	c := assemble(w, o, searches)
	c.site.Vault.AfterUse = o.Mail.VaultUsed
	c.site.Vault.AfterOpen = func(ctx context.Context, v *vault.Vault) {
		if err := o.Apps.InVault.Unlocked(ctx, v); err != nil {
			w.Log.Warn("some work that needs the vault has failed", "error", explain.Error(err).Message)
		}
	}
	if w.Practice {
		c.site.Vault.Idle = 24 * time.Hour
		caller := operations.Operator("practice", journal.Web, o.Data, w.Log)
		caller.Vault = &c.site.Vault
		if err := serviceops.UnlockVault.Do(ctx, caller, o.Mail, practice.Passphrase); err != nil {
			return nil, err
		}
	}

	server, err := web.Listen(ctx, w, web.Site{
		Name: "console", Languages: []language.Tag{language.English}, Files: files, Functions: templateFunctions(),
		Routes: c.routes, Menu: menu(w.Private), Find: "/find", Sections: sections, Bare: []string{"start"}, TaskPages: taskPages,
		StandInNames: true,
		Help:         helpSections,
		Close: func() error {
			searches.Stop()
			return c.site.Vault.Lock()
		},
	})
	if err != nil {
		return nil, err
	}

	c.site.Server = server
	server.Go(c.feed.MeasurePace)
	o.Mail.SetTaskLister(c.home.NoticesFor)
	return server, nil
}

// Routes lists all pages, forms and files of the console, and its API. The handlers must not be called.
func Routes() []web.Route { return assemble(web.Options{}, Options{}, nil).routes }

// assemble gives each package its dependencies, and collects the routes.
func assemble(w web.Options, o Options, searches *records.Searches) console {
	s := site.New(o.Node, o.Apps, o.Data, o.Journal, o.Mail, w)
	live := feed.New(s, o.Node, o.Tail, searches)
	ballots := &ballotpage.Loader{Site: s, Node: o.Node}
	editor := &ballotform.Editor{Site: s, Node: o.Node, Ballots: ballots, Mail: o.Mail, Practice: w.Practice}
	tasks := &tasklist.Lister{Site: s, Node: o.Node, Ballots: ballots, Mail: o.Mail}
	treasuries := &bookpage.Treasuries{Site: s, Disclosures: o.Disclosures, Deriver: o.Deriver}
	treasuries.HidesBook = func(ctx context.Context, id record.ContentID) bool { return o.Node.Visitors().HidesBook(ctx, id) }

	homePages := &home.Handlers{
		Site:       s,
		Node:       o.Node,
		Users:      w.Users,
		Ballots:    ballots,
		Editor:     editor,
		Tasks:      tasks,
		Treasuries: treasuries,
	}
	votePages := &votes.Handlers{Site: s, Node: o.Node, Ballots: ballots, Editor: editor, Tasks: tasks, Mail: o.Mail}
	meetingPages := &meetings.Handlers{Site: s, Node: o.Node, Ballots: ballots, Editor: editor, Mail: o.Mail}
	memberPages := &members.Handlers{Site: s, Ballots: ballots, Mail: o.Mail}
	bookPages := &books.Handlers{Site: s, Treasuries: treasuries}
	statementPages := &statements.Handlers{Site: s, Treasuries: treasuries}
	mailPages := &mailpages.Handlers{Site: s, Mail: o.Mail}
	networkPages := &network.Handlers{Site: s, Node: o.Node, Settings: o.Settings, Feed: live}
	explorerPages := &explorer.Handlers{Site: s, Node: o.Node, Feed: live, Tail: o.Tail, Searches: searches}
	adminPages := &admin.Handlers{Site: s, Node: o.Node, Users: w.Users, Settings: o.Settings}
	jsonAPI := &api.Handlers{Site: s, Node: o.Node, Users: w.Users, Feed: live, Searches: searches, Mail: o.Mail, Deriver: o.Deriver}
	readerPages := &readers.Handlers{Site: s, Node: o.Node, Mail: o.Mail}
	filePages := &filepages.Handlers{Site: s, Node: o.Node}

	// Subjects do not import each other. These are the only links between them.
	homePages.SettingUp = networkPages.SettingUp
	votePages.ShowMinutes = meetingPages.ShowMinutes
	votePages.ShowRefusedProxy = meetingPages.ShowRefusedProxy
	jsonAPI.SubjectRoutes = slices.Concat(votePages.APIRoutes(), filePages.APIRoutes())

	routes := slices.Concat(
		[]web.Route{web.AssetsRoute}, web.LoginRoutes(), web.WelcomeRoutes(), s.Routes(), helpRoutes(),
		homePages.Routes(), votePages.Routes(), meetingPages.Routes(), memberPages.Routes(),
		bookPages.Routes(), statementPages.Routes(), readerPages.Routes(), filePages.Routes(),
		mailPages.Routes(), networkPages.Routes(), explorerPages.Routes(), adminPages.Routes(), jsonAPI.Routes(),
	)
	return console{site: s, feed: live, home: homePages, routes: s.WithUnlocking(routes)}
}

// templateFunctions returns the console's additional template functions.
func templateFunctions() template.FuncMap {
	all := published.Functions()
	maps.Copy(all, template.FuncMap{
		"languages":    locale.Languages, // of voters
		"languageName": locale.Name,
		"languageOf":   func(tag string) string { return locale.Name(locale.Spoken(tag)) },
		"sentence":     func(s *health.Status) string { _, text := s.Sentence(); return text },
		"moodOf":       func(s *health.Status) health.Mood { mood, _ := s.Sentence(); return mood },
		"question":     ballotpage.UncountedQuestion,
		"replaceable":  ballotpage.ReplaceableText,
		"standing":     explorer.StandingText,
		"lines":        ballotpage.TextLines,
		"paceChart":    feed.PaceChart,
		"draw":         network.Draw,
	})
	return all
}
