// Package balances compares the closing balances of an account's statements with the book. It finds the
// gaps between them, and the entries and lines that explain a difference.
//
// This package is internal to pyvnode, and can change with every release.
//
// It reads a [model.Index], and the reconciliations that its caller supplies. It changes nothing but
// [model.Entry.Presumed], and touches neither the vault nor the ledger. It cannot import the classifier or
// the booker.
//
// Start with [NewCheck] and [Check.CompareAll] in check.go.
package balances
