package stores

import (
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/upgrade"
	"pyvnode/legacy"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/removals"
	"pyvnode/node/base/settings"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/network/founding"
	"pyvnode/node/core/privacy"
	"pyvnode/node/core/records/keyindex"
)

// SettingsFile is the name of the configuration file in a backup. It is restored into the data
// directory, where no node reads it.
const SettingsFile = "config.json"

// EarlierPattern matches the data directory of each earlier network, and ends with a slash.
const EarlierPattern = store.EarlierDir + "/*/"

// Core lists the stores of the core. It comes first in a node's table, and starts with the genesis
// document and the ledger: moves and removals run backwards, so that an interrupted one is resumed.
var Core = Table{
	{
		Path: store.GenesisFile, Scope: ScopeNetwork, Backup: BackupLedger,
		Contents: "the network's founding document. Never edit it: its exact bytes identify the network",
	},
	{
		Path: store.LedgerDir, Scope: ScopeNetwork, Backup: BackupLedger, Dir: true,
		Contents: "all ledger entries and their indexes. A rebuild works inside it, and keeps saved entries in `stranded/` until they fit",
	},
	{
		Path: store.LedgerDir + "/" + pebbledb.CacheDir, Scope: ScopeNetwork, Backup: BackupNever, Dir: true, Cache: true,
		Contents: "the saved count of confirmations, how far `check` has audited, and other files that save time",
	},
	{
		Path: store.WatermarkFile, Scope: ScopeNetwork, Backup: BackupNever,
		Contents: "the ledger's last known size, which reveals a rollback",
	},
	{
		Path: keyindex.Dir, Scope: ScopeNode, Backup: BackupNever, Dir: true, Cache: true,
		Contents: "the index that finds records by key, for all networks",
	},
	{
		Path: handover.ChainFile, Scope: ScopeNode, Backup: BackupForNode,
		Check:    checkChain,
		Contents: "the signed chain from the first network to the current one",
	},
	{
		Path: change.Dir, Scope: ScopeNode, Backup: BackupNever, Dir: true,
		Contents: "the cuts and this node's decisions while the parties change",
		Loss:     "a change of parties was under way: check it, and decide again",
	},
	{
		Path: founding.File, Scope: ScopeNode, Backup: BackupNever, Private: true,
		Contents: "the progress of founding or joining a network",
		Loss:     "any invitations that were open must be sent again",
	},
	{
		Path: founding.AnswerFile, Scope: ScopeNode, Backup: BackupSecret, Optional: true, Private: true,
		Check:    CheckJSON,
		Contents: "a copy of this node's answer to an invitation, so that it still waits to join after a restore",
	},
	{
		Path: datadir.PendingJoinFile, Scope: ScopeNode, Backup: BackupNever,
		Contents: "a failed `network join`, which `run` and `open` complete instead of creating a network",
	},
	{
		Path: store.EarlierDir + "/*", Scope: ScopeNode, Backup: BackupNever, Dir: true,
		Contents: "a data directory for each earlier network",
	},
	{
		Path: EarlierPattern + store.GenesisFile, Scope: ScopeNode, Backup: BackupLedger,
		Contents: "that network's founding document",
	},
	{
		Path: EarlierPattern + store.LedgerDir, Scope: ScopeNode, Backup: BackupLedger, Dir: true,
		Contents: "its final ledger",
	},
	{
		Path: EarlierPattern + store.DamagedLedgerDir, Scope: ScopeNode, Backup: BackupNever, Dir: true,
		Contents: "a damaged copy that was replaced. It may have dropped records, so make a backup before you delete it",
	},
	{
		Path: EarlierPattern + datadir.CheckpointsFile, Scope: ScopeNode, Backup: BackupForNode, FormerlySecret: true,
		Check:    checkEarlierCheckpoints,
		Contents: "its cosigned checkpoints, for ledger receipts. Keys that have left cannot sign them again",
	},
	{
		Path: EarlierPattern + datadir.CheckpointHistoryDir + "/*", Scope: ScopeNode, Backup: BackupForNode,
		Contents: "its earlier checkpoints, which prove by when its records existed",
	},
	{
		Path: EarlierPattern + vault.Dir, Scope: ScopeNode, Backup: BackupSecret, Dir: true, Private: true,
		Check: vault.Check, Snapshot: snapshotVault, Erase: privacy.FromVault,
		Contents: "its vault, if the successor was not certified",
	},
	{
		Path: identity.File, Scope: ScopeNode, Backup: BackupSecret, Private: true, Unshared: true,
		Check:    identity.CheckOwnFile,
		Contents: "the node's key. Anybody who has it can write in the node's name",
	},
	{
		Path: identity.IDFile, Scope: ScopeNode, Backup: BackupNever,
		Contents: "the peer ID of that key, which reveals damage to it",
	},
	{
		Path: identity.NextFile, Scope: ScopeNode, Backup: BackupSecret, Private: true, Unshared: true, Optional: true,
		Check:    identity.CheckFile,
		Contents: "the key that is to replace it",
	},
	{
		Path: identity.DeriverFile, Scope: ScopeNode, Backup: BackupSecret, Private: true, Unshared: true,
		Check: checkDeriver, Snapshot: Unchanging(checkDeriver),
		Rekey:    func(data string, _, _ []byte) error { return identity.KeepDeriver(data) },
		Contents: "the secret that recognises imported bank statements after the key is replaced",
	},
	{
		Path: backup.KeysFile, Scope: ScopeNode, Backup: BackupApart, Private: true,
		Contents: "the keys that encrypt the ledgers in backups, so that a rebuild needs no passphrase",
	},
	{
		Path: removals.File, Scope: ScopeNode, Backup: BackupNever,
		Contents: "the time of the last erasure or removal of access, after which the node needs a new backup",
	},
	{
		Path: users.File, Scope: ScopeNode, Backup: BackupSecret, Private: true,
		Check:    users.CheckFile,
		Contents: "users, with password hashes and TOTP secrets",
	},
	{
		Path: journal.File, Scope: ScopeNode, Backup: BackupSecret, Private: true,
		Snapshot: backup.AppendOnly,
		Contents: "the journal: an audit log of actions in your party's name",
	},
	{
		Path: vault.Dir, Scope: ScopeChain, Backup: BackupSecret, Dir: true, Private: true,
		Check: vault.Check, Snapshot: snapshotVault, Erase: privacy.FromVault,
		Contents: "names, other private details and attached receipts, encrypted",
	},
	{
		Path: vault.ImportPattern, Scope: ScopeTemporary, Backup: BackupNever, Dir: true, Private: true,
		Erase:    privacy.Entirely,
		Contents: "another treasurer's copy, while it is imported",
	},
	{
		Path: settings.ChosenFile, Scope: ScopeNode, Backup: BackupSecret, Private: true,
		Check:    settings.CheckChosen,
		Contents: "settings chosen in the console",
	},
	{
		Path: SettingsFile, Scope: ScopeNode, Backup: BackupForNode, Optional: true,
		Contents: "the configuration file from a backup. Nodes do not read this copy",
	},
	{
		Path: settings.StartedFile, Scope: ScopeNode, Backup: BackupNever, Cache: true,
		Contents: "the settings with which the node last started, for commands",
	},
	{
		Path: settings.BootstrapFile, Scope: ScopeNode, Backup: BackupForNode, Optional: true,
		Check:    checkPeerList,
		Contents: "the peer list, which you may edit",
	},
	{
		Path: datadir.RememberedFile, Scope: ScopeChain, Backup: BackupForNode, Optional: true, Cache: true,
		Check:    CheckJSON,
		Contents: "addresses of nodes seen before",
	},
	{
		Path: health.BacklogFile, Scope: ScopeNetwork, Backup: BackupNever,
		Contents: "the peers that reported ledger entries which this node lacks",
	},
	{
		Path: datadir.CosignedFile, Scope: ScopeNetwork, Backup: BackupNever,
		Check:    CheckJSON,
		Contents: "the checkpoints that this node signed, so that it never signs an older one",
	},
	{
		Path: datadir.CheckpointsFile, Scope: ScopeNetwork, Backup: BackupForNode, FormerlySecret: true, Optional: true, Cache: true,
		Check:    CheckJSON,
		Contents: "cosigned checkpoints, for ledger receipts while their writers are offline",
	},
	{
		Path: datadir.CheckpointHistoryDir, Scope: ScopeNetwork, Backup: BackupNever, Dir: true,
		Contents: "the directory of earlier cosigned checkpoints",
	},
	{
		// Each file is a store of its own, so that a backup writes only what was appended.
		Path: datadir.CheckpointHistoryDir + "/*", Scope: ScopeNetwork, Backup: BackupForNode, Optional: true,
		Contents: "those of one party's log, which prove by when its records existed",
	},
	{
		Path: health.AuditFile, Scope: ScopeNetwork, Backup: BackupNever, Cache: true,
		Check:    CheckJSON,
		Contents: "the result of the last audit",
	},
	{
		Path: health.ForeignFile, Scope: ScopeNode, Backup: BackupForNode, Optional: true,
		Check:    CheckJSON,
		Contents: "the alarm that someone else used this node's key",
	},
	{
		Path: health.AcknowledgedFile, Scope: ScopeNode, Backup: BackupForNode, Optional: true,
		Check:    CheckJSON,
		Contents: "the evidence that an auditor has acknowledged",
	},
	{
		Path: health.BackupFile, Scope: ScopeNode, Backup: BackupNever,
		Contents: "where and when the node was backed up; a restore recreates it",
	},
	{
		Path: health.EvidenceDir, Scope: ScopeNode, Backup: BackupForNode, Dir: true, Optional: true,
		Contents: "evidence of forks in earlier networks, and of second successors",
	},
	{
		// Not backed up, because a restored ledger may be older than the one that was compared.
		Path: health.ComparisonsFile, Scope: ScopeNetwork, Backup: BackupNever, Cache: true,
		Check:    CheckJSON,
		Contents: "when each party last answered, and whether it had the same ledger",
	},
	{
		Path: health.FetchingFile, Scope: ScopeNode, Backup: BackupNever,
		Contents: "records that the final ledger of an earlier network has yet to be fetched",
	},
	{
		Path: health.DamageFile, Scope: ScopeNode, Backup: BackupNever,
		Contents: "records that the node has read a damaged file since its last clean audit",
	},
	{
		Path: health.RefusedFile, Scope: ScopeNode, Backup: BackupNever,
		Contents: "closes the pages of a node that the parties refuse",
	},
	{
		Path: health.RestoreFile, Scope: ScopeNode, Backup: BackupNever, Private: true,
		Contents: "the state after a restore, a copy, a rebuild or a twin: any report, whether records may be lost, and whether the node may sign and admit readers. Never delete it",
	},
	{
		Path: health.RestoreHistoryFile, Scope: ScopeNode, Backup: BackupSecret, Optional: true, Private: true,
		Check:    CheckJSON,
		Contents: "the times of past restores, which members' phones name if a vote or result is missing, and which a rebuild consults",
	},
	{
		Path: datadir.FingerprintFile, Scope: ScopeNode, Backup: BackupNever,
		Contents: "reveals that the directory was copied or put back. Never delete it",
	},
	{
		Path: datadir.SharedFile, Scope: ScopeChain, Backup: BackupForNode, Optional: true,
		Contents: "records that another node has synced with this one, so that a copy of the directory pauses. Never delete it",
	},
	{
		Path: datadir.AbandonedDir, Scope: ScopeNode, Backup: BackupLedger, Dir: true,
		Contents: "entry files with the intact records that were given up after a rebuild",
	},
	{
		Path: backup.DroppedDir, Scope: ScopeNode, Backup: BackupLedger, Dir: true,
		Contents: "entry files with the dropped records that a restore or rebuild took from a backup, including those from `abandoned/`, and own entries that a restored node has set aside",
	},
	{
		Path: health.OldWaitingFile, Scope: ScopeNode, Backup: BackupNever,
		Contents: "an early form of that state: the node may not sign yet",
	},
	{
		Path: health.OldUnreviewedFile, Scope: ScopeNode, Backup: BackupNever,
		Contents: "an early form of that state: readers are suspended",
	},
	{
		Path: health.OldGapFile, Scope: ScopeChain, Backup: BackupForNode, Optional: true,
		Check:    CheckJSON,
		Contents: "an early form of that state: unfinished ballots must announce the restore",
	},
	{
		Path: settings.LegacyDirName, Scope: ScopeNode, Backup: BackupSecret, Dir: true, Private: true,
		Check:    legacy.CheckKeys,
		Contents: "keys, replication state and private records of the original protocol",
	},
	{
		Path: settings.LegacyDirName + "/payload", Scope: ScopeNode, Backup: BackupSecret, Dir: true,
		Contents: "the files of its users",
	},
	{
		Path: backup.ConsoleDirs, Scope: ScopeTemporary, Backup: BackupNever, Dir: true, Private: true,
		Erase:    privacy.ConsoleBackup,
		Contents: "a backup that the console offers or received",
	},
	{
		Path: datadir.RestoringDir, Scope: ScopeTemporary, Backup: BackupNever, Dir: true,
		Contents: "a restore in progress",
	},
	{
		Path: datadir.RebuildingDir, Scope: ScopeTemporary, Backup: BackupNever, Dir: true,
		Contents: "a rebuild that an earlier release began",
	},
	{
		Path: upgrade.Dir + "*", Scope: ScopeTemporary, Backup: BackupNever, Dir: true,
		Contents: "a migration of the ledger in progress",
	},
	{
		Path: store.LedgerDir + ".new", Scope: ScopeTemporary, Backup: BackupNever, Dir: true,
		Contents: "a ledger that is being created",
	},
	{
		Path: "*.lock", Scope: ScopeTemporary, Backup: BackupNever,
		Contents: "empty locks: `accounts.lock`, `journal.lock`, `commands.lock`, `restart.lock`, `sync.lock` and `restore.lock`",
	},
	{
		Path: durable.LockFile, Scope: ScopeTemporary, Backup: BackupNever,
		Contents: "an empty lock",
	},
}
