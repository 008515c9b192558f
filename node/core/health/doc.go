// Package health reports a node's status: its ledger, peers and cosigners, its last audit and
// backup, and warnings for the operator.
//
// This package is internal to pyvnode, and can change with every release.
//
// The command line, the console's overview and the API all show [Status]. [WarningsOf] is the
// single source of warnings. This package never writes to a ledger.
//
// # Files
//
//	status.go       the status of a running node
//	warnings.go     warnings and hints for the operator
//	backlog.go      entries that peers reported and the node lacks
//	syncstate.go    whether a node has caught up with its peers
//	parties.go      the state of each party in the genesis document
//	connections.go  direct and relayed connections, and single points of failure
//	vouched.go      confirmation progress and fault tolerance
//	audits.go       the last audit, and background audits
//	verdict.go      the conclusion of an audit
//	forks.go        the severity of forks, and their remedies
//	dropped.go      forks that a handover left out of the final ledger
//	acknowledged.go evidence that the operator has looked into
//	address.go      the public address, and its certificate
//	backups.go      the last backup, and all destinations
//	backupcheck.go  whether the last backup would restore the node
//	readers.go      why a private node suspends its readers
//	restorestate.go the steps that remain after a restore
//	restore.go      the report of a restore
//	foreign.go      the alarm that someone else used the node's key
//	refused.go      rejected records from original servers
//	invitation.go   the details that another party needs to join
//	signingwarnings.go  why the node does not write
package health
