package node

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/legacy"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/listen"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/web"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
	"pyvnode/p2p/tunnel"
)

// stubNetwork is a network in which this node is alone.
type stubNetwork struct {
	*store.Store
	o    p2p.Options
	host host.Host

	mu      sync.Mutex
	refuse  error // what Submit returns
	relents int   // refuse only until MaySign has been called so often; 0 for ever
	closed  bool
}

func newStub(o p2p.Options) (*stubNetwork, error) {
	h, err := p2p.NewClientHost()
	return &stubNetwork{Store: o.Store, o: o, host: h}, err
}

func (n *stubNetwork) Submit(ctx context.Context, drafts ...*ledger.Draft) (store.Pending, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.refuse != nil {
		return store.Pending{}, n.refuse
	}
	return n.Store.Submit(ctx, drafts...)
}

func (n *stubNetwork) refuseWith(err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.refuse = err
}

func (*stubNetwork) AllPartiesVouch(time.Time) bool { return false }

func (n *stubNetwork) ConfirmOnlyCopy() error { return n.MaySign() }

func (n *stubNetwork) MaySign() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.relents--; n.relents == 0 {
		n.refuse = nil
	}
	return n.refuse
}

func (n *stubNetwork) Overview() netstatus.Overview {
	f := n.Store.Frontier()
	return netstatus.Overview{ID: ledger.OriginOf(n.o.Key).PeerID(), Listen: n.o.Listen, Digest: f.Digest(n.Genesis().Network()), Entries: f.Entries(), Signing: netstatus.SigningReady}
}

func (*stubNetwork) OtherNetworks() map[peer.ID]netstatus.NetworkReport { return nil }

func (n *stubNetwork) Peers() []netstatus.PeerInfo {
	return []netstatus.PeerInfo{{ID: peer.ID(mustPeer(otherPeer)), Agent: "x"}}
}

func (n *stubNetwork) HurryCosigners(store.Ref) {}

func (n *stubNetwork) AwaitedEntries(ledger.Origin) (entries uint64, known bool) { return 0, false }

func (n *stubNetwork) HurrySignal() <-chan struct{} { return nil }

func (n *stubNetwork) DeliverableLedger() *store.Held { return new(store.Held) }

func (n *stubNetwork) Links() []netstatus.LinkInfo { return nil }

func (n *stubNetwork) FrontierReports() map[peer.ID]p2p.FrontierReport { return nil }

func (n *stubNetwork) Host() host.Host { return n.host }

func (*stubNetwork) Tunnel() *tunnel.Tunnel        { return nil }
func (*stubNetwork) CompareWithAll()               {}
func (*stubNetwork) TunnelGateway(peer.ID) peer.ID { return "" }
func (*stubNetwork) DialReached(_, _ peer.ID) bool { return false }
func (n *stubNetwork) AddPeers([]peer.AddrInfo)    {}

func (n *stubNetwork) EnrolSuccessor(context.Context, *handover.Chain) {}

func (n *stubNetwork) Supports(ledger.Origin, protocol.ID) (supports, known bool) {
	return false, false
}

func (n *stubNetwork) Close() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.closed = true
	_, err := n.Get(context.Background(), store.Ref{})
	if !errors.Is(err, store.ErrNotFound) {
		return fmt.Errorf("the store was closed before the network: %w", err)
	}
	return n.host.Close()
}

const otherPeer = "12D3KooWApzkKwnNMN7XnLzwjzJW252bAmV5EyPmt7N1CzjZQLwF"

func mustPeer(text string) peer.ID {
	id, err := peer.Decode(text)
	if err != nil {
		panic(err)
	}
	return id
}

// founded returns a data directory of a network in which only this node may write.
func founded(t *testing.T) string {
	t.Helper()
	dir := filepath.Join(shortTemp(t), "node")
	if _, _, err := FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Strength: 1, PrivateKinds: []string{"voter"}}); err != nil {
		t.Fatal(err)
	}
	return dir
}

