package netstatus

import (
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
)

// PeerInfo describes a connected neighbour or a disconnected configured peer. For the latter, Since
// is zero and only ID, Addr, Listen, Network and LastError are set.
type PeerInfo struct {
	ID        peer.ID       `json:"id"`
	Addr      string        `json:"addr"`       // multiaddr of the oldest connection, or the configured one
	Direction string        `json:"direction"`  // "inbound" or "outbound"
	Since     time.Time     `json:"since"`      // when it connected
	Protected bool          `json:"protected"`  // configured, so exempt from connection limits
	Syncs     bool          `json:"syncs"`      // speaks the sync protocol of this network
	Agent     string        `json:"agent"`      // self-reported agent string; untrusted
	Latency   time.Duration `json:"latency_ns"` // smoothed round-trip time; 0 if unknown
	Digest    *ledger.Hash  `json:"digest"`     // last reported frontier digest; nil if none yet
	Entries   uint64        `json:"entries"`    // reported number of entries in that frontier
	Agrees    bool          `json:"agrees"`     // Digest equals this node's current digest
	LastHeard time.Time     `json:"last_heard"` // when Digest was received
	LastError string        `json:"last_error"` // error of the last exchange, if it failed
	// Listen is an address at which the peer can be dialled, if one is known.
	Listen string `json:"listen,omitempty"`
	// Network is set if the peer last reported another network than this node's.
	Network ledger.Hash `json:"other_network,omitzero"`
	// Via is the relay through which the peer is connected. It is empty for a direct connection.
	Via peer.ID `json:"via,omitempty"`
	// Full means that the peer has no place for this node, which therefore asks it for news from time to time.
	Full bool `json:"full,omitempty"`
	// Serves means that the peer is a reachable observer, to which this party refers others when it is full.
	Serves bool `json:"serves,omitempty"`
	// Refuses means that the peer does not let this node read its private network.
	Refuses bool `json:"-"`
	// LacksOnlyWithheld means that the peer has the same ledger as this node, except for the withheld
	// entries that [pyvnode/p2p.Network.DeliverableLedger] leaves out.
	LacksOnlyWithheld bool `json:"-"`
	// Ahead is how far the peer's clock is ahead of the local one, or nil if unknown.
	Ahead *time.Duration `json:"clock_ahead_ns,omitempty"`
	// Upgrade identifies the node whose release is too old. It is omitted if the nodes are
	// compatible.
	Upgrade Upgrade `json:"upgrade,omitempty"`
}

// NetworkReport is a peer's statement that it belongs to a network.
type NetworkReport struct {
	Network ledger.Hash
	At      time.Time
}

// OfflineParty describes a party that is connected neither to this node nor to a neighbour.
type OfflineParty struct {
	ID    peer.ID   `json:"id"`
	Since time.Time `json:"since"` // when it disconnected, or when this node started
}

// RelayInfo is the state of a relay that is not a party.
type RelayInfo struct {
	ID        peer.ID `json:"id"`
	Addr      string  `json:"addr"`
	Ready     bool    `json:"ready"`                // this node can be reached through it
	LastError string  `json:"last_error,omitempty"` // why it is not ready
}

// LinkInfo is the state of a replication link: a configured peer to which entries are pushed.
type LinkInfo struct {
	ID        peer.ID   `json:"id"`
	Connected bool      `json:"connected"`
	Sent      uint64    `json:"sent"`       // entries acknowledged since this node started
	Pending   uint64    `json:"pending"`    // local entries that the peer has not acknowledged
	NextTry   time.Time `json:"next_try"`   // time of the next dial; zero while connected
	LastError string    `json:"last_error"` // why the link is down, or the peer's last refusal
	// NotSent counts the entries left to sync because they had reached the hop limit, or had no count.
	NotSent uint64 `json:"not_sent"`
}

