// Package datadir works on the data directory of a node that is not running. It opens the [Ledger], and
// moves a [Dir] from one network to another.
//
// This package is internal to pyvnode, and can change with every release.
//
// A running node never changes its network. It stores the decision and restarts, and [Dir.Settle]
// applies the decision while the ledger is closed. Every step can be repeated after a crash.
//
// # Files
//
//	dir.go          the Dir type, and the names of the core's files
//	ledger.go       opening a ledger
//	originproof.go  the proof of work for a new log
//	genesis.go      the defaults of a new network
//	join.go         founding, joining and leaving a network
//	settle.go       applying the network or backup that was chosen in the console
//	switch.go       switching to a certified successor, and to the next key
//	succession.go   setting a network aside for its successor
//	chain.go        the chain of networks
//	archive.go      the final ledgers of earlier networks
//	keptcopy.go     the last ledger that a removed observer copied
package datadir
