// Package reveal adds private details to a book's entries, debts and proposals: names, the banks'
// descriptions, and the names of receipts.
//
// This package is internal to pyvnode, and can change with every release.
//
// It reads the ledger, the vault's entries, and the files that other parties disclosed to this node.
// It writes nothing.
package reveal
