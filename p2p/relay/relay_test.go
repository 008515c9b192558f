package relay

import (
	"io"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/client"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"
	ma "github.com/multiformats/go-multiaddr"
	"golang.org/x/time/rate"
)

const testToken = "secret"

func newHost(t *testing.T) host.Host {
	t.Helper()
	h, err := libp2p.New(libp2p.Transport(tcp.NewTCPTransport), libp2p.ListenAddrStrings("/ip4/127.0.0.1/tcp/0"), libp2p.DisableMetrics())
	must(t, err)
	t.Cleanup(func() { _ = h.Close() })
	return h
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func start(t *testing.T, file string) (*Service, peer.AddrInfo) {
	t.Helper()
	h := newHost(t)
	s, err := Start(h, Options{Token: func() string { return testToken }, File: file, Logger: slog.New(slog.DiscardHandler)})
	must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return s, peer.AddrInfo{ID: h.ID(), Addrs: h.Addrs()}
}

func TestOnlyMembersAreServed(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "members.json")
	s, at := start(t, file)
	founder, guest, stranger := newHost(t), newHost(t), newHost(t)
	must(t, founder.Connect(t.Context(), at))
	if err := send(t.Context(), founder, at.ID, enrolRequest{Token: "guess", Members: []peer.ID{founder.ID()}}, nil); err == nil || !strings.Contains(err.Error(), "wrong relay code") {
		t.Errorf("enrolling with a wrong token: %v", err)
	}
	must(t, send(t.Context(), founder, at.ID, enrolRequest{Token: testToken, Members: []peer.ID{founder.ID(), guest.ID()}}, nil))
	_, err := client.Reserve(t.Context(), guest, at)
	must(t, err)
	if _, err := client.Reserve(t.Context(), stranger, at); err == nil {
		t.Error("a stranger got a reservation")
	}
	if restarted, _ := start(t, file); !restarted.IsMember(guest.ID()) {
		t.Error("the relay forgot its members at a restart")
	}
	must(t, send(t.Context(), founder, at.ID, enrolRequest{Token: testToken, Members: []peer.ID{founder.ID()}}, nil))
	if s.IsMember(guest.ID()) {
		t.Error("a removed party is still a member")
	}
}

func TestOnlyVisitorsAreLimited(t *testing.T) {
	t.Parallel()
	s, at := start(t, "")
	s.visitors.bandwidth.SetLimit(rate.Inf)
	target, member, visitor := newHost(t), newHost(t), newHost(t)
	must(t, target.Connect(t.Context(), at))
	must(t, send(t.Context(), target, at.ID, enrolRequest{Token: testToken, Members: []peer.ID{target.ID(), member.ID()}}, nil))
	_, err := client.Reserve(t.Context(), target, at)
	must(t, err)
	const size = visitBytes + 1<<20
	target.SetStreamHandler("/download", func(stream network.Stream) {
		_, _ = stream.Write(make([]byte, size)) // the reader checks how much arrives
		_ = stream.Close()
	})
	download := func(from host.Host) int64 {
		circuit := at.Addrs[0].Encapsulate(ma.StringCast("/p2p/" + at.ID.String() + "/p2p-circuit"))
		must(t, from.Connect(t.Context(), peer.AddrInfo{ID: target.ID(), Addrs: []ma.Multiaddr{circuit}}))
		stream, err := from.NewStream(t.Context(), target.ID(), "/download")
		must(t, err)
		n, _ := io.Copy(io.Discard, stream)
		return n
	}
	if n := download(member); n != size {
		t.Errorf("a member received %d of %d bytes", n, size)
	}
	if n := download(visitor); n < visitBytes/2 || n > visitBytes {
		t.Errorf("a visitor received %d bytes, want just under %d", n, visitBytes)
	}
}

func FuzzParseCode(f *testing.F) {
	const address = "/ip4/192.0.2.1/tcp/4711/p2p/12D3KooWDpJ7As7BWAwRMfu1VU2WCqNjvq387JEYKDBj4kx6nXTN"
	f.Add(address + "#TOKEN")
	f.Add(address + "/p2p-circuit" + address[strings.Index(address, "/p2p/"):])
	f.Add(address[strings.Index(address, "/p2p/"):])
	f.Fuzz(func(t *testing.T, text string) {
		if code, err := ParseCode(text); err == nil && (code.ID == "" || len(code.Addrs) != 1 || IsCircuit(code.Addrs[0])) {
			t.Errorf("%q is parsed as %+v", text, code)
		}
	})
}
