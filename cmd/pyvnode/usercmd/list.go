package usercmd

import (
	"io"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/base/access/users"
)

func newUserListCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:     "list",
		Short:   "List the users of this node",
		Long:    `Lists the users of this node by name, with their type of account, and whether they have a second factor.`,
		Example: `  pyvnode user list`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithAccounts(func(accounts *users.Accounts) error {
				all, err := accounts.Users(cmd.Context())
				if err != nil {
					return err
				}
				return a.Buffered(func(w io.Writer) error { return printUsers(a, w, all) })
			})
		},
	}
}

func printUsers(a *cli.App, w io.Writer, all []users.User) error {
	if a.JSON() {
		for _, u := range all {
			if err := terminal.PrintJSON(w, listUser(u)); err != nil {
				return err
			}
		}
		return nil
	}
	if len(all) == 0 {
		return terminal.PrintLine(w, "none")
	}
	widths := []int{20, 22, 13, 0}
	if err := terminal.Columns(w, widths, "NAME", "FLAGS", "SECOND FACTOR", "FROM"); err != nil {
		return err
	}
	for _, u := range all {
		if err := terminal.Columns(w, widths, terminal.Printable(u.Name), u.Flags.String(), yesNo(u.Enrolled), prefixTexts(u.From)); err != nil {
			return err
		}
		if u.Granted != 0 { // the other roles appear under FLAGS
			if err := terminal.Indented(w, "roles "+strings.Join(u.Granted.Names(), ", ")); err != nil {
				return err
			}
		}
	}
	return nil
}
