// Package p2p replicates entries and evidence between the nodes of a network until all nodes
// converge.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with network.go. Entries arrive through gossip_intake.go when they are pushed, and through pull.go
// when they were missed. All limits on peers are in limits.go. The status types and errors are in
// package netstatus.
//
// # Gossip and sync
//
// A new entry is published immediately on the network's GossipSub topic and reaches every node in a
// few hops. Gossip is best effort. Entries that are lost, or that arrive before their predecessors,
// are recovered by anti-entropy: neighbours compare frontiers over the sync protocol ([SyncProtocolID])
// and pull what they lack. Replication links additionally push entries to configured peers. All three
// paths count hops.
//
// # Observers
//
// Parties connect to each other, and put each other first (package uplink). An observer follows a few sources
// (sources.go). A node has a limited number of slots for them (slots.go), and a party that is full refers
// newcomers to observers that serve others (servers.go).
//
// # Trust
//
// Any peer may be Byzantine. Messages are size-checked before they are read, and entries are
// validated before they are stored or forwarded. A peer that sends provably invalid data is
// dropped. A claim about a third party counts only if that party signed it.
//
// A node guards against forking its own log by accident: before its first signature after a start,
// it asks its peers for the newest entry of that log that they hold (headcheck.go). After a restore, it
// also withholds the entries that it may have replaced since the backup (withhold.go).
package p2p
