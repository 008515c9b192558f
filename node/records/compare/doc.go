// Package compare checks ledgers: each by itself, and against each other.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Audit] checks everything anew from the bytes. [Compare] says how two ledgers of one network
// differ: one is behind, one lacks evidence, or somebody signed two histories. [Sides] opens what a
// person names, be it a data directory, an entry file or the address of a running node.
//
// # Files
//
//	auditing.go   a directory or a file checked anew
//	comparing.go  how two ledgers differ
//	sides.go      opening what is to be compared
package compare
