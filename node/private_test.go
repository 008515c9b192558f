package node

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/protocol/identify"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/legacy"
	"pyvnode/legacy/legacytest"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/readers"
	"pyvnode/node/nodetest"
	"pyvnode/p2p"
)

const peerMarker = "salary-of-the-caretaker"

// plantPeerMarkers writes the marker in each kind of record, and in the name of a kind.
func plantPeerMarkers(t *testing.T, r *Running) {
	t.Helper()
	for _, kind := range []string{"ballot", "vote", "book", "book-note", "book-rejection", "key-share", "access", peerMarker} {
		must(t, r.host.Write(t.Context(), kind, ledgertest.Texts("text", peerMarker), nil))
	}
}

func hasPeerMarker(data []byte) bool {
	return len(nodetest.FindSecrets(data, peerMarker)) > 0
}

// askProtocol returns whatever a node answers to a request before it ends the stream.
func askProtocol(ctx context.Context, h host.Host, to peer.ID, name protocol.ID, request []byte) []byte {
	s, err := h.NewStream(ctx, to, name)
	if err != nil {
		return nil
	}
	defer s.Reset()
	_, _ = s.Write(request)
	_ = s.CloseWrite()
	answer, _ := io.ReadAll(s)
	return answer
}

// walkProtocols asks every protocol of a node with a key, and returns those that reveal the marker.
// TestGate in package p2p does the same for the frames of sync, gossip and links.
func walkProtocols(t *testing.T, r *Running, key ed25519.PrivateKey) (found []protocol.ID) {
	t.Helper()
	ctx, g, to := t.Context(), r.host.Genesis(), *host.InfoFromHost(r.host.Streams)
	if c, err := p2p.Dial(ctx, to, g, key); err == nil {
		for e, err := range c.Entries(ctx, r.host.Own, 0, 1) {
			if must(t, err); hasPeerMarker(e.Record) {
				found = append(found, p2p.InspectProtocolID)
			}
		}
		must(t, c.Close())
	}

	for _, name := range r.host.Streams.Mux().Protocols() {
		audience := p2p.AudienceOf(name)
		if audience == p2p.AudienceUndeclared {
			t.Errorf("%s has no audience: add it to p2p.AudienceOf", name)
		}
		if name == identify.IDPush { // it never answers, nor closes the stream
			continue
		}
		h, err := p2p.NewClientHostWithKey(key)
		must(t, err)
		must(t, h.Connect(ctx, to))
		for _, request := range [][]byte{nil, g.Predecessor.Network[:], g.Predecessor.Digest[:], []byte("{}\n")} {
			if name == p2p.EarlierProtocolID {
				request = slices.Concat(request, make([]byte, 8)) // the offset
			}
			answer := askProtocol(ctx, h, to.ID, name, request)
			refused := g.Private && audience == p2p.AudienceReaders && !r.core.Access().ReadingPeers()[h.ID()]
			if hasPeerMarker(answer) || (refused && len(answer) > 0) {
				found = append(found, name)
				break
			}
		}
		must(t, h.Close())
	}
	return found
}

func TestProtocolWalk(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	for _, private := range []bool{false, true} {
		t.Run(fmt.Sprint("private=", private), func(t *testing.T) {
			t.Parallel()
			ctx, dir := t.Context(), shortTempDir(t)
			_, _, err := FoundNetwork(ctx, dir, ledger.GenesisDoc{Name: "Club", Private: private})
			must(t, err)
			p := runParty(t, dir)
			plantPeerMarkers(t, p.Running)
			retired, err := identity.Read(dir)
			must(t, err)
			_, _, err = identity.CreateNext(dir)
			must(t, err)
			_, err = p.core.Parties().Propose(ctx, change.Plan{Replace: []string{p.host.Own.String()}})
			must(t, err)
			p.again(t)
			if private {
				state := func() *readers.State {
					s, err := p.core.Access().Records.State(ctx)
					must(t, err)
					return s
				}
				must(t, state().Admit(ctx, p.host.Writer, ledgertest.Origin("observer"), peerMarker))
				must(t, state().Admit(ctx, p.host.Writer, ledgertest.Origin("removed"), peerMarker))
				must(t, state().Remove(ctx, p.host.Writer, ledgertest.Origin("removed")))
			}
			must(t, p.Close())

			r, original := legacyNode(t, dir, func(o *RunOptions) {
				o.Cast, o.Metrics = true, "127.0.0.1:0"
				o.Network.DropTime = time.Nanosecond // a ban for a malformed request would hide later answers
			})
			plantPeerMarkers(t, r)
			for _, who := range []string{"stranger", "removed", "observer"} {
				var want []protocol.ID
				if !private || who == "observer" {
					want = []protocol.ID{p2p.InspectProtocolID, p2p.EarlierProtocolID}
				}
				if got := walkProtocols(t, r, ledgertest.Key(who)); !slices.Equal(got, want) {
					t.Errorf("%s reads through %v, want %v", who, got, want)
				}
			}
			earlier := []protocol.ID{p2p.EarlierProtocolID}
			if private && !slices.Equal(walkProtocols(t, r, retired), earlier) {
				t.Error("a former party must get the ledger that named it, and nothing else")
			}
			if got := strings.Contains(page(t, r.Status().Metrics), peerMarker); got == private {
				t.Errorf("the metrics have the marker: %v", got)
			}
			checkOriginalReaders(t, r, original, private)
		})
	}
}

