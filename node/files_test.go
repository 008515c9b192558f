package node

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/net/gostream"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/apps/files"
	"pyvnode/node/client"
	"pyvnode/node/core"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/frontend/reach"
	"pyvnode/p2p"
	"pyvnode/p2p/relay"
	"pyvnode/p2p/tunnel"
)

// fileParty is a running party of a test network.
type fileParty struct {
	*Running
	t       testing.TB
	key     ed25519.PrivateKey
	network hinderedNetwork
}

// fileParties runs a public network whose parties are called A, B and so on.
func fileParties(t *testing.T, count int, quota int64) []*fileParty {
	t.Helper()
	return routedParties(t, count, quota, onLoopback)
}

func onLoopback(earlier []*fileParty) p2p.Options {
	o := p2p.Options{Listen: []string{"/ip4/127.0.0.1/tcp/0"}}
	for _, p := range earlier {
		o.Peers = append(o.Peers, *host.InfoFromHost(p.host.Streams))
	}
	return o
}

// routedParties is like fileParties. route says how a party reaches those that started before it.
func routedParties(t *testing.T, count int, quota int64, route func(earlier []*fileParty) p2p.Options) []*fileParty {
	t.Helper()
	if testing.Short() {
		t.Skip("long test")
	}
	t.Parallel()
	return runParties(t, count, quota, route)
}

func runParties(t testing.TB, count int, quota int64, route func(earlier []*fileParty) p2p.Options) []*fileParty {
	t.Helper()
	doc := ledger.GenesisDoc{Name: "Market", Parties: ledger.Parties{}}
	parties := make([]*fileParty, count)
	dirs := make([]string, count)
	for i := range parties {
		dirs[i] = shortTemp(t)
		key, _, err := identity.Create(dirs[i], rand.Reader)
		must(t, err)
		parties[i] = &fileParty{t: t, key: key}
		doc.Members = append(doc.Members, ledger.OriginOf(key))
		doc.Parties[ledger.OriginOf(key)] = string(rune('A' + i))
	}
	g, _, err := FoundNetwork(t.Context(), dirs[0], doc)
	must(t, err)

	for i, p := range parties {
		if i > 0 {
			_, err := DataDir(dirs[i]).Join(t.Context(), g)
			must(t, err)
		}
		p.Running, err = Run(t.Context(), RunOptions{
			Options:    Options{Data: dirs[i], Logger: quietLog},
			Network:    route(parties[:i]),
			FilesQuota: quota,
			join:       p.network.join,
		})
		must(t, err)
		t.Cleanup(func() { must(t, p.Close()) })
	}
	for _, p := range parties {
		eventually(t, "the party may write", func() bool { return p.host.MayWrite() == nil })
	}
	return parties
}

func (p *fileParty) service() *files.Service { return p.files.Service(p.ledger(p.host.Writer)) }

func (p *fileParty) add(content string, to ...string) string {
	p.t.Helper()
	f, err := p.service().Add(p.t.Context(), files.Upload{Name: "scan.pdf", To: to, Size: -1, Content: strings.NewReader(content)})
	must(p.t, err)
	return f.ID
}

func (p *fileParty) erase(id string) {
	p.t.Helper()
	_, err := p.service().Erase(p.t.Context(), files.EraseRequest{Ref: files.Ref{ID: id}}, nil)
	must(p.t, err)
}

func (p *fileParty) awaitFile(id, what string, holds func(*client.File) bool) {
	p.t.Helper()
	eventually(p.t, what, func() bool {
		f, err := p.service().Show(p.t.Context(), files.Ref{ID: id}, nil)
		return err == nil && holds(f)
	})
}

func (p *fileParty) awaitState(id string, state files.State) {
	p.t.Helper()
	p.awaitFile(id, "the file is "+string(state), func(f *client.File) bool { return f.State == string(state) })
}

func (p *fileParty) awaitWarning(reason string) {
	p.t.Helper()
	eventually(p.t, reason, func() bool {
		return slices.ContainsFunc(p.Status().Warnings, func(w health.Warning) bool { return w.Reason == reason })
	})
}

func (p *fileParty) wantContent(id, want string) {
	p.t.Helper()
	download, err := p.service().Open(p.t.Context(), files.Ref{ID: id})
	must(p.t, err)
	defer download.Close()
	if got, err := io.ReadAll(download); err != nil || string(got) != want {
		p.t.Fatalf("the content has %d bytes and differs: %v", len(got), err)
	}
}

// put stores a document as any user of the node could.
func (p *fileParty) put(doc []byte) {
	p.t.Helper()
	_, err := p.host.Writer.Put(p.t.Context(), intake.PutRequest{Kind: notary.Kind, JSON: doc})
	must(p.t, err)
}

