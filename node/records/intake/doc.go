// Package intake writes into the ledger of a node. It is the only package that does.
//
// This package is internal to pyvnode, and can change with every release.
//
// A [Writer] puts records into the node's own log. Whatever brings a record, be it a command, a page, an original client, a
// voter's card, a file or the node itself, comes through one door (door.go). There its bytes are read once, and every check is
// made: form and proof of work, roles, private kinds, personal data, and what a vote must cite. Package records says what became
// of each record ([records.Fate]).
//
// An [Importer] takes entries that other nodes signed, which keep their authors.
//
// # Files
//
//	writing.go, door.go           a record into the node's own log, and the checks on its way
//	stream.go                     many records, with some being checked while others are stored
//	making.go                     a record that a program sends, or only its payload
//	serving.go, personal.go       what holds for votes of the ballots that this node serves
//	importing.go, disputes.go     entries of others
//	filereading.go, entryfile.go  an entry file read like a ledger, and as a side of a comparison
package intake
