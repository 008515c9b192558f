// Package bookvault is the door to a book's entries in the vault: people, and notes about the book.
//
// This package is internal to pyvnode, and can change with every release.
//
// A [Reader] only reads the vault. A [Store] also adds and erases entries, so a function's parameters
// show whether it can write. Neither touches the ledger, an attached file or the vault's keys.
//
// A note is a vault entry whose Name says what it holds. The package that stores a note defines its
// name, and treasury.IsNote lists all of them.
//
// [Publish] makes an act commit to its vault entries. It works on values, and stores nothing.
package bookvault
