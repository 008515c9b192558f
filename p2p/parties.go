package p2p

import (
	"bytes"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/event"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/core/record"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"pyvnode/p2p/netstatus"
)

// parties tracks the addresses of up to [keptParties] parties named in the genesis document,
// cosigners first. A node that joined through one party knows only that party's address. Addresses
// are therefore relayed between nodes and saved for the next start, and each party connects to every
// other that it has an address for.
//
// A record is accepted from any peer, provided that the party signed it and it is newer than the
// stored one. Parties number their records by their clock. If a fast clock is corrected, the party
// receives its old record from peers and issues one with a higher number.
type parties struct {
	n    *Network
	kept []peer.ID                 // excludes this node
	news map[peer.ID]chan struct{} // wakes the goroutine that dials the party; set before start
	wake chan struct{}

	mu      sync.Mutex
	records map[peer.ID]*partyRecord  // includes this node's own
	change  int                       // version, incremented on every change
	sent    map[peer.ID]*sendState    // one per neighbour
	reports map[peer.ID]partiesReport // each neighbour's last report
	gone    map[peer.ID]time.Time     // when each party disconnected; zero while connected
	rules   KnownRules
}

// sendState records the last version sent to a neighbour, and the version and time of the last
// attempt.
type sendState struct {
	change, tried int
	at            time.Time
}

type partyRecord struct {
	raw    []byte // signed envelope
	seq    uint64
	addrs  []ma.Multiaddr
	change int
}

// partiesReport is a neighbour's most recent report.
type partiesReport struct {
	at              time.Time     // by the neighbour's clock
	ahead           time.Duration // offset from the local clock
	poll            time.Duration // how often to ask a full neighbour for news; 0 unless it is full
	connected       map[peer.ID]bool
	relayed, relays []peer.ID                 // as in [partiesMessage]
	counts          map[protocol.ID][]peer.ID // the connected parties that support each of [rulesProtocols]
}

// overtook reports whether s was sent later than other, which arrived on a different stream. No
// message is in flight for longer than [ioTimeout], so a larger gap means that the sender's clock
// was set back.
func (s partiesReport) overtook(other partiesReport) bool {
	return s.at.After(other.at) && s.at.Sub(other.at) < ioTimeout
}

func newParties(n *Network) *parties {
	p := &parties{n: n, news: map[peer.ID]chan struct{}{}, wake: make(chan struct{}, 1), records: map[peer.ID]*partyRecord{},
		sent: map[peer.ID]*sendState{}, reports: map[peer.ID]partiesReport{}, gone: map[peer.ID]time.Time{}, rules: KnownRules{}}
	for _, o := range slices.Concat(n.genesis.Cosigners, n.genesis.Members) {
		if id := o.PeerID(); o != n.own && p.news[id] == nil && len(p.kept) < keptParties {
			p.kept = append(p.kept, id)
			p.news[id] = make(chan struct{}, 1)
			p.gone[id] = time.Now()
		}
	}
	return p
}

// tracks reports whether a party's address record is kept and passed on.
func (p *parties) tracks(id peer.ID) bool { return p.news[id] != nil || id == p.n.host.ID() }

// addrs returns a party's last announced addresses.
func (p *parties) addrs(id peer.ID) []ma.Multiaddr {
	p.mu.Lock()
	defer p.mu.Unlock()
	if r := p.records[id]; r != nil {
		return r.addrs
	}
	return nil
}

// openPeerRecord returns the first addresses of a signed record, if the peer that it names has signed it.
func openPeerRecord(raw []byte) (r *peer.PeerRecord, ok bool) {
	if len(raw) == 0 || len(raw) > maxPartyRecord {
		return nil, false
	}
	envelope, content, err := record.ConsumeEnvelope(raw, peer.PeerRecordEnvelopeDomain)
	if err != nil {
		return nil, false
	}
	r, ok = content.(*peer.PeerRecord)
	if !ok || !r.PeerID.MatchesPublicKey(envelope.PublicKey) {
		return nil, false
	}

	r.Addrs = r.Addrs[:min(len(r.Addrs), rememberedAddrs)]
	return r, true
}

