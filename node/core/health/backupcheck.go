package health

import (
	"cmp"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/node/base/problem"
)

// The reasons of the warnings about backups.
const (
	BackupFailed      = "backup-failed"
	NoBackup          = "no-backup"
	OldBackup         = "old-backup"
	NextKeyUnsaved    = "next-key-unsaved"
	BackupOutdated    = "backup-outdated"
	BackupMissing     = "backup-missing"
	BackupSameDisk    = "backup-same-disk"
	BackupNoRecipient = "backup-no-recipient"
	KeyShareUnsaved   = "key-share-unsaved"
)

// The maximum ages of the last backup, if none are scheduled.
const (
	backupAge  = 30 * 24 * time.Hour
	unsavedAge = 2 * 24 * time.Hour // if there is newer data that no other node has
)

const backUpAgain = "make a new backup"

// BackupContents identifies the network and the keys of a backup, or of a node that needs one.
type BackupContents struct {
	Network    ledger.Hash     `json:"network"`
	Entries    uint64          `json:"entries"`
	Keys       []ledger.Origin `json:"keys,omitempty"`       // the node's key, and then any next key
	VaultKey   string          `json:"vault_key,omitempty"`  // identifies the secrets that open the vault
	Recipients string          `json:"recipients,omitempty"` // identifies the keys that open the backup
	Removal    string          `json:"removal,omitempty"`    // identifies the last erasure or removal of access

	// These list secret ballots. A backup has the key shares of Shares, and was made after voting began in
	// OpenShares. A node has destroyed its shares of Destroyed.
	Shares     []string `json:"shares,omitempty"`
	OpenShares []string `json:"open_shares,omitempty"`
	Destroyed  []string `json:"-"`
}

// Outdated says why a backup with these contents must be followed by a new one at once, or returns "".
func (c *BackupContents) Outdated(node BackupContents) string {
	switch {
	case c.Lacks(node) != "":
		return c.Lacks(node)
	case c.lacksOpenShare(node):
		return "is from before a secret ballot opened"
	case c.keepsDestroyedShare(node):
		return keepsShare
	case node.Removal != "" && c.Removal != node.Removal:
		return "is from before an erasure, a change of password or the removal of a user or token, which a restore would undo"
	}
	return ""
}

const keepsShare = "still has the key share of a secret ballot, which this node has destroyed"

func (c *BackupContents) lacksOpenShare(node BackupContents) bool {
	return slices.ContainsFunc(node.OpenShares, func(ballot string) bool {
		return c == nil || !slices.Contains(c.OpenShares, ballot)
	})
}

func (c *BackupContents) keepsDestroyedShare(node BackupContents) bool {
	return c != nil && slices.ContainsFunc(c.Shares, func(ballot string) bool { return slices.Contains(node.Destroyed, ballot) })
}

// Lacks says why a backup with these contents would not restore a working node, or returns "".
func (c *BackupContents) Lacks(node BackupContents) string {
	switch {
	case c == nil:
		return "was made by an earlier release, which did not record its keys"
	case len(node.Keys) > 0 && !slices.Contains(c.Keys, node.Keys[0]):
		return "lacks this node's current key, so a restored node could not write"
	case c.lacksNextKey(node):
		return "lacks this node's next key"
	case node.VaultKey != "" && c.VaultKey == "":
		return "lacks the current vault, with the names and receipts"
	case node.VaultKey != "" && c.VaultKey != node.VaultKey:
		return "is from before the vault's passphrase, key file or recovery key changed"
	case node.Recipients != "" && c.Recipients != "" && c.Recipients != node.Recipients:
		return "is encrypted for other keys than those in the settings"
	case c.Network != node.Network:
		return "is from before the parties changed"
	}
	return ""
}

func (c *BackupContents) lacksNextKey(node BackupContents) bool {
	return len(node.Keys) > 1 && (c == nil || !slices.Contains(c.Keys, node.Keys[1]))
}

// BackupCheck answers one question: after the loss of the node's disk, would the last backup restore
// the node as it is now, with the secrets that its owner has now?
type BackupCheck struct {
	Status *Backups
	Log    *BackupLog
	Node   BackupContents // the contents that a backup needs now

	NoRecipient bool  // automatic backups are on, but cannot be made
	Needed      bool  // the node has a key or data that no peer could return
	Unsaved     bool  // some of that data is newer than the backup
	Missing     error // why the backup's files are not where they should be
	SameDisk    bool  // the backup would be lost with the data directory
}

