package ballotops

import (
	"context"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
)

// ShareCopy is a copy of a trustee's key share that is saved or restored.
type ShareCopy struct {
	File string // for the journal; empty in the console
	Save func([]byte) error
	// Content is the file to restore: a saved copy, or the second file of a downloaded backup.
	Content []byte
	// Passphrase returns the backup's passphrase. It is called only for a backup's file.
	Passphrase func() (string, error)
}

// secret returns the key share in the file to restore.
func (in *ShareCopy) secret(ballot record.ContentID) (*trustee.Secret, error) {
	raw := in.Content
	if backup.IsPackedShares(raw) {
		passphrase, err := in.Passphrase()
		if err != nil {
			return nil, err
		}
		if raw, err = backup.OpenPackedShare(raw, ballot.String(), passphrase); err != nil {
			return nil, err
		}
	}

	secret, err := trustee.Parse(raw)
	if err != nil {
		const hint = "use the copy that this party saved, or the key that was downloaded with a backup. " +
			"For a backup directory, stop the node and restore only its key shares"
		return nil, problem.Refuse(problem.ClassFailure, "other-secret", hint, "the file cannot be used: %v", err).
			Try(problem.RestoreStore, "", trustee.Dir)
	}
	return secret, nil
}

// The operations on this node's key share of a secret ballot.
var (
	SaveKeyShare = operations.Action(&Table, operations.Changing("trustee save", users.Officer),
		func(_ context.Context, c *operations.Call, share *ballots.KeyPart, in ShareCopy) error {
			c.On = share.BallotID().String()
			c.Detail = in.File
			raw, err := share.Copy()
			if err != nil {
				return err
			}
			return in.Save(raw)
		})
	RestoreKeyShare = operations.Action(&Table, operations.Changing("trustee restore", users.Officer),
		func(ctx context.Context, c *operations.Call, share *ballots.KeyPart, in ShareCopy) error {
			c.On = share.BallotID().String()
			c.Detail = in.File
			secret, err := in.secret(share.BallotID())
			if err != nil {
				return err
			}
			return share.Restore(ctx, secret)
		})
	ExportDecryption = operations.Define(&Table, operations.Exporting("trustee share", users.Officer),
		func(ctx context.Context, c *operations.Call, r *records.Reader, ballot string) (*record.Dict, error) {
			c.On = ballot
			return ballots.ShareElsewhere(ctx, r, trustee.In(c.Data), ballot, c.Progress)
		})
	ForgetKeyShare = operations.Action(&Table, operations.Changing("trustee forget", users.Officer),
		func(ctx context.Context, c *operations.Call, share *ballots.KeyPart, anyway bool) error {
			c.On = share.BallotID().String()
			return share.Forget(ctx, anyway)
		})
)
