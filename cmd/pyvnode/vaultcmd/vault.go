package vaultcmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotstores"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookstores"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/privacy"
	"pyvnode/node/core/records"
)

func newVaultCmd(a *cli.App) *cobra.Command {
	return cli.Group("vault", "Store the private data behind the ledger's random IDs",
		newVaultInitCmd(a), newVaultPutCmd(a), newVaultGetCmd(a), newVaultSearchCmd(a), newVaultRevealCmd(a),
		newVaultVerifyCmd(a), newVaultForgetCmd(a), newVaultRotateCmd(a), newVaultImportCmd(a),
		newVaultExportCmd(a), newVaultRecoveryKeyCmd(a), newVaultRecoverCmd(a), newVaultSetAsideCmd(a),
	)
}

// installKey gets a new key for a vault, and passes it to install. It creates the key file if it is
// missing, and removes it again if it is certain that the vault does not use the key.
func installKey(ctx context.Context, a *cli.App, passphrase *terminal.PasswordSource, file string, install func(vault.Key) error) (vault.Key, error) {
	key, created, err := newKey(ctx, a, passphrase, file)
	if err != nil {
		return key, err
	}
	switch err = install(key); {
	case !created:
	case err == nil:
		a.Talk("made the key file %s: keep a copy of it apart from this machine's backups; without it nobody can open the vault.", file)
	case errors.Is(err, vault.ErrExists), errors.Is(err, vault.ErrWrongRecoveryKey), errors.Is(err, vault.ErrNoRecoveryKey):
		err = errors.Join(err, os.Remove(file))
	default:
		a.Talk("made the key file %s: keep it until you know which key opens the vault.", file)
	}
	return key, err
}

// newKey returns a new key for a vault, and reports whether it created the key file.
func newKey(ctx context.Context, a *cli.App, passphrase *terminal.PasswordSource, file string) (key vault.Key, created bool, err error) {
	if file != "" {
		if key, err = vault.CreateKeyFile(file, a.Config.Data()); !errors.Is(err, fs.ErrExist) {
			return key, err == nil, err
		}
		key, err = vault.ReadKeyFile(file, a.Config.Data())
		return key, false, err
	}
	text, err := passphrase.Read(ctx, &a.Terminal)
	if err == nil {
		key, err = vault.Passphrase(text)
	}
	return key, false, err
}

// vaultStatus is the output of vault commands that have no other result.
type vaultStatus struct {
	Status      string      `json:"status"`
	IDs         []uuid.UUID `json:"ids,omitempty"`
	Entries     *int        `json:"entries,omitempty"`
	Overwritten *bool       `json:"overwritten,omitempty"`
	File        string      `json:"file,omitempty"`
	Secret      string      `json:"secret,omitempty"` // a recovery key, or the passphrase of a copy
	Warnings    []string    `json:"warnings,omitempty"`
	Remaining   []string    `json:"remaining,omitempty"` // the copies that were not erased, or keep their key
}

// printVault prints the result of a vault command.
func printVault(a *cli.App, status vaultStatus, text string) error {
	return a.Say(status, "%s", text)
}

// warnOfOldCopies warns about the copies that rewriting a vault cannot erase.
func warnOfOldCopies(a *cli.App, overwritten bool) {
	if overwritten {
		a.Talk("The old file was overwritten. Backups keep theirs, and so may a disk that writes elsewhere.")
	} else {
		a.Talk("The file system did not let the old file be overwritten: its bytes, encrypted, stay on the disk until others replace them. Backups keep theirs.")
	}
	if backup.ErasureNotice(a.Config.Data()) != "" {
		a.Talk("To purge a backup: pyvnode backup DIR --purge")
	}
}

// parseEntryID parses an entry ID. The error omits the input, which may be a person's name.
func parseEntryID(text string) (uuid.UUID, error) {
	id, err := uuid.Parse(text)
	if err != nil || id.String() != strings.ToLower(text) {
		return id, terminal.UsageError("this is not the ID of a vault entry",
			"an ID is like 6f1c0c1e-0d5c-4b67-9d0e-0c1f2a3b4c5d; look for people with: pyvnode vault search, which asks for their names, since others on the machine can see arguments")
	}
	return id, nil
}

// personRows returns a person's non-empty fields, starting with the name.
func personRows(p *vault.Person) [][2]string {
	rows := [][2]string{{"name", p.Name}}
	for _, f := range p.Fields() {
		if f.Text != &p.Name && *f.Text != "" {
			rows = append(rows, [2]string{f.Name, *f.Text})
		}
	}
	return rows
}

// keptUnder returns the ID under which the vault stores a ballot's people. If the ledger is
// unavailable, it returns ballot unchanged.
func keptUnder(ctx context.Context, a *cli.App, ballot string) string {
	if ballot != "" {
		_ = a.WithElections(ctx, cli.Source{}, func(e ballots.Elections) error {
			ballot = registry.KeptUnder(ctx, e, ballot)
			return nil
		})
	}
	return ballot
}

// aliasesOf is like keptUnder, but returns every ID that a book has had.
func aliasesOf(ctx context.Context, a *cli.App, ballot string) []string {
	all := []string{keptUnder(ctx, a, ballot)}
	if ballot == "" {
		return all
	}
	_ = a.WithReader(ctx, func(r *records.Reader) error { // the ID need not be a book's
		b, err := books.NewBooks(r, nil, nil).Balance(ctx, books.BookQuestion{Book: ballot}, nil)
		// The name must be one of the book's IDs, and not merely its title.
		if err == nil && slices.Contains(b.VaultKeys(), ballot) {
			all = b.StableIDOf(b.ID).Keys()
		}
		return err
	})
	return all
}

// ballotID returns the ID of the ballot or book that --ballot names by its ID or its exact title.
func ballotID(ctx context.Context, a *cli.App, name string) (string, error) {
	if vault.CheckBallot(name) == nil {
		return name, nil
	}
	index, err := compartments(ctx, a)
	if err != nil {
		return "", fmt.Errorf("look up the title: %w", err)
	}
	tags := index.Titled(name)
	if len(tags) != 1 {
		return "", terminal.UsageError("--ballot is neither a content ID nor the title of exactly one ballot or book",
			"give its exact title, or its content ID of 64 hex digits")
	}
	return tags[0], nil
}

// compartments returns the index of the vault's compartments. After an error it is incomplete.
func compartments(ctx context.Context, a *cli.App) (privacy.Index, error) {
	index := privacy.NewIndex(node.VaultApps)
	if err := a.WithElections(ctx, cli.Source{}, func(e ballots.Elections) error { return ballotstores.AddCompartments(ctx, index, e) }); err != nil {
		return index, err
	}
	return index, a.WithReader(ctx, func(r *records.Reader) error {
		return bookstores.AddCompartments(ctx, index, books.NewBooks(r, nil, nil))
	})
}
