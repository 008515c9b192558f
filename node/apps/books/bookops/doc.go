// Package bookops declares the operations on books and their private data.
//
// This package is internal to pyvnode, and can change with every release.
package bookops

import "pyvnode/node/core/operations"

// Table has the operations of this package.
var Table operations.Entries
