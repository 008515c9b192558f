// Package files notarises files, shares them with named parties, and erases them.
//
// This package is internal to pyvnode, and can change with every release.
//
// The ledger has only statements, whose format is in package notary. The bytes are in the data
// directory. Everything else follows from comparing the two:
//
//   - A file that is addressed to this party, and is not on its disk, is fetched (fetch.go).
//   - A claim that the disk justifies, and the node's log lacks, is written (claims.go).
//   - A copy of a file that its owner has erased is reported as "to erase" (item.go).
//
// The document of a private record is a small file whose ID is the record's content ID. Documents are stored in
// packs (packs.go), put and fetched in batches (put.go, exchange.go), and read through documents.go.
//
// Only [Service.Erase] deletes a file. No record does, so a stolen key cannot destroy the evidence
// that other parties hold.
//
// An index on disk keeps the cost of each action independent of the number of files. It locates a file's
// statements (history.go), and remembers the outcome of the last comparison (summary.go). It only says
// where to look: every action compares the ledger and the disk again.
//
// Start with item.go, which has the states of a file. [Service] has the actions of users.
package files
