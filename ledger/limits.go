package ledger

import "pyvnode/ledger/record"

// Limits on untrusted input. Those marked "Rule" are validity rules and are the same for every node
// of every network. A genesis document may tighten some of them.
const (
	// MaxRecord is the maximum length of a record in bytes. Rule.
	MaxRecord = record.MaxRecord
	// MaxEntry is the maximum length in bytes of an encoded entry: header, signature and record.
	// Rule.
	MaxEntry = 64 << 10
	// MaxItem is the maximum length in bytes of an item in an entry file. The largest item is a
	// piece of evidence, which may contain two entries; see proof.MaxEvidence.
	MaxItem = 2*MaxEntry + 8<<10
	// MaxSeen is the maximum number of citations in a header. Rule.
	MaxSeen = 16
	// MaxKind is the maximum length of a kind in bytes. Rule.
	MaxKind = 64
	// MaxSeq bounds sequence numbers and MaxHeight bounds heights. Both are far above practical
	// use, yet low enough that sums cannot overflow. Rule.
	MaxSeq    = 1 << 48
	MaxHeight = 1 << 56
	// MaxMembers bounds the members and cosigners a genesis document lists. Rule.
	MaxMembers = 1024
	// MaxGenesis is the maximum length of a genesis document in bytes. Rule.
	MaxGenesis = 256 << 10
	// MaxName is the maximum length of a network's name in bytes. Rule.
	MaxName = 128
	// MaxStrength is the maximum proof of work, in zero hex digits, that a genesis document may
	// require of a record. 16^10 attempts take hours on any machine. Rule.
	MaxStrength = 10
	// MaxOriginBits is the maximum proof of work, in zero bits, that an open network may require of
	// a new origin. Rule.
	MaxOriginBits = 48
	// MaxHops limits how many times a record may be forwarded over replication links. Rule.
	MaxHops = 16
)
