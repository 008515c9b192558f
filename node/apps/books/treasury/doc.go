// Package treasury implements the bookkeeping tasks that need private data from the vault. It writes
// transactions with their names and receipts, and imports bank statements.
//
// This package is internal to pyvnode, and can change with every release.
//
// It writes to the ledger, the vault with its attached files, the disclosures for an approver,
// [BacklogDir], and the remembered layouts of bank files. The packages below it write neither to the
// ledger nor to a file, and [Treasury] forwards to them (forwarders.go):
//
//	donors     gifts with their donors and tax declarations
//	letters    acknowledgements and annual letters
//	taxclaim   tax claims
//	reveal     entries, debts and proposals with their private details
//	bookvault  the door through which those four read or write the vault
//	bankfeed   finding the rows that overlapping statements share
//	banktext   comparing the words of statement lines
//	contact    comparing people's names and addresses
//	csvtable   reading a table that was edited in a spreadsheet
//
// Start with treasury.go, and then import.go. Imports and the inbox work in the same way. A person, the
// classifier (classifier.go) or the adapter (adapter.go) produces a row (row.go) for each statement line.
// The booker (apply.go) books that row as written, or leaves the line waiting. The writer (writer.go)
// connects them, and reports the result. [Checker] assembles all warnings about a book. Most files are
// named after one of these subjects:
//
//	import    importing a bank statement, and undoing an import
//	feed      storing an account's imports and lines
//	classify  deciding how to book a line
//	adapter   turning the answers of older scripts into rows; it is frozen
//	apply     booking a row
//	match     finding the entry, bill or pledge that a line belongs to
//	debt      comparing the private names of payments and their debts
//	rule      the user's rules for lines
//	inbox     lines that wait for an answer
//	register  an account's entries and waiting lines, with suggested answers
//	balance   comparing the statements' balances with the book
//
// A statement line is booked by a person's [Answer], a [Rule] or an exact match. Otherwise it waits in
// the [Inbox]. Only an import without [Importing.Review] assumes more, and says so.
package treasury
