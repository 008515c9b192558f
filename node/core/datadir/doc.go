// Package datadir works on the data directory of a node that is not running. It opens the [Ledger], and
// moves a [Dir] from one network to another.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with ledger.go, which opens a ledger, and switch.go, which moves to a successor.
//
// A running node never changes its network. It stores the decision and restarts, and [Dir.Settle]
// applies the decision while the ledger is closed. Every step can be repeated after a crash.
package datadir
