// Package treasury implements the bookkeeping tasks that need private data from the vault: names,
// receipts, donor records and bank statement import.
//
// This package is internal to pyvnode, and can change with every release.
//
// A statement line is booked by a person's [Answer], a [Rule] or an exact match. Otherwise it waits in
// the [Inbox]. Only an import without [Importing.Review] assumes more, and says so.
//
// # Files
//
//	treasury.go      a book together with the vault
//	unnamed.go       keeping the names in API requests out of the ledger
//	entries.go       entries with their names, for lists, searches and exports
//	receipts.go      attaching and reading receipts
//	approvals.go     proposals with their payees
//	statement.go     importing a bank statement
//	references.go    recognising the lines that were imported before
//	copies.go        lines that may repeat a waiting line of another file
//	orphans.go       copies whose original was skipped, undone or never stored
//	readings.go      remembering how statements are read, also for the next treasurer
//	imports.go       recording and listing whole imports
//	overlap.go       lines that several imports have
//	undo.go          reversing an import
//	order.go         the order in which its lines are published
//	lines.go         statement lines, and their storage in the vault
//	index.go         the book's entries, indexed for matching
//	classify.go      the steps that decide a line
//	match.go         the matcher; lines that are in the book already
//	resemblance.go   choosing between inexact matches
//	expected.go      matching approved payments, bills and pledges
//	refunds.go       matching refunds, fees and holds with their payments
//	transfers.go     matching the two ends of a transfer, and choosing its funds
//	exchanges.go     currency exchanges
//	rules.go         rules, and the lines that they match
//	rulestore.go     storing and editing rules
//	starters.go      the rules that every book begins with
//	learn.go         rules that follow from answers
//	guard.go         holding up lines that mention another fund or account
//	funds.go         recognising the funds that a line mentions
//	splits.go        lines with several parts
//	posting.go       a line's transactions and vault entries
//	write.go         trying and writing them
//	inbox.go         listing and grouping the waiting lines
//	backlog.go       their number, outside the vault
//	decisions.go     answering them
//	balancecheck.go  comparing the statement's balance with the book's
//	register.go      an account's entries and waiting lines by date
//	rows.go          waiting lines as the register shows and answers them
//	preview.go       listing them without indexing the whole book
//	payees.go        suggestions from earlier entries
//	clearing.go      the clearing dates that follow from matched lines
//	reconcile.go     reconciling an account with a closing balance
//	owed.go          debts, and their counterparties
//	answers.go       the user's classifications, and the editable plan
//	tables.go        parsing tables edited in a spreadsheet
//	people.go        finding a person's vault entries
//	donors.go        a donor's statement, and gift acknowledgements
//	givers.go        statements for all donors at once
//	namesakes.go     telling donors with the same name apart
//	claims.go        tax claims; see the schemes directory
//	declarations.go  the gifts that a donor's declaration covers
//	claimed.go       recorded claims
//	overclaims.go    claimed gifts that no longer qualify
//	claimnames.go    confirmed names and houses
//	giftaid.go       HMRC's rules for names and addresses
//	attribution.go   naming or correcting a gift's donor afterwards
//	letters.go       localised letters to donors; see the texts directory
//	letterprint.go   their printed form
//	stationery.go    the organisation's address, signatory and own words
//	donorletters.go  letters with their recipients, for sending by email
//	pages.go         other printable pages
//	outcomes.go      the reader's questions, and the totals of an import
package treasury
