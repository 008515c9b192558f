package nodecmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"filippo.io/age"
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/node"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/operations"
	"pyvnode/node/maintenance/recovery"
)

func newBackupCmd(a *cli.App) *cobra.Command {
	var recipients, acceptLoss []string
	var passphrase, list, purge, copied, begin bool
	from := terminal.PasswordSource{Word: "passphrase"}
	cmd := &cobra.Command{
		Use:   "backup [DIR]",
		Short: "Bring a backup of this node up to date",
		Long: `Adds a generation to the backup in DIR, or in the setting backup_dir. It writes only what is new, and reads it back. The
node may keep running. The 3 newest, 7 daily, 4 weekly and 12 monthly generations are kept.

Each store is checked first. If one is damaged, rolled back or missing, its last good copy is kept, everything else is
backed up, and the exit code is 4. Repair it with "pyvnode restore --only", or give it up with --accept-loss. A damaged
ledger needs "pyvnode rebuild" instead.

The backup is encrypted with age (https://age-encryption.org) for a passphrase, for --recipient, or for the setting
backup_recipients. Without any of these, the command asks for a passphrase, or fails if it has no terminal. If DIR already
has a passphrase and is not backup_dir, the command ignores the setting, so that the passphrase keeps working. The backup
has everything but the codes of voting cards and the record of email.

The command fails if DIR had a backup that is gone, because its disk may not be mounted, or if the passphrase differs
from the last one. If you meant that, give --new once. It deletes nothing.

"pyvnode doctor" warns of a backup on the ledger's own disk, unless you have given --copied-elsewhere for DIR.`,
		Example: `  pyvnode backup /mnt/usb/pyvnode --recipient age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p
  pyvnode backup /mnt/usb/pyvnode --passphrase --purge
  pyvnode backup /mnt/usb/pyvnode --list`,
		Args: terminal.Arguments(cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			o := recovery.BackupOptionsOf(a.Config, node.Stores)
			keepsPassphrase := false
			if len(args) > 0 {
				// The setting's recipients must not replace the passphrase of another directory.
				keepsPassphrase = !durable.SameFile(args[0], o.Dir) && backup.HasPassphrase(args[0])
				o.Dir = args[0]
			}
			if err := rejectPrivateKeys(slices.Concat(recipients, acceptLoss, []string{o.Dir, from.File})...); err != nil {
				return err
			}
			lacksKey := len(recipients) == 0 && (len(o.Recipients) == 0 || keepsPassphrase)
			passphrase = passphrase || from.File != "" || (lacksKey && terminal.IsTerminal(a.Stdin))

			switch {
			case o.Dir == "":
				return terminal.UsageError("no directory was given, and the setting backup_dir is empty", terminal.HelpHint(cmd))
			case list && (purge || len(acceptLoss) > 0):
				return terminal.UsageError("--list cannot be used with --purge or --accept-loss", "give one of them")
			case list:
				return withBackup(cmd.Context(), o.Dir, "", func(source backupSource) error { return listGenerations(a, source) })
			case passphrase && len(recipients) > 0:
				return terminal.UsageError("a passphrase cannot be used with --recipient", "give one of them")
			case passphrase:
				o.Passphrase, err = from.Read(cmd.Context(), &a.Terminal)
				if err == nil && o.Passphrase == "" {
					err = terminal.UsageError("the passphrase is empty", "")
				}
			case len(recipients) > 0:
				o.Recipients, err = backupRecipients(recipients)
			case keepsPassphrase && len(o.Recipients) > 0:
				err = terminal.UsageError("the backup in "+o.Dir+" has a passphrase",
					"give it with --passphrase-file, or change to a key with --recipient")
			case lacksKey:
				err = backup.ErrNoRecipient
			}
			if err != nil {
				return err
			}

			o.WorkFactor = PassphraseWork
			o.AcceptLoss = acceptLoss
			o.Purge = purge
			o.New = begin
			if cmd.Flags().Changed("copied-elsewhere") {
				o.Copied = &copied
			}
			o.ReadAhead()

			return backUpNode(cmd.Context(), a, o)
		},
	}
	flags := cmd.Flags()
	flags.BoolVar(&list, "list", false, "list the generations instead of adding one")
	flags.BoolVar(&purge, "purge", false, "then delete all older generations, and with them any erased data")
	flags.BoolVar(&begin, "new", false, "accept that the backup in DIR is gone or on another disk, or that the passphrase is new")
	flags.BoolVar(&copied, "copied-elsewhere", false, "remember that another program copies DIR off this machine")
	flags.StringArrayVar(&acceptLoss, "accept-loss", nil, "stop keeping the last good copy of this `store`, such as vault; repeat for more")
	flags.StringArrayVar(&recipients, "recipient", nil, "age public key to encrypt the backup for, or a file of such keys; repeat for more")
	flags.BoolVar(&passphrase, "passphrase", false, "ask for a passphrase to encrypt the backup")
	from.AddFlag(flags)
	return cmd
}

// PassphraseWork is the scrypt work factor, as a power of two. Tests lower it; 0 means age's
// default.
var PassphraseWork int

// rejectPrivateKeys refuses a key that was pasted in place of a name, which later errors would quote.
func rejectPrivateKeys(args ...string) error {
	if slices.ContainsFunc(args, settings.HasPrivateKey) {
		return terminal.UsageError("an argument is the private key of a backup",
			"--recipient takes the public key, which begins with age1, and --identity the name of a file")
	}
	return nil
}

