// Package records queries the records of a ledger and builds new ones.
//
// This package is internal to pyvnode, and can change with every release.
//
// A [Reader] reads a data directory, a snapshot of a running node, or an entry file. It finds records
// by header, content ID or position, and lists, searches and exports them. If the parties have
// changed, it presents the whole chain of networks as one sequence of records. Every query goes
// through a [store.Catalog], so its records do not depend on which branch of a fork arrived first.
//
// This package never writes to a ledger. It defines the [Writer] interface, which package intake
// implements.
//
// # Files
//
//	reader.go, find.go, list.go        the ledger's content; lookup; ordered listing
//	history.go                         the chain of networks
//	distinct.go                        counts and positions for the original protocol
//	disputed.go                        choosing among the branches of a forked log
//	sequence.go                        one kind in arrival order, across networks
//	shortid.go                         lengths of abbreviated IDs
//	arrivals.go, newest.go, paging.go  new entries; pagination
//	search.go, kinds.go                full-text search; record counts by kind
//	counts.go                          which parties support the newest counting rules
//	confirmation.go                    an entry's confirmation state
//	check.go                           step-by-step verification of one entry
//	receipts.go, evidence.go           inclusion proofs; evidence of Byzantine behaviour
//	input.go, mint.go                  parsing submitted records; minting new ones
//	writer.go, idempotency.go          the Writer interface; detecting repeated writes
//	fate.go, result.go                 the outcome of each record and of a whole file
//	export.go                          exporting a ledger to a file
//	sides.go                           the interface for comparing ledgers
//	route.go                           how a record reached this node
//	peerlist.go                        fetching a chain of networks from a peer list
//	genesis.go                         loading a genesis document from a directory, file or peer
//	forks.go                           the forks of all networks
package records
