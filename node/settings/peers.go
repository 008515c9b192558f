package settings

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/record"
	"pyvnode/p2p/relay"
)

// BootstrapFile is the name of the peer list in a data directory. Its format is {"peers":
// ["/ip4/192.0.2.1/tcp/4711/p2p/12D3KooW…"]}.
const BootstrapFile = "bootstrap.json"

// Limits of a peer list.
const (
	MaxPeersFile = 1 << 20 // bytes
	MaxPeers     = 1000    // addresses
)

type peersDoc struct {
	Peers []string `json:"peers"`
}

// ReadPeers reads a peer list. The error is an [*Error] or a file system error.
func ReadPeers(file string) ([]peer.AddrInfo, error) {
	raw, err := durable.ReadFile(file, MaxPeersFile)
	if err != nil {
		return nil, fmt.Errorf("peer list %s: %w", file, err)
	}
	fail := func(format string, args ...any) ([]peer.AddrInfo, error) {
		return nil, &Error{Where: "peer list " + file, Detail: fmt.Sprintf(format, args...),
			Hint: `it should look like {"peers": ["/ip4/192.0.2.1/tcp/4711/p2p/12D3KooW…"]}`}
	}
	raw = record.TrimMark(raw)
	dec := json.NewDecoder(bytes.NewReader(raw))
	dec.DisallowUnknownFields()
	var doc peersDoc
	if err := dec.Decode(&doc); err != nil {
		return fail("%s", record.ExplainJSON(raw, err))
	}
	if _, err := dec.Token(); err != io.EOF {
		return fail("text after the JSON object")
	}
	peers, err := ParsePeers(doc.Peers)
	if err != nil {
		return fail("%v", err)
	}
	return peers, nil
}

// ParsePeers parses up to [MaxPeers] multiaddrs that end in /p2p/PEERID, grouping them by peer.
func ParsePeers(texts []string) ([]peer.AddrInfo, error) {
	if len(texts) > MaxPeers {
		return nil, fmt.Errorf("%d addresses are more than the limit of %d", len(texts), MaxPeers)
	}
	addrs := make([]multiaddr.Multiaddr, len(texts))
	for i, text := range texts {
		if err := checkPeer(text); err != nil {
			return nil, fmt.Errorf("%q is not a multiaddr that ends in /p2p/PEERID: %w", record.Shorten(text), err)
		}
		addrs[i], _ = multiaddr.NewMultiaddr(text) // validated above
	}
	return peer.AddrInfosFromP2pAddrs(addrs...)
}

// AddPeers adds addresses to a data directory's peer list, creating it if necessary. The error is
// an [*Error] or a file system error.
func AddPeers(dir string, addrs ...string) error {
	return changePeers(dir, func(string) bool { return false }, addrs)
}

// SetPeer replaces the direct addresses of one peer in the peer list of a data directory.
func SetPeer(dir string, id peer.ID, addr string) error {
	suffix := "/p2p/" + id.String()
	outdated := func(old string) bool { return strings.HasSuffix(old, suffix) && !strings.Contains(old, "/p2p-circuit") }
	return changePeers(dir, outdated, []string{addr + suffix})
}

// ReplacePeers moves the addresses of replaced keys to their replacements, in the peer list of a
// data directory.
func ReplacePeers(dir string, replaced map[peer.ID]peer.ID) error {
	peers, err := ReadPeers(filepath.Join(dir, BootstrapFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var pairs []string
	for from, to := range replaced {
		pairs = append(pairs, from.String(), to.String())
	}
	replacer := strings.NewReplacer(pairs...)
	outdated := func(addr string) bool { return replacer.Replace(addr) != addr } // also if its relay was replaced
	var addrs []string
	for _, p := range peers {
		for _, addr := range p.Addrs {
			if text := addr.String() + "/p2p/" + p.ID.String(); outdated(text) {
				addrs = append(addrs, replacer.Replace(text))
			}
		}
	}
	if len(addrs) == 0 {
		return err
	}
	return changePeers(dir, outdated, addrs)
}

func changePeers(dir string, remove func(addr string) bool, addrs []string) error {
	file := filepath.Join(dir, BootstrapFile)
	var doc peersDoc
	if _, err := ReadPeers(file); err == nil {
		raw, err := durable.ReadFile(file, MaxPeersFile)
		if err == nil {
			err = json.Unmarshal(record.TrimMark(raw), &doc)
		}
		if err != nil {
			return fmt.Errorf("peer list %s: %w", file, err)
		}
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	doc.Peers = slices.DeleteFunc(doc.Peers, remove)
	for _, addr := range addrs {
		if !slices.Contains(doc.Peers, addr) {
			doc.Peers = append(doc.Peers, addr)
		}
	}
	if _, err := ParsePeers(doc.Peers); err != nil {
		return &Error{Where: "peers", Detail: err.Error()}
	}
	raw, err := json.MarshalIndent(doc, "", "  ")
	if err != nil {
		return err
	}
	return durable.WriteFile(file, append(raw, '\n'), 0o644)
}

// ListenEverywhere is the value of [Listen] for all of a machine's IPv4 and IPv6 addresses.
const ListenEverywhere = "/ip4/0.0.0.0/udp/4711/quic-v1,/ip4/0.0.0.0/tcp/4711,/ip6/::/udp/4711/quic-v1,/ip6/::/tcp/4711"

// listenIPv4 is what the console of release 0.1.0 chose for the same purpose.
const listenIPv4 = "/ip4/0.0.0.0/udp/4711/quic-v1,/ip4/0.0.0.0/tcp/4711"

func checkRelay(text string) error {
	_, err := relay.ParseCode(text)
	return err
}