// backupRecipients returns the age recipients given by flags.
func backupRecipients(named []string) (all []age.Recipient, err error) {
	for _, text := range named {
		some, err := readRecipients(text)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	if err := settings.CheckRecipients(all); err != nil {
		return nil, terminal.UsageError("--recipient: "+err.Error(), "give public keys of one type")
	}
	return all, nil
}

// readRecipients parses an age public key, or reads a file of such keys.
func readRecipients(text string) (all []age.Recipient, err error) {
	parse := func(in io.Reader) error {
		if all, err = settings.ParseRecipients(in); err != nil {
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

// backUpNode backs up the node in the data directory, or its other stores if its ledger is too damaged
// to open.
func backUpNode(ctx context.Context, a *cli.App, o recovery.BackupOptions) error {
	opened := false
	err := a.WithNode(ctx, func(n *node.Node) error {
		opened = true
		o.Safeguards = new(n.Safeguards())
		return backUp(ctx, a, o, func(o recovery.BackupOptions) (*backup.Result, error) {
			return recovery.Backup(ctx, n.Reader, o)
		})
	})

	switch {
	case err == nil || opened:
		return err
	case datadir.NeedsRebuild(err):
		return backUp(ctx, a, o, func(o recovery.BackupOptions) (*backup.Result, error) {
			return recovery.BackupWithoutLedger(ctx, a.NodeOptions(), o, err)
		})
	case explain.Error(err).Class == problem.ClassBad:
		return fmt.Errorf("nothing was backed up, because the ledger does not open: %w", err)
	}
	return err
}

// backUp calls write, records that in the journal, and prints the outcome.
func backUp(ctx context.Context, a *cli.App, o recovery.BackupOptions, write func(recovery.BackupOptions) (*backup.Result, error)) error {
	p := a.Progress("backing up", "entries", 0)
	o.Progress = p.Tell
	var m *backup.Result
	err := backupStep(&o).Do(ctx, a.Caller(), o.Dir, func(note *operations.Note) (err error) {
		note.Detail = strings.Join(o.AcceptLoss, ", ")
		m, err = write(o)
		return err
	})
	p.Stop()
	if m == nil {
		return err
	}
	printBackupWarnings(a, m.Warnings)
	// Log the warnings even with --quiet, so that cron mails them.
	if a.Quiet && !a.JSON() {
		for _, w := range m.Warnings {
			a.Log.Warn(w)
		}
	}
	return cmp.Or(printBackup(a, o.Dir, m), err)
}

// backupStep returns the operation under which the journal records a backup.
func backupStep(o *recovery.BackupOptions) operations.Step {
	switch {
	case o.Purge:
		return operations.PurgeBackups
	case len(o.AcceptLoss) > 0:
		return operations.AcceptLoss
	}
	return operations.BackUp
}

func printBackupWarnings(a *cli.App, warnings []string) {
	for _, w := range warnings {
		a.Talk("Warning: %s.", w)
	}
}

// generationSummary is the JSON form of a generation.
type generationSummary struct {
	Dir        string           `json:"dir"`
	Time       time.Time        `json:"time"`
	Entries    uint64           `json:"entries"`
	Files      int              `json:"files"`
	Bytes      int64            `json:"bytes"`
	Secrets    time.Time        `json:"secrets,omitzero"`
	Generation int              `json:"generation"`
	Failures   []backup.Failure `json:"failures"`
}

func summariseGeneration(dir string, m *backup.Manifest) generationSummary {
	return generationSummary{
		Dir:        dir,
		Time:       m.Time,
		Entries:    m.TotalEntries(),
		Files:      len(m.AllFiles()),
		Bytes:      m.Size(),
		Secrets:    m.Secrets(),
		Generation: m.Number,
		Failures:   append([]backup.Failure{}, m.Failures...),
	}
}

func listGenerations(a *cli.App, from backupSource) error {
	c, err := backup.List(from.dir)
	if err != nil {
		return err
	}
	printBackupWarnings(a, c.Warnings)

	var all []generationSummary
	var rows [][2]string
	for _, m := range c.Generations {
		text := terminal.UTC(m.Time) + ", " + problem.Plural(m.TotalEntries(), "entry", "entries")
		if at := m.Secrets(); at.IsZero() {
			text += ", no secrets"
		} else if !at.Equal(m.Time) {
			text += ", secrets as of " + terminal.UTC(at)
		}
		if m.HasRetiredKey() {
			text += ", lacks the current key"
		}
		for _, f := range m.Failures {
			text += ", failed: " + f.Store
		}
		all = append(all, summariseGeneration(from.name, m))
		rows = append(rows, [2]string{fmt.Sprint("generation ", m.Number), text})
	}
	if a.JSON() {
		return terminal.EachJSON(a.Stdout, all)
	}
	return terminal.Pairs(a.Stdout, rows...)
}

// printBackup prints a summary of a generation that was written or tested.
func printBackup(a *cli.App, dir string, m *backup.Result) error {
	secrets := "encrypted"
	switch at := m.Secrets(); {
	case at.IsZero():
		secrets = "none are in it, not even the node's key"
	case !at.Equal(m.Time):
		secrets = "encrypted, as they were on " + terminal.UTC(at)
	}

	result := struct {
		generationSummary
		Warnings []string `json:"warnings"`
	}{summariseGeneration(dir, m.Manifest), m.Warnings}
	return a.Show(result,
		[2]string{"backup", dir},
		[2]string{"generation", fmt.Sprint(m.Number)},
		[2]string{"entries", fmt.Sprint(m.TotalEntries())},
		[2]string{"files", fmt.Sprintf("%d, %d bytes", len(m.AllFiles()), m.Size())},
		[2]string{"secrets", secrets})
}
