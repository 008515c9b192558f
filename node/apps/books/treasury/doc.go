// Package treasury implements the bookkeeping tasks that need private data from the vault: names,
// receipts, donor records and bank statement import.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with treasury.go, and then import.go. Imports and the inbox share two types: the classifier
// (classifier.go) decides what each statement line is, and the writer (writer.go) turns those
// decisions into transactions and a report. [Checker] assembles all warnings about a book. Most files
// are named after one of these subjects:
//
//	import    importing a bank statement, and undoing an import
//	feed      merging overlapping statements into one list of movements
//	classify  deciding how to book a line
//	match     finding the entry, bill or pledge that a line belongs to
//	debt      comparing the private names of payments and their debts
//	rule      the user's rules for lines
//	inbox     lines that wait for an answer
//	register  an account's entries and waiting lines, with suggested answers
//	balance   comparing the statements' balances with the book
//	donor     donors and their gifts
//	letter    acknowledgements and annual letters
//	claim     tax claims
//
// A statement line is booked by a person's [Answer], a [Rule] or an exact match. Otherwise it waits in
// the [Inbox]. Only an import without [Importing.Review] assumes more, and says so.
package treasury
