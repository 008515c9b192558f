package stores

import (
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/upgrade"
	"pyvnode/legacy"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/drafts"
	"pyvnode/node/apps/ballots/electionapp"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/files"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/settings"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/network/founding"
	"pyvnode/node/core/original"
	"pyvnode/node/core/records/keyindex"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/reach"
	"pyvnode/node/services/logo"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/privacy"
)

// SettingsFile is the name of the configuration file in a backup. It is restored into the data
// directory, where no node reads it.
const SettingsFile = "config.json"

// DownloadsDir is the subdirectory that caches the public pages' downloads. It can be deleted while
// the node is stopped.
const DownloadsDir = "downloads"

// WelcomeFile is the file in a data directory that opens the setup page for the first
// administrator.
const WelcomeFile = "setup.html"

// RelayDir is the directory, in a data directory, of a standalone relay. The relay has
// its own key, so that it can never be mistaken for the node.
const RelayDir = "relay"

// RelayMembersFile is the file in [RelayDir] that lists the nodes that have enrolled.
const RelayMembersFile = "members.json"

const (
	earlierPattern = store.EarlierDir + "/*/"
	disclosuresDir = "disclosures"
)

// storeTable has a row for everything that a data directory can contain. The genesis document and the
// ledger come first: moves and removals run backwards, so that an interrupted one is resumed.
var storeTable = []Store{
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
		Path: handover.ChainFile, Scope: ScopeNode, Backup: BackupPlain,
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
		Path: datadir.PendingJoinFile, Scope: ScopeNode, Backup: BackupNever,
		Contents: "a failed `network join`, which `run` and `open` complete instead of creating a network",
	},
	{
		Path: store.EarlierDir + "/*", Scope: ScopeNode, Backup: BackupNever, Dir: true,
		Contents: "a data directory for each earlier network",
	},
	{
		Path: earlierPattern + store.GenesisFile, Scope: ScopeNode, Backup: BackupLedger,
		Contents: "that network's founding document",
	},
	{
		Path: earlierPattern + store.LedgerDir, Scope: ScopeNode, Backup: BackupLedger, Dir: true,
		Contents: "its final ledger",
	},
	{
		Path: earlierPattern + store.OwnLedgerDir, Scope: ScopeNode, Backup: BackupSecret, Dir: true, Optional: true,
		Needed:   needsOwnCopy,
		Contents: "this node's own copy; backed up while records that came too late wait, or if it shows that history was rewritten",
	},
	{
		Path: earlierPattern + store.DamagedLedgerDir, Scope: ScopeNode, Backup: BackupNever, Dir: true,
		Contents: "a damaged copy that was replaced. It may have dropped records, so make a backup before you delete it",
	},
	{
		Path: earlierPattern + "unconfirmed-dismissed", Scope: ScopeNode, Backup: BackupSecret, Optional: true,
		Contents: "marks those records as dismissed",
	},
	{
		Path: earlierPattern + datadir.CheckpointsFile, Scope: ScopeNode, Backup: BackupSecret,
		Check:    checkEarlierCheckpoints,
		Contents: "its cosigned checkpoints, for ledger receipts. Keys that have left cannot sign them again",
	},
	{
		Path: earlierPattern + vault.Dir, Scope: ScopeNode, Backup: BackupSecret, Dir: true, Private: true,
		Check: vault.Check, Snapshot: snapshotVault, Erase: privacy.FromVault,
		Contents: "its vault, if the successor was not certified",
	},
	{
		Path: earlierPattern + trustee.Dir, Scope: ScopeNode, Backup: BackupNever, Dir: true, Private: true,
		Contents: "its remaining key shares",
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
		Check: checkDeriver, Snapshot: unchanging(checkDeriver),
		Rekey:    func(data string, _, _ []byte) error { return identity.KeepDeriver(data) },
		Contents: "the secret that recognises imported bank statements after the key is replaced",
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
		Path: mail.File, Scope: ScopeNode, Backup: BackupSecret, Private: true,
		Check: checkMailbox, Rekey: mail.Rekey,
		Contents: "email settings, encrypted with the node's key",
	},
	{
		Path: vault.Dir, Scope: ScopeChain, Backup: BackupSecret, Dir: true, Private: true,
		Check: vault.Check, Snapshot: snapshotVault, Erase: privacy.FromVault,
		Contents: "names, other private details and attached receipts, encrypted",
	},
	{
		Path: vault.Dir + "/outbox*", Scope: ScopeChain, Backup: BackupNever, Private: true,
		Contents: "sent and queued email, encrypted",
		Loss:     "the record of sent and queued email is lost: that cancels no voting link, but letters may be sent twice",
	},
	{
		Path: vault.Dir + "/codes*", Scope: ScopeChain, Backup: BackupNever, Dir: true, Private: true,
		Erase:    privacy.FromCards,
		Contents: "the codes of voting cards made in the console, encrypted",
		Loss:     cardsLoss,
	},
	{
		Path: vault.ImportPattern, Scope: ScopeTemporary, Backup: BackupNever, Dir: true, Private: true,
		Erase:    privacy.Entirely,
		Contents: "another treasurer's copy, while it is imported",
	},
	{
		Path: disclosuresDir, Scope: ScopeNode, Backup: BackupNever, Dir: true, Private: true, Cache: true,
		Rekey: dropDisclosures, Erase: privacy.FromDisclosures,
		Contents: "payees and invoices of proposed payments, encrypted for the approver",
	},
	{
		Path: files.Dir, Scope: ScopeNode, Backup: BackupNever, Dir: true, Private: true,
		Contents: "notarised files, which are not encrypted, and markers of erased ones",
	},
	{
		// Each file is a store of its own, so that a missing or damaged one keeps its last copy.
		Path: files.OwnDir + "/*", Scope: ScopeNode, Backup: BackupSecret,
		Contents: "the files that this party added, and a marker for each file that it erased",
	},
	{
		Path: files.ReceivedDir, Scope: ScopeNode, Backup: BackupNever, Dir: true,
		Contents: "the files that other parties shared with this one",
		Loss:     "other parties' files are not in the backup: the node fetches them again from a party that still has them",
	},
	{
		Path: files.PartialDir, Scope: ScopeTemporary, Backup: BackupNever, Dir: true,
		Contents: "files that are being uploaded or fetched",
	},
	{
		Path: trustee.Dir, Scope: ScopeNetwork, Backup: BackupNever, Dir: true, Private: true,
		Contents: "key shares of secret ballots",
		Loss:     "key shares of secret ballots are lost: load the copies that the officer saved",
	},
	{
		Path: trustee.Dir + "/*.progress", Scope: ScopeNetwork, Backup: BackupNever,
		Contents: "the progress of each key share",
	},
	{
		Path: "cards", Scope: ScopeNode, Backup: BackupNever, Dir: true, Private: true,
		Erase:    privacy.FromCards,
		Contents: "the address on printed cards, and plain card files of an early release until the vault is unlocked",
		Loss:     cardsLoss,
	},
	{
		Path: ballots.AgendaDir + "/*.json", Scope: ScopeNode, Backup: BackupSecret, Private: true,
		Check:    checkJSON,
		Erase:    privacy.FromAgenda,
		Contents: "the agenda of each meeting",
	},
	{
		Path: drafts.Dir + "/*.json", Scope: ScopeNode, Backup: BackupSecret, Private: true, Optional: true,
		Check:    checkJSON,
		Contents: "votes and meetings that are not published yet",
	},
	{
		Path: ballots.HoldsDir + "/*.json", Scope: ScopeNode, Backup: BackupSecret, Private: true, Optional: true,
		Check:    checkJSON,
		Contents: "marks the votes from the console, which do not close by themselves after an outage",
	},
	{
		Path: bank.MappingsFile, Scope: ScopeNode, Backup: BackupSecret, Private: true,
		Check:    checkJSON,
		Contents: "how to read each account's bank statements",
	},
	{
		Path: treasury.BacklogDir, Scope: ScopeNode, Backup: BackupSecret, Private: true, Dir: true, Optional: true,
		Contents: "the dates, amounts and balances of imported bank statements, and the result of their last check",
	},
	{
		Path: bank.ProfilesDir, Scope: ScopeNode, Backup: BackupSecret, Dir: true, Optional: true,
		Contents: "your own profiles for bank statements",
	},
	{
		Path: settings.ChosenFile, Scope: ScopeNode, Backup: BackupSecret, Private: true,
		Check:    settings.CheckChosen,
		Contents: "settings chosen in the console",
	},
	{
		Path: SettingsFile, Scope: ScopeNode, Backup: BackupPlain, Optional: true,
		Contents: "the configuration file from a backup. Nodes do not read this copy",
	},
	{
		Path: settings.StartedFile, Scope: ScopeNode, Backup: BackupNever, Cache: true,
		Contents: "the settings with which the node last started, for commands",
	},
	{
		Path: logo.File, Scope: ScopeNode, Backup: BackupPlain, Optional: true,
		Check:    checkLogo,
		Contents: "the organisation's logo",
	},
	{
		Path: settings.BootstrapFile, Scope: ScopeNode, Backup: BackupPlain, Optional: true,
		Check:    checkPeerList,
		Contents: "the peer list, which you may edit",
	},
	{
		Path: datadir.RememberedFile, Scope: ScopeChain, Backup: BackupPlain, Optional: true, Cache: true,
		Check:    checkJSON,
		Contents: "addresses of nodes seen before",
	},
	{
		Path: health.BacklogFile, Scope: ScopeNetwork, Backup: BackupNever,
		Contents: "the peers that reported ledger entries which this node lacks",
	},
	{
		// Backed up, because a restored node without it would close a vote in spite of an outage.
		Path: reach.StateFile, Scope: ScopeNode, Backup: BackupSecret, Optional: true, Cache: true,
		Check:    checkJSON,
		Contents: "public addresses of other parties and relays, the phone test of a tunnel, and outages during voting",
	},
	{
		Path: reach.CertificatesDir, Scope: ScopeNode, Backup: BackupNever, Dir: true, Private: true, Cache: true,
		Check:    reach.CheckCertificates,
		Contents: "the HTTPS certificate, its key and the ACME account",
	},
	{
		Path: RelayDir + "/" + identity.File, Scope: ScopeNode, Backup: BackupSecret, Private: true, Unshared: true,
		Check: identity.CheckFile, Snapshot: unchanging(identity.CheckFile),
		Contents: "the key of a relay, on which its code depends",
	},
	{
		Path: RelayDir + "/" + RelayMembersFile, Scope: ScopeNode, Backup: BackupNever, Cache: true,
		Check:    checkJSON,
		Contents: "the nodes that enrolled with the relay",
	},
	{
		Path: RelayDir + "/pages", Scope: ScopeNode, Backup: BackupNever,
		Contents: "the node whose pages the relay serves",
	},
	{
		Path: RelayDir + "/" + reach.CertificatesDir, Scope: ScopeNode, Backup: BackupNever, Dir: true, Private: true, Cache: true,
		Check:    reach.CheckCertificates,
		Contents: "the relay's HTTPS certificate",
	},
	{
		Path: datadir.CosignedFile, Scope: ScopeNetwork, Backup: BackupNever,
		Check:    checkJSON,
		Contents: "the checkpoints that this node signed, so that it never signs an older one",
	},
	{
		Path: datadir.CheckpointsFile, Scope: ScopeNetwork, Backup: BackupSecret, Optional: true, Cache: true,
		Check:    checkJSON,
		Contents: "cosigned checkpoints, for ledger receipts while their writers are offline",
	},
	{
		Path: electionapp.CheckedFile, Scope: ScopeNetwork, Backup: BackupNever, Cache: true,
		Contents: "the votes whose signatures were verified",
	},
	{
		Path: electionapp.ProofsFile, Scope: ScopeNetwork, Backup: BackupNever, Cache: true,
		Contents: "the secret votes whose proofs were verified",
	},
	{
		Path: health.AuditFile, Scope: ScopeNetwork, Backup: BackupNever, Cache: true,
		Check:    checkJSON,
		Contents: "the result of the last audit",
	},
	{
		Path: health.ForeignFile, Scope: ScopeNode, Backup: BackupPlain, Optional: true,
		Check:    checkJSON,
		Contents: "the alarm that someone else used this node's key",
	},
	{
		Path: health.AcknowledgedFile, Scope: ScopeNode, Backup: BackupPlain, Optional: true,
		Check:    checkJSON,
		Contents: "the evidence that an auditor has acknowledged",
	},
	{
		Path: health.BackupFile, Scope: ScopeNode, Backup: BackupNever,
		Contents: "where and when the node was backed up; a restore recreates it",
	},
	{
		Path: health.EvidenceDir, Scope: ScopeNode, Backup: BackupPlain, Dir: true, Optional: true,
		Contents: "evidence of forks in earlier networks, and of second successors",
	},
	{
		// Not backed up, because a restored ledger may be older than the one that was compared.
		Path: health.ComparisonsFile, Scope: ScopeNetwork, Backup: BackupNever, Cache: true,
		Check:    checkJSON,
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
		Check:    checkJSON,
		Contents: "the times of past restores, which members' phones name if a vote or result is missing, and which a rebuild consults",
	},
	{
		Path: datadir.FingerprintFile, Scope: ScopeNode, Backup: BackupNever,
		Contents: "reveals that the directory was copied or put back. Never delete it",
	},
	{
		Path: datadir.SharedFile, Scope: ScopeChain, Backup: BackupPlain, Optional: true,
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
		Path: health.OldGapFile, Scope: ScopeChain, Backup: BackupPlain, Optional: true,
		Check:    checkJSON,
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
		Path: original.PersonalFile, Scope: ScopeNode, Backup: BackupPlain,
		Check:    checkJSON,
		Contents: "whether votes with names or birth dates from original servers may be published",
	},
	{
		Path: backup.ConsoleDirs, Scope: ScopeTemporary, Backup: BackupNever, Dir: true, Private: true,
		Erase:    privacy.ConsoleBackup,
		Contents: "a backup that the console offers or received",
	},
	{
		Path: "copy-to-check", Scope: ScopeTemporary, Backup: BackupNever, Private: true,
		Erase:    privacy.Entirely,
		Contents: "a copy that the console is checking",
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
		Path: DownloadsDir, Scope: ScopeTemporary, Backup: BackupNever, Dir: true,
		Contents: "files that the public pages offer",
	},
	{
		Path: WelcomeFile, Scope: ScopeTemporary, Backup: BackupNever, Private: true,
		Contents: "the link that creates the first administrator",
	},
	{
		Path: localapi.Socket, Scope: ScopeTemporary, Backup: BackupNever, Private: true,
		Contents: "the socket through which commands reach the running node; its protocol is internal",
	},
	{
		Path: localapi.File, Scope: ScopeTemporary, Backup: BackupNever, Private: true,
		Contents: "a port and token that replace the socket on Windows, if its path is too long, or if the file system has no sockets",
	},
	{
		Path: ".api-*", Scope: ScopeTemporary, Backup: BackupNever, Dir: true,
		Contents: "a socket that is being created",
	},
	{
		Path: "*.lock", Scope: ScopeTemporary, Backup: BackupNever,
		Contents: "empty locks: `accounts.lock`, `journal.lock`, `commands.lock`, `restart.lock`, `sync.lock` and `restore.lock`",
	},
	{
		Path: durable.LockFile, Scope: ScopeTemporary, Backup: BackupNever,
		Contents: "an empty lock",
	},
	{
		Path: trustee.Dir + "/lock", Scope: ScopeTemporary, Backup: BackupNever,
		Contents: "an empty lock",
	},
}

// cardsLoss is the Loss of both stores of voting cards, which a restore reports in one line.
const cardsLoss = "voting cards cannot be printed again: replace those that were not handed out"
