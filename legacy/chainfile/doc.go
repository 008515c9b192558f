// Package chainfile reads and writes the chain files of the original server, PyvServer
// (docs/design/original-protocol.md §9). A chain holds the records of one kind in
// chain/<kind>/initial.pydb, with two index files next to it.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Read] streams the records of an intact file from any reader. [Scan] covers every byte of a
// possibly damaged file and resynchronises after damage. [Writer] writes all three files. The
// package does not validate or interpret records.
//
// Files may be malicious, so keys, records and the work of resynchronising are bounded.
//
// chainfile.go has the reader, scan.go the scanner for damaged files, and index.go the indexes and
// the writer.
package chainfile