// take stores a party's record if it is valid and newer than the stored one, and reports whether it
// did.
func (p *parties) take(raw []byte) bool {
	if p.holds(raw) { // every new neighbour sends all records, and checking a signature is slow
		return false
	}
	r, ok := openPeerRecord(raw)
	if !ok || !p.tracks(r.PeerID) {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if had := p.records[r.PeerID]; had != nil && r.Seq <= had.seq {
		return false
	}
	p.change++
	p.records[r.PeerID] = &partyRecord{raw: raw, seq: r.Seq, addrs: r.Addrs, change: p.change}
	if news := p.news[r.PeerID]; news != nil {
		kick(news)
	}
	return true
}

func (p *parties) holds(raw []byte) bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	for _, r := range p.records {
		if bytes.Equal(r.raw, raw) {
			return true
		}
	}
	return false
}

// announce signs a new record of this node's addresses if they differ from the current record.
func (p *parties) announce() {
	if !p.n.genesis.Names(p.n.own) && !p.n.offersToServe() {
		return
	}
	own := p.n.host.ID()
	all := p.n.addrs()
	if !loopbackOnly(all) { // loopback addresses are useless to other machines
		all = slices.DeleteFunc(all, manet.IsIPLoopback)
	}
	all = all[:min(len(all), rememberedAddrs)]
	p.mu.Lock()
	had := p.records[own]
	p.mu.Unlock()
	if len(all) == 0 || (had != nil && slices.EqualFunc(had.addrs, all, ma.Multiaddr.Equal)) {
		return
	}
	r := peer.PeerRecord{PeerID: own, Addrs: all, Seq: uint64(max(time.Now().UnixNano(), 0))}
	if had != nil {
		r.Seq = max(r.Seq, had.seq+1)
	}
	key, err := crypto.UnmarshalEd25519PrivateKey(p.n.o.Key)
	if err == nil {
		var sealed *record.Envelope
		if sealed, err = record.Seal(&r, key); err == nil {
			var raw []byte
			if raw, err = sealed.Marshal(); err == nil {
				p.take(raw)
			}
		}
	}
	if err != nil {
		p.n.log.Warn("cannot announce this node's addresses to other parties", "error", err)
	}
}

// run announces this node's addresses, saves changes and sends them to neighbours.
func (p *parties) run() {
	n := p.n
	addresses, err := n.host.EventBus().Subscribe(new(event.EvtLocalAddressesUpdated))
	if err != nil {
		n.log.Warn("cannot watch for changes to this node's addresses", "error", err)
	} else {
		defer func() { _ = addresses.Close() }()
	}
	var updated <-chan any
	if addresses != nil {
		updated = addresses.Out()
	}
	saved := 0
	for {
		p.announce()
		p.learnRules(n.genesis.Named()...)
		p.mu.Lock()
		change := p.change
		p.mu.Unlock()
		if change != saved {
			n.savePeers()
			saved = change
		}
		for _, b := range n.allNeighbours() {
			if p.due(b) {
				n.running.Go(func() { p.tell(b.ctx, b.id) })
			}
		}
		select {
		case <-p.wake:
		case <-updated:
		case <-time.After(partiesInterval / 10):
		case <-n.ctx.Done():
			return
		}
		select { // batch changes that arrive together
		case <-time.After(changeDelay):
		case <-n.ctx.Done():
			return
		}
	}
}

// touch schedules a new report to all neighbours.
func (p *parties) touch() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.change++
	kick(p.wake)
}

// reportedLinks returns the connections that the connected parties have reported. If a connected
// party has sent no report yet, it returns nil and false.
func (p *parties) reportedLinks() (graph linkGraph, complete bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	graph = linkGraph{}
	for _, from := range p.kept {
		report, ok := p.reports[from]
		if !ok && p.gone[from].IsZero() {
			return nil, false
		}
		for to := range report.connected {
			graph.add(from, to, !slices.Contains(report.relayed, to))
		}
		for _, to := range report.relays {
			graph.add(from, to, true)
		}
	}
	return graph, true
}

