package networkcmd

import (
	"crypto/rand"
	"errors"
	"io"
	"path/filepath"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/operations"
)

func newIdentityCmd(a *cli.App) *cobra.Command {
	var create, next, revoke, dismiss bool
	var revoking revokeFlags
	cmd := &cobra.Command{
		Use:   "identity",
		Short: "Print this node's peer ID",
		Long: `Prints the peer ID of the key in the data directory, which identifies this node to peers and in a
genesis document. --create generates a key if there is none, so that a genesis document can list the node before it
joins the network.

--next generates a replacement key, and prints its peer ID instead. The node switches to it, and erases the old key,
once the parties have approved: see "pyvnode network propose".

--revoke freezes the log of a stolen key immediately and permanently: nothing that it signs from now on counts, and
confirmed records stay. It revokes this node's key, or the copy in the file of --key. The evidence spreads from this
node; --output also writes it to a file that any party can import. Another party then proposes a new key. The command
refuses unless a quorum remains to approve that.

--dismiss-alarm ends the warning that this node's log has entries which it did not write.`,
		Example: `  pyvnode identity --create
  pyvnode identity --next
  pyvnode identity --revoke --key copy/identity.pem`,
		Args:    terminal.Arguments(cobra.NoArgs),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, _ []string) error {
			makesKey := create || next
			switch {
			case cli.CountTrue(makesKey, revoke, dismiss) > 1:
				return terminal.UsageError("--revoke and --dismiss-alarm cannot be combined with other actions", terminal.HelpHint(cmd))
			case revoke:
				return revokeKey(cmd.Context(), a, revoking)
			case revoking != revokeFlags{}:
				return terminal.UsageError("--key, --output and --force require --revoke", terminal.HelpHint(cmd))
			case dismiss:
				return dismissAlarm(cmd.Context(), a)
			}
			key, err := identity.Read(a.Config.Data())
			created, name := false, identity.File
			if next || (create && errors.Is(err, identity.ErrMissing)) {
				err = operations.CreateKey.Do(cmd.Context(), a.Caller(), "", func(n *operations.Note) (err error) {
					if next {
						name = identity.NextFile
						key, created, err = identity.CreateNext(a.Config.Data())
					} else {
						key, created, err = identity.Create(a.Config.Data(), rand.Reader)
					}
					if err != nil || !created {
						n.What = ""
						return err
					}
					n.On = ledger.OriginOf(key).String()
					return nil
				})
			}
			if err != nil {
				return err
			}
			own, file := ledger.OriginOf(key), filepath.Join(a.Config.Data(), name)
			if a.JSON() {
				return terminal.PrintJSON(a.Stdout, struct {
					Origin  ledger.Origin `json:"origin"`
					File    string        `json:"file"`
					Created bool          `json:"created"`
				}{own, file, created})
			}
			if created {
				a.Talk("made %s; keep a copy in a safe place, show it to nobody", file)
			}
			_, err = io.WriteString(a.Stdout, own.String()+"\n")
			return err
		},
	}
	cmd.Flags().BoolVar(&create, "create", false, "make a key if there is none")
	cmd.Flags().BoolVar(&next, "next", false, "generate a replacement key, if there is none")
	cmd.Flags().BoolVar(&revoke, "revoke", false, "freeze the log of a stolen key permanently")
	cmd.Flags().StringVar(&revoking.key, "key", "", "with --revoke: `path` of the stolen key (default: this node's key)")
	cmd.Flags().StringVarP(&revoking.output, "output", "o", "", "with --revoke: also write the evidence to this entry file")
	cmd.Flags().BoolVar(&revoking.force, "force", false, "with --revoke: do not ask, and replace an existing file")
	cmd.Flags().BoolVar(&dismiss, "dismiss-alarm", false, "end the warning that someone else used this node's key")
	return cmd
}
