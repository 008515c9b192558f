// Package records queries the records of a ledger and builds new ones.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with reader.go for queries, and mint.go for new records.
//
// A [Reader] reads a data directory, a snapshot of a running node, or an entry file. It finds records
// by header, content ID or position, and lists, searches and exports them. If the parties have
// changed, it presents the whole chain of networks as one sequence of records. Every query goes
// through a [store.Catalog], so its records do not depend on which branch of a fork arrived first.
//
// This package never writes to a ledger. It defines the [Writer] interface, which package intake
// implements.
package records
