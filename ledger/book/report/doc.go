// Package report produces financial reports from a book: receipts and payments for a period, open
// debts, reconciliations, shortfalls by date, and a complete journal for hledger or beancount, so that
// anyone can check the balances with an independent program.
//
// This package is internal to pyvnode, and can change with every release.
package report
