// Package published builds the public data of ballots and books. Public pages show only what its
// types contain.
//
// This package is internal to pyvnode, and can change with every release.
//
// # Files
//
//	ballots.go    a ballot
//	questions.go  the result of each question
//	wording.go    a motion's text, and an amendment's changes
//	books.go      a book
//	months.go     monthly income and spending
//	buckets.go    anonymous lookup
//	turnout.go    turnout over time
package published
