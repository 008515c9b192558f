// Package explorer serves the console's pages for browsing, searching, watching and auditing the
// ledger.
//
// This package is internal to pyvnode, and can change with every release.
package explorer
