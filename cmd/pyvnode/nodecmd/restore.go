package nodecmd

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"filippo.io/age"
	"github.com/spf13/cobra"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/gctune"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node"
	"pyvnode/node/backup"
	"pyvnode/node/health"
	"pyvnode/node/operations"
	"pyvnode/node/settings"
)

func newRestoreCmd(a *cli.App) *cobra.Command {
	var identity string
	var noSecrets bool
	from := terminal.PasswordSource{Word: "passphrase"}
	cmd := &cobra.Command{
		Use:   "restore DIR",
		Short: "Restore a data directory from a backup",
		Long: `Restores the backup in DIR into an empty or missing data directory. Every file and entry is verified; if
any is invalid, nothing is restored.

Peers may hold entries that this node signed after the backup, so it signs nothing until it has caught up. Start it with
"pyvnode run" and the same peers as before. Never run it alongside the old node.

Give --alone only if no other node ever had the ledger. Entries signed after the backup are then lost. If another node
does hold them, this node forks its log, which is then frozen permanently.`,
		Example: `  pyvnode restore /mnt/usb/pyvnode --identity key.txt
  pyvnode --data restored restore /mnt/usb/pyvnode --no-secrets`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, args []string) error {
			o := node.RestoreOptions{Options: a.NodeOptions()}
			if !noSecrets {
				o.Unlock = func(passphrase bool) ([]age.Identity, error) {
					if passphrase {
						return passphraseIdentity(cmd.Context(), a, &from)
					}
					return readIdentities(identity)
				}
			}
			return restore(cmd.Context(), a, args[0], o)
		},
	}
	terminal.AddSettings(cmd.Flags(), terminal.OfWriting)
	flags := cmd.Flags()
	flags.StringVar(&identity, "identity", "", "file with the private key of a recipient, as age-keygen writes it")
	flags.BoolVar(&noSecrets, "no-secrets", false, "leave out secrets: the node gets no key, and can only read and check")
	from.AddFlag(flags)
	return cmd
}

func passphraseIdentity(ctx context.Context, a *cli.App, from *terminal.PasswordSource) ([]age.Identity, error) {
	text, err := from.ReadOnce(ctx, &a.Terminal)
	if err != nil {
		return nil, err
	}
	return backup.Passphrase(text)
}

// readIdentities reads age private keys from a file.
func readIdentities(file string) (keys []age.Identity, err error) {
	if file == "" {
		return nil, terminal.UsageError("the secrets in this backup, among them the node's key, are encrypted",
			"give the private key of a recipient with --identity, or leave them out with --no-secrets")
	}
	err = terminal.WithFile(file, func(f *os.File) (err error) {
		// Windows editors add a byte order mark, and PowerShell writes UTF-16.
		keys, err = age.ParseIdentities(transform.NewReader(f, unicode.BOMOverride(transform.Nop)))
		if err != nil { // its text can quote the key
			return terminal.UsageError(file+" is not a valid file of age private keys", "each line must be a comment, or a whole key that begins with AGE-SECRET-KEY-")
		}
		return nil
	})
	return keys, err
}

func restore(ctx context.Context, a *cli.App, from string, o node.RestoreOptions) error {
	gctune.SetPercent(50) // the machine may have little memory
	p := a.Progress("restoring", "entries", 0)
	o.Progress = p.Tell
	var m *backup.Manifest
	err := operations.Restore.Do(ctx, a.Caller(), from, func(n *operations.Note) (err error) {
		if m, err = node.Restore(ctx, from, o); err == nil {
			n.Detail = m.Time.Format(time.RFC3339)
		}
		return err
	})
	p.Stop()
	if err != nil {
		return err
	}
	warnOfLostShares(ctx, a)
	data, whose := a.Config.Data(), "without its key"
	secrets := o.Unlock != nil && !m.Secrets().IsZero()
	if secrets && m.Origin != nil {
		whose = m.Origin.String()
	}
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, struct {
			Data    string         `json:"data"`
			Origin  *ledger.Origin `json:"origin"` // the node that was backed up
			Time    time.Time      `json:"time"`
			Entries uint64         `json:"entries"`
			Secrets bool           `json:"secrets"`
		}{data, m.Origin, m.Time, m.Entries, secrets})
	}
	if err := terminal.Pairs(a.Stdout,
		[2]string{"restored", data},
		[2]string{"node", whose},
		[2]string{"network", fmt.Sprintf("%s (%s)", m.Name, m.Held.Network)},
		[2]string{"entries", fmt.Sprintf("%d, as of %s", m.Entries, terminal.UTC(m.Time))}); err != nil {
		return err
	}
	file := filepath.Join(data, node.SettingsFile)
	if _, err := os.Lstat(file); err == nil {
		a.Talk("The settings are in %s, where no node reads them: check what still applies, and put it back in its place.", file)
	}
	switch {
	case !secrets:
		a.Talk("Next: put identity.pem back from your own copy, then pyvnode run%s. Without it this directory can be read and checked.", a.DataFlag())
	case a.Config.Bool(settings.Alone):
		a.Talk("Next: pyvnode run%s. It goes on from here: what was signed after the backup is considered lost.", a.DataFlag())
	default:
		a.Talk("Next: pyvnode run%s. It signs nothing before others have said how far its log goes. Never run the old node again.", a.DataFlag())
	}
	return nil
}

// warnOfLostShares names the secret ballots whose key shares a restored node lacks.
func warnOfLostShares(ctx context.Context, a *cli.App) {
	err := a.WithNode(ctx, func(n *node.Node) error {
		warnings, err := n.ShareWarnings(ctx)
		for _, w := range (health.Status{Warnings: warnings}).With(cli.CommandOf).Warnings {
			a.Talk("Warning: %s.\n  %s", w.Message, w.Hint)
		}
		return err
	})
	if err != nil {
		a.Log.Warn("the node is restored, but its key shares could not be checked", "error", err)
	}
}
