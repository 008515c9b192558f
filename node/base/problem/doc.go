// Package problem defines the user-facing form of errors, shared by the command line, the web pages
// and the API.
//
// This package is internal to pyvnode, and can change with every release.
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
//
// # Files
//
//	problem.go   problems and their classes
//	todo.go      tasks that a hint can suggest
//	options.go   referring to flags and form fields in messages
//	errors.go    node errors shared by several packages
//	refused.go   requests rejected before anything is written
//	incomplete.go  marking results that lack earlier networks
//	progress.go  progress of long operations
//	moment.go    parsing and formatting times
//	httplog.go   the log levels of an HTTP server's errors
//	words.go     plurals
//	percent.go   consistent rounding of percentages
package problem
