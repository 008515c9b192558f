// Package published is what everybody may see of ballots and books, without an account. What is not in its
// types is on no public page.
//
// This package is internal to pyvnode, and can change with every release.
//
// # Files
//
//	ballots.go    a ballot
//	questions.go  what each option of a question got
//	books.go      a book
//	months.go     what came in and was spent in each month
//	buckets.go    looking oneself up without saying who one is
//	turnout.go    when people came to vote
package published
