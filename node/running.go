package node

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
	"github.com/prometheus/client_golang/prometheus"

	"pyvnode/ledger"
	"pyvnode/ledger/book/livebook"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/store"
	"pyvnode/legacy"
	"pyvnode/legacy/replicate"
	"pyvnode/node/access/journal"
	"pyvnode/node/access/users"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/casting"
	"pyvnode/node/books"
	"pyvnode/node/health"
	"pyvnode/node/localapi"
	"pyvnode/node/network/earlier"
	"pyvnode/node/network/founding"
	"pyvnode/node/original"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/settings"
	"pyvnode/node/tlog/cosign"
	"pyvnode/node/tlog/tiles"
	"pyvnode/node/web"
	"pyvnode/node/web/console"
	"pyvnode/p2p"
)

// RememberedFile is the file of a data directory in which addresses of peers are remembered between
// runs.
const RememberedFile = "peers.json"

// CosignedFile is the file of a data directory in which it is remembered which checkpoints this node
// signed for others.
const CosignedFile = "cosigned.json"

// CheckedFile is the file of a data directory in which it is remembered which signatures of cards were
// right.
const CheckedFile = "checked-cards"

// RunOptions say how to run a node.
type RunOptions struct {
	Options
	Version string // of the program, for status
	// Network is what the node's part in its network is to be. Run sets Store, Key, Alone,
	// PeersFile, Logger and Metrics.
	Network p2p.Options
	// Legacy says how to serve the original protocol; nil does not. Run sets Logger.
	Legacy *legacy.Options
	// Web says how to serve the operator's console, Public the pages for everybody, and CastPage that
	// on which cards vote; nil does not. Run sets what the node has.
	Web, Public, CastPage *web.Options
	Settings              []settings.Value // which the console shows
	PublicPages           []string         // of other members, which the public pages link to
	// Replication is how the node logs in to original servers that it sends records to.
	Replication original.Login
	Cast        bool             // take votes by card
	Metrics     string           // address on which Prometheus finds metrics; empty for none
	Levels      *settings.Levels // of the logger; nil if they cannot be changed
	Commands    problem.Commands // for hints of the console's API, and what no page does; nil if there are none
	// WitnessAfter is how long something waits before a witness entry vouches for it; 0 means the
	// default.
	WitnessAfter time.Duration
	// ViewAfter is how long this node waits for desks to shut before it says what it has seen of a
	// ballot; 0 means the default.
	ViewAfter time.Duration
	// Backup says where to the node backs itself up, and BackupEvery how often; it does not if either is
	// left out.
	Backup      BackupOptions
	BackupEvery time.Duration
	AuditEvery  time.Duration // how often the node audits its ledger by itself; 0 never
	// GiveWay names the settings whose addresses nobody asked for: where another program listens
	// there, any free port does.
	GiveWay []string
	// Progress is called while the proof of work of a new log is searched.
	Progress func(done uint64, expected float64)

	// Patience is how long after its start the node makes writers wait until it may write, instead of refusing them.
	Patience time.Duration

	join func(context.Context, p2p.Options) (network, error) // in place of p2p.New, in tests
}

// RunOptionsOf returns the options that a configuration makes. It reads the list of peers.
func RunOptionsOf(c *settings.Config, logger *slog.Logger, levels *settings.Levels) (RunOptions, error) {
	o := RunOptions{
		Options:      OptionsOf(c, logger),
		Levels:       levels,
		Cast:         c.Bool(settings.Cast),
		Metrics:      c.Text(settings.Metrics),
		WitnessAfter: time.Duration(c.Int(settings.WitnessAfter)) * time.Second,
		ViewAfter:    time.Duration(c.Int(settings.ViewAfter)) * time.Second,
		Legacy:       original.OptionsOf(c),
		Backup:       BackupOptionsOf(c, logger),
		BackupEvery:  time.Duration(c.Int(settings.BackupEvery)) * time.Hour,
		AuditEvery:   time.Duration(c.Int(settings.AuditEvery)) * 24 * time.Hour,
		Settings:     c.Values(),
		Patience:     20 * time.Second, // several times as long as others need to answer
		PublicPages:  c.List(settings.WebOthers),
		Replication:  original.Login{User: c.Text(settings.LegacyUser), PasswordFile: c.Text(settings.LegacyPassword)},
		Network: p2p.Options{
			Listen:        c.List(settings.Listen),
			Announce:      c.List(settings.Announce),
			MDNS:          c.Bool(settings.MDNS),
			DHT:           c.Bool(settings.DHT),
			Confirmations: c.Int(settings.Confirmations),
		},
	}
	for _, name := range []string{settings.Listen, settings.LegacyListen, settings.WebListen, settings.WebPublicListen, settings.WebCastListen} {
		if !c.Insisted(name) {
			o.GiveWay = append(o.GiveWay, name)
		}
	}
	var err error
	for _, l := range []struct {
		to              **web.Options
		listen, outside string
	}{{&o.Web, settings.WebListen, settings.WebURL}, {&o.Public, settings.WebPublicListen, settings.WebPublicURL}, {&o.CastPage, settings.WebCastListen, settings.WebCastURL}} {
		if *l.to, err = web.OptionsOf(c, l.listen, l.outside); err != nil {
			return o, err
		}
	}
	if o.CastPage != nil && !o.Cast {
		return o, &settings.Error{Where: settings.WebCastListen, Detail: "this node takes no votes by card", Hint: "set " + settings.Cast + " to true, or leave the page out"}
	}
	if o.Network.Links, err = settings.ParsePeers(c.List(settings.Links)); err != nil {
		return o, &settings.Error{Where: settings.Links, Detail: err.Error()}
	}
	o.Network.Peers, err = readPeerSetting(c)
	return o, err
}

