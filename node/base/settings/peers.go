package settings

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/record"
	"pyvnode/p2p/relay"
)

// BootstrapFile is the name of the [PeerList] in a data directory.
const BootstrapFile = "bootstrap.json"

// Limits of a peer list.
const (
	MaxPeersFile = 1 << 20 // bytes
	MaxPeers     = 1000    // addresses
)

// PeerList lists nodes to connect to, and may name their network.
type PeerList struct {
	Network *ledger.Hash `json:"network,omitempty"`
	Addrs   []string     `json:"peers"`

	File  string          `json:"-"` // where it was read from
	Peers []peer.AddrInfo `json:"-"` // Addrs, grouped by peer
}

// Bytes returns the list's encoding.
func (l PeerList) Bytes() []byte {
	raw, _ := json.MarshalIndent(l, "", "  ") // strings and a hash always encode
	return append(raw, '\n')
}

// PeerList reads the configured peer list, or else the one in the data directory. It returns the zero
// value if there is neither.
func (c *Config) PeerList() (PeerList, error) {
	if c.Text(Peers) == "" {
		return readOwnPeerList(c.Data())
	}
	var err error
	if c.peerList.File == "" { // read it once: it may be a pipe
		c.peerList, err = ReadPeerList(c.Text(Peers))
	}
	return c.peerList, err
}

// KeepPipedPeerList gives c the peer list that old has read, if it came from a pipe, which cannot be
// read again.
func KeepPipedPeerList(c, old *Config) {
	file := c.Text(Peers)
	if info, err := os.Stat(file); err == nil && !info.Mode().IsRegular() && file == old.peerList.File {
		c.peerList = old.peerList
	}
}

func readOwnPeerList(dir string) (PeerList, error) {
	list, err := ReadPeerList(filepath.Join(dir, BootstrapFile))
	if errors.Is(err, fs.ErrNotExist) {
		return PeerList{}, nil
	}
	return list, err
}

// IsPeerList reports whether a file is meant as a peer list, valid or not.
func IsPeerList(file string) bool {
	raw, err := durable.ReadFile(file, MaxPeersFile)
	var fields map[string]json.RawMessage
	return err == nil && json.Unmarshal(record.TrimMark(raw), &fields) == nil && fields["peers"] != nil
}

// ReadPeers returns the peers of the list in a file.
func ReadPeers(file string) ([]peer.AddrInfo, error) {
	list, err := ReadPeerList(file)
	return list.Peers, err
}

// ReadPeerList reads a peer list. The error is an [*Error] or a file system error.
func ReadPeerList(file string) (PeerList, error) {
	raw, err := durable.ReadFile(file, MaxPeersFile)
	if err != nil {
		return PeerList{}, fmt.Errorf("peer list %s: %w", file, err)
	}
	fail := func(detail string) (PeerList, error) {
		return PeerList{}, &Error{Where: "peer list " + file, Detail: detail,
			Hint: `it should look like {"peers": ["/ip4/192.0.2.1/tcp/4711/p2p/12D3KooW…"]}, and may have a "network" of 64 hex digits`}
	}

	raw = record.TrimMark(raw)
	dec := json.NewDecoder(bytes.NewReader(raw))
	dec.DisallowUnknownFields()
	list := PeerList{File: file}
	if err := dec.Decode(&list); err != nil {
		return fail(record.ExplainJSON(raw, err))
	}
	if _, err := dec.Token(); err != io.EOF {
		return fail("text after the JSON object")
	}
	if list.Peers, err = ParsePeers(list.Addrs); err != nil {
		return fail(err.Error())
	}
	return list, nil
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
	peers, err := peer.AddrInfosFromP2pAddrs(addrs...)
	// libp2p groups them in random order, but only the first peers of a long list are dialled.
	first := map[peer.ID]int{}
	for i, addr := range slices.Backward(addrs) {
		_, id := peer.SplitAddr(addr)
		first[id] = i
	}
	slices.SortFunc(peers, func(a, b peer.AddrInfo) int { return first[a.ID] - first[b.ID] })
	return peers, err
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
	list, err := readOwnPeerList(dir)
	if err != nil {
		return err
	}
	list.Addrs = slices.DeleteFunc(list.Addrs, remove)
	for _, addr := range addrs {
		if !slices.Contains(list.Addrs, addr) {
			list.Addrs = append(list.Addrs, addr)
		}
	}
	if _, err := ParsePeers(list.Addrs); err != nil {
		return &Error{Where: "peers", Detail: err.Error()}
	}
	return durable.WriteFile(filepath.Join(dir, BootstrapFile), list.Bytes(), 0o644)
}

// ListenEverywhere is the value of [Listen] for all of a machine's IPv4 and IPv6 addresses.
const ListenEverywhere = "/ip4/0.0.0.0/udp/4711/quic-v1,/ip4/0.0.0.0/tcp/4711,/ip6/::/udp/4711/quic-v1,/ip6/::/tcp/4711"

// listenIPv4 is what the console of release 0.1.0 chose for the same purpose.
const listenIPv4 = "/ip4/0.0.0.0/udp/4711/quic-v1,/ip4/0.0.0.0/tcp/4711"

func checkRelay(text string) error {
	_, err := relay.ParseCode(text)
	return err
}
