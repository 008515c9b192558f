// Package ledger is the pure core of pyvnode. It defines entries, the rules that make them valid,
// the append-only logs they form, and the order in which every node reads them.
//
// Start with entry.go and log.go. All limits on untrusted input are in limits.go.
//
// # Parties and logs
//
// A network is a set of nodes run by parties who need not trust each other. Every node that accepts
// records is an origin, identified by its libp2p peer ID (an Ed25519 key). An origin keeps exactly
// one log: a hash chain of entries with sequence numbers 0, 1, 2, …, all signed by the origin. The
// chain is the union of all logs in a network. A [Genesis] document founds the network and fixes
// its rules; its hash is the network's identity.
//
// # Entries
//
// An [Entry] is a signed [Header] and the bytes of one record (package record). The header uses the
// protobuf wire format in a canonical encoding: ascending field numbers, shortest varints, zero
// integers omitted. Bytes that do not re-encode to themselves are invalid, so every entry has
// exactly one encoding. The signature covers the header, with a domain separation prefix. The
// header commits to the record's hash and length, so a signed header can serve as evidence without
// the record.
//
// The entry hash is the RFC 6962 leaf hash of header ‖ signature. The same hash links the next
// entry to this one (Header.Prev) and is the leaf in the log's Merkle tree. Header.Root is the root
// over all earlier entries, so every signed header is also a signed tree head.
//
// # How logs vouch for each other
//
// Header.Seen cites the heads of other logs, which links all logs into one directed acyclic graph
// (DAG). Header.Height is a Lamport clock: exactly one more than the greatest height among the
// predecessor and the citations. To rewrite an entry, a Byzantine party would have to rewrite every
// log that has seen it. An entry joins the chain once its predecessor and all entries it cites are
// present and its height is correct.
//
// # What validity depends on
//
// Validity is a function of the entry's bytes, its causal past and the [Genesis] document. It never
// depends on clocks or local limits, so all honest nodes agree on it. [Checker.Check] checks the
// rules that need only the bytes and the genesis document. [Log.Check] checks an entry against its
// predecessor. Citations are checked by the packages that hold the logs (store and audit). The
// first provably invalid entry ends its log.
//
// The canonical order (height, origin, seq, hash) respects causality and is the same on every node
// with the same entries. It is a reading order, not a consensus order: an entry that arrives late
// can sort early, so a position in it gives no party priority.
//
// # Disputes
//
// An origin that equivocates, by signing statements that cannot all be true, is convicted by
// evidence (package proof). Its log is frozen at the first entry in question, and the entries from
// there on are disputed. A [Frontier] summarizes a node's ledger, much like a version vector: one
// [Row] per log, which for a frozen log also names the first disputed entry. Its digest covers
// entries and evidence, so equal digests mean equal ledgers.
//
// # No I/O
//
// This package opens no files or sockets, starts no goroutines and reads no clock. Time, randomness
// and bytes are passed in as arguments.
//
// This package is internal to pyvnode, except for the names that docs/reference/api.md lists.
package ledger
