package node

import (
	"context"
	"io"
	"net"
	"net/netip"
	"path/filepath"
	"runtime"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/legacy/replicate"
	"pyvnode/node/access/journal"
	"pyvnode/node/backup"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/casting"
	"pyvnode/node/books"
	"pyvnode/node/books/disclosure"
	"pyvnode/node/books/motions"
	"pyvnode/node/health"
	"pyvnode/node/network/founding"
	"pyvnode/node/privacy"
	"pyvnode/node/problem"
	"pyvnode/node/reach"
	"pyvnode/node/records"
	"pyvnode/node/records/compare"
	"pyvnode/node/records/intake"
	"pyvnode/node/settings"
	"pyvnode/node/tlog/tiles"
	"pyvnode/node/vault"
	"pyvnode/node/web"
	"pyvnode/node/web/console"
	"pyvnode/node/web/console/site"
	"pyvnode/node/web/public"
	"pyvnode/p2p"
)

// DownloadsDir is the subdirectory that caches the public pages' downloads. It can be deleted while
// the node is stopped.
const DownloadsDir = "downloads"

// WelcomeFile is the file in a data directory that opens the setup page for the first
// administrator.
const WelcomeFile = "setup.html"

// bookkeeping returns the running node's books. If w is nil, they are read-only.
func (r *Running) bookkeeping(w records.Writer) *books.Local {
	b := books.NewBooks(r.node.Reader, w, r.books, r.counts(p2p.BooksProtocolID))
	return motions.Check(b.AfterCarry(r.carried), r.office(nil))
}

// consoleNode adapts a running node for the console.
type consoleNode struct{ r *Running }

func (n consoleNode) Reader() *records.Reader { return n.r.node.Reader }
func (n consoleNode) Status() health.Status   { return n.r.Status() }
func (n consoleNode) Peers() []health.Peer    { return n.r.peers() }
func (n consoleNode) Links() []p2p.LinkInfo   { return n.r.net.Links() }
func (n consoleNode) Replication(ctx context.Context) ([]replicate.HostInfo, error) {
	return n.r.replication(ctx)
}

func (n consoleNode) Writer() *intake.Writer   { return n.r.node.Writer }
func (n consoleNode) Audits() *health.Audits   { return n.r.audits }
func (n consoleNode) Levels() *settings.Levels { return n.r.o.Levels }

func (n consoleNode) Originals() site.Originals {
	if n.r.originals == nil {
		return nil // avoid a non-nil interface that holds a nil pointer
	}
	return n.r.originals
}

func (n consoleNode) Vouchers(o ledger.Origin, seq uint64) map[ledger.Origin]bool {
	return n.r.live.Vouchers(o, seq)
}

// BeginAudit starts an audit on half of the processors, so that the node keeps serving.
func (n consoleNode) BeginAudit() error { return n.r.beginAudit(max(1, runtime.GOMAXPROCS(0)/2)) }

// beginAudit starts a background audit with the given number of workers.
func (r *Running) beginAudit(workers int) error {
	return r.audits.Begin(r.node.store.Snapshot, r.node.Genesis(), workers, func(report *audit.Report, err error) {
		if err == nil {
			acknowledged, _ := health.ReadAcknowledgements(r.o.Data) // an unreadable file acknowledges nothing
			verdict := health.Judge(health.Checks{Report: report, Acknowledged: acknowledged})
			err = compare.VerdictError("the node's ledger", verdict)
		}
		r.note("audit", err)
	})
}

func (n consoleNode) Import(ctx context.Context, in io.Reader) (intake.EntrySummary, error) {
	return n.r.node.ImportEntries(ctx, in, nil)
}

func (n consoleNode) Tiles() *tiles.Logs { return n.r.tiles }

func (n consoleNode) Earlier() (all []site.Earlier) {
	for _, e := range n.r.earlier {
		all = append(all, site.Earlier{Genesis: e.Genesis(), Data: e.Data, Ballots: endedNode{e}.Elections(), Books: endedNode{e}.bookkeeping()})
	}
	return all
}

func (n consoleNode) BackUpTo(ctx context.Context, dir string, o backup.Options) (*backup.Result, error) {
	return n.r.backups.download(ctx, dir, o)
}

func (n consoleNode) BackUp(ctx context.Context, o backup.Options) (*backup.Result, error) {
	return n.r.backups.run(ctx, o)
}

func (n consoleNode) VerifyBackup(ctx context.Context, dir string, o backup.RestoreOptions) (*backup.Result, error) {
	return VerifyBackup(ctx, dir, RestoreOptions{Options: Options{Frugal: true}, Unlock: o.Unlock, Progress: o.Progress})
}

func (n consoleNode) Restore(ctx context.Context, from string, alone bool, o backup.RestoreOptions, p problem.Progress) error {
	return n.r.restore(ctx, from, alone, o, p)
}

func (n consoleNode) PersonalStores() []privacy.Store { return PersonalStores(n.r.o.Data) }

func (n consoleNode) Founding() *founding.Service { return n.r.founding }
func (n consoleNode) Vacant() bool                { return n.r.vacant() }
func (n consoleNode) FoundAlone(network, party string, private bool) error {
	return n.r.foundAlone(network, party, private)
}
func (n consoleNode) Restart() { n.r.restart() }

