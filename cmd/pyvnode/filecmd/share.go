package filecmd

import (
	"io"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/files"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/client"
	"pyvnode/node/frontend/localapi"
)

func newShareCmd(a *cli.App) *cobra.Command {
	var key files.KeyRef
	var to []string
	cmd := &cobra.Command{
		Use:   "share {ID … | --kind KIND --key KEY} --to PARTY",
		Short: "Share files or private records with more recipients",
		Long: `Lets more parties or admitted observers fetch files or private records that this node has. They fetch them only from
this node. A share cannot be taken back, and every reader of the ledger sees it.

With --kind and --key, it shares all of the key's private records that this party holds now, but no later ones. Name an
observer that another party has admitted by its peer ID.`,
		Example: `  pyvnode file share 7f3a --to Haulier
  pyvnode file share --kind invoice --key A1 --to Insurer`,
		Args: terminal.Arguments(cobra.ArbitraryArgs),
		RunE: func(cmd *cobra.Command, ids []string) error {
			return a.WithClient(cmd.Context(), func(node *localapi.Client) error {
				req := client.Sharing{IDs: ids, Kind: key.Kind, Key: key.Key, To: to}
				page, err := localapi.Call(cmd.Context(), node, fileops.ShareFiles, req, nil)
				if err != nil {
					return err
				}
				if a.JSON() {
					return terminal.EachJSON(a.Stdout, page.Rows)
				}
				for _, warning := range page.Rows[0].Warnings {
					a.Talk("warning: %s", terminal.Printable(warning))
				}
				return a.Buffered(func(w io.Writer) error { return printFiles(w, page.Rows) })
			})
		},
	}
	cmd.Flags().StringArrayVar(&to, "to", nil, "party or observer that gets them, or all parties; repeat for more")
	addKeyFlags(cmd.Flags(), &key)
	return cmd
}

func addKeyFlags(flags *pflag.FlagSet, key *files.KeyRef) {
	flags.StringVar(&key.Kind, "kind", "", "with --key: the kind of the private records")
	flags.StringVar(&key.Key, "key", "", "all private records that were put with this key")
}
