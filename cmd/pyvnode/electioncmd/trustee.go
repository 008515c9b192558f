package electioncmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/maintenance/recovery"
)

func newElectionTrusteeCmd(a *cli.App) *cobra.Command {
	cmd := cli.Group("trustee", "Act as a trustee of a secret ballot")
	cmd.Long = `The trustees of a secret ballot jointly generate its key (distributed key generation) and decrypt only
its totals. Fewer trustees than the threshold can decrypt nothing, but that many could conspire to read every vote.

Each trustee's officer accepts once, before cards are printed. The nodes do the rest automatically, in any order.
"pyvnode election status" shows whom they are waiting for.

In a one-party network this node is the sole trustee. Defining the ballot accepts the role.

Each node destroys its key share once the count is proved and confirmed.`

	cmd.AddCommand(newTrusteeAcceptCmd(a), newTrusteeCountCmd(a), newTrusteeShareCmd(a), newTrusteeSaveCmd(a), newTrusteeRestoreCmd(a), newTrusteeForgetCmd(a))
	return cmd
}

func newTrusteeAcceptCmd(a *cli.App) *cobra.Command {
	var w cli.ActionFlags
	cmd := &cobra.Command{
		Use:   "accept BALLOT",
		Short: "Accept the role of trustee in a ballot",
		Long: `Makes this node a trustee of a secret ballot, and generates the secret behind its key share. Once all
trustees have accepted, their nodes generate the ballot's key. After the close, they decrypt the totals.

Backups have the key share until the node destroys it after the count.`,
		Example: "  pyvnode election trustee accept 4f1d22",
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return runAction(a, cmd, &w, ballots.Act{Action: election.ActionKeyOffer, Ballot: args[0]})
		},
	}
	w.AddFlags(cmd.Flags())
	return cmd
}

func newTrusteeCountCmd(a *cli.App) *cobra.Command {
	var w cli.ActionFlags
	var at string
	var registrarLost, acceptRisk bool
	cmd := &cobra.Command{
		Use:   "count BALLOT",
		Short: "Agree to decrypt the totals of a ballot",
		Long: `Agrees to decrypt a ballot's totals. The trustees' nodes decrypt them once enough have agreed on the
same count. A trustee never decrypts a second count of a ballot.

A node normally agrees automatically when the close is confirmed. It waits for this command if the totals could reveal
individual votes: fewer than ten people voted, fewer than ten voted with a particular weight, or voting ended more than
a minute early while at least half of the voters had not voted.

If the registrar will never close the ballot, the officers choose one ledger entry, and each gives it with --at. It must
follow the announcement of the end and the reports of enough cosigners. If the end was never announced, add
--registrar-lost. Once enough trustees have done so, nodes reject further votes, and votes after that entry do not
count.`,
		Example: `  pyvnode election trustee count 4f1d22
  pyvnode election trustee count 4f1d22 --at 9c01…`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return runAction(a, cmd, &w, ballots.Act{
				Action:        election.ActionCountSum,
				Ballot:        args[0],
				At:            at,
				RegistrarLost: registrarLost,
				AcceptRisk:    acceptRisk,
			})
		},
	}
	cmd.Flags().StringVar(&at, "at", "", "without a close: decrypt the totals as of this ledger entry, given as ORIGIN/SEQ or a hash prefix")
	cmd.Flags().BoolVar(&registrarLost, "registrar-lost", false, "with --at: the registrar will never announce the end; this ends the voting")
	cmd.Flags().BoolVar(&acceptRisk, "accept-risk", false, "agree although the close is not confirmed, so that this may be the wrong count")
	w.AddFlags(cmd.Flags())
	return cmd
}

func newTrusteeShareCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "share BALLOT",
		Short: "Print a trustee's partial decryption, for another party to store",
		Long: `Prints this trustee's partial decryption, which is not secret, as a record that any other party can
store with "pyvnode put --file". This is needed only if the trustee's log is frozen, so that its node cannot publish the
record.`,
		Example: `  pyvnode election trustee share 4f1d22 > part.json
  pyvnode put --file part.json`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			strength, err := a.StrengthOf(election.KindBallot)
			if err != nil {
				return err
			}
			var payload *record.Dict
			err = a.WithReader(cmd.Context(), func(r *records.Reader) error {
				payload, err = ballotops.ExportDecryption.Run(cmd.Context(), a.Caller(), r, args[0])
				return err
			})
			if err != nil {
				return err
			}
			made, err := a.Mint(cmd.Context(), payload, strength)
			if err != nil {
				return err
			}
			line, err := cli.MintedLine(election.KindBallot, made, false)
			if err != nil {
				return err
			}
			_, err = a.RawOut().Write(line)
			return err
		},
	}
}

