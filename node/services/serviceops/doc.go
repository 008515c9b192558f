// Package serviceops declares the operations that span the applications: email, the vault,
// audiences, the logo, and records that missed a change of parties.
//
// This package is internal to pyvnode, and can change with every release.
package serviceops

import "pyvnode/node/core/operations"

// Table has the operations of this package.
var Table operations.Entries
