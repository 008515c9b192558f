// Package casting implements the client and server of /pyvnode/cast/1, the protocol by which a card
// votes at a node.
//
// This package is internal to pyvnode, and can change with every release.
//
// A client opens a stream, sends one [Request] and receives one [Answer]. Given a ballot and a
// card's public key, the node returns the entries that it stores about them. Given a statement
// signed by the card, it stores the statement in its own log and returns the entry. Repeating a
// statement changes nothing and returns the entry's current confirmation level.
//
// The [Server] accepts statements from anyone, so it runs cheap checks first and limits the work
// per address and per registration. The most expensive step is a record's proof of work. It is
// computed for one statement at a time, and only for statements signed by a registered card.
//
// A node that is not a party has no log to store statements in, so it forwards them to a party.
//
// In a secret ballot, the client encrypts the vote to a [Key] that all trustees have confirmed. The
// server verifies the vote's zero-knowledge proofs before storing it.
//
// The [Client] verifies everything it can. It cannot detect withheld data or verify the
// confirmation level that a node reports.
package casting
