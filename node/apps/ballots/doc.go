// Package ballots implements the actions of officers, desks and voters in an election, and the
// queries about elections.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with elections.go, which has the interface, and act.go, which turns an action into a record.
// Files share a prefix by subject: draft for defining a ballot, motion, secret for secret ballots and
// their trustees, and meeting, which starts in meeting.go.
//
// [Elections] is the entry point, and [Reader] is its read-only part. Two types implement them.
// [OfficeReader] answers queries and validates actions, and is given no writer. [Office] embeds it, and
// adds the methods that write records or save local state, such as agendas. Give a new method to
// OfficeReader unless it writes.
//
// The counting rules live in package ledger/election. This package only anticipates them: it rejects,
// with an explanation, a record that the count would refuse. explain.go reports the count's verdict
// on a vote.
package ballots
