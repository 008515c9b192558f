package p2p

import (
	"cmp"
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	dht "github.com/libp2p/go-libp2p-kad-dht"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/peerstore"
	drouting "github.com/libp2p/go-libp2p/p2p/discovery/routing"
	ma "github.com/multiformats/go-multiaddr"

	"pyvnode/ledger/durable/jsonfile"
)

// discover starts peer discovery. Configured peers and parties are redialled whenever they are
// disconnected, though an observer keeps only a few parties ([sources]). Peers saved by earlier runs
// are dialled once. Unless the node listens only on loopback, it also searches with mDNS and the DHT.
func (n *Network) discover() error {
	for i, p := range n.o.Peers {
		if p.ID != n.host.ID() && i < MaxConfiguredPeers {
			n.running.Go(func() { n.keepConnected(p) })
		}
	}
	for _, id := range n.parties.kept {
		if !n.configured[id] {
			n.running.Go(func() { n.keepConnected(peer.AddrInfo{ID: id}) })
		}
	}
	for _, p := range n.savedPeers {
		if !n.configured[p.ID] {
			n.running.Go(func() { _ = n.dial(p) })
		}
	}
	if n.sources.reviewed() {
		n.running.Go(n.sources.run)
	}
	if n.o.Host == nil {
		n.running.Go(n.machine.run)
	}
	if n.o.DHT && (n.punches || n.o.Host != nil) {
		n.running.Go(func() {
			if err := n.search(n.discoveryName()); err != nil && n.ctx.Err() == nil {
				n.log.Warn("DHT discovery failed", "error", err)
			}
		})
	}
	return nil
}

// discoveryName is the name under which the network's nodes find each other by mDNS and in the DHT.
func (n *Network) discoveryName() string { return "pyvnode-" + n.genesis.Network().Short() }

// AddPeers connects to peers that were configured after the node started, and keeps them connected. A
// peer that is configured already gains the addresses.
func (n *Network) AddPeers(peers []peer.AddrInfo) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, p := range peers {
		if p.ID == n.host.ID() || n.ctx.Err() != nil {
			continue
		}
		if n.configured[p.ID] || slices.ContainsFunc(n.met, func(m peer.AddrInfo) bool { return m.ID == p.ID }) {
			n.host.Peerstore().AddAddrs(p.ID, p.Addrs, peerstore.PermanentAddrTTL)
			n.running.Go(func() { n.dial(p) }) // the next regular attempt may be minutes away
			continue
		}
		if len(n.o.Peers)+len(n.met) >= MaxConfiguredPeers {
			continue
		}

		n.met = append(n.met, p)
		n.running.Go(func() { n.keepConnected(p) })
	}
}

// dhtPrefix begins the protocol ID of the DHT, which keeps it apart from that of IPFS.
const dhtPrefix = "/pyvnode"

// wantsNeighbours reports whether the nodes found in the DHT are worth dialling.
func (n *Network) wantsNeighbours() bool {
	if n.sources.reviewed() && n.sources.count() >= wantedSources {
		return false
	}
	return len(n.allNeighbours()) < connLow
}

// search advertises this node in the network's DHT and dials the nodes it finds there.
func (n *Network) search(name string) error {
	d, err := dht.New(n.host, dht.Mode(dht.ModeAutoServer), dht.ProtocolPrefix(dhtPrefix), dht.BootstrapPeers(n.o.Peers...))
	if err != nil {
		return err
	}
	defer func() { _ = d.Close() }()
	if err := d.Bootstrap(n.ctx); err != nil {
		return err
	}
	routing := drouting.NewRoutingDiscovery(d)
	wait := searchMin
	for {
		_, err := routing.Advertise(n.ctx, name)
		if err != nil {
			n.log.Debug("DHT advertisement failed", "error", err)
		}
		others, missed := 0, 0
		found, err := routing.FindPeers(n.ctx, name)
		if err == nil {
			for p := range found {
				if p.ID == n.host.ID() {
					continue
				}
				if others++; n.wantsNeighbours() && !n.dial(p) {
					missed++
				}
			}
		}
		if others > 0 && missed == 0 {
			wait = searchMax
		}
		select {
		case <-time.After(wait + rand.N(wait/5)):
			wait = min(2*wait, searchMax)
		case <-n.ctx.Done():
			return nil
		}
	}
}

