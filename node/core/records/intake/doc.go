// Package intake is the write path into a node's ledger. No other package writes to it.
//
// This package is internal to pyvnode, and can change with every release.
//
// A [Writer] appends records to the node's own log. Every record passes through one admission
// function (admit.go), whether it comes from a command, a page, an original client, a voter's card,
// a file or the node itself. Admission parses the record once and checks its form, proof of work,
// required roles, private kinds, personal data and, for a vote, required citations. The outcome is
// a [records.Fate].
//
// An [Importer] imports entries signed by other nodes, which keep their origin.
//
// # Files
//
//	writer.go, admit.go          writing one record; the admission checks
//	authorize.go                 the role that a record needs, given the ledger
//	throttle.go                  the rate limit for users without a role
//	stream.go                    the pipeline for writing many records
//	put.go                       a record, payload or JSON document submitted through the API
//	batch.go                     many such requests, from the API or a file
//	rules.go                     the interface to the parsers of elections and books
//	desk.go, personal.go         rules for votes in the ballots that this node serves
//	import.go, disputes.go       importing other nodes' entries
//	earlier.go                   importing the ledgers of earlier networks
//	filereader.go, entryfile.go  reading an entry file as a ledger, or as one side of a comparison
package intake