func (n consoleNode) Found(ctx context.Context, force bool) error { return n.r.found(ctx, force) }

func (n consoleNode) FoundingWarnings(ctx context.Context) ([]string, error) {
	return n.r.foundingWarnings(ctx)
}

func (n consoleNode) RelayCode() string { return n.r.relayCode() }

func (n consoleNode) Address() *reach.Service { return n.r.address }

func (n consoleNode) CastingPage() string {
	voting, _ := n.r.address.Links()
	return voting
}

// publicNode adapts a running node, read-only, for the public pages.
type publicNode struct{ r *Running }

func (n publicNode) Ledger() public.Ledger     { return n.r.node.Reader }
func (n publicNode) Status() health.Status     { return n.r.Status() }
func (n publicNode) Elections() ballots.Reader { return n.r.office(nil) }
func (n publicNode) Books() books.Reader       { return n.r.bookkeeping(nil) }
func (n publicNode) Tiles() *tiles.Logs        { return n.r.tiles }

func (n publicNode) Standings(ctx context.Context, places []records.Place) ([]records.Standing, error) {
	return records.Counting(n.r.live).Standings(ctx, places)
}

func (n publicNode) PublicPages() string {
	_, pages := n.r.address.Links()
	return pages
}

func (n publicNode) Partners(visited string) []string {
	all := slices.Clone(n.r.o.PublicPages)
	for _, url := range n.r.address.Partners(visited) {
		if !slices.Contains(all, url) {
			all = append(all, url)
		}
	}
	return all
}

func (n publicNode) CastingPage() string { return consoleNode(n).CastingPage() }

// ballotBox accepts card votes from the voting page.
type ballotBox struct{ r *Running }

func (b ballotBox) Ballot(ctx context.Context, from netip.Addr, ballot record.ContentID) (*casting.Paper, error) {
	return b.r.casting.Client(from).Ballot(ctx, b.r.node.Genesis().Network(), ballot)
}

func (b ballotBox) Card(ctx context.Context, from netip.Addr, ballot record.ContentID, card election.CardKey) (*casting.Paper, error) {
	return b.r.casting.Client(from).Card(ctx, b.r.node.Genesis().Network(), ballot, card)
}

func (b ballotBox) Cast(ctx context.Context, from netip.Addr, vote *election.Statement, card election.CardKey, wait casting.Level) (*casting.Receipt, error) {
	return b.r.casting.Client(from).Send(ctx, b.r.node.Genesis(), vote, card, wait)
}

// pages holds the web servers. Disabled ones are nil.
type pages struct{ console, public, cast *web.Server }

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
		err := r.listenTCP(one.setting, o.Listen, func(address string) (_ net.Addr, err error) {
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
	o.Genesis, o.Users, o.Log, o.Commands = r.node.Genesis(), r.users, settings.PartLogger(r.o.Logger, settings.PartWeb), r.o.Commands
	o.Own, _ = r.node.Reader.Own()
	o.Private = o.Genesis.Private
	o.Former = r.formerParties()
	o.Practice = r.o.practice != nil
	o.Data, o.Unnamed = r.o.Data, provisional(o.Genesis)
	return o
}

func (r *Running) listenConsole(ctx context.Context, o web.Options) (*web.Server, error) {
	o.EarlierMissing = r.missingEarlier
	if !o.Practice { // which never gets an administrator
		o.WelcomeFile = filepath.Join(r.o.Data, WelcomeFile)
	}
	o.NoteFirst = func(ctx context.Context, name, from string, do func() error) error {
		return r.journal.Do(ctx, journal.Entry{Way: journal.Web, Who: name, From: from, What: "first administrator", On: name}, do)
	}
	return console.Listen(ctx, o, console.Options{
		Apps: site.Apps{Elections: r.office, Books: r.bookkeeping},
		Node: consoleNode{r}, Data: r.o.Data, Settings: r.o.Settings, Journal: r.journal, Tail: r.tail, Mail: r.mail,
		Deriver:     func() (vault.Deriver, error) { return DeriverOf(r.o.Data) },
		Disclosures: func() (*disclosure.Reader, error) { return DisclosuresOf(r.o.Data) },
	})
}

func (r *Running) listenVoting(ctx context.Context, o web.Options) (*web.Server, error) {
	o.Wrap, o.ExtraConnections = r.address.Observe, r.extraConnections
	return public.ListenForVotes(ctx, o, public.Options{Node: publicNode{r}, Gate: r.visitors}, ballotBox{r})
}

func (r *Running) listenPublic(ctx context.Context, o web.Options) (*web.Server, error) {
	return public.Listen(ctx, o, r.publicOptions(filepath.Join(r.o.Data, DownloadsDir)))
}

// publicOptions returns the options of the public pages, which keep their downloads in dir.
func (r *Running) publicOptions(dir string) public.Options {
	site := public.Options{Node: publicNode{r}, Gate: r.visitors, Dir: dir, Chain: r.parties.chain}
	for _, e := range r.earlier {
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
