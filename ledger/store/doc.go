// Package store persists a node's ledger in a go-datastore: Pebble on disk, or a map in memory.
//
// This package is internal to pyvnode, and can change with every release.
//
// A [Store] holds the logs of all origins, the evidence against some of them, and indexes derived
// from both. [Store.Append] signs local records into this node's log. [Store.Ingest] and its
// variants validate and add entries from other nodes. Package raw defines the layout of keys and
// values.
//
// # Durability
//
// A write that returns without error is durable: it survives kill -9 and power loss. All waiting
// writers share one atomic batch and one fsync (group commit), so durability is cheap under load.
// If a write's outcome is unknown, as after a failed fsync, the store rejects further writes;
// reopening it determines what reached the disk. Resubmitting a record is always safe, because
// duplicates are detected.
//
// # Concurrency
//
// The write path is a pipeline with a single writer. One goroutine, the builder, signs, links and
// checks entries, and owns the state that all logs will have after the pending writes. A second,
// the committer, makes batches durable and then publishes them to readers. The next batch is built
// while the previous one is written. A third, the freezer, computes the effects of new evidence in
// the background.
//
// # Files
//
//	store.go       the Store type and its write API
//	builder.go     turns requests into batches; filter.go saves it most index reads
//	citations.go   chooses the citations for this node's entries
//	pipeline.go    pipelined ingestion of ranges of entries from other nodes
//	route.go       how an entry arrived from a peer
//	committer.go   commits batches and publishes them to readers
//	open.go        opening and crash recovery
//	format.go      format versions and migration
//	read.go        the on-disk indexes by position, content, header and arrival; merge.go merges logs
//	catalog.go     the entries that readers see, whichever branch of a fork arrived first
//	listing.go     one kind of a catalog in arrival order; indexpatch.go corrects its indexes
//	records.go     deduplicated views of records
//	earlier.go     records that the ledgers of earlier networks already hold
//	arrivals.go    keeps the arrival order when one copy of a ledger replaces another
//	view.go        immutable views of the ledger; difference.go compares two of them
//	readahead.go   read-ahead for incremental counters
//	soundness.go   validation of disputed entries
//	watch.go       change notifications
//	floor.go       protection against forking this node's own log
//	evidence.go    evidence and frozen logs; continued in branches.go and freeze.go
//	doublecite.go  detects logs that cite two branches of another log
//	freezer.go     applies new evidence in the background, using citeindex.go
//	space.go       free disk space
//	dir.go         data directories and their watermarks
//	datastore.go   the Datastore interface; snapshot.go has point-in-time readers
//	pebble.go      the Pebble datastore; guard.go and writelog.go detect I/O errors and corruption
package store
