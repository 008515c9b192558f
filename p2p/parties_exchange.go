package p2p

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/peerstore"
	"github.com/libp2p/go-libp2p/core/protocol"
	ma "github.com/multiformats/go-multiaddr"

	"pyvnode/p2p/relay"
)

// partiesMessage is the message of the parties protocol. Readers ignore unknown fields.
type partiesMessage struct {
	Time int64 `json:"time"` // sender's clock, in Unix milliseconds
	// Records are libp2p peer records: a party's addresses, signed with its key.
	Records [][]byte `json:"records,omitempty"`
	// Connected lists the parties to which the sender is currently connected.
	Connected []peer.ID `json:"connected,omitempty"`
	// Ballots, Ballots4, Ballots5 and Books list the connected parties that support
	// [BallotsProtocolID], [Ballots4ProtocolID], [Ballots5ProtocolID] and [BooksProtocolID], respectively.
	Ballots  []peer.ID `json:"ballots,omitempty"`
	Ballots4 []peer.ID `json:"ballots4,omitempty"`
	Ballots5 []peer.ID `json:"ballots5,omitempty"`
	Books    []peer.ID `json:"books,omitempty"`
	// Private lists the connected parties that support [PrivateProtocolID].
	Private []peer.ID `json:"private,omitempty"`
	// Handover lists the connected parties that support [HandoverProtocolID].
	Handover []peer.ID `json:"handover,omitempty"`
	// Relayed lists the connected parties that the sender reaches only through a relay. Relays lists
	// the relays, other than parties, through which the sender can be reached.
	Relayed []peer.ID `json:"relayed,omitempty"`
	Relays  []peer.ID `json:"relays,omitempty"`

	// Offer is the peer record of an observer that is willing to serve others.
	Offer []byte `json:"offer,omitempty"`
	// Full means that the sender has no slot for the receiver, which may compare digests every Poll
	// seconds. Referrals are the multiaddrs of observers that the sender has dialled back.
	Full      bool     `json:"full,omitempty"`
	Poll      uint16   `json:"poll,omitempty"`
	Referrals []string `json:"referrals,omitempty"`
}

// counts maps each of [rulesProtocols] to the message's list of parties that support it.
func (m *partiesMessage) counts() map[protocol.ID]*[]peer.ID {
	return map[protocol.ID]*[]peer.ID{
		BallotsProtocolID:  &m.Ballots,
		Ballots4ProtocolID: &m.Ballots4,
		Ballots5ProtocolID: &m.Ballots5,
		BooksProtocolID:    &m.Books,
		HandoverProtocolID: &m.Handover,
		PrivateProtocolID:  &m.Private,
	}
}

