package cli

import (
	"context"
	"errors"
	"io"
	"os"

	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/serviceops"
)

// KeySource selects the vault's key: a key file or a passphrase. The secret itself is never a
// command-line argument.
type KeySource struct {
	Used       vault.Key // the key with which the vault was opened
	Passphrase terminal.PasswordSource
	File       string
}

// AddFlags adds --passphrase-file and --key-file.
func (k *KeySource) AddFlags(flags *pflag.FlagSet) {
	k.Passphrase.Word = "passphrase"
	k.Passphrase.AddFlag(flags)
	flags.StringVar(&k.File, "key-file", "", "open the vault with this key file instead of a passphrase")
}

// Read returns the key of an existing vault.
func (k *KeySource) Read(ctx context.Context, a *App) (vault.Key, error) {
	if err := a.Config.DataError(); err != nil {
		return vault.Key{}, err
	}
	switch {
	case k.File != "" && k.Passphrase.File != "":
		return vault.Key{}, terminal.UsageError("--key-file cannot be used with --passphrase-file", "give one of them")
	case k.File != "":
		return vault.ReadKeyFile(k.File, a.Config.Data())
	}
	text, err := k.Passphrase.ReadOnce(ctx, &a.Terminal)
	if err != nil {
		return vault.Key{}, err
	}
	key, err := vault.Passphrase(text)
	if errors.Is(err, vault.ErrPassphrase) {
		return key, vault.ErrWrongKey // no vault can have an invalid passphrase
	}
	return key, err
}

// WithVault calls do with the unlocked vault.
func (a *App) WithVault(ctx context.Context, from *KeySource, do func(*vault.Vault) error) error {
	key, err := from.Read(ctx, a)
	if err != nil {
		return err
	}
	v, err := registry.OpenVault(ctx, a.Config.Data(), key)
	if err != nil {
		return err
	}
	from.Used = key
	err = do(v)
	a.tendOutbox(ctx, v, key)
	return errors.Join(err, v.Close())
}

// tendOutbox erases the emailed codes and addresses that are no longer needed, and lets a running
// node continue sending. A failure is only a warning, because the command itself has succeeded.
func (a *App) tendOutbox(ctx context.Context, v *vault.Vault, key vault.Key) {
	if !vault.HasOutbox(a.Config.Data()) {
		return
	}
	err := a.WithSource(ctx, Source{}, func(c *localapi.Client) error {
		_, err := localapi.Call(ctx, c, serviceops.ResumeMail, serviceops.KeyedMailing{Routine: true}.Keyed(key), nil)
		return err
	}, func(r *records.Reader) error {
		return mail.Sweep(ctx, v, ballots.NewOfficeReader(r, nil))
	})
	rotated := err != nil && explain.Error(err).Reason == explain.Error(vault.ErrWrongKey).Reason // by this command
	if err != nil && !rotated && !errors.Is(err, context.Canceled) {
		a.Log.Warn("emailed codes that are no longer needed could not be erased", "error", err)
	}
}

// ReadQuery reads the text for a vault search from file or, if file is empty, from a prompt.
func (a *App) ReadQuery(ctx context.Context, file string) (text string, err error) {
	switch {
	case file == "-":
		text, err = terminal.ReadLine(a.Stdin)
	case file != "":
		err = terminal.WithFile(file, func(f *os.File) error { text, err = terminal.ReadLine(f); return err })
	case terminal.IsTerminal(a.Stdin):
		return a.AskShown(ctx, "name, telephone, e-mail or number: ")
	default:
		return "", terminal.UsageError("there is no terminal to ask for the search text", "give a file that holds it: --query-file FILE, or - for standard input")
	}
	if errors.Is(err, io.EOF) {
		return "", nil // an empty query matches nothing
	}
	return text, err
}
