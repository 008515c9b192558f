// Package intake is the write path into a node's ledger. No other package writes to it.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with writer.go, and then admit.go, which has the checks that every record passes.
//
// A [Writer] appends records to the node's own log. Every record passes through one admission
// function (admit.go), whether it comes from a command, a page, an original client, a voter's card,
// a file or the node itself. Admission parses the record once and checks its form, proof of work,
// required roles, private kinds, personal data and, for a vote, required citations. The outcome is
// a [records.Fate].
//
// An [Importer] imports entries signed by other nodes, which keep their origin.
package intake
