package node

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots/ballotstores"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookstores"
	"pyvnode/node/apps/files"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/original"
	"pyvnode/node/core/privacy"
	"pyvnode/node/core/records"
	"pyvnode/node/core/stores"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/reach"
	"pyvnode/node/services/logo"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/unconfirmed"
)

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

// Stores has a row for everything that a data directory can contain. A store that is missing here is
// missing from backups too.
var Stores = slices.Concat(nodeStores, relayStores)

var nodeStores = slices.Concat(stores.Core, ballotstores.Stores, bookstores.Stores, files.Stores, serviceStores)

// DataDir returns a data directory that changes its network and key according to [Stores].
func DataDir(path string) datadir.Dir {
	d := Stores.Dir(path)
	d.Open = localapi.OpenLedger
	return d
}

// serviceStores lists the stores of the services and the front ends.
var serviceStores = stores.Table{
	{
		Path: stores.EarlierPattern + store.OwnLedgerDir, Scope: stores.ScopeNode, Backup: stores.BackupSecret, Dir: true, Optional: true,
		Needed:   needsOwnCopy,
		Contents: "this node's own copy; backed up while records that came too late wait, or if it shows that history was rewritten",
	},
	{
		Path: stores.EarlierPattern + "unconfirmed-dismissed", Scope: stores.ScopeNode, Backup: stores.BackupSecret, Optional: true,
		Contents: "marks those records as dismissed",
	},
	{
		Path: stores.EarlierPattern + datadir.ResubmitFile, Scope: stores.ScopeNode, Backup: stores.BackupNever, Cache: true,
		Contents: "marks those records for the node to store again; a restored node leaves that to its administrator",
	},
	{
		Path: mail.File, Scope: stores.ScopeNode, Backup: stores.BackupSecret, Private: true,
		Check: checkMailbox, Rekey: mail.Rekey,
		Contents: "email settings, encrypted with the node's key",
	},
	{
		Path: vault.Dir + "/outbox*", Scope: stores.ScopeChain, Backup: stores.BackupNever, Private: true,
		Contents: "sent and queued email, encrypted",
		Loss:     "the record of sent and queued email is lost: that cancels no voting link, but letters may be sent twice",
	},
	{
		Path: logo.File, Scope: stores.ScopeNode, Backup: stores.BackupForNode, Optional: true,
		Check:    checkLogo,
		Contents: "the organisation's logo",
	},
	{
		// Backed up, because a restored node without it would close a vote in spite of an outage.
		Path: reach.StateFile, Scope: stores.ScopeNode, Backup: stores.BackupSecret, Optional: true, Cache: true,
		Check:    stores.CheckJSON,
		Contents: "public addresses of other parties and relays, the phone test of a tunnel, and outages during voting",
	},
	{
		Path: reach.CertificatesDir, Scope: stores.ScopeNode, Backup: stores.BackupNever, Dir: true, Private: true, Cache: true,
		Check:    reach.CheckCertificates,
		Contents: "the HTTPS certificate, its key and the ACME account",
	},
	{
		Path: original.PersonalFile, Scope: stores.ScopeNode, Backup: stores.BackupForNode,
		Check:    stores.CheckJSON,
		Contents: "whether votes with names or birth dates from original servers and clients may be published",
	},
	{
		Path: "copy-to-check", Scope: stores.ScopeTemporary, Backup: stores.BackupNever, Private: true,
		Erase:    privacy.Entirely,
		Contents: "a copy that the console is checking",
	},
	{
		Path: DownloadsDir, Scope: stores.ScopeTemporary, Backup: stores.BackupNever, Dir: true,
		Contents: "files that the public pages offer",
	},
	{
		Path: WelcomeFile, Scope: stores.ScopeTemporary, Backup: stores.BackupNever, Private: true,
		Contents: "the link that creates the first administrator",
	},
	{
		Path: localapi.Socket, Scope: stores.ScopeTemporary, Backup: stores.BackupNever, Private: true,
		Contents: "the socket through which commands reach the running node; its protocol is internal",
	},
	{
		Path: localapi.File, Scope: stores.ScopeTemporary, Backup: stores.BackupNever, Private: true,
		Contents: "a port and token that replace the socket on Windows, if its path is too long, or if the file system has no sockets",
	},
	{
		Path: ".api-*", Scope: stores.ScopeTemporary, Backup: stores.BackupNever, Dir: true,
		Contents: "a socket that is being created",
	},
}

// relayStores lists the stores of a standalone relay.
var relayStores = stores.Table{
	{
		Path: RelayDir + "/" + identity.File, Scope: stores.ScopeNode, Backup: stores.BackupSecret, Private: true, Unshared: true,
		Check: identity.CheckFile, Snapshot: stores.Unchanging(identity.CheckFile),
		Contents: "the key of a relay, on which its code depends",
	},
	{
		Path: RelayDir + "/" + RelayMembersFile, Scope: stores.ScopeNode, Backup: stores.BackupNever, Cache: true,
		Check:    stores.CheckJSON,
		Contents: "the nodes that enrolled with the relay",
	},
	{
		Path: RelayDir + "/pages", Scope: stores.ScopeNode, Backup: stores.BackupNever,
		Contents: "the node whose pages the relay serves",
	},
	{
		Path: RelayDir + "/" + reach.CertificatesDir, Scope: stores.ScopeNode, Backup: stores.BackupNever, Dir: true, Private: true, Cache: true,
		Check:    reach.CheckCertificates,
		Contents: "the relay's HTTPS certificate",
	},
}

func checkLogo(path string) error {
	_, err := logo.Thumbnail(filepath.Dir(path))
	return err
}

func checkMailbox(path string) error {
	key, err := identity.Read(filepath.Dir(path))
	if err != nil {
		return fmt.Errorf("it cannot be checked without the node's key: %w", err)
	}
	return mail.CheckFile(filepath.Dir(path), key.Seed())
}

// needsOwnCopy reports whether the copy that a final ledger replaced may hold anything of value: the
// proof of a rewrite, or records that missed the end of their network.
func needsOwnCopy(ctx context.Context, r *records.Reader) bool {
	if r.Missing(ctx) != nil { // older copies cannot be compared with their final ledgers
		return true
	}
	for e := range r.History(ctx) {
		if d := e.Dropped(ctx); len(d.Forks) > 0 || len(d.Omissions) > 0 {
			return true
		}
	}

	waiting, err := unconfirmed.List(ctx, r, books.NewBooks(r, nil, nil))
	return err != nil || len(waiting) > 0
}
