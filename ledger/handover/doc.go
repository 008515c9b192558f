// Package handover holds the rules by which a network changes its parties. A quorum ends the
// network and signs the genesis document of its successor.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with terms.go for a proposal, and chain.go for the verification of a chain of networks.
//
// A signer proposes [Terms], and the others approve them. Each signer then seals its log, after
// which it vouches for nothing new. A ledger with a quorum of seals is the cut: it contains every
// entry that was ever confirmed. The signers sign the successor that names the cut, and their
// signatures become a [Link] of the [Chain] that leads from the first network to the current one.
//
// The package does no I/O. docs/design/formats.md specifies the bytes, and docs/design/handover.md the rules.
package handover