// request asks a node for a file over the wire, and returns the status, or 0 if there is no answer.
func (p *fileParty) request(from host.Host, id string) int {
	transport := &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return gostream.Dial(ctx, from, p.host.Streams.ID(), p2p.FileProtocolID)
	}}
	defer transport.CloseIdleConnections()
	if from.Connect(p.t.Context(), *host.InfoFromHost(p.host.Streams)) != nil {
		return 0
	}

	response, err := (&http.Client{Transport: transport}).Get("http://peer/" + id)
	if err != nil {
		return 0
	}
	defer response.Body.Close()
	return response.StatusCode
}

func (p *fileParty) awaitStatus(from host.Host, id string, status int) {
	p.t.Helper()
	eventually(p.t, fmt.Sprint("the status ", status), func() bool { return p.request(from, id) == status })
}

// serveInstead replaces the node's file server.
func (p *fileParty) serveInstead(handler http.HandlerFunc) {
	p.t.Helper()
	eventually(p.t, "the node serves files", func() bool {
		return slices.Contains(p.host.Streams.Mux().Protocols(), p2p.FileProtocolID)
	})
	listener, err := gostream.Listen(p.host.Streams, p2p.FileProtocolID)
	must(p.t, err)
	server := &http.Server{Handler: handler}
	go server.Serve(listener)
	p.t.Cleanup(func() { server.Close() })
}

func TestFileGoesOnlyToItsRecipients(t *testing.T) {
	parties := fileParties(t, 4, 0)
	owner, recipient, revoked, outsider := parties[0], parties[1], parties[2], parties[3]
	id := owner.add("payslip", "B", "C")
	recipient.awaitState(id, files.Here)
	owner.awaitStatus(revoked.host.Streams, id, http.StatusOK)
	recipient.awaitStatus(owner.host.Streams, id, http.StatusOK)

	stranger, err := p2p.NewClientHost()
	must(t, err)
	defer stranger.Close()
	for _, holder := range []*fileParty{owner, recipient} {
		for _, from := range []host.Host{outsider.host.Streams, stranger} {
			if status := holder.request(from, id); status != http.StatusNotFound {
				t.Errorf("somebody who is no recipient gets the status %d", status)
			}
		}
	}

	revocation, err := core.Revoke(owner.host.Reader, revoked.key, nil)
	must(t, err)
	_, err = owner.core.Importer().ImportEntries(t.Context(), bytes.NewReader(revocation.File), nil)
	must(t, err)
	if status := owner.request(revoked.host.Streams, id); status == http.StatusOK {
		t.Error("a revoked key gets the file")
	}
	if _, err := owner.service().Add(t.Context(), files.Upload{Name: "a", To: []string{"C"}}); err == nil {
		t.Error("a file can be shared with a revoked key")
	}
	f, err := owner.service().Add(t.Context(), files.Upload{Name: "a", To: []string{files.AllParties}, Content: strings.NewReader("later")})
	must(t, err)
	if !slices.Contains(f.Warnings, "C does not get the file, because its key is frozen") {
		t.Errorf("the warnings are %q", f.Warnings)
	}
	recipient.awaitState(f.ID, files.Here)
}

func TestStoppedRecipientIsCalledOffline(t *testing.T) {
	parties := fileParties(t, 2, 0)
	owner, recipient := parties[0], parties[1]
	recipient.awaitState(owner.add("first", "B"), files.Here)
	file := &client.File{Recipients: []client.FileParty{{Origin: recipient.host.Own.String(), Party: "B"}}}
	awaitWarning := func(want string) {
		t.Helper()
		eventually(t, want, func() bool {
			warnings := owner.service().RecipientWarnings(file)
			return len(warnings) == 1 && strings.HasPrefix(warnings[0], want)
		})
	}

	must(t, recipient.Close())
	awaitWarning("B is offline")
}

func TestNoRecordDeletesAFile(t *testing.T) {
	parties := fileParties(t, 3, 0)
	owner, recipient, other := parties[0], parties[1], parties[2]
	id := owner.add("contract", "B")
	recipient.awaitState(id, files.Here)
	hash, err := ledger.ParseHash(id)
	must(t, err)
	erased := &notary.Statement{Action: notary.Erased, ID: hash}

	// Neither a user of the owner's node nor another party can speak for the owner.
	owner.put(fmt.Appendf(nil, `{"action":"erased","by":"%v","id":"%s"}`, owner.host.Own, id))
	other.put(erased.Sign(owner.key))
	other.put(erased.Sign(other.key))
	recipient.awaitState(owner.add("later", "B"), files.Here)
	recipient.awaitState(other.add("later", "B"), files.Here)
	recipient.awaitState(id, files.Here)

	owner.put(erased.Sign(owner.key)) // as a thief of the key would
	for _, p := range parties[:2] {
		p.awaitState(id, files.ToErase)
		p.awaitWarning("files-to-erase")
	}
	recipient.wantContent(id, "contract")
	owner.wantLocked(id)
	if status := recipient.request(owner.host.Streams, id); status != http.StatusNotFound {
		t.Errorf("a file that is to erase is served with the status %d", status)
	}

	owner.keep(id)
	owner.wantContent(id, "contract")
	recipient.awaitState(id, files.Here)
}

