package legacycmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/legacy/dataroot"
	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/original"
)

func newExportCmd(a *cli.App) *cobra.Command {
	var setAside, administratorsOnly bool
	var admin string
	var password terminal.PasswordSource
	cmd := &cobra.Command{
		Use:   "export DIRECTORY",
		Short: "Write a data directory for the original server",
		Long: `Writes a PyvServer data directory with all of this node's records in arrival order, their indexes, the
site ID, key pairs, replication hosts and users' files. It includes only users who were imported and have not logged in
since, because PyvServer cannot check newer password hashes; the others are listed. The directory is written atomically,
and must be empty or not exist.

An export with users but no administrator is rejected, because nobody could administer it. --admin creates an
administrator, with a password from a prompt or a file. --administrators-only omits all other users; if none remains,
the first client creates one with uini.

Serve the result with "pyvserv -r /ABSOLUTE/DIRECTORY". Records with non-ASCII text are exported unchanged, with a
warning: PyvServer can read them, but its rcheck reports errors. It also needs a key pair to accept sessions, so run
"pyvnode legacy keygen" first if this node has none.`,
		Example: `  pyvnode legacy export /srv/pyvserver
  pyvnode legacy export --admin admin --password-file admin.txt /srv/pyvserver`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, args []string) error {
			if admin == "" && password.File != "" {
				return terminal.UsageError("--password-file needs --admin", terminal.HelpHint(cmd))
			}
			o := original.ExportOptions{Dir: a.Config.LegacyDir(), SetAside: setAside, AdministratorsOnly: administratorsOnly}
			if cmd.Flags().Changed("admin") {
				name, err := users.NormalName(admin)
				if err != nil {
					return err
				}
				secret, err := password.Read(cmd.Context(), &a.Terminal)
				if err != nil {
					return err
				}
				if secret == "" {
					return users.ErrPassword
				}
				o.Admin = original.Admin{Name: name, Password: secret}
			}
			return operations.ExportOriginal.Do(cmd.Context(), a.Caller(), args[0], func(*operations.Note) error {
				return a.WithNode(cmd.Context(), func(n *node.Node) error {
					return a.WithAccounts(func(accounts *users.Accounts) error {
						o.Users = accounts
						return export(cmd.Context(), a, n, args[0], o)
					})
				})
			})
		},
	}
	terminal.AddSettings(cmd.Flags(), func(s settings.Setting) bool { return s.Name == settings.LegacyDir })
	cmd.Flags().StringVar(&admin, "admin", "", "create this administrator there, or make the user of that name an administrator")
	cmd.Flags().BoolVar(&administratorsOnly, "administrators-only", false, "leave out users who are not administrators")
	password.AddFlag(cmd.Flags())
	cmd.Flags().BoolVar(&setAside, "set-aside", false, "include the records of private kinds that import set aside")
	return cmd
}

func export(ctx context.Context, a *cli.App, n *node.Node, dir string, o original.ExportOptions) (err error) {
	b, err := dataroot.Create(dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.Abort()) }() // does nothing after Commit
	p := a.Progress("exporting", "records", 0)
	o.Progress = p.Tell
	return a.Buffered(func(w io.Writer) error {
		o.Problem = func(f dataroot.Finding) error {
			if a.JSON() {
				return terminal.PrintJSON(w, map[string]dataroot.Finding{"problem": f})
			}
			_, err := fmt.Fprintf(w, "left out: %s\n", terminal.Printable(f.String()))
			return err
		}
		sum, err := n.ExportOriginal(ctx, b, o)
		p.Stop()
		if err == nil {
			err = b.Commit()
		}
		if err != nil {
			return err
		}
		warnOfNonASCII(a, sum.NonASCII)
		return printExported(a, w, dir, sum)
	})
}

func printExported(a *cli.App, w io.Writer, dir string, sum *original.Exported) error {
	if a.JSON() {
		return terminal.PrintJSON(w, struct {
			Directory string `json:"directory"`
			*original.Exported
		}{dir, sum})
	}
	rows := [][2]string{{"written", dir}}
	for _, kind := range slices.Sorted(maps.Keys(sum.Kinds)) {
		rows = append(rows, [2]string{"kind " + kind, problem.Plural(sum.Kinds[kind], "record", "records")})
	}
	userCount := fmt.Sprint(sum.Users)
	if sum.UsersLeftOut > 0 {
		userCount += fmt.Sprintf(", %d left out", sum.UsersLeftOut)
	}
	site := "none: the original server makes one"
	if sum.Site {
		site = "as here"
	}
	return terminal.Pairs(w, append(rows,
		[2]string{"users", userCount},
		[2]string{"site ID", site},
		[2]string{"key pairs", fmt.Sprint(sum.Keys)},
		[2]string{"hosts", fmt.Sprint(sum.Hosts)},
		[2]string{"users' files", fmt.Sprint(sum.Files)})...)
}