// shortTemp returns a directory with a path that is short enough for sockets, whatever the test is
// called.
func shortTemp(t testing.TB) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "n")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

// running runs a node with a stub for its network.
func running(t testing.TB, o RunOptions) (*Running, *stubNetwork) {
	t.Helper()
	var stub *stubNetwork
	o.join = func(_ context.Context, o p2p.Options) (_ core.Network, err error) {
		stub, err = newStub(o)
		return stub, err
	}
	r, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := r.Close(); err != nil {
			t.Error(err)
		}
		if !stub.closed {
			t.Error("the network was not left")
		}
	})
	return r, stub
}

func dial(t testing.TB, dir string) *localapi.Client {
	t.Helper()
	c, err := localapi.Dial(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func TestRun(t *testing.T) {
	t.Parallel()
	dir := founded(t)
	if err := os.MkdirAll(filepath.Join(dir, ".api-dead", "s"), 0o700); err != nil { // of one that was killed while it started
		t.Fatal(err)
	}
	r, stub := running(t, RunOptions{Options: Options{Data: dir}, Version: "v1", Network: p2p.Options{
		Listen: []string{"/ip4/127.0.0.1/tcp/0"},
		Peers:  []peer.AddrInfo{{ID: mustPeer(otherPeer)}},
	}})
	if stub.o.PeersFile != filepath.Join(dir, datadir.RememberedFile) || len(stub.o.Peers) != 1 || stub.o.Key == nil || stub.o.Store == nil {
		t.Errorf("the network is asked for %+v", stub.o)
	}
	if info, err := os.Stat(filepath.Join(dir, localapi.Socket)); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the socket: %v, %v", info, err)
	}
	c := dial(t, dir)
	s, err := c.Status(t.Context())
	if err != nil || s.Version != "v1" || s.ID != r.Status().ID || s.Network != r.host.Genesis().Network() || !filepath.IsAbs(s.API) || s.Process != os.Getpid() {
		t.Errorf("status: %+v, %v", s, err)
	}
	if peers, err := c.Peers(t.Context()); err != nil || len(peers) != 1 || peers[0].ID != mustPeer(otherPeer) {
		t.Errorf("peers: %v, %v", peers, err)
	}
	if links, err := c.Links(t.Context()); err != nil || len(links) != 0 {
		t.Errorf("links: %v, %v", links, err)
	}
	if _, err := Run(t.Context(), RunOptions{Options: Options{Data: dir}}); !errors.Is(err, durable.ErrLocked) {
		t.Errorf("a second start: %v", err)
	}
	if _, err := OpenForWriting(t.Context(), Options{Data: dir}, nil); !errors.Is(err, durable.ErrLocked) {
		t.Errorf("writing beside it: %v", err)
	}
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	left, err := filepath.Glob(filepath.Join(dir, "*server*"))
	if err != nil || len(left) != 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
	var none *localapi.NotRunningError
	if _, err := localapi.Dial(t.Context(), dir); !errors.As(err, &none) {
		t.Errorf("after it stopped: %v", err)
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if err := r.Wait(ended); err != nil {
		t.Error(err)
	}
	openNode(t, dir)
}

func TestRunRefused(t *testing.T) {
	t.Parallel()
	var missing *records.NoLedgerError
	if _, err := Run(t.Context(), RunOptions{Options: Options{Data: t.TempDir()}}); !errors.As(err, &missing) {
		t.Errorf("no ledger: %v", err)
	}
	dir := founded(t)
	oops := errors.New("oops")
	failing := func(context.Context, p2p.Options) (core.Network, error) { return nil, oops }
	if _, err := Run(t.Context(), RunOptions{Options: Options{Data: dir}, join: failing}); !errors.Is(err, oops) {
		t.Errorf("a network that cannot be joined: %v", err)
	}
	if _, err := Run(t.Context(), RunOptions{Options: Options{Data: dir}, Metrics: "127.0.0.1:99999", join: func(_ context.Context, o p2p.Options) (core.Network, error) {
		return newStub(o)
	}}); err == nil || !strings.Contains(err.Error(), "metrics") {
		t.Errorf("a bad address for metrics: %v", err)
	}
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = taken.Close() }()
	for _, form := range []string{"/ip4/127.0.0.1/tcp/%d", "/ip4/127.0.0.1/udp/%d/quic-v1"} {
		if form != "/ip4/127.0.0.1/tcp/%d" {
			udp, err := net.ListenPacket("udp", taken.Addr().String())
			if err != nil {
				t.Skip(err) // somebody else has the port
			}
			defer func() { _ = udp.Close() }()
		}
		addr := fmt.Sprintf(form, taken.Addr().(*net.TCPAddr).Port)
		if _, err := Run(t.Context(), RunOptions{Options: Options{Data: dir}, Network: p2p.Options{Listen: []string{"/ip4/127.0.0.1/tcp/0", addr}}}); !errors.Is(err, syscall.EADDRINUSE) {
			t.Errorf("listening on %s, which is taken: %v", addr, err)
		}
	}
	openNode(t, dir) // none left it locked
	if err := os.Remove(filepath.Join(dir, identity.File)); err != nil {
		t.Fatal(err)
	}
	if _, err := Run(t.Context(), RunOptions{Options: Options{Data: dir}}); !errors.Is(err, identity.ErrMissing) {
		t.Errorf("no key: %v", err)
	}
}

// TestGivingWay starts a node beside a program that has all its ports: only an address that somebody asked for is in the
// way.
func TestGivingWay(t *testing.T) {
	t.Parallel()
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { _ = taken.Close() })
	at := taken.Addr().String()
	p2pAt := fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", taken.Addr().(*net.TCPAddr).Port)
	all := []string{settings.Listen, settings.LegacyListen, settings.WebListen}
	dir := founded(t)
	o := func(giveWay []string) RunOptions {
		return RunOptions{Options: Options{Data: dir}, FallbackPorts: giveWay, Network: p2p.Options{Listen: []string{p2pAt}},
			Legacy: &legacy.Options{Address: at, Dir: filepath.Join(dir, "legacy")}, Web: &web.Options{Listen: at},
			join: func(_ context.Context, o p2p.Options) (core.Network, error) { return newStub(o) }}
	}
	for i, asked := range all {
		_, err := Run(t.Context(), o(slices.Delete(slices.Clone(all), i, i+1)))
		var refused *listen.Error
		if !errors.As(err, &refused) || refused.Setting != asked {
			t.Errorf("%s was asked for, and is taken: %v", asked, err)
		}
	}
	r, stub := running(t, o(all))
	s := r.Status()
	for what, got := range map[string]string{"the original protocol": s.Legacy, "the console": s.Web, "other nodes": strings.Join(stub.o.Listen, " ")} {
		if got == "" || strings.HasSuffix(got, at) || strings.Contains(got, p2pAt) {
			t.Errorf("for %s it listens at %q, beside %s", what, got, at)
		}
	}
}

