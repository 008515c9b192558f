package node

import (
	"context"
	"errors"
	"net"
	"path/filepath"
	"slices"

	"pyvnode/node/apps/books/bookapp"
	"pyvnode/node/apps/books/disclosure"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/settings"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/identity"
	"pyvnode/node/frontend/console"
	"pyvnode/node/frontend/console/feed"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/public"
	"pyvnode/p2p/netstatus"
)

// pages holds the web servers. Disabled ones are nil.
type pages struct {
	console, public, cast *web.Server
	tail                  *feed.LogTail // recent log lines, for the console
}

func (p *pages) all() []*web.Server {
	return slices.DeleteFunc([]*web.Server{p.console, p.public, p.cast}, func(s *web.Server) bool { return s == nil })
}

// addresses returns each server's URL, or "" if it is disabled.
func (p *pages) addresses() (console, public, cast string) {
	for _, one := range []struct {
		s  *web.Server
		to *string
	}{{p.console, &console}, {p.public, &public}, {p.cast, &cast}} {
		if one.s != nil {
			*one.to = one.s.URL()
		}
	}
	return console, public, cast
}

func (p *pages) shutdown() (err error) {
	for _, s := range p.all() {
		err = errors.Join(err, s.Shutdown())
	}
	return err
}

// listenPages opens the listeners of the enabled web servers.
func (r *Running) listenPages(ctx context.Context) error {
	for _, one := range []struct {
		o       *web.Options
		to      **web.Server
		setting string
		listen  func(context.Context, web.Options) (*web.Server, error)
	}{
		{r.o.Web, &r.pages.console, settings.WebListen, r.listenConsole},
		{r.o.Public, &r.pages.public, settings.WebPublicListen, r.listenPublic},
		{r.o.CastPage, &r.pages.cast, settings.WebCastListen, r.listenVoting},
	} {
		if one.o == nil {
			continue
		}
		o := r.withNode(*one.o)
		err := r.ports.TCP(one.setting, o.Listen, func(address string) (_ net.Addr, err error) {
			o.Listen = address
			if *one.to, err = one.listen(ctx, o); err != nil {
				return nil, err
			}
			return (*one.to).Addr(), nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// withNode fills in the options that come from the node.
func (r *Running) withNode(o web.Options) web.Options {
	o.Genesis = r.host.Genesis()
	o.Own = r.host.Own
	o.Users = r.users
	o.Budget = r.budget
	o.OutOfTouch = r.core.RollbackWarning // cheap enough for every visitor
	o.Log = r.logger(settings.PartWeb)
	o.Commands = r.o.Commands
	o.Private = o.Genesis.Private
	o.Former = r.core.FormerParties()
	o.Practice = r.o.practice != nil
	o.Data, o.Unnamed = r.o.Data, datadir.Provisional(o.Genesis)
	return o
}

func (r *Running) listenConsole(ctx context.Context, o web.Options) (*web.Server, error) {
	o.EarlierMissing = r.core.EarlierMissing()
	o.OutOfTouch = r.core.OutOfTouch
	o.Invited = func() bool { return r.core.Founding().Awaited() != nil }
	if !o.Practice { // which never gets an administrator
		o.WelcomeFile = filepath.Join(r.o.Data, WelcomeFile)
	}
	o.NoteFirst = func(ctx context.Context, name, from string, do func() error) error {
		return r.host.Journal.Do(ctx, journal.Entry{Way: journal.Web, Who: name, From: from, What: "first administrator", On: name}, do)
	}
	return console.Listen(ctx, o, console.Options{
		Apps: site.Apps{
			Elections:    r.elections.Office,
			Books:        r.books.Books,
			InVault:      VaultApps,
			Compartments: compartments,
			Kept:         r.keptCopy(),
		},
		Node:        r.consoleNode(),
		Data:        r.o.Data,
		Settings:    r.o.Settings,
		Journal:     r.host.Journal,
		Tail:        r.pages.tail,
		Mail:        r.mail,
		Deriver:     func() (vault.Deriver, error) { return identity.Deriver(r.o.Data) },
		Disclosures: func() (*disclosure.Reader, error) { return bookapp.Disclosures(r.o.Data) },
	})
}

func (r *Running) listenVoting(ctx context.Context, o web.Options) (*web.Server, error) {
	o.Wrap, o.ExtraConnections = r.address.Observe, r.elections.ExtraConnections
	return public.ListenForVotes(ctx, o, r.publicOptions(""), ballotBox{r})
}

func (r *Running) listenPublic(ctx context.Context, o web.Options) (*web.Server, error) {
	return public.Listen(ctx, o, r.publicOptions(filepath.Join(r.o.Data, DownloadsDir)))
}

// publicOptions returns the options of the public pages, which keep their downloads in dir.
func (r *Running) publicOptions(dir string) public.Options {
	site := public.Options{Node: publicNode{r}, Gate: r.visitors, Dir: dir, Chain: r.core.Chain()}
	for _, e := range r.core.Earlier() {
		site.Earlier = append(site.Earlier, endedNode{e})
	}
	return site
}

// WelcomeLink returns the setup link for the first administrator, or "" if there is an
// administrator or no console.
func (r *Running) WelcomeLink() string {
	if r.pages.console == nil {
		return ""
	}
	return r.pages.console.WelcomeLink()
}

// noteSubmitted tells a web request whether it can be repeated after a change of parties.
func noteSubmitted(ctx context.Context, err error) {
	if refusal, ok := errors.AsType[*netstatus.NotReadyError](err); ok && refusal.State == netstatus.SigningSealed {
		web.NoteSwitch(ctx, err)
	} else {
		web.NoteWrite(ctx)
	}
}
