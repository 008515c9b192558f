// Package book implements double-entry fund accounting on the ledger, for charities, trusts and
// anything else that is handed out and used up. Every node with the same entries computes the same
// balances, and exactly one verdict for every event. docs/design/spec/books.md specifies the rules.
//
// A [Transaction] consists of moves. Each [Move] is a balanced pair of postings, a credit to one
// account and a debit to another, within one fund. Transactions are never edited; a correction is a
// reversing entry.
//
// Start with event.go for the events, and judge.go for the rules that accept or refuse them.
// Comments cite the numbered rules of the specification in docs/design/spec.
//
// # Why there are no races
//
// A book has a single writer. Only that party's log changes the book, in log order. Input from
// other parties, such as approvals and payments into the book, counts only when the writer refers
// to it and has it in its causal past. An event's verdict therefore depends only on its entry's
// past, and is decided once, when the event is added. An unauthorized event gets a verdict and
// affects no book.
//
// Only one thing depends on other entries: how much of a forked log counts. A [Domain] decides
// that.
//
// # Implementation
//
// [Decode] turns a record into an [Event], independently of any state. [Books] processes a graph's
// events one by one in causal order. It keeps each book's state at the tip of each branch of its
// writer's log, and replays the book from the start for any other entry. [Book] is a read-only view
// of a book in a domain. It can also trace which gift paid for which expense.
//
// This package is internal to pyvnode, and can change with every release.
package book
