// Package sealed implements the cryptography of sealed ballots: end-to-end verifiable elections in
// which votes stay secret while anyone can check the count.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with ceremony.go for the DKG, and then follow a vote through encrypt.go, verify.go, sum.go
// and share.go.
//
// # Overview
//
// In an open ballot, anyone can read how each voter number voted. In a sealed ballot, the voter's
// device encrypts the choices with exponential ElGamal and attaches zero-knowledge proofs that they
// are well formed. The encryption is additively homomorphic, so votes are summed without being
// decrypted, and only the sum ever is. Decryption requires a threshold of trustees, who create the
// key by distributed key generation (DKG). The rules in package election decide which votes count,
// and never need a vote's content.
//
// The protocol is that of Belenios 3 over the Ed25519 group, so Belenios's tools can read our
// archives. We add one proof to each partial decryption.
// § refers to sections of its specification, version 3.0. None of its code is used. The
// group is written additively: g^r is rG.
//
// # Terms
//
//   - A trustee is a party that holds a share of the ballot's private key.
//   - The threshold is the number of trustees needed to decrypt the tally. It is a strict majority.
//   - A card is a voter's credential, an Ed25519 key.
//   - A sealed vote is the encrypted choices with their proofs of well-formedness.
//   - A tracker is the hash of a sealed vote, which lets the voter find it later.
//   - A sum is the homomorphic tally. Opening it means decrypting it.
//   - A share is a trustee's partial decryption of the sum.
//   - The election is the Belenios document that binds the ballot's questions to its public key.
//
// # The life of a sealed vote
//
//  1. Each trustee draws a [TrusteeSeed], from which all its secrets are derived, and runs the DKG
//     ([Ceremony]) through [Trustee.Offer], [Trustee.Deal] and [Trustee.Ready]. Every node verifies
//     the messages ([Ceremony.CheckOffer], [Ceremony.CheckDeal], [Key.CheckPart]) and assigns blame
//     if a trustee complains ([Ceremony.Judge]). The result is a [Key].
//  2. The ballot and the key form an [Election]. Trustees confirm its hash, and devices check it.
//  3. The voter's device calls [Election.Encrypt] and shows the [Election.Tracker]. The voter either
//     casts the vote, signed with the card ([AppendStatement]), or audits the device with a Benaloh
//     challenge ([Election.CheckOpening]). In a browser, node/frontend/web/assets/sealed.js does the same.
//  4. Every node verifies the vote with [Election.CheckVote].
//  5. Once the set of counted votes is final, they are added into a [Sum]. Trustees agree on it by
//     [Sum.Hash] and publish partial decryptions ([Trustee.Share], [Sum.CheckProvedShare]). Any
//     threshold of these yields the [Totals].
//  6. All public data forms an [Archive], which [Archive.Verify] checks. So can
//     Belenios's own tools; see scripts/belenios. The share proofs, without which the totals are not
//     proved, are in a separate file ([Election.ProofsFile]).
//
// # Secrets and speed
//
// This package does no I/O, reads no clock and leaves no goroutines running. Randomness is passed
// in, except that used by package hpke. It is hedged with secret seeds, so a weak source leaks no
// secret as long as the seeds are good. Code that handles secrets runs in constant time. Code that
// verifies votes does not, and must never be given a secret (multiples.go). Verifying a vote with
// ten options takes a few milliseconds, so callers should verify in parallel and cache the result.
package sealed
