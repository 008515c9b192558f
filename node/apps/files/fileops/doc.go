// Package fileops declares the operations on notarised files.
//
// This package is internal to pyvnode, and can change with every release.
package fileops

import "pyvnode/node/core/operations"

// Table has the operations of this package.
var Table operations.Entries
