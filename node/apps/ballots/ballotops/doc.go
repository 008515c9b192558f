// Package ballotops declares the operations on ballots, meetings, voters and members.
//
// This package is internal to pyvnode, and can change with every release.
package ballotops

import "pyvnode/node/core/operations"

// Table has the operations of this package.
var Table operations.Entries