// message returns the message for the peer on c, and the version that it reflects.
func (p *parties) message(c network.Conn) (m partiesMessage, change int) {
	n, to := p.n, c.RemotePeer()
	m.Relayed, m.Relays = n.routes.report()
	if n.isWaiting(to) {
		m.Full = true
		m.Poll = uint16(n.countWaiting() / pollRate)
		m.Referrals = n.servers.referrals(c)
	}
	hidden := n.tunnel.Restricts(c)

	p.mu.Lock()
	defer p.mu.Unlock()
	m.Records, change = p.recordsFor(to, hidden)
	if own := p.records[n.host.ID()]; own != nil && n.offersToServe() && p.tracks(to) {
		m.Offer = own.raw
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
	return m, change
}

// recordsFor returns the oldest of the parties' records that a peer lacks, and the version up to which
// they are complete. If hidden is set, it leaves out this node's addresses. The caller holds mu.
func (p *parties) recordsFor(to peer.ID, hidden bool) (records [][]byte, change int) {
	own := p.n.host.ID()
	viaThisNode := func(a ma.Multiaddr) bool { return relay.Of(a).ID == own }

	var due []*partyRecord
	for id, r := range p.records {
		switch t := p.sent[to]; {
		case t != nil && r.change <= t.change:
		case id == own && !p.n.genesis.Names(p.n.own):
		case hidden && (id == own || slices.ContainsFunc(r.addrs, viaThisNode)):
		default:
			due = append(due, r)
		}
	}
	slices.SortFunc(due, func(a, b *partyRecord) int { return a.change - b.change })

	for i, r := range due {
		if i == messageRecords {
			return records, due[i-1].change
		}
		records = append(records, r.raw)
	}
	return records, p.change
}

// tell exchanges messages with a peer, and schedules another attempt if that fails.
func (p *parties) tell(ctx context.Context, id peer.ID) {
	if err := p.exchange(ctx, id); err != nil {
		p.n.log.Debug("cannot exchange party addresses", "peer", id, "error", err)
		p.tellAgain(id)
	}
}

// exchange swaps address records with a neighbour. For a party that does not support the protocol,
// it uses the signed record from libp2p's identify protocol instead.
func (p *parties) exchange(ctx context.Context, id peer.ID) error {
	n := p.n
	ctx, cancel := context.WithTimeout(ctx, ioTimeout)
	defer cancel()
	s, err := n.host.NewStream(network.WithNoDial(ctx, "connected"), id, PartiesProtocolID)
	if err != nil {
		if book, ok := peerstore.GetCertifiedAddrBook(n.host.Peerstore()); ok && p.tracks(id) {
			if envelope := book.GetPeerRecord(id); envelope != nil {
				if raw, err := envelope.Marshal(); err == nil && p.take(raw) {
					kick(p.wake)
				}
			}
		}
		return err
	}
	defer func() { _ = s.Reset() }() // the response has been read by then
	_ = s.SetDeadline(time.Now().Add(ioTimeout))
	if err := p.sendAddresses(s, id); err != nil {
		return err
	}
	return p.hear(s, id)
}

func (p *parties) sendAddresses(s network.Stream, to peer.ID) error {
	m, change := p.message(s.Conn())
	raw, err := json.Marshal(m)
	if err == nil {
		_, err = s.Write(raw)
	}
	if err == nil {
		err = s.CloseWrite()
	}
	if err == nil {
		p.mu.Lock()
		if t := p.sent[to]; t != nil {
			t.change = change
			// The message was full, so more records may be due.
			if len(m.Records) == messageRecords {
				t.tried = -1
				kick(p.wake)
			}
		}
		p.mu.Unlock()
	}
	return err
}

func (p *parties) hear(s network.Stream, from peer.ID) error {
	raw, err := io.ReadAll(io.LimitReader(s, maxPartiesMessage+1))
	var m partiesMessage
	if err == nil && len(raw) > maxPartiesMessage {
		err = fmt.Errorf("%w: message exceeds %d bytes", errFrame, maxPartiesMessage)
	}
	if err == nil {
		err = json.Unmarshal(raw, &m)
	}
	if err != nil {
		return err
	}
	at := time.UnixMilli(m.Time)
	heard := partiesReport{at: at, ahead: time.Until(at), connected: map[peer.ID]bool{}, counts: map[protocol.ID][]peer.ID{}}
	heard.relayed, heard.relays = m.Relayed, m.Relays[:min(len(m.Relays), maxRelays)]
	for _, id := range m.Connected {
		if p.news[id] != nil {
			heard.connected[id] = true
		}
	}
	for name, speak := range m.counts() {
		heard.counts[name] = slices.DeleteFunc(*speak, func(id peer.ID) bool { return !heard.connected[id] })
	}
	if m.Full {
		heard.poll = min(max(time.Duration(m.Poll)*time.Second, leastPoll), mostPoll)
	}

	p.mu.Lock()
	before := p.reports[from]
	if p.sent[from] != nil && !before.overtook(heard) {
		p.reports[from] = heard
	}
	p.mu.Unlock()

	lostSlot := m.Full && before.poll == 0
	if b := p.n.neighbour(from); b != nil && lostSlot {
		// The peer has become full and has dropped this node from the observers that it keeps up to
		// date, so it will no longer announce new entries. The next comparison was scheduled on the
		// assumption that it would, and may be far off. Compare now.
		b.kick()
	}
	p.n.servers.consider(s.Conn(), m.Offer)
	p.n.sources.addReferrals(s.Conn(), m.Referrals)
	p.learnRules(p.n.genesis.Named()...)
	news := false
	for _, raw := range m.Records[:min(len(m.Records), messageRecords)] {
		news = p.take(raw) || news
	}
	if news {
		kick(p.wake)
	}

	for id := range heard.connected {
		if p.tracks(from) && !before.connected[id] && p.n.sources.reviewed() {
			kick(p.news[id]) // see [Network.surveyRoutesTo]
		}
	}
	return nil
}

// serveParties handles one stream of the parties protocol.
func (n *Network) serveParties(s network.Stream) {
	leave, ok := n.enter(s)
	if !ok {
		return
	}
	defer leave()
	from := s.Conn().RemotePeer()
	// The stream may have arrived before the event that announces its connection.
	n.updateNeighbour(from)

	err := s.Scope().SetService("parties")
	if err == nil && n.neighbour(from) == nil && !n.isWaiting(from) {
		err = errors.New("the peer is not a node")
	}
	if err == nil {
		err = n.limits.requests(from).WaitN(n.ctx, partiesCost)
	}
	if err == nil {
		_ = s.SetDeadline(time.Now().Add(ioTimeout))
		err = n.parties.hear(s, from)
	}
	if err == nil {
		err = n.parties.sendAddresses(s, from)
	}
	if err != nil {
		n.log.Debug("cannot exchange party addresses", "peer", from, "error", err)
		_ = s.Reset()
	}
}
