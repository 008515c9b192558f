// Package keyindex finds the records that were put with a key, and its current ones, in all networks of a chain.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with lookup.go and current.go, and then rows.go.
//
// A record's header ends with the hash of its key, but the ledger indexes headers by time. So this package
// has an index by hash, which package logindex keeps.
package keyindex
