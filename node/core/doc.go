// Package core runs a replicated ledger node: its key, store, write path, peers, witnessing,
// checkpoints, changes of parties, and the original protocol.
//
// This package is internal to pyvnode, and can change with every release.
//
// The core stores records without counting them. Elections and books are applications: they implement
// [App], and reach the node through its [Host]. The core imports neither, even indirectly.
//
//	n, err := core.Open(ctx, options) // locks the ledger, and joins the network
//	n.Attach(ctx, newApp(n.Host()))
//	n.Start() // takes part in changes of parties
//	<-n.Restarts()
//	err = n.Close()
//
// A [Node] belongs to one network. When the parties change, it asks for a restart. The program closes
// it, calls [datadir.Dir.Settle], and opens it again. TestCoreAlone does all of this.
//
// # Files
//
//	node.go, options.go  opening, starting and closing a node
//	app.go               the interface between the node and its applications
//	write.go             the path from admission to the node's own log
//	network.go           joining the network, and what is known of peers
//	witness.go           witness entries and cosigned checkpoints
//	originals.go         the server for the original protocol
//	status.go, audit.go  the node's status, and audits of its own ledger
//	access.go            who may read a private network
//	suspension.go        refusing readers while the access records may be outdated
//	lapse.go             showing a refused observer the fork that ended its admission
//	history.go           reading, serving and fetching the ledgers of earlier networks
//	parties.go           the node's part in a change of parties
//	invitations.go       inviting new keys, and answering invitations
//	retire.go            moving relays from retired keys to new ones
//	samekey.go           detecting that somebody else uses the node's key
//	revoke.go            revoking a key
package core
