// Package explain converts any error to a [problem.Problem], with a class, a reason and a hint.
//
// This package is internal to pyvnode, and can change with every release.
//
// Errors from packages under node do this themselves by implementing [problem.Explained]. The
// ledger, network and user packages do not depend on package problem, so explain.go maps their
// errors.
package explain
