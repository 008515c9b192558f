// Package registry is the electoral roll: who the voters of a ballot are, and the cards that they get.
// Names stay in the vault, and the ledger has registrations without them.
//
// This package is internal to pyvnode, and can change with every release.
//
// # Files
//
//	registry.go, entering.go  voters with their names; a roll becomes registrations and cards
//	recognising.go            finding a voter by what people know of him
//	moving.go, proxy.go       another desk or card for voters; who holds the vote of another
//	cardfiles.go              the files with cards
//	refresh.go                updating those files after an amendment
//	reminding.go              reminders to those who have not voted
//	check.go                  people and votes that are there twice
//	vault.go                  private data, and what is revealed of it
//	fromoriginal.go           ballots of the original server's desktop programs
//	tooriginal.go             voters and results for them
package registry
