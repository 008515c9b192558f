package networkcmd

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"path/filepath"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node"
	"pyvnode/node/core"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/localapi"
)

// revokeFlags holds the flags of "identity --revoke".
type revokeFlags struct {
	key    string // the key's file; empty for this node's key
	output string
	force  bool
}

// revokeKey freezes the log of a key in this node's ledger, from which the evidence spreads.
func revokeKey(ctx context.Context, a *cli.App, f revokeFlags) error {
	key, err := identity.ReadFile(cmp.Or(f.key, filepath.Join(a.Config.Data(), identity.File)))
	if err != nil {
		return err
	}
	var running *health.Status
	if c, err := localapi.Dial(ctx, a.Config.Data()); err == nil {
		defer c.Close()
		if running, err = c.Status(ctx); err != nil {
			return err
		}
	}
	var r *core.Revocation
	var party string
	err = a.WithNode(ctx, func(n *node.Node) (err error) {
		if r, err = core.Revoke(n.Reader, key, running); err == nil {
			party = n.Genesis().Parties.Of(r.Origin)
		}
		return err
	})
	if err != nil {
		return err
	}
	for _, warning := range r.Warnings {
		a.Talk("Warning: %s.", warning)
	}
	if !f.force && a.CanAsk() {
		if sure, err := a.Asker().Yes(ctx, fmt.Sprintf("Revoke the key of %s for good?", party)); err != nil || !sure {
			return err
		}
	}
	if f.output != "" {
		if err := a.WriteDocument(f.output, f.force, r.File); err != nil {
			return err
		}
	}
	err = operations.RevokeKey.Do(ctx, a.Caller(), r.Origin.String(), func(n *operations.Note) error {
		n.Detail = f.output
		return a.WithImporter(ctx, func(into cli.Importer) error {
			_, err := into.ImportEntries(ctx, bytes.NewReader(r.File), nil)
			return err
		})
	})
	if err != nil {
		return err
	}
	rows := [][2]string{{"revoked", fmt.Sprintf("the key of %s, from entry %d on", party, r.Seq)}}
	if f.output != "" {
		rows = append(rows, [2]string{"file", f.output + `; any party can store it with "pyvnode import"`})
	} else if running == nil {
		rows = append(rows, [2]string{"next", "start this node, so that the others learn of it"})
	}
	return a.Show(r, append(rows, [2]string{"next", `another party proposes the replacement: "pyvnode network propose --replace"`})...)
}

// dismissAlarm dismisses the alarm about entries that this node did not write.
func dismissAlarm(ctx context.Context, a *cli.App) error {
	dismissed, err := operations.DismissKeyAlarm.Run(ctx, a.Caller(), a.Config.Data(), operations.None{})
	if err != nil {
		return err
	}

	text := "there is no alarm"
	if dismissed {
		text = "the alarm is dismissed"
	}
	return a.Say(map[string]bool{"dismissed": dismissed}, "%s", text)
}
