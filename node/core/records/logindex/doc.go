// Package logindex keeps an index of the entries in all networks of a chain, through forks and restores.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with index.go and view.go. A [Layout] says which rows an entry has, and a [View] reads them.
//
// An index is a database of its own, because audits, including those of earlier releases, reject unknown
// rows in the ledger. It is only a cache, and is not on the write path.
//
// For each log, a mark says how many entries are indexed, and has the hash of the last one. A lookup
// first indexes the entries after the marks, whichever program stored them. If the ledger no longer
// has a marked entry, as after a restore, or if the database is damaged, the index is rebuilt. If it
// cannot be written, lookups scan the entries that it lacks. They are then slow, but still complete.
//
// Rows say nothing about confirmation, and those of disputed entries are never stored. A view adds both.
package logindex
