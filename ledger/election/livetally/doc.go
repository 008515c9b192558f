// Package livetally tracks the elections in a growing ledger. It counts ballots on demand, and
// automatically writes the entries that the closing protocol requires of this node. The counting
// rules are in package election.
//
// This package is internal to pyvnode, and can change with every release.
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
//
// # Files
//
//	elections.go       following the store
//	results.go         queries and cached counts
//	course.go          a ballot's progress
//	gaps.go            the notices of restored nodes
//	decisions.go       the decisions on ties that count for a result
//	meetings.go        attendance, items and consents; the faster pace of a meeting
//	summaries.go       the summaries that minutes render, and who has signed them
//	outlook.go         whether the count can still refuse a vote
//	signaturecache.go  persistent cache of verified card signatures
//	proofcache.go      persistent cache of verified secret votes
//	board.go           ballot state that needs no counting
//	duty.go            this node's duties, and whom a ballot is waiting for
//	run.go             the background loop
package livetally
