// Package nodetest creates ledgers with a reader and a writer for tests. Its subpackages add ballots,
// books and web pages, so that a test compiles only the application that it needs.
//
// This package is internal to pyvnode, and can change with every release.
package nodetest
