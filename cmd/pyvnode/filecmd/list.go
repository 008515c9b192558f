package filecmd

import (
	"io"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/files"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/client"
	"pyvnode/node/frontend/localapi"
)

// shortID is the number of an ID's digits that a table shows.
const shortID = 12

func newListCmd(a *cli.App) *cobra.Command {
	var req files.ListRequest
	cmd := &cobra.Command{
		Use:     "list",
		Short:   "List the files that this party owns or was sent",
		Long:    `Lists the files that this party owns or was sent, newest first. A file has a name only while this node has its bytes.`,
		Example: `  pyvnode file list`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(node *localapi.Client) error {
				page, err := localapi.Call(cmd.Context(), node, fileops.ListFiles, req, nil)
				if err != nil {
					return err
				}
				if a.JSON() {
					return terminal.EachJSON(a.Stdout, page.Rows)
				}
				return a.Buffered(func(w io.Writer) error { return printFiles(w, page.Rows) })
			})
		},
	}
	cmd.Flags().BoolVar(&req.Records, "records", false, "list private records instead of files")
	return cmd
}

func printFiles(w io.Writer, all []client.File) error {
	var rows [][]string
	for _, f := range all {
		rows = append(rows, []string{f.ID[:shortID], stateName(&f), f.Owner.Party, sizeText(&f), nameText(&f)})
	}
	return terminal.RowsOrNone(w, []int{shortID, 12, 14, 9, 25}, []string{"ID", "STATE", "OWNER", "BYTES", "NAME"}, rows)
}

// nameText returns a file's name, or the kind and key of a private record.
func nameText(f *client.File) string {
	if f.Kind == "" {
		return f.Name
	}
	return strings.TrimSpace(f.Kind + " " + f.Key)
}
