// Package tiles exposes each of a node's logs as a transparency log in the C2SP tlog-tiles format,
// so that existing tools can read, verify and mirror it. It also builds receipts (inclusion
// proofs), and finds the sightings that date them.
//
// This package is internal to pyvnode, and can change with every release.
//
// A log's name is the hex SHA-256 of the first line of its checkpoints. The paths below that name
// are
//
//	checkpoint                 the newest checkpoint, signed by the origin and a quorum of cosigners
//	tile/<level>/<number>      256 Merkle tree hashes; a partial tile is <number>.p/<count>
//	tile/entries/<number>      up to 256 leaves, each a two-byte length and header ‖ signature
//	record/<number>            an entry's record, whose SHA-256 is in the header
//
// Tiles are computed on demand. The tree hashes, 64 bytes of memory per entry, are loaded when a
// log is first requested.
//
// Tiles never change, so after a fork they go on showing the branch that this node received first.
// Receipts follow the branch that the cosigners signed.
package tiles
