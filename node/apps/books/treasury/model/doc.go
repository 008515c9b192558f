// Package model holds the values with which bank statements are imported, and the queries on them. The
// packages classify, booker and balances share it, so it exports much more than they do.
//
// This package is internal to pyvnode, and can change with every release.
//
// It works only on values in memory, writes nothing, and knows no rules. Its caller supplies the book's
// transactions and debts. It reads private names only through the [NameReader] that the caller gives it.
//
// Start with these types:
//
//	Line          a statement line on its way into the book (line.go)
//	Answer        the classification of a line (answers.go)
//	Outcome       an answer, with the reason if its line waits (outcome.go)
//	ImportedLine  the report about a line (report.go)
//	Index         a book's accounts, with their entries and stored lines (index.go)
//	View          the index as one run over an account's lines sees it (view.go)
//	Candidate     something open that may be the same money as a line (candidates.go)
//	DebtIndex     the open debts (debtindex.go)
//
// The other files hold queries on a [View]: the original of a fee or a refund, what each fund holds,
// and how a payout is split.
package model
