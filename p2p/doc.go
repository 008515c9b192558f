// Package p2p replicates entries and evidence between the nodes of a network until all nodes
// converge.
//
// This package is internal to pyvnode, and can change with every release.
//
// # Gossip and sync
//
// A new entry is published immediately on the network's GossipSub topic and reaches every node in a
// few hops. Gossip is best effort. Entries that are lost, or that arrive before their predecessors,
// are recovered by anti-entropy: neighbours compare frontiers over the sync protocol ([ProtocolID])
// and pull what they lack. Replication links additionally push entries to configured peers, with a
// hop count.
//
// Any peer may be Byzantine. Messages are size-checked before they are read, and entries are
// validated before they are stored or forwarded. A peer that sends provably invalid data is
// dropped. A claim about a third party counts only if that party signed it.
//
// A node guards against forking its own log by accident: before its first signature after a start,
// it asks its peers for the newest entry of that log that they hold.
//
// # Files
//
//	network.go                    joining and leaving, and appending to this node's log
//	options.go, overview.go       configuration and status; received.go counts incoming entries
//	host.go, discovery.go         the libp2p host and peer discovery; reach.go tracks failed dials
//	mdns.go                       discovery on the local network
//	addrs.go, redial.go           this node's own addresses; staying connected to peers
//	relays.go, routes.go          being reachable through relays; direct and relayed routes
//	machine.go                    following interface changes, sleep and new public addresses
//	backlog.go, othernetwork.go   remembering peers that were ahead, or in another network
//	hops.go                       hop counts and the hop limit
//	standalone.go                 a relay that is not a node
//	admission.go                  connection limits and eviction
//	parties.go                    exchanging party addresses and detecting offline parties
//	rules.go                      the counting rules that each party supports
//	gossip.go, link.go            the two push paths; score.go and pacer.go tune gossip
//	intake.go                     validating pushed entries; limiter.go and parked.go support it
//	neighbour.go                  the sync loop for one peer; session.go is the client side of a stream
//	bisect.go, pull.go, cited.go  locating a fork, fetching missing entries, fetching disputed entries
//	turns.go                      scheduling pulls among peers
//	serve.go                      the sync server; view.go and history.go hold the state it serves
//	wire.go                       the frames of the sync protocol
//	protocols.go, compat.go       protocol IDs; compatibility with earlier releases
//	evidence.go                   building and exchanging evidence of equivocation and invalid entries
//	headcheck.go, twin.go         the own-head check; detecting a second node with the same key
//	genesis.go, client.go         clients that fetch a node's genesis document or entries
//	gate.go, audience.go          who may use which protocol in a private network
//	inspect.go                    letting a command read a private network with its node's rights
//	limits.go                     all limits on the resources that peers can consume
package p2p
