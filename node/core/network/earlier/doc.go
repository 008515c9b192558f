// Package earlier transfers the ledgers of predecessor networks between nodes. A party that joins a
// successor network needs the old ledger to count its elections and continue its books.
//
// This package is internal to pyvnode, and can change with every release.
//
// The client sends a network's hash and receives an entry file. The server is not trusted: the
// client's own genesis document names the digest that the ledger must have. During a handover, the
// client sends the digest of the cut instead. A client can also ask for the evidence of forks that were
// found after their network had ended.
//
// A download whose connection breaks continues at the same byte once the peer has reconnected.
package earlier
