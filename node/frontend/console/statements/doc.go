// Package statements serves the console's pages for bank statements: the import and its rules, each
// account's register with its waiting lines, and reconciliation. Start with bank.go, the import.
//
// This package is internal to pyvnode, and can change with every release.
package statements
