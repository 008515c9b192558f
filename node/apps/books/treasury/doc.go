// Package treasury implements the bookkeeping tasks that need private data from the vault: names,
// receipts, donor records and bank statement import.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with treasury.go, and then statement.go, which imports a bank statement. feed.go explains
// how overlapping statements become one list of movements, and balancecheck.go how their balances
// are compared with the book. [Checker] assembles all warnings about a book.
//
// A statement line is booked by a person's [Answer], a [Rule] or an exact match. Otherwise it waits in
// the [Inbox]. Only an import without [Importing.Review] assumes more, and says so.
package treasury
