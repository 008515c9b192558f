// Package treasury is the work of a treasurer that needs private data beside the book: donors with
// their names, and statements of banks.
//
// This package is internal to pyvnode, and can change with every release.
//
// A line of a statement becomes a transaction by its [Answer]: what it is, and between which accounts. Answers are proposed, by what the
// bank says and by rules, which remember what somebody answered to a line that said the same. Whoever books a statement changes them in a
// table or on a page.
//
// # Files
//
//	treasury.go   a book with the vault beside it
//	statement.go  a bank's statement becomes transactions
//	order.go      the order in which its lines are published
//	proposing.go  as what each line is booked
//	matching.go   what of it is in the book already, or moved between accounts of the party
//	held.go       the balance in the file beside that of the book
//	owed.go       bills and debts: who they are with, and lines that pay them
//	refunds.go    what goes back, and exchanges.go into another currency
//	answers.go    what somebody says of lines, and the plan in which he does
//	rules.go      what is remembered of that
//	tables.go     tables that come back from a spreadsheet
//	people.go     who somebody is, by all that the vault has of him
//	donors.go     what donors gave, and letters that confirm it
//	givers.go     statements for all donors at once
//	claims.go     lists for tax offices: see the directory schemes
//	naming.go     donors that are named or corrected later
//	letters.go    letters to donors, in their languages: see the directory texts
//	pages.go      the rest as it is printed
package treasury
