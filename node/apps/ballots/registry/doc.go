// Package registry manages the electoral roll: a ballot's voters and their cards. Names stay in the
// vault; the ledger holds only pseudonymous registrations.
//
// This package is internal to pyvnode, and can change with every release.
//
// # Files
//
//	registry.go        listing, registering and looking up named voters
//	page.go            one page of that list
//	import.go          turning a voter list into registrations and cards
//	members.go         registering the member list
//	match.go           matching a list's rows to registered voters
//	move.go, proxy.go  moving voters to another desk or to cards; proxies
//	codes.go           the codes that the console keeps in the vault
//	cardfiles.go       the files that hold cards
//	cardpage.go        the record of the address on cards
//	refresh.go         updating those files after an amendment
//	reprint.go       printing cards again with the same codes
//	reminders.go       reminders for voters who have not voted
//	minutes.go         the names in a meeting's minutes
//	check.go           duplicate people and votes
//	vault.go           private data and its disclosure
//	fromoriginal.go    importing from the original server's desktop programs
//	tooriginal.go      exporting to those programs
package registry
