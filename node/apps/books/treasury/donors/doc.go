// Package donors lists a book's gifts with their donors, tells namesakes apart, and stores what the
// treasurer corrects: names, addresses and tax declarations.
//
// This package is internal to pyvnode, and can change with every release.
//
// It reads the ledger and the vault. Only [Edit], [Rename] and [ConfirmNames] write, and they only add
// vault entries. It never writes to the ledger, and touches no file.
package donors