// dial connects to a peer if necessary and reports whether it is connected.
func (n *Network) dial(p peer.AddrInfo) bool {
	if p.ID == n.host.ID() {
		return false
	}
	ctx, cancel := context.WithTimeout(n.ctx, ioTimeout)
	defer cancel()
	err := n.host.Connect(network.WithForceDirectDial(ctx, "discovered"), p) // also if a circuit exists
	if err != nil && n.ctx.Err() == nil {
		n.log.Debug("cannot reach peer", "peer", p.ID, "error", err)
	}
	return err == nil
}

// peersFile is the format of the saved peers file.
type peersFile struct {
	Peers   []peer.AddrInfo         `json:"peers"`
	Parties [][]byte                `json:"parties,omitempty"` // signed address records
	Rules   KnownRules              `json:"rules,omitempty"`
	Last    map[string]ma.Multiaddr `json:"last,omitempty"` // where each party was last connected directly
}

// savePeers writes the addresses of recently connected peers and of parties to the peers file.
func (n *Network) savePeers() {
	if n.o.PeersFile == "" {
		return
	}
	n.saving.Lock()
	defer n.saving.Unlock()
	file := peersFile{Parties: n.parties.all(), Rules: n.parties.knownRules(), Last: n.routes.lastAddrs()}
	for _, b := range n.allNeighbours() {
		if digest, _ := b.lastHave(); digest == nil {
			continue // not part of this network
		}
		if p := n.host.Peerstore().PeerInfo(b.id); len(p.Addrs) > 0 && len(file.Peers) < rememberedPeers {
			p.Addrs = p.Addrs[:min(len(p.Addrs), rememberedAddrs)]
			file.Peers = append(file.Peers, p)
		}
	}
	if len(file.Peers) == 0 {
		// Keep the previous run's peers rather than none. Sort a copy: discover may be reading them.
		file.Peers = slices.Clone(n.savedPeers)
	}
	if len(file.Peers) == 0 && len(file.Parties) == 0 && len(file.Rules) == 0 {
		return
	}
	slices.SortFunc(file.Peers, func(a, b peer.AddrInfo) int { return slices.Compare([]byte(a.ID), []byte(b.ID)) })
	if err := file.write(n.o.PeersFile); err != nil {
		n.log.Warn("cannot save the peers file", "file", n.o.PeersFile, "error", err)
	}
}

// UpdatePeersFile prepares a peers file for a successor network. It moves the addresses of replaced
// keys to their replacements, and adds those of new parties.
func UpdatePeersFile(name string, replaced map[peer.ID]peer.ID, added []peer.AddrInfo) error {
	file, _ := readPeersFile(name) // a missing or damaged file is an empty cache
	if file.Last == nil {
		file.Last = map[string]ma.Multiaddr{}
	}
	for i, p := range file.Peers {
		file.Peers[i].ID = cmp.Or(replaced[p.ID], p.ID)
	}
	for from, to := range replaced {
		if addr := file.Last[from.String()]; addr != nil && file.Last[to.String()] == nil {
			file.Last[to.String()] = addr
		}
		delete(file.Last, from.String())
	}
	file.Peers = slices.Concat(added, file.Peers)
	return file.write(name)
}

func (f *peersFile) write(name string) error {
	return jsonfile.WriteIndented(name, f, 0o600)
}

// maxPeersFile is the maximum size of the peers file in bytes.
const maxPeersFile = 256 << 10

// loadPeers reads the peers saved by earlier runs.
func (n *Network) loadPeers() {
	if n.o.PeersFile == "" {
		return
	}
	file, err := readPeersFile(n.o.PeersFile)
	if err != nil {
		n.log.Warn("cannot read the peers file; ignoring it", "file", n.o.PeersFile, "error", err)
	}
	n.savedPeers = file.Peers
	maps.Copy(n.parties.rules, file.Rules)
	maps.Copy(n.routes.last, file.Last)
	for _, raw := range file.Parties {
		n.parties.take(raw)
	}
}

// RemembersPeers reports whether a peers file names a node that has synced with this one.
func RemembersPeers(name string) bool {
	file, _ := readPeersFile(name) // a missing or damaged file is an empty cache
	return len(file.Peers) > 0
}

// readPeersFile reads a peers file. A missing file is empty. So is the result after an error.
func readPeersFile(name string) (file peersFile, err error) {
	if _, err := jsonfile.Read(name, maxPeersFile, &file); err != nil {
		return peersFile{}, err
	}
	file.Peers = file.Peers[:min(len(file.Peers), rememberedPeers)]
	return file, nil
}
