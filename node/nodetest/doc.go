// Package nodetest creates nodes, ballots and books for tests.
//
// This package is internal to pyvnode, and can change with every release.
package nodetest
