// Package health reports a node's status: its ledger, peers and cosigners, its last audit and
// backup, and warnings for the operator.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with status.go, and then warnings.go.
//
// The command line, the console's overview and the API all show [Status]. [WarningsOf] is the
// single source of warnings. This package never writes to a ledger.
package health
