// Package ballotstores declares the files and vault entries of elections, and how people are erased from them.
//
// This package is internal to pyvnode, and can change with every release.
package ballotstores

import (
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/drafts"
	"pyvnode/node/apps/ballots/electionapp"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/stores"
)

// Stores lists the files of elections in a data directory.
var Stores = stores.Table{
	{
		Path: stores.EarlierPattern + trustee.Dir, Scope: stores.ScopeNode, Backup: stores.BackupApart, Dir: true, Private: true,
		Contents: "its remaining key shares",
	},
	{
		Path: stores.EarlierPattern + trustee.DestroyedFile, Scope: stores.ScopeNode, Backup: stores.BackupSecret, Optional: true,
		Contents: "its ballots whose key shares were destroyed",
	},
	{
		Path: vault.Dir + "/codes*", Scope: stores.ScopeChain, Backup: stores.BackupNever, Dir: true, Private: true,
		Erase:    eraseCards,
		Contents: "the codes of voting cards made in the console, encrypted",
		Loss:     cardsLoss,
	},
	{
		Path: trustee.Dir, Scope: stores.ScopeNetwork, Backup: stores.BackupApart, Dir: true, Private: true,
		Contents: "key shares of secret ballots. Those of meetings' items are not backed up",
		Loss:     "an older release made this backup, without the key shares of secret ballots: load the copies that the officer saved",
	},
	{
		Path: trustee.DestroyedFile, Scope: stores.ScopeNetwork, Backup: stores.BackupSecret, Optional: true,
		Contents: "the ballots whose key shares were destroyed, so that backups delete theirs",
	},
	{
		Path: trustee.Dir + "/*.progress", Scope: stores.ScopeNetwork, Backup: stores.BackupApart,
		Contents: "the progress of each key share",
	},
	{
		Path: "cards", Scope: stores.ScopeNode, Backup: stores.BackupNever, Dir: true, Private: true,
		Erase:    eraseCards,
		Warnings: registry.PlainCardWarnings,
		Contents: "the address on printed cards, and plain card files of an early release until the vault is unlocked",
		Loss:     cardsLoss,
	},
	{
		Path: ballots.AgendaDir + "/*.json", Scope: stores.ScopeNode, Backup: stores.BackupSecret, Private: true,
		Check:    stores.CheckJSON,
		Erase:    eraseAgenda,
		Contents: "the agenda of each meeting",
	},
	{
		Path: drafts.Dir + "/*.json", Scope: stores.ScopeNode, Backup: stores.BackupSecret, Private: true, Optional: true,
		Check:    stores.CheckJSON,
		Contents: "votes and meetings that are not published yet",
	},
	{
		Path: electionapp.CheckedFile, Scope: stores.ScopeNetwork, Backup: stores.BackupNever, Cache: true,
		Contents: "the votes whose signatures were verified",
	},
	{
		Path: electionapp.ProofsFile, Scope: stores.ScopeNetwork, Backup: stores.BackupNever, Cache: true,
		Contents: "the secret votes whose proofs were verified",
	},
	{
		Path: trustee.Dir + "/lock", Scope: stores.ScopeTemporary, Backup: stores.BackupNever,
		Contents: "an empty lock",
	},
}

// cardsLoss is the Loss of both stores of voting cards, which a restore reports in one line.
const cardsLoss = "voting cards cannot be printed again: replace those that were not handed out"
