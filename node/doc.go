// Package node puts the parts of a node together: its key, the ledger in its data directory, and
// its life while it runs. What can be asked of it and done with it is in the packages below, by subject.
//
// This package is internal to pyvnode, and can change with every release.
//
// A [Node] is a ledger that is open. A [Running] node is part of its network besides. Another
// process works with it through package localapi.
//
// A data directory holds
//
//	identity.pem    the node's Ed25519 key, which signs its entries; see [CreateIdentity]
//	genesis.json    the genesis document of its network
//	ledger/         the ledger itself, see package store
//	watermark.json  how far the ledger had come when it was last closed
//	bootstrap.json  nodes to connect to; see package settings
//	peers.json      nodes that were met, see package p2p
//	cosigned.json   which checkpoints the node signed, see package cosigning
//	accounts.json   who may log in; see package accounts
//	journal.jsonl   what was done in the party's name; see package journal
//	last-backup.json, restored, config.json  about backups; see [Backup] and [Restore]
//	vault/          private data, encrypted; see package vault
//	trustees/       the secrets of this node as a trustee of secret ballots; see package trustee
//	earlier/        networks before this one, each with a data directory of its own; see [EarlierData]
//	legacy/         what the original's clients have on the server; see package legacy
//	relay/          the key and members of "pyvnode relay"; see [StartRelay]
//	api.sock        while a node runs: how other processes reach it; see package localapi
//
// # The life of a vote
//
// A voter's card signs a statement (ledger/election/statement.go). The node checks it against the
// ballot and the registration (ballots/casting/server.go), and makes a record of it with its proof of
// work (ballots/casting/storing.go). A desk writes a record itself (ballots/voting.go), and an
// original client sends one (adapter/ledger.go). All of them share one write path (intake/admit.go), which
// reads the record once and checks form, proof of work, roles (authority) and personal data.
//
// The store signs an entry around the record and syncs it to disk (ledger/store/builder.go). Gossip
// carries the entry to the others (p2p/gossip.go), who check and store it (p2p/intake.go); whoever
// missed it fetches it (p2p/pull.go). Cosigners vouch for it by citing it ([Running], vouching.go), and
// when enough have, it is confirmed (ledger/count). Whether it counts is decided by ledger/election
// alone, on every node alike, and ballots/reading.go shows the result.
//
// # One process at a time
//
// The ledger belongs to the process that has locked it. While a node runs ([Run]), that is the
// node. Others read through a snapshot that it holds for them ([OpenForReading] does so by itself).
// So all that reads a ledger works in the same way on a directory and beside a node, and sees one
// moment of it. What they store goes through the node (package localapi), by way of its part in the
// network, which knows whether it may sign.
//
// # Files
//
//	node.go                       opening a ledger, founding and joining a network
//	running.go, runoptions.go     starting and stopping a node, and its options
//	services.go, listen.go        the servers of a running node, and their fallback ports
//	relay.go                      running a relay that is not a node
//	samekey.go                    refusing to run beside a node with the same key
//	status.go, metrics.go         the node's status and Prometheus metrics
//	reload.go                     reloading settings on SIGHUP
//	identity.go, users.go         the node's key and user accounts
//	backup.go, restore.go         the contents of a backup, and restoring one in the console
//	chores.go, autobackup.go      periodic backups and audits
//	nice_linux.go, nice_other.go  lowering the priority of background work
//	founding.go                   founding or joining the network chosen in the console
//	succession.go, earlier.go     replacing a network, and serving its predecessors' ledgers
//	witness.go                    writing witness entries and tracking confirmations
//	write.go                      waiting until the node may sign, and the node's own records
//	casting.go, web.go            taking card votes and serving pages
//	scheduler.go, trustee.go      scheduled ballot actions and trustee duties
package node
