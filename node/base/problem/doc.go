// Package problem defines the user-facing form of errors, shared by the command line, the web pages
// and the API.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with problem.go.
//
// A [Problem] has a class, a machine-readable reason, a message and a hint. The class determines
// the exit code and HTTP status. An error provides its own Problem by implementing [Explained], and
// package explain converts any error.
//
// A hint never names a command or page. It carries a [Task], which each front end resolves:
// cmd/pyvnode/cli/tasks.go to a command and node/frontend/console/tasks.go to a page.
//
// The package also defines [Progress] for long operations and [Moment] for parsing and formatting
// times.
package problem
