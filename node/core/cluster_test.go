package core_test

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/host"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/legacy"
	"pyvnode/legacy/legacytest"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/original"
	"pyvnode/p2p"
)

var quiet = slog.New(slog.DiscardHandler)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// party is the smallest program around a core: it opens the node, and restarts it on request.
type party struct {
	*core.Node
	dir     datadir.Dir
	options core.Options
	network *p2p.Network
	prepare func(*core.Node) // called between Open and Start; may be nil
}

// cluster is a group of parties on loopback, which share one list of peers.
type cluster struct {
	t       *testing.T
	running []*party
}

// newParty creates a data directory with a key, for a node without applications.
func (c *cluster) newParty() (*party, ledger.Origin) {
	p := &party{dir: datadir.Dir{
		Path:  filepath.Join(c.t.TempDir(), "data"),
		Open:  datadir.OpenForReading,
		Rekey: func(string, ed25519.PrivateKey, ed25519.PrivateKey) error { return nil },
		Stores: []datadir.Store{
			{Name: health.AuditFile},
			{Name: health.BacklogFile},
			{Name: datadir.CheckpointsFile},
			{Name: datadir.CosignedFile},
			{Name: datadir.RememberedFile, Inherited: true},
			{Name: store.WatermarkFile},
			{Name: store.LedgerDir, Dir: true},
			{Name: store.GenesisFile},
		},
	}}
	p.options = core.Options{
		Options:  datadir.Options{Data: p.dir.Path},
		Network:  p2p.Options{Listen: []string{"/ip4/127.0.0.1/tcp/0"}},
		Patience: time.Minute,
	}

	key, _, err := identity.Create(p.dir.Path, rand.Reader)
	must(c.t, err)
	return p, ledger.OriginOf(key)
}

// found creates a network in which all the named parties cosign. It starts no node.
func (c *cluster) found(names ...string) (all []*party) {
	doc := ledger.GenesisDoc{Name: "Notes", MaxHops: 1, Parties: ledger.Parties{}}
	for _, name := range names {
		p, origin := c.newParty()
		doc.Members = append(doc.Members, origin)
		doc.Parties[origin] = name
		all = append(all, p)
	}

	g, _, err := all[0].dir.Found(c.t.Context(), doc)
	must(c.t, err)
	for _, p := range all[1:] {
		_, err := p.dir.Join(c.t.Context(), g)
		must(c.t, err)
	}
	return all
}

func (c *cluster) start(parties ...*party) {
	for _, p := range parties {
		c.open(p)
		c.running = append(c.running, p)
		c.t.Cleanup(func() { must(c.t, p.Close()) })
	}
}

func (c *cluster) open(p *party) {
	must(c.t, p.dir.Settle(c.t.Context(), quiet))
	g, err := store.ReadGenesisFile(p.dir.Path)
	must(c.t, err)

	o := p.options
	for _, other := range c.running {
		if other != p && !datadir.Provisional(g) { // a newcomer has only its invitation
			o.Network.Peers = append(o.Network.Peers, *host.InfoFromHost(other.Host().Streams))
		}
	}

	o.Join = func(ctx context.Context, o p2p.Options) (_ core.Network, err error) {
		if p.network, err = p2p.New(ctx, o); err != nil {
			return nil, err
		}
		return p.network, nil
	}

	n, err := core.Open(c.t.Context(), o)
	must(c.t, err)
	if p.prepare != nil {
		p.prepare(n)
	}
	n.Start()
	p.Node = n
}

// await waits for a condition. Meanwhile it restarts the nodes that ask for it.
func (c *cluster) await(what string, holds func() bool) {
	c.t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			c.t.Fatalf("timed out waiting until %s", what)
		}
		for _, p := range c.running {
			select {
			case <-p.Restarts():
				must(c.t, p.Close())
				c.open(p)
			default:
			}
		}
	}
}

// awaitConfirmed waits until every node has a confirmed record of its current network.
func (c *cluster) awaitConfirmed() {
	c.t.Helper()
	for _, p := range c.running {
		c.await("the record is confirmed", func() bool { return p.Status().Vouched.Events.Confirmed > 0 })
	}
}

// serveOriginals makes the party's node serve the original protocol when it starts.
func (p *party) serveOriginals(t *testing.T) {
	accounts, err := users.Open(p.dir.Path, users.Options{})
	must(t, err)
	t.Cleanup(func() { must(t, accounts.Close()) })
	must(t, accounts.Add(t.Context(), "clerk", "1234", 0))

	server := legacy.Options{Address: "127.0.0.1:0", Dir: filepath.Join(p.dir.Path, "legacy"), ThrottleOff: true}
	p.prepare = func(n *core.Node) { must(t, n.ServeOriginals(t.Context(), server, accounts, original.Login{})) }
}

// dial returns an original client that is logged in to the party's node.
func (p *party) dial(t *testing.T) *legacytest.Peer {
	client := legacytest.Dial(t, p.Status().Legacy)
	client.Login(t, "clerk", "1234")
	return client
}

func (p *party) writeNote(t *testing.T, text string) {
	t.Helper()
	must(t, p.Host().Write(t.Context(), "note", ledgertest.Texts("text", text), nil))
}
