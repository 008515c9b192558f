// Package node assembles pyvnode from the ledger core, its two applications and its front ends. It has
// no rules of its own. Start with running.go, which lists the parts in the order in which they start
// and stop.
//
// This package is internal to pyvnode, and can change with every release.
//
// Package core runs the ledger. Packages electionapp and bookapp run on the core. The socket for
// commands, the web pages and email use all three. docs/design/architecture.md shows how they fit.
//
// # One process at a time
//
// A [Node] is an open ledger. A [Running] node also takes part in its network.
//
// The process that locks the ledger owns it. While a node runs ([Run]), that is the node. Other
// processes read a snapshot that it serves, which [OpenForReading] does automatically. Readers
// therefore work the same way with or without a running node, and always see a consistent state.
// Writes go through the node (package localapi), whose network layer knows whether it is safe to
// sign.
package node
