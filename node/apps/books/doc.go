// Package books provides double-entry bookkeeping for charities and trusts, and tracks the
// allocation of shared resources.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Books] is the interface for querying and writing books. The accounting rules are in package
// ledger/book. This package resolves labels to IDs, fills in defaults, and rejects records that the
// rules would refuse before they are written. Donor identities and bank statements are handled by
// package treasury.
//
// # Files
//
//	books.go               request and result types
//	local.go, lookup.go    the in-process implementation; resolving names
//	list.go                transactions, the inbox, and items to review
//	warnings.go            the warnings that go with every view of a book
//	reconcile.go           clearing dates, and comparing statements with the book
//	shortfalls.go          accounts and funds that were below zero
//	register.go            an account's entries by date
//	search.go              finding entries, with their totals
//	setup.go               starting a book with the usual accounts
//	corrections.go         correcting an entry in one step
//	attachments.go         commitments to receipts
//	act.go, batch.go       turning a request into a record, singly or in a batch
//	validate.go            rejecting requests of which a part would be ignored
//	ignored.go             warning of fields that had no effect
//	organisation.go        the legal name and registration number
//	definitions.go         books, accounts, funds, promises and other non-transactions
//	transactions.go        building transactions and filling in defaults
//	parts.go               transactions with several postings, and templates
//	income.go              earned income, as opposed to gifts
//	owed.go                payables and receivables: loans, bills, invoices
//	rules.go               versions of the accounting rules
//	links.go               links from a transaction to a promise, inbox item or proposal
//	privacy.go             warnings about linking a private ID to a person
//	proposals.go           payments that need approval
//	describe.go            describing an act before it is written
//	succession.go          taking over another writer's book
//	forward.go             bringing a book forward from an earlier network
//	earlier.go             finding books in earlier networks, and deciding whether two are one book
//	stableid.go            IDs that survive a change of parties
//	carry.go, roles.go     continuing books after a handover, and their roles then
//	rates.go               exchange rates and currency conversion
//	budget.go              budgets: planned versus actual amounts
//	years.go               financial years
//	annual.go              the annual report
//	annualchecks.go        its checks and notes
//	annualprint.go         its printed form
//	motions.go             payments and budgets that cite a motion
//	payout.go              promises to pay out, and overdue money
//	exports.go             exports for accounting programs, auditors and 360Giving
//	reports.go, trace.go   reports; tracing the use of a gift
//	pages.go               printable pages
//	resources.go           resources such as hours, machines and vouchers
//	calendar.go            reservations of resources
//	recount.go             recounting every book for an audit
package books
