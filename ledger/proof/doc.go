// Package proof implements self-contained proofs: evidence of misbehavior (fraud proofs) and
// receipts for records. Anyone with the genesis document can verify them and reach the same
// verdict, without a network, a clock or a ledger.
//
// Start with evidence.go or receipt.go.
//
// # Claims
//
// An origin makes statements only by signing headers, and each header commits to more than its own
// entry. It contains the previous entry's hash and the RFC 6962 root of all earlier entries. One
// signed header therefore makes a [Claim] about every index of its log up to its own: about its own
// index by its hash, about the previous one by Prev, and about any earlier one by Root and an
// [Inclusion] proof. All claims that an honest origin makes about an index name the same leaf hash,
// that of the only entry it signed there.
//
// # Evidence
//
// A piece of [Evidence] consists of signed statements by one origin, the accused, that cannot all
// be true. It proves a Byzantine fault. There are eight kinds:
//
//	conflict         two claims about one index name different leaves (equivocation, such as a fork)
//	invalid-entry    an entry whose own bytes violate the network's rules
//	bad-signature    a claim about a leaf that the accused did not sign, or that belongs elsewhere
//	bad-root         a header whose root is not that of the log up to its stated predecessor
//	bad-height       a header whose height does not follow from its predecessor and citations
//	bad-citation     a citation that contradicts the entry it cites
//	repeated         one record, the same kind and content ID, in two entries of one log
//	double-citation  two entries that cite two branches of another log
//
// Most kinds need only headers and signatures, so most evidence is a few kilobytes and spreads
// quickly. Only invalid-entry and repeated may include records.
//
// Citing two branches does not make an entry invalid, since both cited entries may exist. But
// citing is vouching, and an honest party never vouches for both branches. Vouching matters only in
// networks with cosigners, so elsewhere a double citation is not evidence. The cited entry that
// distinguishes the branches needs no valid signature: the citation's hash covers the whole entry,
// so its claims are exactly what the accused vouched for.
//
// [Evidence.Seq] is the first disputed sequence number, at which the accused's log is frozen. Nodes
// that find different pieces keep the least ([Evidence.Compare]), and so converge.
//
// # Why an honest origin cannot be framed
//
// Nobody can construct evidence against an origin that signs a single log and follows the rules.
// Every kind rests on a header that the accused signed for this network, since the signature covers
// the network ID. Everything else in the evidence is bound to that header by SHA-256: a predecessor
// by Prev, an earlier entry by Root, a cited entry by the citation's hash, a record by RecordHash.
// Leaves and inner nodes are hashed with different prefixes, and a leaf's position follows from the
// index and tree size, both fixed before the proof is examined, so a proof can neither present an
// inner node as a leaf nor move a leaf. An honest header binds exactly the data that its origin had
// when signing, and each kind of evidence asserts something that is false of such data. Unsigned
// data, namely the record bytes and the hop count, never counts on its own.
//
// Signatures are not malleable: without the key, a signature cannot be turned into a second one for
// the same header, because ZIP 215 rejects s beyond the group order and hashes R as encoded. Two
// entries that differ only in their signatures are therefore a fork too.
//
// Evidence applies only to origins that may write in the network. Other origins have no entries in
// the chain, so there is nothing to freeze, and since keys are free, anyone could produce unlimited
// evidence against them.
//
// # Receipts
//
// A [Receipt] proves to people without a node that a record is in the ledger. It links the record,
// through the header that its origin signed, to the root of a [Checkpoint] signed by the origin and
// a quorum of cosigners. It uses the C2SP transparency log formats, so third-party tools can read
// it.
//
// # Time
//
// A writer chooses its entry's time, but every cosignature carries a cosigner's clock, and so does
// every header that cites the entry. A [Sighting] is such a header with the proof that it covers the
// entry. [Proven.Existence] combines these clocks into a time by which the record existed, and names
// the parties that would all have to be wrong. No validity rule depends on a clock.
//
// This package is internal to pyvnode, except for the names that docs/reference/api.md lists.
package proof
