// Package files notarises files, shares them with named parties, and erases them.
//
// This package is internal to pyvnode, and can change with every release.
//
// The ledger has only statements, whose format is in package notary. The bytes are in the data
// directory. Everything else follows from comparing the two, so the package keeps no other state:
//
//   - A file that is addressed to this party, and is not on its disk, is fetched (fetch.go).
//   - A claim that the disk justifies, and the node's log lacks, is written (app.go).
//   - A copy of a file that its owner has erased is reported as "to erase" (library.go).
//
// Only [Service.Erase] deletes a file. No record does, so a stolen key cannot destroy the evidence
// that other parties hold.
//
// Start with library.go, which has the states of a file. catalog.go reads the ledger, and disk.go
// the data directory. [Service] has the actions of users.
package files
