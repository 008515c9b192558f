// Package cosign implements both sides of /pyvnode/cosign/1, the protocol with which a network's
// cosigners (witnesses, in transparency log terms) countersign checkpoints. Receipts are built from
// cosigned checkpoints; see package proof.
//
// This package is internal to pyvnode, and can change with every release.
//
// A node signs a checkpoint of its own log and asks the cosigners to sign it too. This happens only
// when a receipt is requested, and nothing is written to the ledger.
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
package cosign
