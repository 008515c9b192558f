package auditcmd

import (
	"cmp"
	"io"
	"net/http"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/services/audience"
)

const maxLink = 4 << 10 // bytes

func newDownloadCmd(a *cli.App) *cobra.Command {
	out := cli.ReportFlags{Private: true}
	var from string
	cmd := &cobra.Command{
		Use:   "download FILE",
		Short: "Download a private network's records with a member link",
		Long: `Downloads all records as an entry file, without checking them; "pyvnode audit --recount" does that. It needs
no node. FILE holds the member link, or is - for standard input. The link is never an argument, which other users
could see.`,
		Example: `  pyvnode download link.txt --output chain.entries`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			link, err := readLink(a, args[0])
			if err != nil {
				return err
			}
			pages, code, err := audience.ParseLink(string(link))
			if err != nil {
				return err
			}
			pages = cmp.Or(strings.TrimSuffix(from, "/"), pages)
			err = a.WriteFile(&out, func(w io.Writer) error {
				return audience.Download(cmd.Context(), http.DefaultClient, pages, audience.LinkKey(code), w)
			})
			if err != nil || !a.JSON() {
				return err
			}
			return terminal.PrintJSON(a.Stdout, map[string]string{"file": out.Output})
		},
	}
	cmd.Flags().StringVar(&from, "from", "", "URL of another party's public pages, or of an earlier network's")
	cmd.Flags().StringVarP(&out.Output, "output", "o", "chain.entries", "file to write")
	cmd.Flags().BoolVar(&out.Force, "force", false, "replace an existing file")
	return cmd
}

func readLink(a *cli.App, file string) (link []byte, err error) {
	if strings.Contains(file, audience.LinkPath+"#") {
		return nil, terminal.UsageError("a member link is not given as an argument: others on this machine can see it", "give a file, or - for standard input")
	}
	if file == "-" {
		return io.ReadAll(io.LimitReader(a.Stdin, maxLink))
	}
	err = terminal.WithFile(file, func(f *os.File) error {
		link, err = io.ReadAll(io.LimitReader(f, maxLink))
		return err
	})
	return link, err
}
