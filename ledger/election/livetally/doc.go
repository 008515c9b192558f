// Package livetally tracks the elections in a growing ledger. It counts ballots on demand, and
// automatically writes the entries that the closing protocol requires of this node. The counting
// rules are in package election.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with elections.go, which follows the store, and duty.go, which decides what this node must
// write.
//
// [Elections] uses the same entry graph as [pyvnode/ledger/count/livecount], and decodes each
// ballot and vote record once. It counts the ballots that callers ask for and those in which this
// node has a role, and updates these counts as entries arrive.
//
// # Automatic entries
//
// When a registrar announces the end of a ballot in a closing, each desk that serves the ballot
// writes a shut, after which nothing it records counts. Each cosigner writes a view. It first waits
// a limited time for the shuts of desks whose logs are not frozen, and then cites all uncited
// entries of the relevant logs. An entry is in time if k cosigners have cited it by their views. A
// node responds to each closing once, and one record can cover many closings.
//
// These duties are derived from the entries alone, so a node resumes correctly after a crash or
// after being restored from a backup.
package livetally
