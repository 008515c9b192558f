// Package tiles shows every log that a node holds as a transparency log in the forms of C2SP
// tlog-tiles, so that tools that exist can read, check and mirror it; and it makes receipts.
//
// This package is internal to pyvnode, and can change with every release.
//
// A log is named by the SHA-256 of the first line of its checkpoints, in hex. Below that name are
//
//	checkpoint                 newest, signed by the log's origin and enough cosigners
//	tile/<level>/<number>      256 hashes of the tree, or fewer: <number>.p/<how many>
//	tile/entries/<number>      256 leaves, or fewer: for each its length in two bytes, and header ‖ signature
//	record/<number>            the record of an entry, whose SHA-256 is in its header
//
// Tiles are computed when they are asked for. What it takes, 64 bytes of memory for each entry of a
// log, is read when the log is first asked for.
package tiles
