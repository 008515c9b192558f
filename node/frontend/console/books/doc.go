// Package books serves the console's bookkeeping pages: entries, approvals, receipts, reports and
// exports. Forms that write to a book are rows of the table in entryforms.go. The pages for bank
// statements are in package statements.
//
// This package is internal to pyvnode, and can change with every release.
package books
