// Package compare audits ledgers and compares them with each other.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with compare.go.
//
// [Audit] re-verifies a ledger from its raw bytes. [Compare] finds how two ledgers of one network
// differ: one is behind, one lacks evidence, or an origin has equivocated (forked its log). [Sides]
// opens a ledger given as a data directory, an entry file or the address of a running node.
package compare
