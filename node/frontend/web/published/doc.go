// Package published builds the public data of ballots and books. Public pages show only what its
// types contain.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with ballots.go or books.go.
package published
