// Package ceremony derives, from the trustees' records, the state of a sealed ballot's distributed
// key generation (DKG) and threshold decryption. Every node with the same records gets the same
// answer regardless of their arrival order: the current stage, which trustees it is waiting for,
// and who is at fault if it failed.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with key.go for the DKG, and opening.go for the decryption.
//
// # Key generation
//
// Each trustee writes three rounds of records to its own log: an offer, a deal, and either ready or
// a complaint. Each record lists the previous round's records, so all trustees agree on them. A
// trustee's first valid record in a round counts; invalid ones are reported and have no effect. The
// ceremony fails permanently if a trustee complains, or if the log of a trustee that has yet to
// respond is frozen. The ballot must then be defined again. The record that opens the ballot lists
// the last round's records, and through them all earlier ones, which then count whatever happens to
// the logs later.
//
// # Decryption
//
// Trustees first propose the sum that they would decrypt, and may change their proposal. Once a
// threshold of them agree, they publish their partial decryptions (shares), in any log. A trustee
// that has published a share is permanently bound to that sum.
package ceremony
