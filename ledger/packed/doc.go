// Package packed encodes a run of entries without the bytes that a reader can derive.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with encode.go. docs/design/formats/network.md specifies the format, which must never change.
//
// A record of 250 bytes makes an entry of 1,260 bytes, and adds about 310 to a packed run. The run omits the
// network, the hashes of the previous entry and of the record, the height, and the fields that every
// record without a proof of work has. Decoding restores each entry byte for byte, so its signature is
// verified as for any other entry.
package packed
