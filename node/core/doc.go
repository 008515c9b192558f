// Package core runs a replicated ledger node: its key, store, write path, peers, witnessing,
// checkpoints, changes of parties, and the original protocol.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with node.go, and then write.go, the path from admission to the node's own log. The folders
// below hold the rest of this layer, such as records (reading and admitting records), health (status
// and warnings), network (founding, and changes of parties) and backup.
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
package core
