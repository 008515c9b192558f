// Package original serves clients of the original server, PyvServer, from a node's ledger, and moves
// a whole original server into a node and out of it.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Start] serves the original protocol (package legacy) over the ledger and the users of a node,
// and sends records to the original servers that administrators named (package replicate). What
// clients put goes the way of all records: it is checked, and what speaks for the node's party is
// taken from users with the role for it. What administrators change is noted in the journal.
//
// [Import] takes over a data directory of an original server (package dataroot): records, users,
// keys and files. Records of private kinds are set aside, and never published. [Export] writes such
// a directory.
//
// # Files
//
//	server.go                   serving clients, and sending to original servers
//	ledger.go, accounts.go      a node's ledger and its users, as clients know them
//	refusals.go                 which records of original servers were refused
//	importing.go, exporting.go  whole data directories in and out
package original
