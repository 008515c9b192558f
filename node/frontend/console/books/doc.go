// Package books serves the console's bookkeeping pages: entries, approvals, bank statements,
// receipts, reports and exports. Forms that write to a book are rows of the table in entryforms.go.
//
// This package is internal to pyvnode, and can change with every release.
package books
