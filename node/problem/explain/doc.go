// Package explain turns any error into a [problem.Problem]: what happened, and what to do about it.
//
// This package is internal to pyvnode, and can change with every release.
//
// An error of a package in node explains itself by implementing [problem.Explained]. The ledger, the network and the
// accounts know nothing of such problems, so explain.go knows their errors.
package explain