// Warnings returns the most urgent reason why the answer is no, if there is one.
func (c *BackupCheck) Warnings(now time.Time) []Warning {
	w := &warnings{now: now}
	if c.NoRecipient {
		w.warn(BackupNoRecipient, "make a key on the console's Backup page, or set backup_recipients to an age public key and restart",
			"this node makes no automatic backups, because it has no key to encrypt them for").try(problem.ChooseBackupKey)
		return w.all
	}
	w.checkBackups(c.Status)
	last := c.Log.Last()
	lacks := c.Log.Contents.Outdated(c.Node)
	stale := slices.IndexFunc(c.Log.Destinations, func(d Destination) bool { return d.Contents.keepsDestroyedShare(c.Node) })

	switch {
	case len(w.all) > 0:
	case c.Status.Every == 0 && c.Log.Contents.lacksOpenShare(c.Node):
		w.warn(KeyShareUnsaved, "back up now, or turn on automatic backups",
			"a secret ballot has opened since the last backup: if this computer is lost, so is its key").try(problem.BackUp)
	case c.Status.Every == 0 && c.Log.Undownloaded && len(c.Node.OpenShares) > 0:
		w.warn(KeyShareUnsaved, "download both files on the console's Backup page, or back up again",
			"the last backup is not fully downloaded: if this computer is lost, so is the key of a secret ballot").try(problem.BackUp)
	case stale >= 0:
		dir := c.Log.Destinations[stale].Dir
		w.warn(BackupOutdated, "back up there again, which deletes it", "the backup in %s %s", dir, keepsShare).try(problem.BackUp, dir)
	case last != nil && c.Log.External:
	case c.Log.Contents.lacksNextKey(c.Node):
		w.warn(NextKeyUnsaved, "back up now: once the key is replaced, older backups cannot write any more",
			"this node's next key is in no backup").try(problem.BackUp)
	case last == nil && c.Needed:
		w.warn(NoBackup, "back up to another disk",
			"there is no backup: if this computer is lost, so are its key and private details").try(problem.BackUp)
	case last == nil:
	case lacks != "":
		w.warn(BackupOutdated, backUpAgain, "the last backup %s", lacks).try(problem.BackUp)
	case c.Missing != nil:
		w.warn(BackupMissing, "check that its disk is mounted, then back up again",
			"the last backup cannot be used: %s", problem.MessageOf(c.Missing)).try(problem.BackUp, last.Dir)
	case c.Unsaved && c.Status.Every == 0 && now.Sub(cmp.Or(last.Secrets, last.Time)) > unsavedAge:
		w.warn(OldBackup, backUpAgain, "this computer has the only copy of changes since the backup of %s",
			cmp.Or(last.Secrets, last.Time).UTC().Format(onDay)).try(problem.BackUp)
	case c.SameDisk:
		w.warn(BackupSameDisk, "check that the disk for "+last.Dir+" is mounted, or back up to another disk",
			"the last backup is on the same disk as the records, and would be lost with them").try(problem.BackUp)
	}
	return w.all
}

// BackupWarning returns the warning of the [BackupCheck] among a node's warnings, or nil.
func BackupWarning(all []Warning) *Warning {
	for i, w := range all {
		switch w.Reason {
		case BackupFailed, NoBackup, OldBackup, NextKeyUnsaved, BackupOutdated, BackupMissing, BackupSameDisk,
			BackupNoRecipient, KeyShareUnsaved:
			return &all[i]
		}
	}
	return nil
}

// checkBackups is the part of the [BackupCheck] that needs only a status: failures and age.
func (w *warnings) checkBackups(b *Backups) {
	most := backupAge
	if b != nil && b.Every > 0 {
		most = 2 * b.Every
	}
	switch {
	case b == nil:
	case b.Error != "" && b.ByNode:
		w.warn(BackupFailed, "fix that. The warning ends once the node itself has made a backup, which it tries again "+
			"by itself and after a restart. To have a backup meanwhile, make one by hand",
			"the last backup failed: %s", b.Error).try(problem.BackUp)
	case b.Error != "":
		w.warn(BackupFailed, "fix that, then back up again", "the last backup failed: %s", b.Error).try(problem.BackUp)
	case b.Last == nil:
	case b.Last.Time.Sub(w.now) > clockPast:
		w.warn(OldBackup, "check this machine's clock, then back up again", "the age of the last backup is unknown: it is dated %s",
			b.Last.Time.UTC().Format(onDay)).try(problem.BackUp, b.Last.Dir)
	case w.now.Sub(b.Last.Time) > most:
		w.warn(OldBackup, "back this node up", "the last good backup is old: it is from %s", b.Last.Time.UTC().Format(onDay)).try(problem.BackUp, b.Last.Dir)
	case !b.Last.Secrets.IsZero() && w.now.Sub(b.Last.Secrets) > most:
		w.warn(OldBackup, backUpAgain, "the secrets in the last backup, such as the vault, are old: they are from %s",
			b.Last.Secrets.UTC().Format(onDay)).try(problem.BackUp, b.Last.Dir)
	}
}
