// Package api reads the ballots and books of a data directory or an export. Its names stay compatible
// with the previous release. Most types are aliases, and are documented in the package that they name.
//
// Open a ledger with [OpenForReading] or [OpenEntries], and pass its Reader to [NewElections] or
// [NewBooks]. [Explain] turns any error into a message and a hint.
//
// To write records, use package [pyvnode/node/client] with a running node.
package api
