// Package books provides double-entry bookkeeping for charities and trusts, and tracks the
// allocation of shared resources.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with books.go, which has the interface, and act.go, which turns a request into a record.
// The files carry*.go continue a book in a new network after its parties change.
//
// [Books] is the interface for querying and writing books. The accounting rules are in package
// ledger/book. This package resolves labels to IDs, fills in defaults, and rejects records that the
// rules would refuse before they are written. Donor identities and bank statements are handled by
// package treasury.
package books
