// Package livecount keeps up with a ledger that grows: it says which of its entries the others vouch for
// now, and when this node should vouch for theirs. Package count has the definitions.
//
// This package is internal to pyvnode, and can change with every release.
//
// A [Ledger] counts the live domain of a store, which is what the frontier's digest covers. So two
// nodes whose digests are equal say the same of every entry.
//
// # Witness entries
//
// A cosigner vouches for entries by citing them, in the entries that it writes anyway. If it writes
// none, it writes a witness entry: one of kind "witness" without content. It does so when, for a
// while, something that is not itself a witness entry
//
//   - is undisputed and not cited by its own log, or
//   - is backed in the live domain, but not in the past of its own newest entry.
//
// The first says "I have seen it", the second "I have seen that enough others have". After that
// there is nothing left to say, so the cosigners fall silent: each event causes at most 1 +
// ⌈(k−1)/16⌉ witness entries from each of them, and no witness entry causes another.
//
// # Files
//
//	ledger.go    counting what a store holds, and asking about it
//	valid.go     which entries are signed well and break no rule
//	lapsed.go    what was confirmed until a confirmer was frozen
//	witness.go   what this node owes the others
//	draft.go     records that a node writes by itself
//	run.go       keeping up, and writing witness entries
package livecount
