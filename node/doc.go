// Package node assembles a node from its parts: the key, the ledger in its data directory, and the
// services that it runs. Queries and actions are in the subpackages, by subject.
//
// This package is internal to pyvnode, and can change with every release.
//
// A [Node] is an open ledger. A [Running] node also takes part in its network. Other processes
// reach it through package localapi.
//
// [Stores] lists everything that a data directory contains. A new file needs a row there.
//
// # The life of a vote
//
// A voter's card signs a statement (ledger/election). The node checks it against the ballot and the
// registration, and wraps it in a record with a proof of work (ballots/casting). A desk writes a
// record itself (ballots), and an original client sends one (original). All three share one write
// path (records/intake), which parses the record once and checks its format, proof of work, roles
// (access/authority) and personal data.
//
// The store signs an entry around the record and syncs it to disk (ledger/store). Gossip carries
// the entry to the other nodes, which validate and store it; a node that missed it fetches it later
// (p2p). Cosigners vouch for it by citing it (witness.go), and a quorum of them confirms it
// (ledger/count). Only ledger/election decides whether the vote counts, identically on every node,
// and package ballots presents the result.
//
// # One process at a time
//
// The process that locks the ledger owns it. While a node runs ([Run]), that is the node. Other
// processes read a snapshot that it serves, which [OpenForReading] does automatically. Readers
// therefore work the same way with or without a running node, and always see a consistent state.
// Writes go through the node (package localapi), whose network layer knows whether it is safe to
// sign.
//
// # Files
//
//	practice.go                   a throw-away node with sample data
//	node.go                       opening a ledger, founding and joining a network
//	running.go, runoptions.go     starting and stopping a node, and its options
//	services.go, listen.go        the servers of a running node, and their fallback ports
//	relay.go                      running a relay that is not a node
//	carry.go                      continuing books after a handover, and the records that missed it
//	stolenkey.go                  the alarm for entries that the node did not write; revoking a key
//	private.go                    the peers that may read a private network, and its defaults
//	suspension.go                 refusing its readers while the access records may be outdated
//	samekey.go                    refusing to run beside a node with the same key
//	status.go, metrics.go         the node's status and Prometheus metrics
//	reload.go                     reloading settings on SIGHUP
//	identity.go, users.go         the node's key and user accounts
//	backup.go, restore.go         backing up and restoring the stores
//	backuphealth.go               gathering the facts for the check of the last backup
//	restorereport.go              listing what a restore lost
//	stores.go, storetable.go      the table of stores, and operations on all of them
//	storechecks.go                checking stores for damage and wrong permissions
//	chores.go, autobackup.go      periodic backups and audits
//	nice_linux.go, nice_other.go  lowering the priority of background work
//	founding.go                   founding or joining the network chosen in the console
//	join.go                       leaving an unused network, and the state of the first sync
//	succession.go, earlier.go     replacing a network, and serving its predecessors' ledgers
//	parties.go, invitations.go    changing the parties, and inviting new keys
//	switch.go, rekey.go           switching to a certified successor, and to the next key
//	catchup.go                    following the handovers in an entry file
//	retire.go                     moving relays and addresses from retired keys to new ones
//	chain.go                      the chain of networks in a data directory
//	history.go                    reading the predecessors' ledgers
//	gap.go                        announcing a restore in unfinished ballots
//	witness.go                    writing witness entries and tracking confirmations
//	write.go                      waiting until the node may sign, and the node's own records
//	mail.go                       sending email
//	casting.go, web.go            taking card votes and serving pages
//	address.go                    the pages at the public address
//	scheduler.go, trustee.go      scheduled ballot actions and trustee duties
//	audience.go                   the gate for a private network's visitors
//	archive.go                    the final ledgers of earlier networks
package node
