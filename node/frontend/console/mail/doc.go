// Package mail serves the console's pages and API routes for setting up email and for writing to
// voters and donors.
//
// This package is internal to pyvnode, and can change with every release.
package mail
