package p2p

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/event"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/peerstore"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/core/record"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
)

// partiesMessage is what one side sends. Members that a reader does not know are passed over.
type partiesMessage struct {
	Time int64 `json:"time"` // by the sender's clock, in milliseconds since 1970
	// Records are peer records of libp2p: a party's addresses, signed by its key.
	Records [][]byte `json:"records,omitempty"`
	// Connected are parties to which the sender is connected now.
	Connected []peer.ID `json:"connected,omitempty"`
	// Ballots are those of them that speak [BallotsProtocolID], and Books those that speak [BooksProtocolID].
	Ballots []peer.ID `json:"ballots,omitempty"`
	Books   []peer.ID `json:"books,omitempty"`
}

// parties are those that the genesis document names, as far as they are kept in touch with: cosigners
// first, up to [keptParties]. Whoever joined a network through one of them knows the address of that
// one only. So their addresses travel from node to node and are kept for the next start, and each
// node connects to those it has.
//
// A record counts only if the party signed it, whoever brings it, and if it is newer than the one
// that is held. A party orders its records by its clock. If that was ahead and was set right, others
// show it the old record, and it makes one that is newer still.
type parties struct {
	n    *Network
	kept []peer.ID                 // without this node
	news map[peer.ID]chan struct{} // wakes who dials a party; set before start
	wake chan struct{}

	mu      sync.Mutex
	records map[peer.ID]*partyRecord // this node's own too
	change  int                      // grows with what there is to tell
	told    map[peer.ID]*told        // neighbours, all of them
	said    map[peer.ID]said         // by neighbours
	gone    map[peer.ID]time.Time    // parties that are not connected, since when; zero for others
	rules   KnownRules
}

// told is up to which change a neighbour was told, and up to which that was tried, and when.
type told struct {
	change, tried int
	at            time.Time
}

type partyRecord struct {
	raw    []byte // sealed
	seq    uint64
	addrs  []ma.Multiaddr
	change int
}

// said is what a neighbour said last.
type said struct {
	at        time.Time     // by its clock
	ahead     time.Duration // of this node's clock
	connected map[peer.ID]bool
	counts    map[protocol.ID][]peer.ID // by [rulesProtocols], those of them that speak it
}

// overtook reports whether s was said later than another message, which came on another stream.
// No message is on its way for longer than [ioTimeout]: one that is older tells of a clock that was set back.
func (s said) overtook(other said) bool {
	return s.at.After(other.at) && s.at.Sub(other.at) < ioTimeout
}

func newParties(n *Network) *parties {
	p := &parties{n: n, news: map[peer.ID]chan struct{}{}, wake: make(chan struct{}, 1), records: map[peer.ID]*partyRecord{},
		told: map[peer.ID]*told{}, said: map[peer.ID]said{}, gone: map[peer.ID]time.Time{}, rules: KnownRules{}}
	for _, o := range slices.Concat(n.genesis.Cosigners, n.genesis.Members) {
		if id := o.PeerID(); o != n.own && p.news[id] == nil && len(p.kept) < keptParties {
			p.kept = append(p.kept, id)
			p.news[id] = make(chan struct{}, 1)
			p.gone[id] = time.Now()
		}
	}
	return p
}

// travels reports whether a party's addresses are told to others.
func (p *parties) travels(id peer.ID) bool { return p.news[id] != nil || id == p.n.host.ID() }

// addrs returns where a party was last said to be reached.
func (p *parties) addrs(id peer.ID) []ma.Multiaddr {
	p.mu.Lock()
	defer p.mu.Unlock()
	if r := p.records[id]; r != nil {
		return r.addrs
	}
	return nil
}

