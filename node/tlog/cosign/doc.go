// Package cosign has checkpoints signed by those who vouch for others: /pyvnode/cosign/1, both
// sides of it. Receipts are made of such checkpoints; see package proof.
//
// This package is internal to pyvnode, and can change with every release.
//
// A node signs checkpoints of its own log, and asks the network's cosigners to sign them too. Nothing
// of this is in the ledger, and nothing happens until somebody wants a receipt.
//
// # What a cosigner signs
//
// It signs a checkpoint only for its log's origin, which must have signed it first, and only if
//
//   - all entries of the checkpoint are backed in the past of its own newest entry, and
//   - the log has that root by what it holds itself, and
//   - it has signed none with more entries of that log.
//
// So the signatures of a quorum mean that the entries are confirmed. What a cosigner signs follows
// from its own log, which all others hold: one that is restored from an old copy cannot contradict
// what it signed before, because it writes and signs nothing until it has its log back.
package cosign
