// Package raw defines the layout of a ledger's keys and values in a datastore. Package store writes
// this layout and package audit reads it. The scan functions trust nothing: they yield a corrupt
// row as a value with an error and continue.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with keys.go.
//
// # Keys
//
// The genesis document, the entries, the evidence and the floor are primary data. Everything else
// is derived from them; package audit recomputes it and compares.
//
//	/meta                       format version and network
//	/genesis                    the genesis document
//	/floor                      signature and header of the newest entry known to be signed by this node's key
//	/log/<origin>               the log's local number, size, head, height, Merkle peaks and verified prefix
//	/kind/<kind>                number of entries of the kind
//	/e/<log>/<seq>              local position within the kind, route, hops, entry
//	/v/<origin>                 the evidence against the origin
//	/frozen/<origin>            seq and ID of that evidence
//	/b/<origin>/<seq>/<hash>    a disputed entry on a side branch, not the one under /e/
//	/c/<content ID>/<kind>/<place>   index by content and kind, which identify a record
//	/h/<kind>/<time><uuid>/<place>   index by kind and record header, sorted by the time in the UUID
//	/p/<kind>/<position>        index by arrival order within the kind; the value is a place
//
// Numbers and hashes in keys are fixed-width hex, so keys sort in numeric order. A place is a local
// log number and a sequence number.
package raw