// take takes a party's record if it is newer than what is held, and reports whether it is.
func (p *parties) take(raw []byte) bool {
	if len(raw) > maxPartyRecord {
		return false
	}
	envelope, any, err := record.ConsumeEnvelope(raw, peer.PeerRecordEnvelopeDomain)
	if err != nil {
		return false
	}
	r, ok := any.(*peer.PeerRecord)
	if !ok || !r.PeerID.MatchesPublicKey(envelope.PublicKey) || !p.travels(r.PeerID) {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if had := p.records[r.PeerID]; had != nil && r.Seq <= had.seq {
		return false
	}
	p.change++
	p.records[r.PeerID] = &partyRecord{raw: raw, seq: r.Seq, addrs: r.Addrs[:min(len(r.Addrs), rememberedAddrs)], change: p.change}
	if news := p.news[r.PeerID]; news != nil {
		kick(news)
	}
	return true
}

// announce signs this node's addresses, unless what others have of it says the same.
func (p *parties) announce() {
	if !p.n.genesis.Names(p.n.own) {
		return
	}
	own := p.n.host.ID()
	all := p.n.host.Addrs()
	if !loopbackOnly(all) { // others cannot use those of this machine alone
		all = slices.DeleteFunc(all, manet.IsIPLoopback)
	}
	all = all[:min(len(all), rememberedAddrs)]
	p.mu.Lock()
	had := p.records[own]
	p.mu.Unlock()
	if len(all) == 0 || had != nil && slices.EqualFunc(had.addrs, all, ma.Multiaddr.Equal) {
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
		p.n.log.Warn("other parties are not told where this node is reached", "error", err)
	}
}

// run tells neighbours what they do not know yet, and connects to parties.
func (p *parties) run() {
	n := p.n
	addresses, err := n.host.EventBus().Subscribe(new(event.EvtLocalAddressesUpdated))
	if err != nil {
		n.log.Warn("a change of this node's addresses will not be told", "error", err)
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
			n.remember()
			saved = change
		}
		for _, b := range n.allNeighbours() {
			if p.due(b) {
				n.running.Go(func() {
					if err := p.exchange(b); err != nil {
						n.log.Debug("addresses of parties were not exchanged", "peer", b.id, "error", err)
						p.tellAgain(b.id)
					}
				})
			}
		}
		select {
		case <-p.wake:
		case <-updated:
		case <-time.After(partiesInterval / 10):
		case <-n.ctx.Done():
			return
		}
		select { // what comes together is told together
		case <-time.After(changeDelay):
		case <-n.ctx.Done():
			return
		}
	}
}

// due reports whether a neighbour is to be told something now, and notes that it is.
func (p *parties) due(b *neighbour) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	t := p.told[b.id]
	if t == nil { // it has just gone
		return false
	}
	if time.Since(t.at) >= partiesInterval {
		*t = told{tried: -1} // all of it, now and then
	}
	if t.tried == p.change {
		return false
	}
	t.tried, t.at = p.change, time.Now()
	return true
}

// tellAgain makes all of it due the next time that [parties.run] looks. It does not wake that, or a
// neighbour that always fails would be asked without a pause.
func (p *parties) tellAgain(id peer.ID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if t := p.told[id]; t != nil {
		*t = told{}
	}
}

// message returns what a neighbour is told, and up to which change that is.
func (p *parties) message(to peer.ID) (m partiesMessage, change int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, r := range p.records {
		if t := p.told[to]; t == nil || r.change > t.change {
			m.Records = append(m.Records, r.raw)
		}
	}
	for _, id := range p.kept {
		if p.gone[id].IsZero() {
			m.Connected = append(m.Connected, id)
			for name, speak := range m.counts() {
				if p.n.speaks(id, name) {
					*speak = append(*speak, id)
				}
			}
		}
	}
	m.Time = time.Now().UnixMilli()
	return m, p.change
}

// exchange tells a neighbour what is known, and hears what it knows. Of a party that does not speak the
// protocol the addresses are taken that it told libp2p, which are signed too.
func (p *parties) exchange(b *neighbour) error {
	n := p.n
	ctx, cancel := context.WithTimeout(b.ctx, ioTimeout)
	defer cancel()
	s, err := n.host.NewStream(network.WithNoDial(ctx, "connected"), b.id, PartiesProtocolID)
	if err != nil {
		if book, ok := peerstore.GetCertifiedAddrBook(n.host.Peerstore()); ok && p.travels(b.id) {
			if envelope := book.GetPeerRecord(b.id); envelope != nil {
				if raw, err := envelope.Marshal(); err == nil && p.take(raw) {
					kick(p.wake)
				}
			}
		}
		return err
	}
	defer func() { _ = s.Reset() }() // the answer is here by then
	_ = s.SetDeadline(time.Now().Add(ioTimeout))
	if err := p.sendAddresses(s, b.id); err != nil {
		return err
	}
	return p.hear(s, b.id)
}

func (p *parties) sendAddresses(s network.Stream, to peer.ID) error {
	m, change := p.message(to)
	raw, err := json.Marshal(m)
	if err == nil {
		_, err = s.Write(raw)
	}
	if err == nil {
		err = s.CloseWrite()
	}
	if err == nil {
		p.mu.Lock()
		if t := p.told[to]; t != nil {
			t.change = change
		}
		p.mu.Unlock()
	}
	return err
}

