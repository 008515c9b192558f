// Package bookstores declares the files and vault entries of books, and how people are erased from them.
//
// This package is internal to pyvnode, and can change with every release.
package bookstores

import (
	"os"
	"path/filepath"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/disclosure"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/core/stores"
)

// Stores lists the files of books in a data directory.
var Stores = stores.Table{
	{
		Path: disclosure.Dir, Scope: stores.ScopeNode, Backup: stores.BackupNever, Dir: true, Private: true, Cache: true,
		Rekey: dropDisclosures, Erase: eraseDisclosures,
		Contents: "payees and invoices of proposed payments, encrypted for the approver",
	},
	{
		Path: bank.MappingsFile, Scope: stores.ScopeNode, Backup: stores.BackupSecret, Private: true,
		Check:    stores.CheckJSON,
		Contents: "how to read each account's bank statements",
	},
	{
		Path: treasury.BacklogDir, Scope: stores.ScopeNode, Backup: stores.BackupSecret, Private: true, Dir: true, Optional: true,
		Erase:    eraseBacklogs,
		Contents: "the dates, amounts and balances of imported bank statements, and the result of their last check",
	},
	{
		Path: bank.ProfilesDir, Scope: stores.ScopeNode, Backup: stores.BackupSecret, Dir: true, Optional: true,
		Contents: "your own profiles for bank statements",
	},
}

func dropDisclosures(data string, _, _ []byte) error {
	return os.RemoveAll(filepath.Join(data, disclosure.Dir))
}
