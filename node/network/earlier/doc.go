// Package earlier hands on the ledgers of networks that have ended. A party that joins the successor of a network needs the
// ledger of before, to count its elections and go on with its books, and the other parties have it.
//
// This package is internal to pyvnode, and can change with every release.
//
// Who asks sends the hash of a network, and gets an entry file. It believes nothing of it: the genesis document of its own network
// names the digest that the ledger must have.
package earlier