// trusteeSecret is the output of commands that handle a key share. It contains no secrets.
type trusteeSecret struct {
	Ballot ballots.BallotName `json:"ballot"`
	Status string             `json:"status"` // saved, restored, forgotten
	File   string             `json:"file,omitempty"`
	Next   string             `json:"next,omitempty"`
}

// printSecret prints what was done with a trustee's key share.
func printSecret(a *cli.App, done trusteeSecret, text string) error {
	rows := [][2]string{cli.BallotRow(done.Ballot), {"secret", text}}
	if done.Next != "" {
		rows = append(rows, [2]string{"next", done.Next})
	}
	return a.Show(done, rows...)
}

// keyPart returns this node's key share for a secret ballot.
func keyPart(ctx context.Context, a *cli.App, name string) (s *ballots.BallotStatus, part *ballots.KeyPart, err error) {
	err = a.WithElections(ctx, cli.Source{}, func(e ballots.Elections) error {
		p := a.ShowProgress()
		defer p.Stop()
		s, err = e.Status(ctx, ballots.BallotQuestion{Ballot: name}, p.Show)
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	data := a.Config.Data()
	if !s.Ended.IsZero() {
		data = store.EarlierData(data, s.Ended)
	}
	part, err = ballots.KeyPartOf(s, trustee.In(data))
	return s, part, err
}

func newTrusteeSaveCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "save BALLOT FILE",
		Short: "Save a trustee's key share to a safe place",
		Long: `Writes this trustee's key share for a ballot to FILE, which must not exist. Keep it secure, for example on
a USB stick in a safe: anyone with enough key shares can read every vote. Destroy it when the count is final.

Backups have the key share too, and delete it after the count, so you rarely need this. Load the copy with
"pyvnode election trustee restore".`,
		Example: "  pyvnode election trustee save 4f1d22 /media/stick/board.json",
		Args:    terminal.Arguments(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			s, part, err := keyPart(cmd.Context(), a, args[0])
			if err != nil {
				return err
			}
			save := func(secret []byte) error { return writeSecret(secret, args[1]) }
			err = ballotops.SaveKeyShare.Do(cmd.Context(), a.Caller(), part, ballotops.ShareCopy{File: args[1], Save: save})
			if err != nil {
				return err
			}
			return printSecret(a, trusteeSecret{s.BallotName, "saved", args[1], cli.CommandOf(problem.Do(problem.ShowBallot, s.Short()))}, "saved to "+args[1]+"; show it to nobody")
		},
	}
}

// writeSecret writes a secret to a new file that only its owner can read.
func writeSecret(secret []byte, file string) error {
	f, err := durable.CreateNew(file, durable.Private)
	if err != nil {
		return err
	}
	if _, err := f.Write(secret); err != nil {
		return errors.Join(err, f.Abort())
	}
	return f.Commit()
}

// maxKeyFile is the size limit of a file with key shares, in bytes.
const maxKeyFile = 16 << 20

func newTrusteeRestoreCmd(a *cli.App) *cobra.Command {
	passphrase := terminal.PasswordSource{Word: "passphrase"}
	cmd := &cobra.Command{
		Use:   "restore BALLOT FILE",
		Short: "Restore a trustee's key share from a saved copy",
		Long: `Loads this trustee's key share from a FILE written by "pyvnode election trustee save". A restored or
replaced node needs it to act as a trustee. The node recovers its progress from the ledger and resumes within seconds.

FILE can also be the key that you downloaded with a backup from the console. It needs that backup's passphrase.

If the totals are unproved, a running node uses the key share to publish its proof. It then destroys the key share
again. A sole trustee with a restored key decrypts only after "pyvnode election trustee count".`,
		Example: "  pyvnode election trustee restore 4f1d22 /media/stick/board.json",
		Args:    terminal.Arguments(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			content, err := durable.ReadFile(args[1], maxKeyFile)
			if err != nil {
				return err
			}
			s, part, err := keyPart(cmd.Context(), a, args[0])
			if err != nil {
				return err
			}
			err = ballotops.RestoreKeyShare.Do(cmd.Context(), a.Caller(), part, ballotops.ShareCopy{
				File:       args[1],
				Content:    content,
				Passphrase: func() (string, error) { return passphrase.ReadOnce(cmd.Context(), &a.Terminal) },
			})
			if err != nil {
				return err
			}
			return printSecret(a, trusteeSecret{s.BallotName, "restored", args[1], cli.CommandOf(problem.Do(problem.ShowBallot, s.Short()))}, "restored; this node goes on as a trustee")
		},
	}
	passphrase.AddFlag(cmd.Flags())
	return cmd
}