func TestWrongBytesAreFetchedElsewhere(t *testing.T) {
	parties := fileParties(t, 3, 0)
	owner, honest, victim := parties[0], parties[1], parties[2]
	owner.serveInstead(func(w http.ResponseWriter, r *http.Request) {
		object, _ := os.ReadFile(filepath.Join(owner.o.Data, files.OwnDir, r.URL.Path))
		if r.RemoteAddr == victim.host.Own.String() {
			object = bytes.ReplaceAll(object, []byte("100"), []byte("900"))
		}
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(object))
	})

	id := owner.add("pay 100", "B", "C")
	for _, p := range []*fileParty{honest, victim} {
		p.awaitState(id, files.Here)
		p.wantContent(id, "pay 100")
	}
}

func TestDamagedCopyIsNotServed(t *testing.T) {
	parties := fileParties(t, 2, 0)
	owner, recipient := parties[0], parties[1]
	recipient.network.behind.Store(true)
	id := owner.add("pay 100", "B")

	path := filepath.Join(owner.o.Data, files.OwnDir, id)
	object, err := os.ReadFile(path)
	must(t, err)
	must(t, os.WriteFile(path, bytes.Replace(object, []byte("pay 100"), []byte("pay 900"), 1), 0o600))

	recipient.network.behind.Store(false)
	owner.awaitWarning("files-damaged")
	owner.awaitStatus(recipient.host.Streams, id, http.StatusNotFound)
}

func TestFileTransferResumes(t *testing.T) {
	parties := fileParties(t, 2, 0)
	owner, recipient := parties[0], parties[1]
	var fromStart atomic.Int32
	var online atomic.Bool
	owner.serveInstead(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.Header.Get("Range"), "bytes=0-") {
			fromStart.Add(1)
		} else if !online.Swap(true) {
			http.Error(w, "outage", http.StatusServiceUnavailable)
			return
		}
		http.ServeFile(w, r, filepath.Join(owner.o.Data, files.OwnDir, r.URL.Path))
	})

	content := strings.Repeat("0123456789", 100_000)
	id := owner.add(content, "B")
	owner.awaitFile(id, "the recipient says received", func(f *client.File) bool { return !f.Recipients[0].Received.IsZero() })
	recipient.wantContent(id, content)
	if n := fromStart.Load(); n != 1 || !online.Load() {
		t.Errorf("the transfer began %d times", n)
	}
}

// sendLargeFile shares 100 MiB, and checks that all connections between the parties have a protocol.
func sendLargeFile(t *testing.T, from, to *fileParty, protocol string) {
	t.Helper()
	content := strings.Repeat("0123456789abcdef", 100<<20/16)
	id := from.add(content, to.host.Own.String())
	to.awaitState(id, files.Here)
	to.wantContent(id, content)

	for _, conn := range to.host.Streams.Network().ConnsToPeer(from.host.Streams.ID()) {
		if addr := conn.RemoteMultiaddr().String(); !strings.Contains(addr, protocol) {
			t.Errorf("the parties are connected at %s", addr)
		}
	}
}

func TestFileThroughATunnel(t *testing.T) {
	parties := routedParties(t, 2, 0, func(earlier []*fileParty) p2p.Options {
		o := p2p.Options{Listen: []string{}}
		if len(earlier) == 0 {
			return o
		}

		visitor := func(*http.Request) netip.Addr { return netip.MustParseAddr("127.0.0.1") }
		server := httptest.NewServer(earlier[0].core.Tunnel().Handler(http.NotFoundHandler(), visitor))
		t.Cleanup(server.Close)
		address, err := url.Parse(server.URL)
		must(t, err)
		info, err := peer.AddrInfoFromString(tunnel.Addr(address, earlier[0].host.Streams.ID()))
		must(t, err)
		o.Peers = []peer.AddrInfo{*info}
		return o
	})
	sendLargeFile(t, parties[0], parties[1], "/ws")
}

func TestFileThroughARelay(t *testing.T) {
	r, err := StartRelay(t.Context(), shortTemp(t), p2p.RelayOptions{Listen: []string{"/ip4/127.0.0.1/tcp/0"}, Logger: quietLog}, reach.Config{})
	must(t, err)
	t.Cleanup(func() { must(t, r.Close()) })
	code, err := relay.ParseCode(r.Code())
	must(t, err)

	parties := routedParties(t, 2, 0, func([]*fileParty) p2p.Options {
		return p2p.Options{Listen: []string{}, Relays: []relay.Code{code}}
	})
	sendLargeFile(t, parties[0], parties[1], "/p2p-circuit")
}
