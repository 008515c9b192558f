package nodecmd

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"filippo.io/age"
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
	"pyvnode/node/backup"
	"pyvnode/node/ballots/trustee"
	"pyvnode/node/operations"
	"pyvnode/node/problem"
	"pyvnode/node/settings"
)

func newBackupCmd(a *cli.App) *cobra.Command {
	var recipients []string
	var passphrase bool
	from := terminal.PasswordSource{Word: "passphrase"}
	cmd := &cobra.Command{
		Use:   "backup [DIR]",
		Short: "Bring a backup of this node up to date",
		Long: `Updates the backup in DIR, by default the setting backup_dir, with the ledger, the peer list and the
configuration file. The node may keep running. Each run writes and verifies only new data; the previous backup stays
intact until it succeeds.

Secrets are the node's key, users, vault, journal and the files of original clients. They are encrypted into one file
with age (https://age-encryption.org), for backup_recipients, --recipient or a passphrase. Without one of these, secrets
are omitted, and you must keep your own copy of identity.pem. Voting cards are never backed up.`,
		Example: `  pyvnode backup /mnt/usb/pyvnode --recipient age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p
  pyvnode backup /mnt/usb/pyvnode --passphrase`,
		Args:    terminal.Arguments(cobra.MaximumNArgs(1)),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, args []string) error {
			o := node.BackupOptionsOf(a.Config, a.Log)
			if len(args) > 0 {
				o.Dir = args[0]
			}
			if o.Dir == "" {
				return terminal.UsageError("no directory was given, and the setting backup_dir is empty", terminal.HelpHint(cmd))
			}
			to, err := backupRecipients(cmd.Context(), a, recipients, passphrase, &from)
			if err != nil {
				return err
			}
			if len(to) > 0 {
				o.Recipients = to
			}
			return a.WithNode(cmd.Context(), func(n *node.Node) error { return backUp(cmd.Context(), a, n, o) })
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVar(&recipients, "recipient", nil, "age public key to encrypt the secrets to, or a file of such keys; repeat for more")
	flags.BoolVar(&passphrase, "passphrase", false, "ask for a passphrase to encrypt the secrets")
	from.AddFlag(flags)
	return cmd
}

// PassphraseWork is the scrypt work factor, as a power of two. Tests lower it; 0 means age's
// default.
var PassphraseWork int

// backupRecipients returns the age recipients given by flags, if any.
func backupRecipients(ctx context.Context, a *cli.App, named []string, ask bool, from *terminal.PasswordSource) (all []age.Recipient, err error) {
	if ask || from.File != "" {
		if len(named) > 0 {
			return nil, terminal.UsageError("a passphrase cannot be used with --recipient", "give one of them")
		}
		text, err := from.Read(ctx, &a.Terminal)
		if err != nil {
			return nil, err
		}
		to, err := age.NewScryptRecipient(text)
		if err != nil {
			return nil, terminal.UsageError(err.Error(), "")
		}
		if PassphraseWork > 0 {
			to.SetWorkFactor(PassphraseWork)
		}
		return []age.Recipient{to}, nil
	}
	for _, text := range named {
		some, err := readRecipients(text)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	if len(all) > 0 {
		if err := settings.CheckRecipients(all); err != nil {
			return nil, terminal.UsageError("--recipient: "+err.Error(), "give public keys of one type")
		}
	}
	return all, nil
}

// readRecipients parses an age public key, or reads a file of such keys.
func readRecipients(text string) (all []age.Recipient, err error) {
	parse := func(in io.Reader) error {
		if all, err = age.ParseRecipients(in); err != nil {
			return terminal.UsageError("--recipient: "+err.Error(), "\"age-keygen -o key.txt\" makes a key and prints its public key, which begins with age1")
		}
		return nil
	}
	if strings.HasPrefix(text, "age1") {
		err = parse(strings.NewReader(text))
	} else {
		err = terminal.WithFile(text, func(f *os.File) error { return parse(f) })
	}
	return all, err
}

func backUp(ctx context.Context, a *cli.App, n *node.Node, o node.BackupOptions) error {
	p := a.Progress("backing up", "entries", 0)
	o.Progress = p.Tell
	var m *backup.Manifest
	err := operations.BackUp.Do(ctx, a.Caller(), o.Dir, func(*operations.Note) (err error) {
		m, err = node.Backup(ctx, n, o)
		return err
	})
	p.Stop()
	if err != nil {
		return err
	}
	if shares, _ := trustee.In(o.Data).Ballots(); len(shares) > 0 {
		a.Talk("The backup leaves out this node's %s of secret ballots. Save each with \"pyvnode election trustee save\".",
			problem.Plural(len(shares), "key share", "key shares"))
	}
	return printBackup(a, o.Dir, m)
}

// printBackup prints a summary of a backup.
func printBackup(a *cli.App, dir string, m *backup.Manifest) error {
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, struct {
			Dir     string    `json:"dir"`
			Time    time.Time `json:"time"`
			Entries uint64    `json:"entries"`
			Files   int       `json:"files"`
			Bytes   int64     `json:"bytes"`
			Secrets time.Time `json:"secrets,omitzero"`
		}{dir, m.Time, m.Entries, len(m.Files), m.Size(), m.Secrets()})
	}
	secrets := "encrypted"
	switch at := m.Secrets(); {
	case at.IsZero():
		secrets = "none are in it, not even the node's key: name a --recipient, or keep a copy of identity.pem yourself"
	case at != m.Time:
		secrets = "encrypted, as they were on " + terminal.UTC(at)
	}
	return terminal.Pairs(a.Stdout,
		[2]string{"backup", dir},
		[2]string{"entries", fmt.Sprint(m.Entries)},
		[2]string{"files", fmt.Sprintf("%d, %d bytes", len(m.Files), m.Size())},
		[2]string{"secrets", secrets})
}