func newTrusteeForgetCmd(a *cli.App) *cobra.Command {
	var unopened bool
	cmd := &cobra.Command{
		Use:   "forget BALLOT",
		Short: "Destroy a trustee's key share of an interrupted ballot",
		Long: `Overwrites and deletes this trustee's key share. The node does that by itself after a confirmed count, so this is for
a ballot that was interrupted, can never get a key, or was counted without its close.

SSDs and file system snapshots may retain the old bytes for a while. Destroy your saved copies too: anyone with enough
key shares can read every vote, even years later.`,
		Example: "  pyvnode election trustee forget 4f1d22",
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			s, part, err := keyPart(cmd.Context(), a, args[0])
			if err != nil {
				return err
			}
			err = ballotops.ForgetKeyShare.Do(cmd.Context(), a.Caller(), part, unopened)
			if err != nil {
				return err
			}
			done := trusteeSecret{Ballot: s.BallotName, Status: "forgotten"}
			return printSecret(a, done, "destroyed here; destroy the copies that were saved as well")
		},
	}
	cmd.Flags().BoolVar(&unopened, "unopened", false, "destroy it before the count is final and proved; this trustee can then never help with either")
	return cmd
}

// trusteeRows lists the trustees of a secret ballot and their progress.
func trusteeRows(s *ballots.BallotStatus) (rows [][2]string) {
	if s.Sealed == nil {
		return nil
	}
	if s.Sealed.Sole() {
		state := "holds the only key"
		switch is := s.Sealed.StateOf(&s.Sealed.Trustees[0]); {
		case s.Sealed.Void:
			state = "never decrypts this item, because it was stopped or is invalid"
		case s.Sealed.Destroyed:
			state = "decrypted the totals, and destroyed the only key"
		case !s.Sealed.Hides():
			state = "decrypted the totals with the only key"
		case is != ballots.TrusteeHolds:
			state = "is the sole trustee: " + trusteeWords[is]
		}
		return [][2]string{{"secret ballot", s.Parties.List(s.Sealed.Origins()) + " " + state}}
	}
	rows = append(rows, [2]string{"secret ballot", fmt.Sprintf("any %d of %d trustees together open the count", s.Sealed.Threshold, len(s.Sealed.Trustees))})
	for i := range s.Sealed.Trustees {
		t := &s.Sealed.Trustees[i]
		text := s.Parties.Of(t.Origin)
		if t.Own {
			text += " (this node)"
		}
		rows = append(rows, [2]string{"  trustee", text + ": " + trusteeWords[s.Sealed.StateOf(t)]})
	}
	return rows
}

var trusteeWords = map[ballots.TrusteeState]string{
	ballots.TrusteeAccepts:  "has to accept",
	ballots.TrusteeAccepted: "accepted",
	ballots.TrusteeMakes:    "accepted; its node has to make its part of the key",
	ballots.TrusteeHolds:    "has its part of the key",
	ballots.TrusteeDecides:  "has to decide that the count is opened",
	ballots.TrusteeOpens:    "its node has to help to open the count",
	ballots.TrusteeLost:     "its secret is gone",
	ballots.TrusteeGuilty:   "broke the rules",
}

// askForBackup advises a node that holds a key share, and has no automatic backups, to make one.
func askForBackup(ctx context.Context, a *cli.App) {
	if len(recovery.KeyShares(a.Config.Data()).Live) == 0 {
		return
	}
	isAutomatic := false
	_ = a.WithClient(ctx, func(c *localapi.Client) error { // a stopped node makes no backups
		status, err := c.Status(ctx)
		isAutomatic = err == nil && status.Backups != nil && status.Backups.Every > 0
		return err
	})
	if !isAutomatic {
		a.Talk("Back up now, or the key of a secret ballot would be lost with this computer: pyvnode backup DIR%s", a.DataFlag())
	}
}
