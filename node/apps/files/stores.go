package files

import (
	"context"

	"pyvnode/node/core/privacy"
	"pyvnode/node/core/stores"
)

// Stores lists the directories of files in a data directory.
var Stores = stores.Table{
	{
		Path: Dir, Scope: stores.ScopeNode, Backup: stores.BackupNever, Dir: true, Private: true,
		Erase:    reportFiles,
		Contents: "notarised files, which are not encrypted, and markers of erased ones",
	},
	{
		// Each file is a store of its own, so that a missing or damaged one keeps its last copy.
		Path: OwnDir + "/*", Scope: stores.ScopeNode, Backup: stores.BackupSecret,
		Collection: collection,
		Contents:   "the files that this party added, or markers of their erasure",
	},
	{
		Path: ReceivedDir + "/*", Scope: stores.ScopeNode, Backup: stores.BackupSecret,
		Collection: collection,
		Contents:   "the files that other parties shared with this one, or markers of their erasure",
	},
	{
		Path: ReceivedDir, Scope: stores.ScopeNode, Backup: stores.BackupApart, Dir: true,
		Contents: "their directory",
		Loss:     "an older release made this backup, without other parties' files: the node fetches them again from a party that still has them",
	},
	{
		Path: PacksDir + "/*", Scope: stores.ScopeNode, Backup: stores.BackupSecret,
		Collection: packCollection,
		Contents:   "the documents of the private records that this party wrote or was sent",
	},
	{
		Path: KeptDir, Scope: stores.ScopeNode, Backup: stores.BackupSecret, Dir: true, Optional: true,
		Contents: "the IDs of the files that an observer keeps although their owners have erased them",
	},
	{
		Path: IndexDir, Scope: stores.ScopeNode, Backup: stores.BackupNever, Dir: true, Cache: true,
		Contents: "the index of files and their statements, without names or contents",
	},
	{
		Path: PartialDir, Scope: stores.ScopeTemporary, Backup: stores.BackupNever, Dir: true,
		Contents: "files that are being uploaded or fetched",
	},
}

var collection = &stores.Collection{
	IsLeftover:   isLeftover,
	Snapshots:    snapshots,
	CheckReplace: checkNotMarker,
	Failed:       "if a file that was not backed up is meant to be erased, erase it again instead of restoring it",
	Restored:     restoredFiles,
}

var packCollection = &stores.Collection{
	IsLeftover: isLeftover,
	Snapshots:  packSnapshots,
	Merger:     packMerger,
	Failed: "a pack holds the documents of private records. The node repairs a damaged one by itself if another party has it. " +
		"Erase one that is listed as not recorded. Otherwise restore the pack, which replaces only its damaged and lost documents",
	Restored: "private records that were erased since the backup are back. They are locked, and show as \"to erase\", once another node " +
		"returns the record of their erasure. If no other node had that record, repeat those erasures yourself. An observer must repeat all of its own",
}

// restoredFiles is advice in the report of a restore that brings files back.
const restoredFiles = "files that were erased since the backup are back. They are locked, and show as \"to erase\", once another node returns " +
	"the record of their erasure. If no other node had that record, repeat those erasures yourself"

// reportFiles is the [privacy.Eraser] of the files, which an erasure of people leaves alone.
func reportFiles(_ context.Context, e *privacy.Erasure, _ string) error {
	e.Remains("Notarised files are not in the vault, and stay until each is erased. So do private records.")
	return nil
}
