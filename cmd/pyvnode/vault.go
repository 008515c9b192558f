package main

import (
	"context"
	"errors"
	"io/fs"
	"strings"

	"github.com/google/uuid"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/registry"
	"pyvnode/node/vault"
)

func newVaultCmd(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "vault",
		Short: "Store the private data behind the ledger's random IDs",
		Args:  terminal.SubcommandOnly,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newVaultInitCmd(a), newVaultPutCmd(a), newVaultGetCmd(a), newVaultSearchCmd(a), newVaultRevealCmd(a), newVaultVerifyCmd(a),
		newVaultForgetCmd(a), newVaultRotateCmd(a), newVaultImportCmd(a))
	return cmd
}

// keySource selects the vault's key: a key file or a passphrase. The secret itself is never a
// command-line argument.
type keySource struct {
	used       vault.Key // the key with which the vault was opened
	passphrase terminal.PasswordSource
	file       string
}

func (k *keySource) addFlags(flags *pflag.FlagSet) {
	k.passphrase.Word = "passphrase"
	k.passphrase.AddFlag(flags)
	flags.StringVar(&k.file, "key-file", "", "open the vault with this key file, stored elsewhere, and not with a passphrase")
}

// read returns the key of an existing vault.
func (k *keySource) read(ctx context.Context, a *app) (vault.Key, error) {
	switch {
	case k.file != "" && k.passphrase.File != "":
		return vault.Key{}, terminal.UsageError("--key-file cannot be used with --passphrase-file", "give one of them")
	case k.file != "":
		return vault.ReadKeyFile(k.file, a.cfg.Data())
	}
	text, err := k.passphrase.ReadOnce(ctx, &a.Terminal)
	if err != nil {
		return vault.Key{}, err
	}
	key, err := vault.Passphrase(text)
	if errors.Is(err, vault.ErrPassphrase) {
		return key, vault.ErrWrongKey // no vault can have an invalid passphrase
	}
	return key, err
}

// newKey returns a new key for a vault. It creates the key file if it is missing.
func newKey(ctx context.Context, a *app, passphrase *terminal.PasswordSource, file string) (vault.Key, error) {
	if file != "" {
		key, err := vault.CreateKeyFile(file, a.cfg.Data())
		if errors.Is(err, fs.ErrExist) {
			return vault.ReadKeyFile(file, a.cfg.Data())
		}
		if err == nil {
			a.Talk("made the key file %s: keep a copy of it apart from this machine's backups; without it nobody can open the vault.", file)
		}
		return key, err
	}
	text, err := passphrase.Read(ctx, &a.Terminal)
	if err != nil {
		return vault.Key{}, err
	}
	return vault.Passphrase(text)
}

// openVault calls do with the unlocked vault.
func (a *app) openVault(ctx context.Context, from *keySource, do func(*vault.Vault) error) error {
	key, err := from.read(ctx, a)
	if err != nil {
		return err
	}
	v, err := registry.OpenVault(ctx, a.cfg.Data(), key)
	if err != nil {
		return err
	}
	from.used = key
	err = do(v)
	a.tendOutbox(ctx, v, key)
	return errors.Join(err, v.Close())
}

// oneInput returns an error if more than one of files is standard input.
func oneInput(files ...string) error {
	used := 0
	for _, file := range files {
		if file == "-" {
			used++
		}
	}
	if used > 1 {
		return terminal.UsageError("only one input can come from standard input", "name a file for the other")
	}
	return nil
}

// vaultStatus is the output of vault commands that have no other result.
type vaultStatus struct {
	Status      string      `json:"status"`
	IDs         []uuid.UUID `json:"ids,omitempty"`
	Entries     *int        `json:"entries,omitempty"`
	Overwritten *bool       `json:"overwritten,omitempty"`
	File        string      `json:"file,omitempty"`
}

// printVault prints the result of a vault command.
func (a *app) printVault(status vaultStatus, text string) error {
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, status)
	}
	return terminal.PrintLine(a.Stdout, "%s", text)
}

// warnOfOldCopies warns about the copies that rewriting a vault cannot erase.
func (a *app) warnOfOldCopies(overwritten bool) {
	if overwritten {
		a.Talk("The old file was overwritten. Backups keep theirs, and so may a disk that writes elsewhere.")
	} else {
		a.Talk("The file system did not let the old file be overwritten: its bytes, encrypted, stay on the disk until others replace them. Backups keep theirs.")
	}
}

// parseEntryID parses an entry ID. The error omits the input, which may be a person's name.
func parseEntryID(text string) (uuid.UUID, error) {
	id, err := uuid.Parse(text)
	if err != nil || id.String() != strings.ToLower(text) {
		return id, terminal.UsageError("this is not the ID of an entry",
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
func (a *app) keptUnder(ctx context.Context, ballot string) string {
	if ballot != "" {
		_ = a.askElections(ctx, ledgerSource{}, func(e ballots.Elections) error {
			ballot = registry.KeptUnder(ctx, e, ballot)
			return nil
		})
	}
	return ballot
}
