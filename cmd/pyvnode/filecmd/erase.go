package filecmd

import (
	"context"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/files"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/frontend/localapi"
)

func newEraseCmd(a *cli.App) *cobra.Command {
	var req files.ListRequest
	var yes bool
	cmd := &cobra.Command{
		Use:   "erase {ID … | --pending | --kind KIND --key KEY}",
		Short: "Erase files from this node, and ask their recipients to do so",
		Long: `Erases files from this node for good, after asking, and names the traces that remain. The node then says so in the
ledger. Once the owner has said that, no node fetches or serves the file, and the recipients' copies are "to erase".

No record deletes a file: each party erases its own copy. --pending erases all copies on this node that are to erase. To
keep one as evidence, run "pyvnode file keep" first. --kind and --key erase all private records of a key.`,
		Example: `  pyvnode file erase 7f3a
  pyvnode file erase --pending`,
		Args: terminal.Arguments(cobra.ArbitraryArgs),
		RunE: func(cmd *cobra.Command, ids []string) error {
			if cli.CountTrue(req.Pending, len(ids) > 0, req.KeyRef != files.KeyRef{}) != 1 {
				return terminal.UsageError("give either IDs or --pending, or --kind with --key", terminal.HelpHint(cmd))
			}

			ctx := cmd.Context()
			return a.WithClient(ctx, func(node *localapi.Client) error {
				chosen, err := choose(ctx, node, ids, req)
				if err != nil {
					return err
				}
				if len(chosen) == 0 {
					a.Talk("No files are to erase.")
					return nil
				}
				if !yes {
					if err := confirmErasure(ctx, a, chosen); err != nil {
						return err
					}
				}
				return erase(ctx, a, node, chosen)
			})
		},
	}
	cmd.Flags().BoolVar(&req.Pending, "pending", false, "erase the copies that are to erase")
	addKeyFlags(cmd.Flags(), &req.KeyRef)
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask")
	return cmd
}

// choose returns the files with the given IDs or, if there are none, those of a list that are not erased yet.
func choose(ctx context.Context, node *localapi.Client, ids []string, list files.ListRequest) (chosen []client.File, err error) {
	if len(ids) == 0 {
		page, err := localapi.Call(ctx, node, fileops.ListFiles, list, nil)
		if err != nil {
			return nil, err
		}
		return slices.DeleteFunc(page.Rows, func(f client.File) bool { return f.State == string(files.Erased) }), nil
	}

	for _, id := range ids {
		f, err := localapi.Call(ctx, node, fileops.ShowFile, files.Ref{ID: id}, nil)
		if err != nil {
			return nil, err
		}
		chosen = append(chosen, *f)
	}
	return chosen, nil
}

// confirmErasure lists files, and returns an error unless the user agrees to erase them.
func confirmErasure(ctx context.Context, a *cli.App, chosen []client.File) error {
	if !a.JSON() {
		if err := a.Buffered(func(w io.Writer) error { return printFiles(w, chosen) }); err != nil {
			return err
		}
	}
	if !terminal.IsTerminal(a.Stdin) {
		return terminal.UsageError("nothing was erased, because there is no terminal to ask", "to erase for good, add --yes")
	}

	agreed, err := a.Confirm(ctx, "Erase "+problem.Plural(len(chosen), "file", "files")+" for good?")
	if err == nil && !agreed {
		return terminal.UsageError("nothing was erased", "")
	}
	return err
}

func erase(ctx context.Context, a *cli.App, node *localapi.Client, chosen []client.File) error {
	for _, f := range chosen {
		erasure, err := localapi.Call(ctx, node, fileops.EraseFile, files.EraseRequest{Ref: files.Ref{ID: f.ID}}, nil)
		if err != nil {
			return err
		}
		rows := append([][2]string{{"erased", f.ID}}, cli.LabelledRows("remains", erasure.Remaining)...)
		if err := a.Show(erasure, rows...); err != nil {
			return err
		}
	}
	return nil
}
