// Package classify decides what each statement line is. Only a fact in the file, a saved rule or a person's
// answer decides a line. Resemblance can stop a line or suggest an answer, but never books it.
//
// This package is internal to pyvnode, and can change with every release.
//
// It sees the book through a [model.View], and may change that view's lines, debts and matches. Its caller
// supplies the [Rules], the [History] and the [Options]. It writes neither to the vault nor to the ledger,
// and cannot import the booker, so it builds no transactions.
//
// A line passes through these files in order:
//
//	read         its answer, from facts, rules and the person's row
//	picks        what the answer names under "settles", or picks by itself
//	classifier   the candidates that stop it
//	complete     its empty cells; refunds, exchanges and funds have their own files
//	suggestions  an answer to offer if it waits
//	remember     the rules that a person asks to save
package classify
