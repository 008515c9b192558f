// Package cosign implements both sides of /pyvnode/cosign/1, the protocol with which a network's
// cosigners (witnesses, in transparency log terms) countersign checkpoints. Receipts are built from
// cosigned checkpoints; see package proof.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with cosign.go, and then sign.go.
//
// A node signs a checkpoint of its own log and asks the cosigners to sign it too. It does so soon
// after each confirmed record, and sends them the result. Any node that still lacks the checkpoint asks
// for it, and all save it, so that they can give receipts without the writer. Nothing is written to the
// ledger. Witness entries cause no requests, and background work never dials.
//
// # When a cosigner signs
//
// A cosigner signs a checkpoint only at the request of the log's origin, which must have signed it
// first, and only if
//
//   - all entries of the checkpoint are backed in the causal past of the cosigner's newest entry,
//   - the root matches the cosigner's own copy of the log, and
//   - it has not signed a larger checkpoint of that log.
//
// A quorum of signatures therefore means that the entries are confirmed. A cosigner's decisions
// follow from its own log, which all other nodes replicate. One that is restored from an old backup
// cannot equivocate, because it neither writes nor signs until it has recovered its log.
//
// Once a quorum has signed a network's final ledger, the first rule is that the entries are undisputed
// in that ledger. Records written just before a change of parties get their receipts this way. If the
// change drops a key, the nodes apply that rule before they switch, while they still have the key.
package cosign