func (p *parties) hear(s network.Stream, from peer.ID) error {
	raw, err := io.ReadAll(io.LimitReader(s, maxPartiesMessage+1))
	var m partiesMessage
	if err == nil && len(raw) > maxPartiesMessage {
		err = fmt.Errorf("%w: a message of more than %d bytes", errFrame, maxPartiesMessage)
	}
	if err == nil {
		err = json.Unmarshal(raw, &m)
	}
	if err != nil {
		return err
	}
	at := time.UnixMilli(m.Time)
	heard := said{at: at, ahead: time.Until(at), connected: map[peer.ID]bool{}, counts: map[protocol.ID][]peer.ID{}}
	for _, id := range m.Connected {
		if p.news[id] != nil {
			heard.connected[id] = true
		}
	}
	for name, speak := range m.counts() {
		heard.counts[name] = slices.DeleteFunc(*speak, func(id peer.ID) bool { return !heard.connected[id] })
	}
	p.mu.Lock()
	if p.told[from] != nil && !p.said[from].overtook(heard) {
		p.said[from] = heard
	}
	p.mu.Unlock()
	p.learnRules(p.n.genesis.Named()...)
	news := false
	for _, raw := range m.Records[:min(len(m.Records), keptParties+1)] {
		news = p.take(raw) || news
	}
	if news {
		kick(p.wake)
	}
	return nil
}

// serveParties answers one stream of the parties protocol.
func (n *Network) serveParties(s network.Stream) {
	leave, ok := n.enter(s)
	if !ok {
		return
	}
	defer leave()
	from := s.Conn().RemotePeer()
	err := s.Scope().SetService("parties")
	if err == nil && n.neighbour(from) == nil {
		err = errors.New("only neighbours are told")
	}
	if err == nil {
		err = n.limits.questions(from).WaitN(n.ctx, partiesCost)
	}
	if err == nil {
		_ = s.SetDeadline(time.Now().Add(ioTimeout))
		err = n.parties.hear(s, from)
	}
	if err == nil {
		err = n.parties.sendAddresses(s, from)
	}
	if err != nil {
		n.log.Debug("addresses of parties were not exchanged", "peer", from, "error", err)
		_ = s.Reset()
	}
}

// away returns the parties that have gone from the network, as far as this node can see: they are
// connected neither to it nor to a neighbour. Of those that may be connected to a party that does not
// say so it returns none.
func (p *parties) away() (all []Away) {
	neighbours := p.n.allNeighbours()
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, b := range neighbours {
		if _, says := p.said[b.id]; !says && p.news[b.id] != nil {
			return nil
		}
	}
	for _, id := range p.kept {
		since := p.gone[id]
		if since.IsZero() || time.Since(since) < awayTime {
			continue
		}
		if !slices.ContainsFunc(neighbours, func(b *neighbour) bool { return p.said[b.id].connected[id] }) {
			all = append(all, Away{id, since})
		}
	}
	return all
}

// counts returns the lists of who speaks each of [rulesProtocols].
func (m *partiesMessage) counts() map[protocol.ID]*[]peer.ID {
	return map[protocol.ID]*[]peer.ID{BallotsProtocolID: &m.Ballots, BooksProtocolID: &m.Books}
}

func (n *Network) speaks(id peer.ID, name protocol.ID) bool {
	listed, _ := n.host.Peerstore().GetProtocols(id)
	return slices.Contains(listed, name)
}

// saysCounts returns what neighbours say of a party that is connected to them.
func (p *parties) saysCounts(id peer.ID, name protocol.ID) (counts, known bool) {
	neighbours := p.n.allNeighbours()
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, b := range neighbours {
		if said := p.said[b.id]; said.connected[id] && p.n.speaks(b.id, name) { // others would not say who does
			counts, known = counts || slices.Contains(said.counts[name], id), true
		}
	}
	return counts, known
}

// ahead returns by how much a neighbour's clock is ahead of this machine's; nil if it has not said.
func (p *parties) ahead(id peer.ID) *time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if s, ok := p.said[id]; ok {
		return &s.ahead
	}
	return nil
}

// all returns the records that are held, as they were signed.
func (p *parties) all() (raw [][]byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(p.records)) {
		raw = append(raw, p.records[id].raw)
	}
	return raw
}

// noteNeighbour notes that a node came or left.
func (p *parties) noteNeighbour(id peer.ID, there bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.told[id] = new(told); !there {
		delete(p.told, id)
		delete(p.said, id)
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

// kick wakes who waits for a channel, which has room for one.
func kick(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
