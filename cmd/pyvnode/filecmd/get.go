package filecmd

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/frontend/localapi"
)

func newGetCmd(a *cli.App) *cobra.Command {
	output := cli.ReportFlags{Private: true}
	cmd := &cobra.Command{
		Use:   "get ID --output PATH",
		Short: "Save a copy of a file",
		Long: `Checks this node's copy of a file against the ledger, and writes it to PATH (- for standard output). If the copy is
damaged, the command writes nothing and exits with 4, and the node fetches the file again. You choose the path, because
a file's name comes from its sender.`,
		Example: `  pyvnode file get 7f3a --output scan.pdf`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if output.Output == "" {
				return terminal.UsageError("no output given", "name the file to write with --output, or - for standard output")
			}
			return a.WithClient(cmd.Context(), func(node *localapi.Client) error {
				write := func(w io.Writer) error { return download(cmd.Context(), a, node, args[0], w) }
				if output.Output == "-" {
					return write(a.RawOut())
				}
				return a.WriteFile(&output, write)
			})
		},
	}
	cmd.Flags().StringVarP(&output.Output, "output", "o", "", "file to write, or - for standard output")
	cmd.Flags().BoolVar(&output.Force, "force", false, "replace an existing file")
	return cmd
}

func download(ctx context.Context, a *cli.App, node *localapi.Client, id string, w io.Writer) error {
	content, size, err := node.DownloadFile(ctx, id)
	if err != nil {
		return err
	}
	defer func() { _ = content.Close() }()

	progress := showProgress(a, "saving", content, size)
	defer progress.stop()
	if _, err := io.Copy(w, progress); err != nil {
		return fmt.Errorf("save the file: %w", err)
	}
	return nil
}
