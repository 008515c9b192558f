// Package replicate copies records between servers of the original protocol. Section numbers refer
// to docs/design/original-protocol.md.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Start] continuously sends a ledger's records to original servers and fetches theirs
// (replication.go, fetch.go). Original replicators push to the server in package legacy like any
// client, but they lose many records, so this package also pulls.
//
// [Sync] is a one-off copy of the records that one server lacks from another (sync.go,
// syncside.go). Neither side needs to be a node.
//
// Both send records with [Put], which adds the proof of work that a server asks for (put.go).
package replicate
