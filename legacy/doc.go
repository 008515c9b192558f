// Package legacy implements the protocol of the original server, PyvServer, so that its users can
// migrate. Section numbers refer to docs/design/original-protocol.md. Packages chainfile and dataroot read
// the original's files, package replicate exchanges records with other servers, package client is a
// client, and package wire is the wire format.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with server.go, and then commands.go, which has the table of commands.
//
// # The server
//
// [Start] serves unmodified original clients from a node's [Ledger] and [Accounts]. Each connection
// has a session, which holds its key, its user, its authentication state (0, 5 after the password,
// 6 after the second factor) and a working directory. Each message is a command. The table in
// commands.go gives each command's name, required state, arguments and permitted users, and drives
// help, precondition checks and dispatch. A handler takes a session and arguments and returns a
// reply without touching the connection. Commands that need more I/O, such as uploads and
// downloads, attach a callback to the reply.
//
// Replies match the original's word for word, including its spelling and its mix of lists and
// tuples. Where the original misbehaves, this server deviates; deviations_test.go lists the cases.
//
// The ledger stores records in normal form, but returns them with fields in the order that original
// clients write, so a client gets back the bytes it sent. The Replicated field is the record's hop
// count on arrival.
//
// # Adapter directory
//
// The directory is laid out like the original's: payload/<user> for user files, keys and private
// for the key pool, and pyservid.init for the site ID. All access to user files goes through an
// [os.Root], which prevents path traversal and symlink escapes. A file appears under its name only
// once it is complete and durable.
//
// # Security
//
// The protocol's encryption is weak (see package wire). The server listens on loopback by default
// and logs a warning if it listens elsewhere.
package legacy
