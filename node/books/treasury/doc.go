// Package treasury implements the bookkeeping tasks that need private data from the vault: names,
// receipts, donor records and bank statement import.
//
// This package is internal to pyvnode, and can change with every release.
//
// Each statement line becomes a transaction according to its [Answer], which gives its type and
// accounts. Answers are proposed from the bank's description and from rules, which are learned from
// earlier answers to similar lines. The user can edit them in a spreadsheet or in the console.
//
// # Files
//
//	treasury.go      a book together with the vault
//	unnamed.go       keeping the names in API requests out of the ledger
//	entries.go       entries with their names, for lists, searches and exports
//	receipts.go      attaching and reading receipts
//	approvals.go     proposals with their payees; matching approved payments on a statement
//	statement.go     importing a bank statement
//	references.go    recognising the lines that were imported before
//	readings.go      remembering how statements are read, also for the next treasurer
//	imports.go       recording and reversing whole imports
//	order.go         the order in which its lines are published
//	classify.go      classifying each line
//	phrases.go       recognising fixed phrases in a line
//	funds.go         recognising the funds that a line mentions
//	reconcile.go     detecting duplicates and transfers between own accounts
//	balancecheck.go  comparing the statement's balance with the book's
//	owed.go          debts: their counterparties, and the lines that settle them
//	refunds.go       detecting refunds
//	exchanges.go     detecting currency exchanges
//	answers.go       the user's classifications, and the editable plan
//	rules.go         rules learned from them
//	tables.go        parsing tables edited in a spreadsheet
//	people.go        finding a person's vault entries
//	donors.go        a donor's statement, and gift acknowledgements
//	givers.go        statements for all donors at once
//	namesakes.go     telling donors with the same name apart
//	claims.go        tax claims; see the schemes directory
//	declarations.go  the gifts that a donor's declaration covers
//	giftaid.go       HMRC's rules for names and addresses
//	attribution.go   naming or correcting a gift's donor afterwards
//	letters.go       localised letters to donors; see the texts directory
//	donorletters.go  letters with their recipients, for sending by email
//	pages.go         other printable pages
//	outcomes.go      the reader's questions, and the totals of an import
package treasury