func readPeerSetting(c *settings.Config) ([]peer.AddrInfo, error) {
	if file := c.Text(settings.Peers); file != "" {
		return settings.ReadPeers(file)
	}
	peers, err := settings.ReadPeers(filepath.Join(c.Data(), settings.BootstrapFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return peers, err
}

// network is what a running node needs of [p2p.Network].
type network interface {
	Submit(ctx context.Context, drafts ...*ledger.Draft) (store.Pending, error)
	MaySign() error
	Overview() p2p.Overview
	Peers() []p2p.PeerInfo
	Links() []p2p.LinkInfo
	Host() host.Host
	Meet(peers []peer.AddrInfo)
	Counts(party ledger.Origin, name protocol.ID) (counts, known bool)
	Close() error
}

func join(ctx context.Context, o p2p.Options) (network, error) {
	n, err := p2p.New(ctx, o)
	if err != nil {
		return nil, err // not a nil *p2p.Network, which would not be a nil network
	}
	return n, nil
}

// Running is a node at work: its ledger is open and locked, it is part of its network, and serves
// the local API.
type Running struct {
	o         RunOptions
	node      *Node
	net       network
	api       *localapi.Server
	where     localapi.Endpoint
	metrics   *metricsServer
	originals *original.Server
	pages     pages
	tail      *console.LogTail // of the log; nil without a console
	casting   *casting.Server
	cosigning *cosign.Service
	tiles     *tiles.Logs
	users     *users.Accounts
	journal   *journal.Journal
	live      *livecount.Ledger
	elections *livetally.Elections
	books     *livebook.Books
	acting    sync.Mutex // while somebody acts in an election
	founding  *founding.Service
	earlier   []*earlierNetwork // that this one succeeds, the newest first
	handing   *earlier.Service  // gives them to others; nil if there are none
	listened  []string          // where the host was told to listen
	wanted    []string          // where the options said so, before the node started again
	again     chan struct{}     // has room for one: the node is to start again
	audits    *health.Audits
	backups   *backups
	chores    *chores
	started   time.Time
	log       *slog.Logger

	serving sync.WaitGroup
	failed  chan error // what ended a listener before its time
	close   sync.Once
	closed  error

	stopVouching func()
	runs         bool // was started as a whole
	listens      atomic.Bool
}

// note notes something of the node itself. A node on a full disk starts and stops all the same.
func (r *Running) note(what string, ended error) {
	if err := r.journal.Note(context.Background(), journal.Entry{Way: journal.Itself, Who: "node", What: what}, ended); err != nil {
		r.log.Warn("not noted in the journal", "what", what, "error", err)
	}
}

// Run starts a node and returns when it listens everywhere. The node runs until [Running.Close],
// whatever becomes of the context. The errors that are the caller's to handle are [*NoLedgerError],
// those of [ReadIdentity] and [durable.ErrLocked]. A node that may not write serves what it holds.
func Run(ctx context.Context, o RunOptions) (*Running, error) {
	if o.join == nil {
		o.join = join
	}
	if o.Levels == nil {
		o.Levels = settings.NewLevels(slog.LevelInfo)
	}
	r := &Running{o: o, wanted: o.Network.Listen, started: time.Now(), failed: make(chan error, 5), again: make(chan struct{}, 1), audits: health.NewAudits(o.Data)}
	r.backups, r.chores = &backups{r: r}, newChores()
	if o.Web != nil {
		r.tail = console.NewLogTail()
		r.o.Logger = r.tail.Logger(r.o.Logger)
	}
	r.log = part(r.o.Logger, settings.PartNode)
	if err := r.start(ctx); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

func (r *Running) start(ctx context.Context) error {
	data := r.o.Data
	g, err := records.OwnGenesis(data)
	if err != nil {
		return err
	}
	key, err := ReadIdentity(data)
	if err != nil {
		return err
	}
	if r.journal, err = journal.Open(data, nil); err != nil {
		return err
	}
	if r.o.Legacy != nil || r.o.Web != nil {
		if r.users, err = OpenAccounts(Options{Data: data, Logger: r.log}); err != nil {
			return err
		}
	}
	var registry *prometheus.Registry
	if r.o.Metrics != "" {
		registry = newRegistry(r.o.Version)
		r.o.committed = countCommits(registry)
	}
	if r.node, err = openOwn(ctx, r.o.Options, g, key, r.o.Progress); err != nil {
		return err
	}
	if err := durable.RemoveUnfinished(data, RememberedFile, CosignedFile, settings.StartedFile); err != nil {
		r.log.Warn("what a process that was killed left cannot be removed", "error", err)
	}
	if r.node.Recovery.Unclean {
		r.log.Warn("the last run did not end in order; the newest entries were checked and are sound", "checked", r.node.Recovery.Checked)
	}
	for _, what := range r.node.Recovery.Mended {
		r.log.Warn("mended after a crash", "what", what)
	}

	own := r.node.own.PeerID()
	o := r.networkOptions(key, own)
	if registry != nil {
		registry.MustRegister(&ledgerCollector{store: r.node.store, changed: time.Now()}, diskCollector{r.node.store}, backupAge{data})
		o.Metrics = registry
	}
	err = r.givingWay(settings.Listen, func() error { return checkFree(ctx, o.Listen) }, func() { o.Listen = anyPorts(o.Listen) })
	if err != nil {
		return err
	}
	if err := checkAlone(ctx, own, slices.Concat(r.o.Network.Peers, r.o.Network.Links)); err != nil {
		return err
	}
	r.listened = o.Listen
	if r.net, err = r.o.join(ctx, o); err != nil {
		return listening(settings.Listen, fmt.Errorf("join the network: %w", err))
	}
	r.node.submitTo(r.submit)
	r.vouch()
	r.cosign(key)
	if registry != nil {
		registry.MustRegister(networkCollector{r.overview}, vouchingCollector{r.live, r.witnessAfter()})
	}

	if err := r.startFounding(); err != nil {
		return err
	}
	r.openEarlier(ctx)
	r.serveCards(registry)
	if err := r.serveAll(ctx, registry); err != nil {
		return err
	}
	r.beginChores()
	if registry != nil {
		registry.MustRegister(warningsCollector{r.Status}) // which says where all is served
	}
	r.runs = true
	r.listens.Store(true)
	r.note("node started", nil)
	r.log.Info("node runs", "id", own, "network", g.Name, "entries", r.node.Recovery.Entries, "api", r.where.Address)
	return nil
}

// networkOptions returns what the node's part in its network is to be.
func (r *Running) networkOptions(key ed25519.PrivateKey, own peer.ID) p2p.Options {
	o := r.o.Network
	o.Store, o.Key, o.Logger = r.node.store, key, part(r.o.Logger, settings.PartP2P)
	o.Alone, o.PeersFile = r.o.Alone, filepath.Join(r.o.Data, RememberedFile)
	forget := func() {
		if err := forgetRestored(r.o.Data); err != nil {
			r.log.Warn("the node will ask others again when it starts next", "error", err)
		}
	}
	o.Restored, o.Confirmed = restored(r.o.Data) && !o.Alone, forget
	if o.Alone {
		forget()
	}
	if o.Visits = (p2p.Visits{}); r.o.Cast {
		o.Visits = casting.Visits
	}
	notOwn := func(p peer.AddrInfo) bool { return p.ID == own } // one list of peers serves every node
	o.Peers, o.Links = slices.DeleteFunc(slices.Clone(o.Peers), notOwn), slices.DeleteFunc(slices.Clone(o.Links), notOwn)
	return o
}

// serveAll begins to serve metrics, if there is a registry of them, the local API and original
// clients.
func (r *Running) serveAll(ctx context.Context, registry *prometheus.Registry) error {
	if err := r.listenPages(ctx); err != nil {
		return err
	}
	writer := r.node.Noting(r.journal, journal.Entry{Way: journal.Socket, Who: "operator"})
	o := localapi.Options{
		Writer:    writer,
		Elections: r.office(writer),
		Books:     books.NewBooks(r.node.Reader, writer, r.books, r.counts(p2p.BooksProtocolID)),
		Importer:  r.node.Importer, Vouching: records.Counting(r.live), Snapshot: r.node.store.Snapshot,
		Status: r.Status, Peers: r.peers, Links: r.net.Links, Replication: r.replication,
		Welcome: r.WelcomeLink, Levels: r.o.Levels, Log: part(r.o.Logger, settings.PartAPI), Receipts: r.tiles.Receipt,
		Note: func(ctx context.Context, what, detail string) error {
			return r.journal.Note(ctx, journal.Entry{Way: journal.Socket, Who: "operator", What: what, Detail: detail}, nil)
		},
	}
	if r.pages.console != nil {
		o.WebLogin = r.pages.console.LoginCode
	}
	var err error
	if registry != nil {
		if r.metrics, err = listenMetrics(r.o.Metrics, registry, r.ready); err != nil {
			return listening(settings.Metrics, err)
		}
		o.Count = countRequests(registry)
		r.serve(r.metrics.serve)
	}
	r.api = localapi.NewServer(o)
	var l net.Listener
	if l, r.where, err = localapi.Listen(r.o.Data); err != nil {
		return fmt.Errorf("local API: %w", err)
	}
	err = r.givingWay(settings.LegacyListen, func() error { return r.serveOriginals(ctx) }, func() { r.o.Legacy.Address = anyPort(r.o.Legacy.Address) })
	if err != nil {
		_ = l.Close()
		return err
	}
	r.serve(func() error { return r.api.Serve(l) })
	for _, s := range r.pages.all() { // they show all that was set until now
		r.serve(s.Serve)
	}
	return nil
}

// ready returns why the node is not ready: it does not listen everywhere yet, or the ledger takes
// nothing now.
func (r *Running) ready() error {
	if !r.listens.Load() {
		return errors.New("the node is starting")
	}
	return r.node.store.Taking()
}

// Answers reads from the ledger. While the store hangs it does not return.
func (r *Running) Answers(ctx context.Context) error { return r.node.store.Answers(ctx) }

// office answers about ballots, and acts in them with a writer.
func (r *Running) office(w records.Writer) ballots.Elections {
	return ballots.NewElections(r.node.Reader, ballots.ElectionOptions{Writer: w, Follows: r.elections, ViewAfter: r.o.ViewAfter, Acting: &r.acting, Secrets: r.node.secrets, Rules: r.counts(p2p.BallotsProtocolID)})
}

// counts says of each party whether its node speaks a protocol that stands for the newest rules of ballots or books.
func (r *Running) counts(rules protocol.ID) records.Counts {
	return func(party ledger.Origin) (counts, known bool) { return r.net.Counts(party, rules) }
}

// serveOriginals begins to serve the original protocol, if that is wanted.
func (r *Running) serveOriginals(ctx context.Context) error {
	if r.o.Legacy == nil {
		return nil
	}
	var err error
	r.originals, err = original.Start(ctx, original.Options{
		Server: *r.o.Legacy, Login: r.o.Replication, Store: r.node.store, Own: *r.node.own, Writer: r.node.Writer,
		Users: r.users, Journal: r.journal, Log: part(r.o.Logger, settings.PartLegacy),
	})
	return err
}

// replication says how the original servers that administrators named get records.
func (r *Running) replication(ctx context.Context) ([]replicate.HostInfo, error) {
	if r.originals == nil {
		return []replicate.HostInfo{}, nil
	}
	return r.originals.Replication(ctx)
}

// ListenError says that a node cannot listen where a setting says.
type ListenError struct {
	Setting string // its name
	Err     error
}

func (e *ListenError) Error() string { return e.Err.Error() }

// Unwrap returns why.
func (e *ListenError) Unwrap() error { return e.Err }

// listening makes an error that says why nothing listens one that names the setting; others it
// leaves as they are.
func listening(setting string, err error) error {
	var op *net.OpError
	if errors.As(err, &op) && op.Op == "listen" || addressInUse(err) {
		return &ListenError{setting, err}
	}
	return err
}

// givingWay calls listen, which listens where a setting says, and names the setting if that fails.
// Where nobody asked for the address and another program has it, it moves away and listens again.
func (r *Running) givingWay(setting string, listen func() error, move func()) error {
	err := listening(setting, listen())
	if !slices.Contains(r.o.GiveWay, setting) || !addressInUse(err) {
		return err
	}
	r.log.Warn("another program listens on the default port; this node takes any free one", "setting", setting, "error", err)
	move()
	return listening(setting, listen())
}

func addressInUse(err error) bool {
	return errors.Is(err, syscall.EADDRINUSE) || err != nil && strings.Contains(err.Error(), "address already in use") // libp2p does not wrap it
}

// anyPort returns HOST:PORT with any free port.
func anyPort(address string) string {
	host, _, _ := net.SplitHostPort(address) // a default
	return net.JoinHostPort(host, "0")
}

// anyPorts returns multiaddrs with any free ports.
func anyPorts(addrs []string) []string {
	moved := slices.Clone(addrs)
	for i, text := range moved {
		parts := strings.Split(text, "/")
		for j := range parts[1:] {
			if parts[j] == "tcp" || parts[j] == "udp" {
				parts[j+1] = "0"
			}
		}
		moved[i] = strings.Join(parts, "/")
	}
	return moved
}

// SameKeyError says that another node runs with this node's key.
type SameKeyError struct{ At peer.AddrInfo }

func (e *SameKeyError) Error() string {
	return fmt.Sprintf("a node with this node's key runs already, at %s", e.At.Addrs)
}

// Explain implements [problem.Explained].
func (e *SameKeyError) Explain() *problem.Problem {
	return &problem.Problem{Class: problem.ClassDisagree, Reason: "same-key",
		Hint: "two nodes with one key sign two histories; stop the other one, or give this one another directory and a key of its own",
		ToDo: problem.Do(problem.CreateIdentity)}
}

// ownPatience is how long it is waited for an answer at this node's own addresses.
const ownPatience = 3 * time.Second

// checkAlone refuses to run beside another node with the same key: each would sign a history of its
// own. Before this node listens, whoever answers at one of its own addresses and proves to hold the
// key is another one. The addresses are those in the lists of peers, which serve every node; where
// this node is not in them, its peers notice when both have signed.
func checkAlone(ctx context.Context, own peer.ID, configured []peer.AddrInfo) error {
	ctx, cancel := context.WithTimeout(ctx, ownPatience)
	defer cancel()
	for _, p := range configured {
		if p.ID == own && p2p.Answers(ctx, p) {
			return &SameKeyError{p}
		}
	}
	return nil
}

// checkFree refuses addresses on which another program listens. libp2p would share the port of
// another libp2p program, and each would get some of the other's connections, or be content with
// half of the addresses.
func checkFree(ctx context.Context, addrs []string) error {
	var lc net.ListenConfig
	for _, text := range addrs {
		addr, err := multiaddr.NewMultiaddr(text)
		if err != nil {
			return fmt.Errorf("listen on %q: %w", text, err)
		}
		kind, host, err := manet.DialArgs(addr)
		if err != nil {
			continue // nothing that the system's listeners know: libp2p decides
		}
		var probe io.Closer
		if strings.HasPrefix(kind, "udp") {
			probe, err = lc.ListenPacket(ctx, kind, host)
		} else {
			probe, err = lc.Listen(ctx, kind, host)
		}
		if err != nil {
			return &ListenError{settings.Listen, fmt.Errorf("listen on %s: %w", text, err)}
		}
		if err := probe.Close(); err != nil {
			return err
		}
	}
	return nil
}

func (r *Running) serve(serve func() error) {
	r.serving.Go(func() {
		if err := serve(); err != nil {
			r.log.Error("a listener failed", "error", err)
			r.failed <- err
		}
	})
}

// overview returns how the node stands in its network. Who could sign cannot if nothing can be
// stored.
func (r *Running) overview() p2p.Overview {
	s := r.net.Overview()
	if err := r.node.store.Taking(); err != nil && s.Signing != p2p.SigningNever && s.Signing != p2p.SigningStopped {
		s.Signing, s.SigningWhy = p2p.SigningWaiting, err.Error()
		if errors.Is(err, store.ErrFailed) {
			s.SigningWhy += "; " + restartHint
		}
	}
	return s
}

// peers returns the neighbours, and says of cosigners among them whether they are silent.
func (r *Running) peers() (all []health.Peer) {
	rules := r.live.Rules()
	cosigners, parties, silent := map[peer.ID]bool{}, map[peer.ID]string{}, map[peer.ID]*livecount.Since{}
	for _, o := range rules.Cosigners {
		cosigners[o.PeerID()] = true
	}
	for o, name := range rules.Parties {
		parties[o.PeerID()] = name
	}
	for _, s := range health.Silent(r.live, time.Now(), r.witnessAfter()) {
		silent[s.Origin.PeerID()] = &s.Since
	}
	for _, p := range r.net.Peers() {
		all = append(all, health.Peer{PeerInfo: p, Party: parties[p.ID], Cosigner: cosigners[p.ID], Silent: silent[p.ID]})
	}
	return all
}

// restartHint says what to do about a ledger that stopped writing.
const restartHint = "check the disk, then start the node again"

// kindsShown is of how many kinds a status says how many records there are.
const kindsShown = 20

// Status returns a snapshot.
func (r *Running) Status() health.Status {
	g := r.node.Genesis()
	data, err := filepath.Abs(r.o.Data)
	if err != nil {
		data = r.o.Data
	}
	s := health.Status{
		Overview: r.overview(), Name: g.Name, Parties: g.Parties, Network: g.Network(), Version: r.o.Version, Process: os.Getpid(),
		Data: data, API: r.where.Address, Started: r.started.UTC(), Recovery: r.node.Recovery,
		Vouched: health.VouchedIn(r.live, time.Now(), r.witnessAfter()), Awaited: r.elections.Awaited(),
		Space: r.node.store.Space(),
	}
	if s.Records = s.Entries; s.Vouched != nil {
		s.Records = s.Vouched.Events.Entries
	}
	if err := r.node.store.Failure(); err != nil {
		s.Stopped = err.Error()
	}
	if r.where.Network == "unix" {
		s.API = filepath.Join(data, localapi.Socket)
	}
	if r.metrics != nil {
		s.Metrics = r.metrics.url()
	}
	if r.originals != nil {
		s.Legacy = r.originals.Addr().String()
		s.NotTaken = r.originals.NotTaken()
	}
	s.Web, s.Public, s.CastPage = r.pages.addresses()
	s.Named = health.PartiesOf(r.node.store, r.live, *r.node.own, &s.Overview, s.Vouched, r.peers())
	if s.Kinds, s.KindsAll, err = r.node.Kinds(context.Background(), kindsShown); err != nil {
		r.log.Warn("what is here of each kind cannot be read", "error", err)
	}
	if run, ok := r.audits.Run(); ok {
		s.Audit = &run
	}
	s.Backups = r.backups.state()
	s.Warnings = r.node.Warnings(context.Background(), &s, r.audits, time.Now())
	return s
}

// Wait returns when the context ends, with [ErrDecided] when the node has to start again, or with the error of a listener
// that failed.
func (r *Running) Wait(ctx context.Context) error {
	select {
	case err := <-r.failed:
		return err
	case <-r.founding.Decided():
		return ErrDecided
	case <-r.again:
		return ErrDecided
	case <-ctx.Done():
		return nil
	}
}

// Close stops the node in order: requests under way are finished, the network is left, and the
// ledger is closed and unlocked. When it returns, nothing of the node runs any more.
func (r *Running) Close() error {
	r.close.Do(func() {
		var errs []error
		if r.stopVouching != nil {
			r.stopVouching()
		}
		if r.casting != nil {
			r.casting.Close()
		}
		if r.cosigning != nil {
			r.cosigning.Close()
		}
		if r.founding != nil {
			r.founding.Close()
		}
		if r.handing != nil {
			r.handing.Close()
		}
		for _, s := range r.pages.all() {
			errs = append(errs, s.Shutdown())
		}
		r.chores.end()
		r.audits.Stop()
		if r.originals != nil {
			errs = append(errs, r.originals.Close())
		}
		if r.api != nil {
			errs = append(errs, r.api.Shutdown())
		}
		if r.metrics != nil {
			errs = append(errs, r.metrics.shutdown())
		}
		r.serving.Wait()
		if r.net != nil {
			errs = append(errs, r.net.Close())
		}
		if r.users != nil {
			errs = append(errs, r.users.Close())
		}
		for _, e := range r.earlier {
			errs = append(errs, e.Close())
		}
		if r.node != nil {
			errs = append(errs, r.node.Close())
		}
		r.closed = errors.Join(errs...)
		if r.runs {
			r.note("node stopped", r.closed)
		}
	})
	return r.closed
}
