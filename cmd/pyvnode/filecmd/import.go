package filecmd

import (
	"context"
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
erased is refused. A private record needs no FILE, because its receipt has the document.`,
		Example: `  pyvnode file import contract.pdf.receipt`,
		Args:    terminal.Arguments(cobra.RangeArgs(1, 2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			var saved files.Copy
			err := terminal.WithFile(args[0], func(receipt *os.File) (err error) {
				saved, err = files.ReadCopy(receipt)
				return err
			})
			if err != nil {
				return err
			}
			if saved.Content != nil && len(args) == 1 {
				return importCopy(cmd.Context(), a, saved)
			}

			path, hasDefault := strings.CutSuffix(args[0], ".receipt")
			if len(args) == 2 {
				path = args[1]
			} else if !hasDefault {
				return terminal.UsageError("no file given", "name it after the receipt")
			}
			return terminal.WithFile(path, func(content *os.File) error {
				saved.Content = content
				return importCopy(cmd.Context(), a, saved)
			})
		},
	}
}

func importCopy(ctx context.Context, a *cli.App, saved files.Copy) error {
	return a.WithClient(ctx, func(node *localapi.Client) error {
		f, err := node.ImportFile(ctx, saved)
		if err != nil {
			return err
		}
		return a.Show(f, fileRows(f)...)
	})
}
