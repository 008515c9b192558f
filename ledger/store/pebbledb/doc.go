// Package pebbledb keeps keys and values on disk, in a Pebble database. It is the only package that
// imports Pebble, or parses Pebble's files and errors.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with [Open] and [DB]. A [Scanner] reads the files of a database that no longer opens. The
// package does not interpret keys or values: package raw defines those of a ledger.
//
// # Errors
//
// Callers recognise a failure by its type, never by Pebble's text:
//
//   - [ErrNoDatabase]: the directory has no database.
//   - [*raw.DamageError]: an sstable or the manifest is corrupt.
//   - [*LogDamageError]: acknowledged writes are missing from a write-ahead log.
//   - [*durable.DamageError]: the [AcknowledgedFile] is corrupt.
//
// The errors of the operating system keep their types. A failed write also stops the database for
// good; see [DB.Stopped].
package pebbledb