// checkOriginalReaders reads through the original protocol, with and without a role.
func checkOriginalReaders(t *testing.T, r *Running, address string, private bool) {
	t.Helper()
	c := legacytest.Dial(t, address)
	c.StartSession(t)
	reads := func() bool { return strings.Contains(fmt.Sprintf("%s", c.Call(t, "rabs", "book", "0")), peerMarker) }
	must(t, r.users.Add(t.Context(), "admin", "1234", users.Administrator))
	c.Login(t, "admin", "1234")
	if !reads() {
		t.Error("an administrator cannot read")
	}

	c.Call(t, "uadd", "clerk", "5678")
	c.Call(t, "logout")
	c.Login(t, "clerk", "5678")
	if !reads() {
		t.Error("a user whom an original client added cannot read")
	}

	must(t, r.users.Add(t.Context(), "writer", "5678", 0))
	c.Call(t, "logout")
	c.Login(t, "writer", "5678")
	if got := reads(); got == private {
		t.Errorf("a user without a role reads: %v", got)
	}
	for _, command := range []string{"rlist", "rcount", "rsize", "rget", "rhave"} {
		if answer := fmt.Sprint(c.Call(t, command, "book")); strings.Contains(answer, "needs a role") != private {
			t.Errorf("%s answers %s", command, answer)
		}
	}
}

// Any local program can send uini, so its account must not reach a private ledger unasked.
func TestInitialUserOfPrivateNetwork(t *testing.T) {
	t.Parallel()
	call := func(dir string, policy legacy.UiniPolicy, commands ...[]any) (last string) {
		r, address := legacyNode(t, dir, func(o *RunOptions) { o.Legacy.Uini = policy })
		c := legacytest.Dial(t, address)
		c.StartSession(t)
		for _, command := range commands {
			last = fmt.Sprint(c.Call(t, command...))
		}
		must(t, r.Close())
		return last
	}
	uini := []any{"uini", "admin", "1234"}
	login := func(name string) [][]any { return [][]any{{"user", name}, {"pass", "1234"}} }

	named := shortTempDir(t)
	g, _, err := FoundNetwork(t.Context(), named, ledger.GenesisDoc{Name: "Club", Private: true})
	must(t, err)
	if got := call(named, legacy.UiniDefault, uini); !strings.Contains(got, "made by the operator") {
		t.Errorf("by default: %s", got)
	}
	if got := call(named, legacy.UiniOn, uini); !strings.Contains(got, "Added initial user") {
		t.Errorf("with the setting: %s", got)
	}

	// A successor without a name or records still shows those of its predecessor.
	successor := shortTempDir(t)
	before := &ledger.Predecessor{Network: g.Network(), Digest: ledger.Hash{1}}
	_, _, err = FoundNetwork(t.Context(), successor, ledger.GenesisDoc{Private: true, Predecessor: before})
	must(t, err)
	if got := call(successor, legacy.UiniDefault, uini); !strings.Contains(got, "made by the operator") {
		t.Errorf("in a successor: %s", got)
	}

	vacant := shortTempDir(t)
	_, err = DataDir(vacant).FoundProvisional(t.Context())
	must(t, err)
	setUp := slices.Concat([][]any{uini}, login("admin"), [][]any{{"aadd", "second", "1234"}})
	if got := call(vacant, legacy.UiniDefault, setUp...); !strings.Contains(got, "Added admin") {
		t.Errorf("on a vacant node: %s", got)
	}
	_, err = DataDir(vacant).Join(t.Context(), g)
	must(t, err)
	for _, name := range []string{"admin", "second"} {
		if got := call(vacant, legacy.UiniDefault, login(name)...); strings.Contains(got, "Authenticated") {
			t.Errorf("%s logs in after the node has joined: %s", name, got)
		}
	}
}
