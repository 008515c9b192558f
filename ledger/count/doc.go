// Package count determines which entries of a ledger are backed and confirmed by a quorum of
// cosigners. Elections and books depend on it: a record on one node's disk is only that node's
// word, while a confirmed entry is final, whatever its node does later.
//
// No extra signatures or messages are needed. Entries already contain signed citations of other
// logs' heads, and a node cites only entries that it has stored and verified. Anyone who has the
// entries can therefore derive their status.
//
// Start with graph.go, the graph of entries; backing.go and counter.go find the backed and confirmed
// ones in it.
// Comments cite the numbered rules of the specification in docs/design/spec.
//
// # Definitions
//
// The genesis document lists n cosigners and a quorum k > n/2. A domain is a causally closed set of
// entries: it contains the past of each member. The live domain is the set that the frontier digest
// covers. One entry together with its past is also a domain.
//
//   - An entry is sound if it and all its predecessors have valid signatures and break no rule. An
//     unsound entry is attributed to nobody: it neither cites nor counts.
//   - A sound entry x is backed in a domain if k different cosigners each have a sound entry there
//     that cites x or a later entry on x's branch. If x's origin is a cosigner, it counts as one of
//     them. The citing entry may be disputed: a citation is a signed statement, whatever its author
//     does later.
//   - A sound entry x is confirmed in a domain if k cosigners each have a sound entry there in
//     whose past x is backed.
//
// These are the two rounds of Byzantine fault tolerant (BFT) protocols, like prepare and commit in
// PBFT: "I have seen it", and "I have seen that a quorum has seen it".
//
// # Why it is safe
//
// Assume that at most f = 2k−n−1 cosigners are Byzantine. Any two quorums share 2k−n cosigners, so
// they share an honest one.
//
// At most one branch of a forked log is backed: an honest cosigner never cites two branches of one
// log, and the quorums of two backed branches would share an honest cosigner. If two conflicting
// entries are backed anyway, more than f cosigners are Byzantine. That raises an alarm, which names
// the cosigners that cited both ([Counter.Alarms]).
//
// A confirmed entry stays backed in every domain that contains the confirming entry of an honest
// cosigner, because the domain also contains that entry's past, in which it is backed. Backing is
// monotonic: it depends only on the presence of entries, never on their absence, so an entry that
// is backed in one domain is backed in every larger one.
//
// Up to n−k cosigners may be offline: the remaining k can still back and confirm entries.
//
// # Implementation
//
// A [Graph] holds the entries and their references as integers. The entries of a log form a tree,
// which a [Counter] splits into chains: runs of entries without a fork. For each chain and cosigner
// it is enough to store the greatest sequence number vouched for; the k-th greatest of those gives
// the backed prefix. For confirmations, a counter maintains the past of each cosigner's newest
// entry, which only grows. Each entry therefore costs a few steps per cosigner.
//
// Ballots and books need the graph. A node and an audit find confirmations without it, in package marks.
//
// This package is internal to pyvnode, and can change with every release.
package count
