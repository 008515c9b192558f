// Package record parses, validates and creates the ledger's records.
//
// Start with record.go, and then check.go, which validates a record.
//
// # Where the format comes from
//
// A record is the unit that a user submits: a vote, a donation, an account. Its format is that of
// the original Python server, whose clients keep working: they can check any record, and their
// records are stored as submitted. The format therefore has three Python legacies. Values are
// serialized by the original's own packer, numbers and nested values are hashed as Python's str()
// prints them, and some hashes are computed over code page 437. In these comments, "the original"
// means that server and its clients. Section numbers refer to docs/design/original-protocol.md: §2 covers
// the packer and §6 records.
//
// # Packing
//
// The packer serializes a sequence of values as readable text ([AppendPack], [Unpack];
// docs/design/original-protocol.md §2). The dict {'k': 'v'} is
//
//	pg s1 'd' d55 'pg s1 'a' a38 'pg s1 't' t21 'pg s2 'cc' c1 k c1 v ' ' '
//
// Nothing is escaped. Items are length-prefixed, and lengths count characters, not bytes. The
// encoding is canonical: a [Value] has exactly one packing, and Unpack accepts no other, apart from
// one documented exception. Values are therefore equal exactly when their bytes are, so a hash can
// identify a record. Floats are packed with six decimals.
//
// # Records
//
// A record is a dict with the keys listed under [Record]. It contains three hashes, each over
// different parts:
//
//	_Hash   the values, packed           detects changes to the content
//	_Proof  the content and _PowRand,    proof of work
//	        as Python's str()
//	_Link   the whole, packed, with      chains it to that other record
//	        another record's _Link
//
// None of them is a signature. They show that a record is intact, but not who made it or that it is
// unique; that comes from the signed log entry that contains it. The proof of work is a
// hashcash-style deterrent against flooding: at least its last [DefaultStrength] hex digits must be
// zero, and a [Minter] tries nonces until they are.
//
// A record forwarded by original servers arrives with its keys in any order and a hop count in
// Replicated. Only the normal form ([Record.Normal]) is stored, and a [Checker] accepts only that
// form, so all nodes hold the same bytes for the same record. The [ContentID] identifies a record's
// content. It excludes the parts that can vary for the same content: the hop count, the link and
// the proof.
//
// # Guarantees
//
// A record's validity depends only on its bytes and the required strength, not on the clock, the
// machine or the Go version. This package's limits, its table of printable characters and its
// Python formatting rules must therefore never change. No input makes the package panic, and input
// within the limits takes at most a few milliseconds.
//
// The package accepts records that the original rejects only because of its own bugs, such as text
// in other scripts. It is stricter in four ways. It does not guess at malformed packing. It rejects
// duplicate dict keys and headers that are non-canonical UUIDs. _PowRand must be bytes. A _Link
// must be correct.
//
// # JSON
//
// Values and records also have a lossless JSON form, for people and for programs without Python's
// types ([AppendJSON], [ParseJSON]).
//
// This package is internal to pyvnode, and can change with every release.
package record
