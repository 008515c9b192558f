// Package taxclaim drafts claims for the tax on gifts, such as Gift Aid, and records those that were
// sent.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Draft] only reads the ledger and the vault. [Record] and [Withdraw] add notes to the vault, which name
// no person. The package never writes to the ledger, erases nothing, and touches no file.
package taxclaim
