// Package follow delivers every record of a ledger to programs, in pages.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with follow.go, and then cursor.go.
//
// The node keeps no state for a follower. Logs reach nodes in different orders, so a single position
// would miss late arrivals. A cursor instead has a position in each log, and so works on every node. A
// request reads only the entries after those positions.
//
// The hash of the last entry passed ties each position to one branch of its log. Whenever a node cannot
// continue that branch, it waits, retracts or returns an error. It never skips a record.
package follow
