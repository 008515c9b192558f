package nodecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"filippo.io/age"
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/gctune"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/operations"
	"pyvnode/node/maintenance/recovery"
	"pyvnode/p2p"
)

func newRestoreCmd(a *cli.App) *cobra.Command {
	o := recovery.RestoreOptions{Stores: node.Stores}
	var identities fileList
	var only, shares string
	var dryRun, dismiss, force, copied, lost, nothingLost bool
	from := terminal.PasswordSource{Word: "passphrase"}
	cmd := &cobra.Command{
		Use:   "restore DIR",
		Short: "Restore a data directory from a backup",
		Long: `Restores the backup in DIR into an empty or missing data directory. Every file and entry is verified; if
any is invalid, nothing is restored. DIR may also be a file that you downloaded from the console. If you downloaded
it during a secret vote, name its second file with --key-shares.

Peers may hold entries that this node signed after the backup, so it signs nothing until all other parties have
answered. Start it with "pyvnode run" and the same peers as before. If a party is lost for good, end the wait with
"pyvnode confirm-only-copy". Never run the restored node alongside the old one.

Give --alone only if no other node ever had the ledger. Entries signed after the backup are then lost. If another node
does hold them, this node forks its log, which is then frozen permanently.

The command reports what it could not bring back. "pyvnode doctor" and the console repeat that until you give --dismiss.

A machine or disk that was cloned or rolled back as a whole looks like a restart. Run this command there with --copied
before the node starts, and the node waits as it does after a restore.

After a copy or a rebuild, the node asks whether it has lost records. Until you or all other parties have answered, its
unfinished ballots warn of missing votes, and a private network suspends its readers. Give --nothing-lost if the
directory was only moved, and otherwise --lost.`,
		Example: `  pyvnode restore /mnt/usb/pyvnode --identity key.txt
  pyvnode --data restored restore /mnt/usb/pyvnode --identity key.txt --no-secrets
  pyvnode restore /mnt/usb/pyvnode --identity key.txt --dry-run
  pyvnode restore /mnt/usb/pyvnode --identity key.txt --only vault
  pyvnode restore --copied
  pyvnode restore --nothing-lost`,
		Args: terminal.Arguments(func(cmd *cobra.Command, args []string) error {
			if dismiss || copied || lost || nothingLost {
				return cobra.ExactArgs(0)(cmd, args)
			}
			return cobra.ExactArgs(1)(cmd, args)
		}),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := rejectPrivateKeys(slices.Concat(args, []string(identities), []string{from.File, only})...); err != nil {
				return err
			}
			o.Options = a.NodeOptions()
			o.LegacyDir = a.Config.LegacyDir()
			o.Unlock = func(passphrase bool) ([]age.Identity, error) {
				if passphrase {
					return passphraseIdentity(cmd.Context(), a, &from)
				}
				return readIdentities(identities)
			}

			modes := cli.CountTrue(dryRun, dismiss, only != "")
			answersDoubt := lost || nothingLost
			switch {
			case modes > 1:
				return terminal.UsageError("--dry-run, --only and --dismiss cannot be combined", "give one of them")
			case copied && modes > 0:
				return terminal.UsageError("--copied cannot be combined with --dry-run, --only or --dismiss", "give one of them")
			case lost && nothingLost, answersDoubt && (copied || modes > 0):
				return terminal.UsageError("--lost and --nothing-lost cannot be combined with each other or with another action", "give one of them")
			case answersDoubt:
				return answerDoubt(cmd.Context(), a, lost)
			case copied:
				return markCopied(cmd.Context(), a)
			case dismiss && !force && datadir.IsContradicted(a.Config.Data()):
				return problem.Refuse(problem.ClassBad, "fork", datadir.HintContradicted,
					"dismissing the report would let this node fork its log").Try(problem.GiveOption, "force")
			case dismiss:
				return dismissRestoreReport(cmd.Context(), a)
			}

			return withBackup(cmd.Context(), args[0], shares, func(source backupSource) error {
				switch {
				case dryRun:
					return testBackup(cmd.Context(), a, source, o)
				case only != "":
					return restoreStore(cmd.Context(), a, source, only, o)
				}
				return restore(cmd.Context(), a, source, o)
			})
		},
	}
	terminal.AddSettings(cmd.Flags(), terminal.OfWriting)
	flags := cmd.Flags()
	flags.Var(&identities, "identity", "file with a recipient's private key, as age-keygen writes it; repeat for older keys")
	flags.StringVar(&shares, "key-shares", "", "the second `file` of a backup that was downloaded during a secret vote")
	flags.IntVar(&o.Generation, "generation", 0, "restore this generation instead of the newest; see backup --list")
	flags.BoolVar(&o.Salvage, "salvage", false, "take the newest intact copy of each part of a damaged backup")
	flags.BoolVar(&dryRun, "dry-run", false, "only test the backup and its key")
	flags.Var((*storeName)(&only), "only", "replace just this `store` of a stopped node, such as vault, and set the old one aside")
	flags.BoolVar(&dismiss, "dismiss", false, "dismiss the report of the last restore; takes no DIR")
	flags.BoolVar(&force, "force", false, "with --dismiss: let the node run although an import has contradicted its log")
	flags.BoolVar(&copied, "copied", false, "treat the stopped node as a copy, after cloning or rolling back its machine; takes no DIR")
	flags.BoolVar(&nothingLost, "nothing-lost", false, "say that a moved or rebuilt node has all its records; takes no DIR")
	flags.BoolVar(&lost, "lost", false, "say that a copied or rebuilt node may lack records; takes no DIR")
	flags.BoolVar(&o.NoSecrets, "no-secrets", false, "leave out secrets: the node gets no key, and can only read and check")
	from.AddFlag(flags)
	return cmd
}

