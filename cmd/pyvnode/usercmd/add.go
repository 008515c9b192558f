package usercmd

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/operations"
)

func newUserAddCmd(a *cli.App) *cobra.Command {
	var (
		admin, replicator, webOnly bool
		from                       []string
		password                   terminal.PasswordSource
		program                    programFlags
	)
	cmd := &cobra.Command{
		Use:   "add NAME [--admin] [--web-only=false] | add NAME --program [--role ROLE …] | add NAME --replicator --from PREFIX …",
		Short: "Add a user",
		Long: `Adds a user. The password is prompted for twice, or read from the first line of a file; it is never an
argument, which other users could see. A replicator is a restricted account for a server that pushes records here: it
can log in only from the listed addresses, and has no second factor.

A new user can log in to the console, with a password of 12 characters or more. Give --web-only=false if they also use
PyvServer's clients, whose logins can be intercepted.

--program creates an account for an application, and prints its API token once. It has no password, and cannot log in
to the console. In a private network it needs a role; "records" is enough to put, get, follow and prove records. Renew or
revoke its tokens with "pyvnode web token".`,
		Example: `  pyvnode user add anna --admin
  pyvnode user add shipping --program --role records --days 365
  pyvnode user add north --replicator --from 192.0.2.7 --from 2001:db8::/32 --password-file north.txt`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := program.check(cmd); err != nil {
				return err
			}
			if program.wanted {
				return program.add(cmd.Context(), a, args[0])
			}

			if (admin || cmd.Flags().Changed("web-only")) && replicator {
				return terminal.UsageError("--admin and --web-only cannot be used with --replicator", terminal.HelpHint(cmd))
			}
			if replicator != (len(from) > 0) {
				return terminal.UsageError("--replicator and --from require each other: only replicators are bound to addresses", terminal.HelpHint(cmd))
			}
			prefixes, err := parsePrefixes(from)
			if err != nil {
				return err
			}
			name, err := users.NormalName(args[0])
			if err != nil {
				return err
			}
			return changeUser(a, name, "added", "added", func(accounts *users.Accounts) error {
				if _, err := accounts.User(cmd.Context(), name); err == nil { // check before prompting for a password
					return users.ErrUserExists
				}
				secret, err := password.Read(cmd.Context(), &a.Terminal)
				if err != nil {
					return err
				}
				user := operations.NewUser{Name: name, Password: secret, Admin: admin, Original: !webOnly, From: prefixes}
				err = operations.AddUser.Do(cmd.Context(), a.Caller(), accounts, user)
				if errors.Is(err, users.ErrShortPassword) {
					return terminal.UsageError(err.Error(), "choose a longer one, or give --web-only=false for a user of PyvServer's clients")
				}
				return err
			})
		},
	}
	flags := cmd.Flags()
	flags.BoolVar(&admin, "admin", false, "the user may manage the users of this node")
	flags.BoolVar(&webOnly, "web-only", true, "bar the user from the original protocol")
	flags.BoolVar(&replicator, "replicator", false, "a restricted account for a server that pushes records here")
	flags.StringArrayVar(&from, "from", nil, "address, or prefix such as 192.0.2.0/24, from which a replicator may log in; repeat for more")
	password.AddFlag(flags)
	program.addFlags(cmd)
	return cmd
}

// programFlags implements "user add --program".
type programFlags struct {
	wanted bool
	roles  []string
	token  operations.TokenRequest
}

func (p *programFlags) addFlags(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&p.wanted, "program", false, "an account for an application, with an API token and no login")
	cmd.Flags().StringSliceVar(&p.roles, "role", nil, `a role of the program, as in "pyvnode user role"; repeat for more`)
	addTokenFlags(cmd, &p.token)
}

// check rejects flags that would have no effect.
func (p *programFlags) check(cmd *cobra.Command) error {
	unusable := []string{"role", "days", "read-only"}
	why := "requires --program"
	if p.wanted {
		unusable = []string{"admin", "web-only", "replicator", "from", "password-file"}
		why = "cannot be used with --program"
	}
	if i := slices.IndexFunc(unusable, cmd.Flags().Changed); i >= 0 {
		return terminal.UsageError(fmt.Sprintf("--%s %s", unusable[i], why), terminal.HelpHint(cmd))
	}
	return checkTokenDays(p.token.Days)
}

func (p *programFlags) add(ctx context.Context, a *cli.App, name string) error {
	request := operations.NewProgram{TokenRequest: p.token}
	request.Name = name
	for _, text := range p.roles {
		role, err := parseRole(text)
		if err != nil {
			return err
		}
		request.Roles |= role
	}
	g, err := a.OwnGenesis()
	if err != nil {
		return err
	}

	return a.WithAccounts(func(accounts *users.Accounts) error {
		made, err := operations.AddProgram.Run(ctx, a.Caller(), accounts, request)
		if err != nil {
			return ofUser(name, err)
		}
		if g.Private && request.Roles == 0 {
			a.Log.Warn("this network is private, so the program is refused until it has a role", "hint", "pyvnode user role NAME +records")
		}
		return printToken(a, "added", made)
	})
}

// parsePrefixes parses IP addresses and CIDR prefixes.
func parsePrefixes(texts []string) ([]netip.Prefix, error) {
	var prefixes []netip.Prefix
	for _, text := range texts {
		p, err := netip.ParsePrefix(text)
		if addr, plain := netip.ParseAddr(text); plain == nil {
			p, err = addr.Unmap().Prefix(addr.Unmap().BitLen())
		}
		if err != nil {
			return nil, terminal.UsageError(fmt.Sprintf("--from %q is neither an address nor an address prefix", text), "an address is 192.0.2.7, a prefix 192.0.2.0/24 or 2001:db8::/32")
		}
		if p != p.Masked() {
			return nil, terminal.UsageError(fmt.Sprintf("--from %v has bits set after its prefix", p), fmt.Sprintf("write %v, or %v for the one address", p.Masked(), p.Addr()))
		}
		prefixes = append(prefixes, p)
	}
	return prefixes, nil
}
