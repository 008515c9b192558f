package p2p

import (
	"crypto/x509"
	"math/big"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	libp2ptls "github.com/libp2p/go-libp2p/p2p/security/tls"
	quic "github.com/libp2p/go-libp2p/p2p/transport/quic"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"
	ma "github.com/multiformats/go-multiaddr"

	"pyvnode/ledger/ledgertest"
)

// TestCertificate: whatever a clock says, the certificate that a node shows over QUIC is valid.
func TestCertificate(t *testing.T) {
	t.Parallel()
	key, err := crypto.UnmarshalEd25519PrivateKey(ledgertest.Key("alice"))
	if err != nil {
		t.Fatal(err)
	}
	identity, err := libp2ptls.NewIdentity(key, alwaysValid)
	if err != nil {
		t.Fatal(err)
	}
	config, _ := identity.ConfigForPeer("")
	certificate, err := x509.ParseCertificate(config.Certificates[0].Certificate[0])
	if err != nil {
		t.Fatal(err)
	}
	for _, year := range []int{1970, 2000, 2038, 2500, 9999} {
		pool := x509.NewCertPool()
		pool.AddCert(certificate)
		certificate.UnhandledCriticalExtensions = nil // libp2p's own, as libp2p does
		if _, err := certificate.Verify(x509.VerifyOptions{Roots: pool, CurrentTime: time.Date(year, 6, 1, 0, 0, 0, 0, time.UTC)}); err != nil {
			t.Errorf("in %d: %v", year, err)
		}
	}
}

// TestClockAhead: a node reaches one of an earlier release whose certificate is not valid yet by this
// machine's clock, and is reached by it.
func TestClockAhead(t *testing.T) {
	t.Parallel()
	ahead := libp2ptls.WithCertTemplate(&x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: time.Now().Add(4 * time.Hour), NotAfter: time.Now().Add(24 * time.Hour)})
	other, err := libp2p.New(libp2p.ListenAddrStrings("/ip4/127.0.0.1/udp/0/quic-v1", "/ip4/127.0.0.1/tcp/0"), libp2p.DisableRelay(), libp2p.DisableMetrics(),
		libp2p.Transport(tcp.NewTCPTransport), libp2p.Transport(quic.NewTransport, quic.WithTLSIdentityOption(ahead)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = other.Close() })
	node, _, err := newHost(&Options{Key: ledgertest.Key("alice"), Listen: []string{"/ip4/127.0.0.1/udp/0/quic-v1", "/ip4/127.0.0.1/tcp/0"}, VisitorLimits: defaultVisitorLimits}, 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = node.Close() })
	if err := node.Connect(t.Context(), peer.AddrInfo{ID: other.ID(), Addrs: other.Addrs()}); err != nil {
		t.Errorf("it is not reached: %v", err)
	}
	_ = node.Network().ClosePeer(other.ID())
	for other.Network().Connectedness(node.ID()) == network.Connected {
		time.Sleep(time.Millisecond)
	}
	if err := other.Connect(t.Context(), peer.AddrInfo{ID: node.ID(), Addrs: node.Addrs()}); err != nil {
		t.Errorf("it does not reach this node: %v", err)
	}
}

func TestOneAddressCannotTakeAllHandshakes(t *testing.T) {
	t.Parallel()
	manager, err := resources(VisitorLimits{All: 1024, Address: 576, Rate: 16, Burst: 1024}, 1)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = manager.Close() }()

	for err == nil {
		_, err = manager.OpenConnection(network.DirInbound, true, ma.StringCast("/ip4/192.0.2.1/tcp/1"))
	}
	if _, err := manager.OpenConnection(network.DirInbound, true, ma.StringCast("/ip4/192.0.2.2/tcp/1")); err != nil {
		t.Errorf("another address: %v", err)
	}
}