// TestRunAfterKill finds what a killed node left and replaces it.
func TestRunAfterKill(t *testing.T) {
	t.Parallel()
	dir := founded(t)
	l, err := net.ListenUnix("unix", &net.UnixAddr{Name: filepath.Join(dir, localapi.Socket), Net: "unix"})
	must(t, err)
	l.SetUnlinkOnClose(false)
	must(t, l.Close()) // the socket stays
	writeFile(t, dir, localapi.File, `{"network":"tcp","address":"127.0.0.1:1","token":"old"}`)
	var none *localapi.NotRunningError
	if _, err := localapi.Dial(t.Context(), dir); !errors.As(err, &none) {
		t.Errorf("a dead socket: %v", err)
	}
	running(t, RunOptions{Options: Options{Data: dir}})
	if _, err := dial(t, dir).Status(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestPutThroughRunning(t *testing.T) {
	t.Parallel()
	dir := founded(t)
	r, stub := running(t, RunOptions{Options: Options{Data: dir}})
	w, err := dial(t, dir).Writer(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	packed := ledgertest.Records(t, 11, 1200)
	next := 1
	sum, err := w.Write(t.Context(), inputs("ballot", packed), false, func(o records.Outcome) error {
		if o.Fate != records.Stored || o.Line != next || o.Ack.Seq != uint64(next-1) || o.Ack.Position != o.Ack.Seq || o.Ack.Hash.IsZero() || o.Ack.Height == 0 {
			t.Errorf("outcome %d: %+v", next, o)
		}
		next++
		return nil
	})
	if err != nil || sum != (records.Summary{Stored: 1200}) {
		t.Fatal(sum, err)
	}
	out, err := w.WriteOne(t.Context(), records.Input{Kind: "ballot", Text: packed[7]})
	var duplicate *store.DuplicateError
	if out.Fate != records.Duplicate || out.Held.Seq != 7 || !errors.As(err, &duplicate) {
		t.Errorf("again: %+v, %v", out, err)
	}
	out, err = w.WriteOne(t.Context(), records.Input{Kind: "voter", Text: packed[7]})
	var private *problem.PrivateKindError
	if out.Fate != records.Refused || !errors.As(err, &private) {
		t.Errorf("a private kind: %+v, %v", out, err)
	}
	stub.refuseWith(&netstatus.NotReadyError{State: netstatus.SigningWaiting, Why: "nobody has answered"})
	sum, err = w.Write(t.Context(), inputs("other", packed), false, func(records.Outcome) error { return nil })
	var notReady *netstatus.NotReadyError
	if !errors.As(err, &notReady) || notReady.State != netstatus.SigningWaiting || sum.Stored > 0 || sum.Failed == 0 {
		t.Errorf("a node that does not sign: %+v, %v", sum, err)
	}
	if err := w.Close(); err != nil {
		t.Error(err)
	}
	if _, err := w.WriteOne(t.Context(), records.Input{Kind: "ballot", Text: packed[7]}); err == nil {
		t.Error("a closed writer writes")
	}
	if n := r.host.Reader.Store().Count("ballot"); n != 1200 {
		t.Errorf("%d ballots are held", n)
	}
}

// TestPatience: who writes to a node that has just started waits until others have said how far its log goes, and only for that.
func TestPatience(t *testing.T) {
	t.Parallel()
	packed := ledgertest.Records(t, 14, 2)
	r, stub := running(t, RunOptions{Options: Options{Data: founded(t)}, Patience: time.Hour})
	stub.refuseWith(&netstatus.NotReadyError{State: netstatus.SigningWaiting})
	stub.mu.Lock()
	stub.relents = 3
	stub.mu.Unlock()
	if _, err := r.host.Writer.WriteOne(t.Context(), records.Input{Kind: "ballot", Text: packed[0]}); err != nil {
		t.Errorf("the node may write by now: %v", err)
	}
	stub.refuseWith(&netstatus.NotReadyError{State: netstatus.SigningStopped})
	if _, err := r.host.Writer.WriteOne(t.Context(), records.Input{Kind: "ballot", Text: packed[1]}); !errors.As(err, new(*netstatus.NotReadyError)) {
		t.Errorf("the node never writes again, and says %v", err)
	}
}

// TestStopWhileStoring stops the node in the middle of a stream: what is reported as stored is, and
// the client is told.
func TestStopWhileStoring(t *testing.T) {
	t.Parallel()
	dir := founded(t)
	r, _ := running(t, RunOptions{Options: Options{Data: dir}})
	w, err := dial(t, dir).Writer(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	packed := ledgertest.Records(t, 12, 600)
	endless := func(yield func(records.Input, error) bool) { // as from a pipe that stays open
		for in, err := range inputs("ballot", packed) {
			if !yield(in, err) {
				return
			}
		}
		for yield(records.Input{Kind: "ballot", Text: packed[0]}, nil) {
		}
	}
	stored := 0
	_, err = w.Write(t.Context(), endless, false, func(o records.Outcome) error {
		if o.Fate == records.Stored {
			stored++
		}
		if stored == 100 && o.Fate == records.Stored {
			go func() {
				if err := r.Close(); err != nil {
					t.Error(err)
				}
			}()
		}
		return nil
	})
	if !errors.Is(err, problem.ErrStopping) && !errors.Is(err, problem.ErrConnectionLost) {
		t.Errorf("the writer learns %v", err)
	}
	if err := errors.Join(w.Close(), r.Close()); err != nil {
		t.Error(err)
	}
	if n := openNode(t, dir).Store().Count("ballot"); n < uint64(stored) || stored < 100 {
		t.Errorf("%d were reported as stored, %d are", stored, n)
	}
}

// TestReadBesideRunning reads a snapshot while the node goes on writing.
func TestReadBesideRunning(t *testing.T) {
	t.Parallel()
	dir := founded(t)
	r, _ := running(t, RunOptions{Options: Options{Data: dir}})
	packed := ledgertest.Records(t, 13, 900)
	write := func(kind string, packed [][]byte) {
		if sum, err := r.host.Writer.Write(t.Context(), inputs(kind, packed), false, func(records.Outcome) error { return nil }); err != nil || sum.Bad() > 0 {
			t.Fatal(sum, err)
		}
	}
	write("a", packed[:600])
	n, err := OpenForReading(t.Context(), Options{Data: dir})
	if err != nil {
		t.Fatal(err)
	}
	write("b", packed[600:])
	if own, ok := n.Own(); !ok || own != r.host.Own || n.Store().Frontier().Entries() != 600 || r.host.Reader.Store().Frontier().Entries() != 900 {
		t.Errorf("the snapshot has %v", n.Store().Frontier())
	}
	count := func(entries iter.Seq2[records.Listed, error]) (n int) {
		for _, err := range entries {
			if err != nil {
				t.Fatal(err)
			}
			n++
		}
		return n
	}
	for _, l := range []records.Listing{{}, {Order: records.ByTime}, {Order: records.ByArrival, Kind: "a"}} {
		if got := count(n.List(t.Context(), l)); got != 600 {
			t.Errorf("%+v lists %d", l, got)
		}
	}
	if got := count(n.List(t.Context(), records.Listing{Kind: "b"})); got != 0 {
		t.Errorf("the snapshot lists %d that came later", got)
	}
	ref, err := records.ParseReference(r.host.Own.String() + "/599")
	if err != nil {
		t.Fatal(err)
	}
	if found, err := n.Find(t.Context(), ref, ""); err != nil || len(found) != 1 {
		t.Errorf("find: %v, %v", found, err)
	}
	if _, err := n.WriteOne(t.Context(), records.Input{Kind: "a", Text: packed[0]}); !errors.Is(err, store.ErrReadOnly) {
		t.Errorf("a snapshot takes records: %v", err)
	}
	if err := n.Close(); err != nil {
		t.Error(err)
	}
}

// TestListThroughRunning lists in every order from the directory and through the node that runs on
// it, also records with one header in two logs.
func TestListThroughRunning(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	n := ledgertest.NewNetwork(t, g)
	for i := range 700 {
		d := ledgertest.Draft(t, g, []string{"vote", "charity"}[i%2], 10000-i) // the latest first
		n.PutDraft("alice", d)
		if i%5 == 0 {
			n.PutDraft("bob", d)
		}
	}
	dir := filepath.Join(shortTemp(t), "node")
	_, err := DataDir(dir).Join(t.Context(), g)
	must(t, err)
	o := Options{Data: dir}
	here, err := OpenForImport(t.Context(), o)
	must(t, err)
	_, err = here.Store().Ingest(t.Context(), n.Entries...)
	must(t, err)
	list := func(n *Node, l records.Listing) (hashes []ledger.Hash) {
		for e, err := range n.List(t.Context(), l) {
			must(t, err)
			hashes = append(hashes, e.Hash)
		}
		return hashes
	}
	// What the orders are, from the entries themselves.
	arrived := map[string][]*ledger.Entry{}
	for _, e := range n.Entries {
		arrived[e.Header.Kind] = append(arrived[e.Header.Kind], e)
	}
	byTime := slices.Clone(n.Entries)
	slices.SortFunc(byTime, func(a, b *ledger.Entry) int {
		x, y := a.Header.RecordUUID, b.Header.RecordUUID
		return cmp.Or(record.HeaderTime(x).Compare(record.HeaderTime(y)), bytes.Compare(x[:], y[:]), ledger.CompareCanonical(a, b))
	})
	hashes := func(entries ...*ledger.Entry) (hashes []ledger.Hash) {
		for _, e := range entries {
			hashes = append(hashes, e.Hash)
		}
		return hashes
	}
	backward := func(list []ledger.Hash) []ledger.Hash {
		slices.Reverse(list)
		return list
	}
	wants := map[records.Listing][]ledger.Hash{
		{Order: records.ByTime}:                   hashes(byTime...),
		{Order: records.ByArrival}:                hashes(slices.Concat(arrived["charity"], arrived["vote"])...),
		{Order: records.ByArrival, Reverse: true}: slices.Concat(backward(hashes(arrived["charity"]...)), backward(hashes(arrived["vote"]...))),
	}
	check := func(where string, n *Node) {
		for l, want := range wants {
			if got := list(n, l); !slices.Equal(got, want) {
				t.Errorf("%s, %+v: %d entries, in another order than the %d", where, l, len(got), len(want))
			}
		}
	}
	check("the directory", here)
	must(t, here.Close())
	running(t, RunOptions{Options: o})
	through, err := OpenForReading(t.Context(), o)
	must(t, err)
	check("the running node", through)
	must(t, through.Close())
}

func TestImportThroughRunning(t *testing.T) {
	t.Parallel()
	var file bytes.Buffer
	exported := func(count int) *Node {
		n := newNode(t)
		packed := ledgertest.Records(t, uint64(count), count)
		sum, err := n.Write(t.Context(), inputs("ballot", packed), false, func(records.Outcome) error { return nil })
		if err != nil || sum.Stored != count {
			t.Fatal(sum, err)
		}
		_, err = n.ExportEntries(t.Context(), &file, nil)
		must(t, err)
		return n
	}
	n := exported(700)
	dir := filepath.Join(shortTemp(t), "node")
	if _, err := DataDir(dir).Join(t.Context(), n.Genesis()); err != nil {
		t.Fatal(err)
	}
	r, _ := running(t, RunOptions{Options: Options{Data: dir}})
	c := dial(t, dir)
	sum, err := c.ImportEntries(t.Context(), bytes.NewReader(file.Bytes()[:file.Len()/2]), nil)
	if !errors.Is(err, ledger.ErrEntryFile) || sum.New == 0 || sum.New == 700 {
		t.Errorf("half a file: %+v, %v", sum, err)
	}
	all, err := c.ImportEntries(t.Context(), &file, func(intake.ImportProgress) {})
	if err != nil || all.New+all.Held != 700 || all.New != 700-sum.New {
		t.Errorf("the whole file: %+v, %v", all, err)
	}
	network := n.Genesis().Network()
	if r.host.Reader.Store().Frontier().Digest(network) != n.Store().Frontier().Digest(network) {
		t.Error("the two hold different ledgers")
	}
	file.Reset()
	exported(1)
	if _, err := c.ImportEntries(t.Context(), &file, nil); !errors.Is(err, store.ErrOtherNetwork) {
		t.Errorf("another network: %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	slow, feed := io.Pipe()
	defer func() { _ = feed.Close() }()
	cancel()
	if _, err := c.ImportEntries(ctx, slow, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("interrupted: %v", err)
	}
}

func TestRunLevels(t *testing.T) {
	t.Parallel()
	dir := founded(t)
	var out safeBuffer
	levels := settings.NewLevels(slog.LevelInfo)
	logger := slog.New(levels.Handler(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: slog.LevelDebug})))
	running(t, RunOptions{Options: Options{Data: dir, Logger: logger}, Levels: levels})
	c := dial(t, dir)
	got, err := c.SetLevels(t.Context(), "warn", "api=debug")
	if err != nil || got[settings.PartP2P] != "warn" || got[settings.PartAPI] != "debug" {
		t.Errorf("%v, %v", got, err)
	}
	var bad *settings.LevelError
	if _, err := c.SetLevels(t.Context(), "p2p=loud"); !errors.As(err, &bad) {
		t.Errorf("a level that is none: %v", err)
	}
	if again, err := c.Levels(t.Context()); err != nil || again[settings.PartStore] != "warn" {
		t.Errorf("%v, %v", again, err)
	}
	if text := out.String(); !strings.Contains(text, "part=node") || !strings.Contains(text, "request failed") {
		t.Errorf("logged: %s", text)
	}
}

// safeBuffer is a buffer for several goroutines.
type safeBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (b *safeBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.Write(p)
}

func (b *safeBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.String()
}

// TestRunLongPath falls back to a port with a token where no socket can be.
func TestRunLongPath(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(shortTemp(t), strings.Repeat("long", 30))
	if _, _, err := FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Strength: 1}); err != nil {
		t.Fatal(err)
	}
	r, _ := running(t, RunOptions{Options: Options{Data: dir}})
	if _, err := os.Stat(filepath.Join(dir, localapi.Socket)); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a socket: %v", err)
	}
	if info, err := os.Stat(filepath.Join(dir, localapi.File)); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the file with the token: %v, %v", info, err)
	}
	c := dial(t, dir)
	at, err := os.ReadFile(filepath.Join(dir, localapi.File))
	must(t, err)
	if s, err := c.Status(t.Context()); err != nil || !strings.Contains(string(at), s.API) {
		t.Errorf("status: %+v, %v", s, err)
	}
	n, err := OpenForReading(t.Context(), Options{Data: dir})
	if err != nil {
		t.Fatal(err)
	}
	if err := n.Close(); err != nil {
		t.Error(err)
	}
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(dir, localapi.File)); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("left behind: %v", err)
	}
}

