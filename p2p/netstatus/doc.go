// Package netstatus has the types and errors in which package p2p reports a node's state: its
// peers, whether it may sign, and how far it is behind.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with overview.go. The package opens no connection and imports neither p2p nor the store, so
// code that only shows or explains a status does not depend on the network stack. The only file
// that it touches is the backlog file, which commands also read while the node is stopped.
package netstatus
