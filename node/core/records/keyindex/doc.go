// Package keyindex finds the records that were put with a key, and its current ones, in all networks of a chain.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with lookup.go and current.go, and then rows.go and index.go.
//
// A record's header ends with the hash of its key, but the ledger indexes headers by time. The index
// by hash is a database of its own, because audits, including those of earlier releases, reject unknown
// rows in the ledger. It is only a cache, and is not on the write path.
//
// For each log, a mark says how many entries are indexed, and has the hash of the last one. A lookup
// first indexes the entries after the marks, whichever program stored them. If the ledger no longer
// has a marked entry, as after a restore, or if the database is damaged, the index is rebuilt. If it
// cannot be written, lookups scan the entries that it lacks. They are then slow, but still complete.
package keyindex