func TestMetrics(t *testing.T) {
	t.Parallel()
	bob := ledgertest.Origin("bob")
	dir := filepath.Join(shortTemp(t), "node")
	_, _, err := FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Strength: 1, Members: []ledger.Origin{bob}})
	must(t, err)
	r, stub := running(t, RunOptions{Options: Options{Data: dir}, Metrics: "127.0.0.1:0"})
	if stub.o.Metrics == nil {
		t.Error("the network has nobody to count for")
	}
	if sum, err := r.host.Writer.Write(t.Context(), inputs("ballot", ledgertest.Records(t, 15, 7)), false, func(records.Outcome) error { return nil }); err != nil || sum.Stored != 7 {
		t.Fatal(sum, err)
	}
	must(t, (&health.BackupLog{BackedUp: health.BackedUp{Time: time.Now()}, External: true}).Write(dir))
	client := dial(t, dir)
	if _, err := client.Status(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := client.WebLogin(t.Context(), "anna"); !errors.Is(err, problem.ErrNoConsole) {
		t.Errorf("a login where there is no console: %v", err)
	}
	q, err := http.NewRequestWithContext(t.Context(), http.MethodGet, r.Status().Metrics, nil)
	if err != nil {
		t.Fatal(err)
	}
	answer, err := http.DefaultClient.Do(q)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(answer.Body)
	if err := errors.Join(err, answer.Body.Close()); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`pyvnode_ledger_records{kind="ballot"} 7`, `pyvnode_ledger_entries 7`, `pyvnode_ledger_logs 1`, `pyvnode_ledger_frozen_logs 0`,
		`pyvnode_api_requests_total{route="/v1/status",status="200"} 1`, `pyvnode_ledger_digest_age_seconds`, "go_goroutines", "process_",
		"pyvnode_backup_restorable 1\n",
		"pyvnode_store_batch_entries_sum 7\n", `pyvnode_build_info{version="`, "pyvnode_network_peers 0\n", "pyvnode_network_may_sign 1\n",
		`pyvnode_network_party_connection{connection="none",origin="` + bob.String() + `",via=""} 1`, `reason="alone"} 1`,
		"pyvnode_network_received_entries_total{held=\"no\",way=\"gossip\"} 0\n",
	} {
		if !strings.Contains(string(text), want) {
			t.Errorf("no %s in %s", want, text)
		}
	}
	sample := func(name string) (value float64) {
		for line := range strings.Lines(string(text)) {
			if n, err := fmt.Sscanf(line, name+" %g", &value); n == 1 && err == nil {
				return value
			}
		}
		t.Errorf("no %s in %s", name, text)
		return 0
	}
	site := strings.TrimSuffix(r.Status().Metrics, "/metrics")
	for path, want := range map[string]string{"/healthz": "ok\n", "/readyz": "ready\n"} {
		answer, err := http.Get(site + path)
		must(t, err)
		says, err := io.ReadAll(answer.Body)
		if _ = answer.Body.Close(); err != nil || answer.StatusCode != http.StatusOK || string(says) != want {
			t.Errorf("%s: %s %q, %v", path, answer.Status, says, err)
		}
	}
	r.started.Store(false)
	unready, err := http.Get(site + "/readyz")
	must(t, err)
	if _ = unready.Body.Close(); unready.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("/readyz of a node that is starting: %s", unready.Status)
	}
	r.started.Store(true)

	batches := sample("pyvnode_store_batch_entries_count")
	if took := sample("pyvnode_store_batch_seconds_sum"); batches < 1 || batches > 7 || batches != sample("pyvnode_store_batch_seconds_count") || took <= 0 || took > 60 {
		t.Errorf("%g batches in %g seconds", batches, took)
	}
	if disk, wal := sample("pyvnode_store_disk_bytes"), sample("pyvnode_store_wal_bytes"); wal <= 0 || wal > disk {
		t.Errorf("%g bytes on disk, %g of them in the write log", disk, wal)
	}
	// The manual names each of ours, and no others.
	manual, err := os.ReadFile("../docs/reference/metrics.md")
	must(t, err)
	named, served := map[string]bool{}, map[string]bool{}
	for _, name := range regexp.MustCompile("`pyvnode_[a-z_]+").FindAllString(string(manual), -1) {
		named[name[1:]] = true
	}
	for _, line := range regexp.MustCompile("(?m)^# TYPE pyvnode_[a-z_]+").FindAllString(string(text), -1) {
		served[strings.Fields(line)[2]] = true
	}
	served["pyvnode_ledger_confirmed_age_seconds"] = true             // it needs a confirmed entry, and bob is offline
	served["pyvnode_network_party_answered_timestamp_seconds"] = true // it needs an answer from bob
	if !maps.Equal(named, served) {
		t.Errorf("the manual names %v, served are %v", named, served)
	}
	rules, err := os.ReadFile(alertRules)
	must(t, err)
	for _, name := range regexp.MustCompile("pyvnode_[a-z_]+").FindAllString(string(rules), -1) {
		if !served[name] {
			t.Errorf("%s names %s, which is not served", alertRules, name)
		}
	}
}

// TestRunRemovesUnfinished: what a node that was killed left of its own files goes at the next start.
func TestRunRemovesUnfinished(t *testing.T) {
	t.Parallel()
	dir := founded(t)
	left := []string{
		datadir.RememberedFile + ".unfinished-1", localapi.File + ".unfinished-2", store.WatermarkFile + ".unfinished-3",
		health.ComparisonsFile + ".unfinished-4",
	}
	kept := []string{datadir.RememberedFile + ".1", settings.BootstrapFile + ".unfinished-1"}
	for _, name := range slices.Concat(left, kept) {
		must(t, os.WriteFile(filepath.Join(dir, name), nil, 0o600))
	}
	running(t, RunOptions{Options: Options{Data: dir}})
	for _, name := range slices.Concat(left, kept) {
		if _, err := os.Lstat(filepath.Join(dir, name)); (err == nil) != slices.Contains(kept, name) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
