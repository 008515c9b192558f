// Package booker turns rows into transactions. It books a [Row] as written, or leaves its line waiting with
// a reason.
//
// This package is internal to pyvnode, and can change with every release.
//
// It sees the book through a [model.View], and may change that view's lines, debts and reports. Through its
// [Access] it can derive vault entries and simulate records, but it writes neither to the vault nor to the
// ledger. It cannot import the rules, the payees' history or an import's options.
//
// A caller passes each row to [Booker.Apply], and then calls [Booker.SortActs] and [Booker.Try]. It writes
// the remaining [Booker.Acts] itself. Start with apply.go.
package booker
