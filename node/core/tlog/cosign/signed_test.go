package cosign

import (
	"crypto"
	"crypto/ed25519"
	"io"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/libp2p/go-libp2p"
	hostkey "github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/security/noise"
	quic "github.com/libp2p/go-libp2p/p2p/transport/quic"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/notary"
	"pyvnode/ledger/proof"
	"pyvnode/p2p"
)

// noted is what a key signed.
type noted struct {
	mu  sync.Mutex
	all [][]byte
}

func (n *noted) note(message []byte) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.all = append(n.all, slices.Clone(message))
}

// notingKey is a host's key that notes what it signs.
type notingKey struct {
	hostkey.PrivKey
	*noted
}

func (k notingKey) Sign(message []byte) ([]byte, error) {
	k.note(message)
	return k.PrivKey.Sign(message)
}

// notingSigner is the same key for entries and checkpoints.
type notingSigner struct {
	ed25519.PrivateKey
	*noted
}

func (k notingSigner) Sign(r io.Reader, message []byte, o crypto.SignerOpts) ([]byte, error) {
	k.note(message)
	return k.PrivateKey.Sign(r, message, o)
}

// TestSignedTextsDiffer has a key sign every kind of text that a node's key ever signs. Each text
// must match exactly one prefix in the table in docs/design/formats/receipts.md, and no prefix may
// begin with another. A signature made for one purpose is therefore never valid for another.
func TestSignedTextsDiffer(t *testing.T) {
	t.Parallel()
	signed := new(noted)
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc(parties...)))
	key := notingSigner{ledgertest.Key("alice"), signed}
	log := &ledger.Log{Origin: key.origin()}
	if _, err := log.Sign(g, key, ledgertest.Draft(t, g, "vote", 1), nil, 0, nil); err != nil {
		t.Fatal(err)
	}
	c, err := proof.SignCheckpoint(g, key, proof.Checkpoint{Origin: key.origin(), Size: 1})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.Cosign(g, key.origin(), key, ledgertest.Start); err != nil {
		t.Fatal(err)
	}
	signed.note(handover.Message(g.Network(), handover.ActionSign, ledger.Hash{}))
	signed.note(p2p.DelegationMessage(key.origin().PeerID(), key.origin().PeerID()))
	signed.note((&notary.Statement{Action: notary.Erased}).SignedBytes())
	connect(t, signed)

	lines := documented(t)
	for name, line := range lines {
		for other, another := range lines {
			if name != other && strings.HasPrefix(strings.TrimPrefix(another.String(), "^"), strings.TrimPrefix(line.String(), "^")) {
				t.Errorf("%s begins as %s does", other, name)
			}
		}
	}
	seen := map[string]bool{}
	for _, message := range signed.all {
		var as []string
		for name, line := range lines {
			if line.Match(message) {
				as = append(as, name)
			}
		}
		if len(as) != 1 {
			t.Errorf("a signed text is %q by docs/design/formats/receipts.md; it begins %q", as, message[:min(60, len(message))])
			continue
		}
		seen[as[0]] = true
	}
	for name := range lines {
		if !seen[name] {
			t.Errorf("nothing that was signed is a %s", name)
		}
	}
}

func (k notingSigner) origin() ledger.Origin { return ledger.OriginOf(k.PrivateKey) }

// connect has two hosts connect over QUIC, and over TCP with Noise. TLS over TCP signs what QUIC does.
func connect(t *testing.T, signed *noted) {
	t.Helper()
	for _, address := range []string{"/ip4/127.0.0.1/tcp/0", "/ip4/127.0.0.1/udp/0/quic-v1"} {
		var hosts []peer.AddrInfo
		for _, name := range []string{"alice", "bob"} {
			key, err := hostkey.UnmarshalEd25519PrivateKey(ledgertest.Key(name))
			if err != nil {
				t.Fatal(err)
			}
			h, err := libp2p.New(libp2p.Identity(notingKey{key, signed}), libp2p.ListenAddrStrings(address), libp2p.DisableRelay(),
				libp2p.Transport(tcp.NewTCPTransport), libp2p.Transport(quic.NewTransport), libp2p.Security(noise.ID, noise.New))
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = h.Close() })
			for _, other := range hosts {
				if err := h.Connect(t.Context(), other); err != nil {
					t.Fatal(err)
				}
			}
			hosts = append(hosts, peer.AddrInfo{ID: h.ID(), Addrs: h.Addrs()})
		}
	}
}

// documented returns how signed texts begin, from the table in docs/design/formats/receipts.md.
func documented(t *testing.T) map[string]*regexp.Regexp {
	t.Helper()
	raw, err := os.ReadFile("../../../../docs/design/formats/receipts.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(raw), "\n## What a node's key signs\n")
	section, _, _ = strings.Cut(section, "\n## ")
	lines := map[string]*regexp.Regexp{}
	for _, row := range regexp.MustCompile("(?m)^\\| ([^|]+) \\| `([^`]+)`").FindAllStringSubmatch(section, -1) {
		begins, err := strconv.Unquote(`"` + row[2] + `"`)
		if err != nil {
			t.Fatal(err)
		}
		begins = strings.ReplaceAll(regexp.QuoteMeta(begins), "NETWORK", "[0-9a-f]{16}")
		lines[row[1]] = regexp.MustCompile("^" + begins)
	}
	if len(lines) < 4 {
		t.Fatalf("docs/design/formats/receipts.md lists %d kinds of signed texts", len(lines))
	}
	return lines
}
