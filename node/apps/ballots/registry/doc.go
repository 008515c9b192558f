// Package registry manages the electoral roll: a ballot's voters and their cards. Names stay in the
// vault; the ledger holds only pseudonymous registrations.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with import.go, which turns a voter list into registrations and cards.
package registry
