// Package repocheck has the tests of the repository itself: the direction of imports, the links and
// paths in documents, and the tests behind each published claim. None of them runs a node.
//
// This package is internal to pyvnode, and can change with every release.
package repocheck
