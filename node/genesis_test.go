package node

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/libp2p/go-libp2p"
	p2pnetwork "github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/network/bootstrap"
	"pyvnode/node/core/records"
	"pyvnode/p2p"
)

// TestJoinFromPeer lets a node found a network, and another join it by no more than an address and
// a hash; then both run, and hold the same.
func TestJoinFromPeer(t *testing.T) {
	t.Parallel()
	run := func(dir string) *Running {
		config, err := settings.Load(settings.Sources{Flags: map[string]string{
			settings.Data: dir, settings.Listen: "/ip4/127.0.0.1/tcp/0", settings.MDNS: "false", settings.DHT: "false", settings.LegacyListen: settings.Off, settings.WebListen: settings.Off,
		}})
		must(t, err)
		o, err := RunOptionsOf(config, nil, nil)
		must(t, err)
		r, err := Run(t.Context(), o)
		must(t, err)
		t.Cleanup(func() { _ = r.Close() })
		return r
	}
	first := run(founded(t))
	_, err := first.host.Writer.Write(t.Context(), inputs("ballot", ledgertest.Records(t, 20, 3)), false, func(records.Outcome) error { return nil })
	must(t, err)
	address := first.Status().Listen[0]
	from, err := settings.ParsePeers([]string{address})
	must(t, err)
	network := first.Status().Network

	other := ledger.Hash{1}
	var wrong *records.WrongGenesisError
	if _, err := bootstrap.FetchGenesis(t.Context(), from[0], &other); !errors.As(err, &wrong) || wrong.Is != network || wrong.Want != other {
		t.Errorf("another network: %v", err)
	}
	if _, err := bootstrap.FetchGenesis(t.Context(), from[0], new(ledger.Hash)); !errors.As(err, &wrong) {
		t.Errorf("the hash of nothing: %v", err)
	}
	g, err := bootstrap.FetchGenesis(t.Context(), from[0], &network)
	must(t, err)
	if again, err := bootstrap.FetchGenesis(t.Context(), from[0], nil); err != nil || !bytes.Equal(again.Bytes(), g.Bytes()) {
		t.Errorf("believing the peer: %v", err)
	}
	dir := filepath.Join(shortTemp(t), "second")
	must(t, os.MkdirAll(dir, 0o700))
	must(t, settings.AddPeers(dir, "/ip4/127.0.0.1/tcp/1/p2p/"+otherPeer)) // was there before, and stays
	_, err = DataDir(dir).Join(t.Context(), g, address)
	must(t, err)
	if list, err := settings.ReadPeers(filepath.Join(dir, settings.BootstrapFile)); err != nil || len(list) != 2 {
		t.Errorf("peers: %v, %v", list, err)
	}
	written, err := os.ReadFile(filepath.Join(dir, store.GenesisFile))
	if err != nil || !bytes.Equal(written, first.host.Genesis().Bytes()) {
		t.Errorf("the document is not the same: %v", err)
	}
	second := run(dir)
	changed, stop := second.host.Reader.Store().Watch()
	defer stop()
	for second.Status().Digest != first.Status().Digest {
		<-changed
	}
	must(t, second.Close())
	must(t, first.Close())
}

// TestFetchGenesisGarbage: what is no document is refused also where the peer is believed, and
// where its hash is right.
func TestFetchGenesisGarbage(t *testing.T) {
	t.Parallel()
	h, err := libp2p.New(libp2p.ListenAddrStrings("/ip4/127.0.0.1/tcp/0"), libp2p.DisableRelay(), libp2p.DisableMetrics())
	must(t, err)
	t.Cleanup(func() { _ = h.Close() })
	garbage := []byte(`{"pyvnode_genesis": 1}`)
	h.SetStreamHandler(p2p.GenesisProtocolID, func(s p2pnetwork.Stream) {
		_, _ = s.Write(garbage)
		_ = s.Close()
	})
	hash := ledger.Hash(sha256.Sum256(garbage))
	for _, network := range []*ledger.Hash{nil, &hash} {
		var fetched *bootstrap.FetchedGenesisError
		if _, err := bootstrap.FetchGenesis(t.Context(), peer.AddrInfo{ID: h.ID(), Addrs: h.Addrs()}, network); !errors.As(err, &fetched) {
			t.Errorf("%v: %v", network, err)
		}
	}
	h.SetStreamHandler(p2p.GenesisProtocolID, func(s p2pnetwork.Stream) {
		_, _ = s.Write(make([]byte, ledger.MaxGenesis+1))
		_ = s.Close()
	})
	var fetched *bootstrap.FetchedGenesisError
	if _, err := bootstrap.FetchGenesis(t.Context(), peer.AddrInfo{ID: h.ID(), Addrs: h.Addrs()}, nil); !errors.As(err, &fetched) {
		t.Errorf("too long: %v", err)
	}
}
