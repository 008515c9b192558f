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
// Four more packages do the work of an import in memory. This package reads the book for them, and writes
// their results. Other packages use their types through aliases.go.
//
//	model      lines, answers, the book's index and its debts, which the other three share
//	classify   deciding what a line is, from facts, rules and answers
//	booker     turning a row into transactions
//	balances   comparing the statements' balances with the book
//
// Start with treasury.go, and then import.go. Imports and the inbox work in the same way. The
// classifier produces a row for each statement line. The booker books that row as written,
// or leaves the line waiting. The writer (writer.go) connects them, and reports the result. [Checker]
// assembles all warnings about a book. Most files are named after one of these subjects:
//
//	import    importing a bank statement, and undoing an import
//	feed      storing an account's imports and lines
//	plan      the table in which a person answers waiting lines
//	debt      comparing the private names of payments and their debts
//	typed     checking a typed entry against the booked lines and the open debts
//	rule      storing the user's rules for lines
//	inbox     lines that wait for an answer
//	register  an account's entries and waiting lines, with suggested answers
//
// Only a fact in the file, a saved [classify.Rule] or a person's [model.Answer] books a statement line.
// Otherwise it waits in the [Inbox].
package treasury
