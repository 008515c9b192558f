package ballotops

import (
	"context"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
)

// ShareCopy is a copy of a trustee's key share that is saved or restored.
type ShareCopy struct {
	File   string // for the journal; empty in the console
	Save   func([]byte) error
	Secret *trustee.Secret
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
			return share.Restore(ctx, in.Secret)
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
