// Package classify decides what each statement line is, from a person's answers, the book's rules, and
// matches with entries, debts and approved payments.
//
// This package is internal to pyvnode, and can change with every release.
//
// It sees the book through a [model.View], and may change that view's lines and matches. Its caller supplies
// the [Rules], the [History] and the [Options]. It writes neither to the vault nor to the ledger, and
// cannot import the booker, so it builds no transactions.
//
// Start with classifier.go, and then classify.go. Most files are named after one of these subjects:
//
//	unanswered  deciding a line that no person has answered
//	rule        matching lines with rules, and learning rules from answers
//	match       finding the entry, bill or pledge that a line belongs to
//	transfer    finding the other account and the other end of a transfer
//	payees      how each payee's earlier entries were booked
//	adapter     turning the answers of older scripts into rows; it is frozen
//
// The adapter is in this package because it and the classifier call each other.
package classify