// fileList is a string flag that may be repeated. An empty value names no file.
type fileList []string

func (l *fileList) String() string { return strings.Join(*l, ",") }
func (*fileList) Type() string     { return "string" }

func (l *fileList) Set(name string) error {
	if name != "" {
		*l = append(*l, name)
	}
	return nil
}

// storeName is a string flag that may be given only once. Otherwise a restore would silently leave a store out.
type storeName string

func (s *storeName) String() string { return string(*s) }
func (*storeName) Type() string     { return "string" }

func (s *storeName) Set(name string) error {
	if *s != "" {
		return errors.New("restore one store at a time")
	}
	*s = storeName(name)
	return nil
}

func passphraseIdentity(ctx context.Context, a *cli.App, from *terminal.PasswordSource) ([]age.Identity, error) {
	text, err := from.ReadOnce(ctx, &a.Terminal)
	if err != nil {
		return nil, err
	}
	return backup.Passphrase(text)
}

// readIdentities reads age private keys from files.
func readIdentities(files []string) (keys []age.Identity, err error) {
	if len(files) == 0 {
		return nil, terminal.UsageError("this backup is encrypted for a recipient", "give the recipient's private key with --identity")
	}
	for _, file := range files {
		err := terminal.WithFile(file, func(f *os.File) error {
			some, err := backup.ParseIdentities(f)
			if err != nil {
				return fmt.Errorf("%s: %w", file, err)
			}
			keys = append(keys, some...)
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return keys, nil
}

func testBackup(ctx context.Context, a *cli.App, from backupSource, o recovery.RestoreOptions) error {
	p := a.Progress("testing", "entries", 0)
	o.Progress = p.Tell
	r, err := recovery.VerifyBackup(ctx, from.dir, o)
	p.Stop()
	if err != nil {
		return err
	}

	printBackupWarnings(a, r.Warnings)
	if err := cmp.Or(printBackup(a, from.name, r), r.Err()); err != nil {
		return err
	}
	if len(r.Warnings) > 0 {
		a.Talk("The backup can be restored, except for the parts that the warnings name. Nothing was changed.")
	} else {
		a.Talk("The backup can be restored. Nothing was changed.")
	}
	return nil
}

func restoreStore(ctx context.Context, a *cli.App, from backupSource, store string, o recovery.RestoreOptions) error {
	var r *backup.Result
	err := operations.Restore.Do(ctx, a.Caller(), from.name, func(n *operations.Note) (err error) {
		n.Detail = "only " + store
		r, err = recovery.RestoreStore(ctx, from.dir, store, o)
		return err
	})
	if err != nil {
		return err
	}

	printBackupWarnings(a, r.Warnings)
	result := struct {
		Store      string   `json:"store"`
		Generation int      `json:"generation"`
		Warnings   []string `json:"warnings"`
	}{store, r.Number, r.Warnings}
	return a.Say(result, "restored %s from generation %d", store, r.Number)
}

func dismissRestoreReport(ctx context.Context, a *cli.App) error {
	dismissed, err := operations.DismissRestoreReport.Run(ctx, a.Caller(), a.Config.Data(), operations.None{})
	if err != nil {
		return err
	}

	text := "there is no report"
	if dismissed {
		text = "dismissed the report"
	}
	return a.Say(map[string]bool{"dismissed": dismissed}, "%s", text)
}

func markCopied(ctx context.Context, a *cli.App) error {
	if err := operations.MarkCopied.Do(ctx, a.Caller(), a.Config.Data(), operations.None{}); err != nil {
		return err
	}
	result := map[string]string{"paused": datadir.Pause(a.Config.Data())}
	return a.Say(result, "When the node starts, it signs nothing until %s.", endOfPause(a))
}

// endOfPause says what lets a restored or copied node sign again.
func endOfPause(a *cli.App) string {
	if isSoleParty(a) {
		return `you run "pyvnode confirm-only-copy` + a.DataFlag() + `". If an auditor has a node, import their export first`
	}
	return "all other parties have answered"
}

func isSoleParty(a *cli.App) bool {
	g, err := a.OwnGenesis()
	return err == nil && p2p.HasSoleParty(g)
}

func answerDoubt(ctx context.Context, a *cli.App, lost bool) error {
	answer := datadir.DoubtAnswer{Lost: lost, Alone: a.Config.Bool(settings.Alone)}
	open, err := operations.AnswerDoubt.Run(ctx, a.Caller(), a.Config.Data(), answer)
	switch {
	case err != nil:
		return err
	case a.JSON():
		return terminal.PrintJSON(a.Stdout, map[string]bool{"answered": open})
	case !open:
		if lost {
			a.Talk("If this directory is an older copy, stop the node, and run: pyvnode restore --copied%s", a.DataFlag())
		}
		return terminal.PrintLine(a.Stdout, "No question is open, so nothing was changed. A notice after a restore, or one in the ledger, cannot be cleared.")
	}

	if datadir.Restored(a.Config.Data()) {
		a.Talk("The node still signs nothing until %s.", endOfPause(a))
	}
	if lost {
		return terminal.PrintLine(a.Stdout, "Unfinished ballots keep their notice. To see what you must repeat: pyvnode doctor%s", a.DataFlag())
	}
	return terminal.PrintLine(a.Stdout, "Noted that nothing was lost. Notices that are not in the ledger are withdrawn.")
}

func restore(ctx context.Context, a *cli.App, from backupSource, o recovery.RestoreOptions) error {
	gctune.SetPercent(50) // the machine may have little memory
	p := a.Progress("restoring", "entries", 0)
	o.Progress = p.Tell
	var m *backup.Result
	err := operations.Restore.Do(ctx, a.Caller(), from.name, func(n *operations.Note) (err error) {
		if m, err = recovery.Restore(ctx, from.dir, o); err == nil {
			n.Detail = m.Time.Format(time.RFC3339)
		}
		return err
	})
	p.Stop()
	if err != nil {
		return err
	}
	warnedOfShares := m.Entries <= maxEntriesToCount && warnOfLostShares(ctx, a)
	data, whose := a.Config.Data(), "without its key"
	report := cmp.Or(health.ReadRestoreState(data).RestoreReport, new(health.RestoreReport))
	secrets := !o.NoSecrets && !m.Secrets().IsZero()
	_, noKey := identity.Read(data)
	if noKey == nil && m.Origin != nil {
		whose = m.Origin.String()
		if g, err := store.ReadGenesisFile(data); err == nil {
			whose = cli.Party(g.Parties, *m.Origin)
		}
	}
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, struct {
			Data       string         `json:"data"`
			Origin     *ledger.Origin `json:"origin"` // the node that was backed up
			Time       time.Time      `json:"time"`
			Entries    uint64         `json:"entries"`
			Secrets    bool           `json:"secrets"`
			Generation int            `json:"generation"`
			Losses     []health.Loss  `json:"losses"`
		}{data, m.Origin, m.Time, m.TotalEntries(), secrets, m.Number, report.Losses})
	}
	rows := [][2]string{
		{"restored", data},
		{"node", whose},
		{"network", fmt.Sprintf("%s (%s)", m.Name, m.Held.Network)},
		{"entries", fmt.Sprintf("%d, as of %s", m.TotalEntries(), terminal.UTC(m.Time))},
	}
	// A chain that cannot be read is no error here, because the report lists it as a loss.
	if chain, err := datadir.ReadChain(data); err == nil {
		rows = append(rows, cli.LineageOf(chain, m.Held.Network).Rows()...)
	}
	if err := terminal.Pairs(a.Stdout, rows...); err != nil {
		return err
	}
	for _, loss := range report.Losses {
		if warnedOfShares && loss.Store == trustee.Dir {
			continue
		}
		if err := terminal.PrintLine(a.Stdout, "! %s", loss.Message); err != nil {
			return err
		}
	}
	switch {
	case noKey != nil:
		a.Talk("This directory has no key, but can be read and checked: pyvnode list%s. "+
			"Only if it is to replace the node, put identity.pem back from your own copy, and start it.", a.DataFlag())
	case m.IsPartial():
		a.Talk("Next: pyvnode rebuild%s --backup %s, which recovers the readable entries of the damaged files.",
			a.DataFlag(), from.name)
	case health.ReadRestoreState(a.Config.Data()).Signed.Entries > 0:
		a.Talk("Next: pyvnode rebuild%s, which looks for the entries that the node's log lacks.", a.DataFlag())
	case a.Config.Bool(settings.Alone):
		a.Talk("Next: pyvnode run%s. It goes on from here: what was signed after the backup is considered lost.", a.DataFlag())
	default:
		waits := "for all other parties"
		if isSoleParty(a) {
			waits = "until " + endOfPause(a)
		}
		a.Talk("Next: pyvnode run%s. It signs nothing before others have said how far its log goes, "+
			"and waits %s. Never run the old node again.", a.DataFlag(), waits)
	}
	return nil
}

// maxEntriesToCount is the size of the largest ledger for which a restore calls warnOfLostShares, whose
// memory grows with the ledger. For a larger one, the restore's report says that key shares are lost,
// and "doctor" names the ballots.
const maxEntriesToCount = 200_000

// warnOfLostShares names the secret ballots whose key shares a restored node lacks, and reports
// whether it printed any.
func warnOfLostShares(ctx context.Context, a *cli.App) (warned bool) {
	err := a.WithNode(ctx, func(n *node.Node) error {
		warnings, err := n.ShareWarnings(ctx)
		warned = len(warnings) > 0 && !a.Quiet
		for _, w := range (health.Status{Warnings: warnings}).With(cli.CommandOf).Warnings {
			a.Talk("Warning: %s.", w.Message)
			a.Talk("  %s", w.Hint)
		}
		return err
	})
	if err != nil {
		a.Log.Warn("the node is restored, but its key shares could not be checked", "error", err)
	}
	return warned
}