// Overview is a snapshot of a node's network status.
type Overview struct {
	ID          peer.ID         `json:"id"`
	Listen      []string        `json:"listen"` // dialable multiaddrs, including the peer ID
	Peers       int             `json:"peers"`  // connected peers
	Absent      int             `json:"absent"` // disconnected configured peers
	Away        []OfflineParty  `json:"away,omitempty"`
	Agreeing    int             `json:"agreeing"` // peers whose last digest equals this node's current digest
	Digest      ledger.Hash     `json:"digest"`
	Entries     uint64          `json:"entries"`
	Logs        int             `json:"logs"`
	Frozen      int             `json:"frozen"`
	Parked      int             `json:"parked"` // entries waiting for their dependencies
	ParkedBytes int             `json:"parked_bytes"`
	Syncing     *SyncProgress   `json:"syncing,omitempty"` // nil while there is nothing to fetch
	Unverified  uint64          `json:"unverified"`        // signatures still to be checked
	Signing     SigningState    `json:"signing"`
	SigningWhy  string          `json:"signing_why"`           // human-readable explanation of Signing, with advice
	Confirmable bool            `json:"confirmable,omitempty"` // the node would sign if its operator confirmed that it is the only copy
	Restored    bool            `json:"restored,omitempty"`    // the node started from a restored ledger whose head nobody had confirmed
	Twin        peer.ID         `json:"twin,omitempty"`        // a peer that reports a second node with this node's key; empty if none
	TooOld      []peer.ID       `json:"too_old,omitempty"`     // neighbours that are ignored until they are upgraded
	TooNew      []peer.ID       `json:"too_new,omitempty"`     // neighbours that are ignored until this node is upgraded
	Received    ReceivedEntries `json:"received"`
	Relays      []RelayInfo     `json:"relays,omitempty"`
	// Paused says why the node may not be the only and newest copy of itself, and so signs nothing:
	// "restored", "rebuilt", "copied" or "twin". It is empty if the node is not paused.
	Paused string `json:"paused,omitempty"`
	// OwnMissing is the number of entries that the node's own log once had and now lacks. The node signs
	// nothing until they are back, or its operator gives them up.
	OwnMissing uint64 `json:"own_missing,omitempty"`
	// OwnWithheld is the number of entries of its own log that a paused node keeps from its peers.
	OwnWithheld uint64 `json:"-"`
	// Contradicted, AwaitsRestart and AwaitsRival are as in [NotReadyError].
	Contradicted  bool `json:"-"`
	AwaitsRestart bool `json:"-"`
	AwaitsRival   bool `json:"-"`
	// SinglePoints are the machines through which parties must connect. If one fails, nothing is
	// confirmed, although enough cosigners still run.
	SinglePoints []peer.ID `json:"single_points,omitempty"`
	// Missing is a lower bound on the entries that the peer MissingFrom reported and this node lacks.
	// Stalled means that this peer has disconnected since.
	Missing     uint64  `json:"missing,omitempty"`
	MissingFrom peer.ID `json:"missing_from,omitempty"`
	Stalled     bool    `json:"stalled,omitempty"`
	// FetchError is the error of the last exchange with MissingFrom, if that peer is connected and the
	// exchange failed. In JSON, it is the peer's [PeerInfo.LastError].
	FetchError string `json:"-"`
	// OtherNetwork lists the parties and configured peers that last reported another network.
	OtherNetwork []peer.ID `json:"other_network,omitempty"`
	// RefusedBy lists the parties and configured peers that do not let this node read their private
	// network.
	RefusedBy []peer.ID `json:"refused_by,omitempty"`
	// Full lists the parties that are running, but have no place for this node.
	Full []peer.ID `json:"full,omitempty"`
	// Waiting counts the connected nodes for which this one has no place. Servers counts the reachable
	// observers to which it refers them.
	Waiting int `json:"waiting,omitempty"`
	Servers int `json:"servers,omitempty"`
	// NoPeers means that no peer is configured or remembered, so the node dials nobody.
	NoPeers bool `json:"no_peers,omitempty"`
}

// SyncProgress reports the progress of a running pull.
type SyncProgress struct {
	Peer  peer.ID `json:"peer"`
	Done  uint64  `json:"done"`  // entries fetched
	Total uint64  `json:"total"` // entries missing when the pull began
}

// ReceivedEntries counts the entries received since the node started, by transport. Refused entries are
// not counted.
type ReceivedEntries struct {
	Gossip EntryCounts `json:"gossip"`
	Links  EntryCounts `json:"links"`
	Sync   EntryCounts `json:"sync"` // pulls and branch requests
}

// EntryCounts counts received entries. Duplicate gossip messages are not counted, because GossipSub
// filters them out.
type EntryCounts struct {
	New  uint64 `json:"new"`
	Held uint64 `json:"held"` // entries that were already stored
}

// Upgrade identifies which of two connected nodes must be upgraded before they can interoperate.
type Upgrade string

// The values of an [Upgrade]. It is empty for compatible nodes.
const (
	UpgradePeer Upgrade = "peer" // the peer must upgrade
	UpgradeSelf Upgrade = "self" // this node must upgrade
)

// FollowersPerServer is how many observers one reachable observer provides with sources. It follows
// from the limits of package p2p, where a test checks it.
const FollowersPerServer = 16
