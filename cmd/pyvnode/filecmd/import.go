package filecmd

import (
	"os"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/files"
	"pyvnode/node/frontend/localapi"
)

func newImportCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "import RECEIPT [FILE]",
		Short: "Put a saved copy of a file back",
		Long: `Checks FILE against the ledger, and stores it on this node in place of a missing or damaged copy. RECEIPT is the
file's receipt, which has its name and salt. FILE defaults to RECEIPT without ".receipt". A file that this party has
erased is refused.`,
		Example: `  pyvnode file import contract.pdf.receipt`,
		Args:    terminal.Arguments(cobra.RangeArgs(1, 2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			path, hasDefault := strings.CutSuffix(args[0], ".receipt")
			if len(args) == 2 {
				path = args[1]
			} else if !hasDefault {
				return terminal.UsageError("no file given", "name it after the receipt")
			}

			var saved files.Copy
			err := terminal.WithFile(args[0], func(receipt *os.File) (err error) {
				saved, err = files.ReadCopy(receipt)
				return err
			})
			if err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(node *localapi.Client) error {
				return terminal.WithFile(path, func(content *os.File) error {
					saved.Content = content
					f, err := node.ImportFile(cmd.Context(), saved)
					if err != nil {
						return err
					}
					return a.Show(f, fileRows(f)...)
				})
			})
		},
	}
}