// due reports whether an exchange with the neighbour is due, and if so records the attempt.
func (p *parties) due(b *neighbour) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	t := p.sent[b.id]
	if t == nil { // just disconnected
		return false
	}
	if p.reports[b.id].poll > 0 && !p.n.offersToServe() { // a full peer has no use for this node's reports
		return false
	}
	if time.Since(t.at) >= partiesInterval {
		*t = sendState{tried: -1} // periodically resend everything
	}
	if t.tried == p.change {
		return false
	}
	t.tried, t.at = p.change, time.Now()
	return true
}

// tellAgain schedules a full resend for the next iteration of [parties.run]. It does not wake run,
// which would busy-loop on a neighbour that always fails.
func (p *parties) tellAgain(id peer.ID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if t := p.sent[id]; t != nil {
		*t = sendState{}
	}
}

// away returns the parties that appear to be offline: those connected neither to this node nor to a
// neighbour. It returns none while a neighbouring party has not reported its connections.
func (p *parties) away() (all []netstatus.OfflineParty) {
	neighbours := p.n.allNeighbours()
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, b := range neighbours {
		if _, says := p.reports[b.id]; !says && p.news[b.id] != nil {
			return nil
		}
	}
	for _, id := range p.kept {
		since := p.gone[id]
		if since.IsZero() || time.Since(since) < awayTime {
			continue
		}
		if !slices.ContainsFunc(neighbours, func(b *neighbour) bool { return p.reports[b.id].connected[id] }) {
			all = append(all, netstatus.OfflineParty{ID: id, Since: since})
		}
	}
	return all
}

// noteSpared resets the time since which a party has been absent. This node has chosen not to dial
// the party, and so cannot tell whether it is offline.
func (p *parties) noteSpared(id peer.ID) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if !p.gone[id].IsZero() {
		p.gone[id] = time.Now()
	}
}

// hasReported reports whether a neighbour has sent a message of the parties protocol.
func (p *parties) hasReported(id peer.ID) bool { return p.ahead(id) != nil }

// reportsConnection reports whether a neighbour has said that it is connected to a party.
func (p *parties) reportsConnection(neighbour, party peer.ID) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.reports[neighbour].connected[party]
}

// pollInterval returns how often this node may poll a neighbour that has no slot for it. It returns 0
// for other neighbours.
func (p *parties) pollInterval(id peer.ID) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.reports[id].poll
}

// unreachedBy returns the other neighbours that have not reported a connection to a peer. They report
// only connections to parties.
func (p *parties) unreachedBy(party peer.ID) (all []peer.ID) {
	p.mu.Lock()
	defer p.mu.Unlock()

	for id := range p.sent {
		if id != party && !p.reports[id].connected[party] {
			all = append(all, id)
		}
	}
	return all
}

func (n *Network) speaks(id peer.ID, name protocol.ID) bool {
	supported, _ := n.host.Peerstore().SupportsProtocols(id, name) // an unknown peer supports none
	return len(supported) > 0
}

// saysCounts returns what neighbours connected to the party report about its protocol support.
func (p *parties) saysCounts(id peer.ID, name protocol.ID) (counts, known bool) {
	neighbours := p.n.allNeighbours()
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, b := range neighbours {
		if said := p.reports[b.id]; said.connected[id] && p.n.speaks(b.id, name) { // a neighbour without the protocol does not report on it
			counts, known = counts || slices.Contains(said.counts[name], id), true
		}
	}
	return counts, known
}

// ahead returns how far a neighbour's clock is ahead of the local one, or nil if unknown.
func (p *parties) ahead(id peer.ID) *time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if s, ok := p.reports[id]; ok {
		return &s.ahead
	}
	return nil
}

// all returns the stored records in signed form.
func (p *parties) all() (raw [][]byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(p.records)) {
		raw = append(raw, p.records[id].raw)
	}
	return raw
}

// noteNeighbour records that a neighbour connected or disconnected.
func (p *parties) noteNeighbour(id peer.ID, there bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.sent[id] = new(sendState); !there {
		delete(p.sent, id)
		delete(p.reports, id)
	}
	if p.news[id] != nil {
		p.change++
		p.gone[id] = time.Time{}
		if !there {
			p.gone[id] = time.Now()
		}
	}
	kick(p.wake)
}

// kick signals c, which must have a buffer of one, without blocking.
func kick(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
