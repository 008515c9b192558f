// Package members serves the console's pages for the member list, the other people in the vault,
// and the vault itself.
//
// This package is internal to pyvnode, and can change with every release.
package members
