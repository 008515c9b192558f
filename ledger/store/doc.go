// Package store persists a node's ledger in a go-datastore: Pebble on disk, or a map in memory.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with store.go, and follow a write through builder.go and committer.go.
//
// A [Store] holds the logs of all origins, the evidence against some of them, and indexes derived
// from both. [Store.Append] signs local records into this node's log. [Store.Ingest] and its
// variants validate and add entries from other nodes. Package raw defines the layout of keys and
// values, and package pebbledb keeps them on disk.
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
package store
