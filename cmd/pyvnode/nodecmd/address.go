package nodecmd

import (
	"cmp"
	"context"
	"time"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/reach"
)

func newAddressCmd(a *cli.App) *cobra.Command {
	var test bool
	cmd := &cobra.Command{
		Use:   "address [ADDRESS]",
		Short: "Show, set or test the public voting address",
		Long: `Shows the running node's public address, which serves the voting page and results. With ADDRESS, it
changes the address immediately, saves it and tests it. ADDRESS is one of:

  lan               this machine's address on the local network, with plain HTTP
  vote.example.org  a domain name or public IP address that reaches this machine's port 443. The node obtains a
                    certificate from Let's Encrypt; using this accepts their terms
  proxy:NAME        the HTTPS address of a tunnel or reverse proxy on this machine, which forwards to 127.0.0.1:4782
  via:PARTY         the address of another party
  via:relay         the address of the relay
  off               none

Another node runs the test if one is connected. Otherwise this node checks the address and its own route to the
internet, and says "works" only if a visitor came recently. If the test fails, so does the command, but the address stays
set and the node keeps trying.`,
		Example: `  pyvnode address
  pyvnode address lan
  pyvnode address --test`,
		Args: terminal.Arguments(cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, tested := cmd.Context(), test || len(args) > 0
			return a.WithClient(ctx, func(c *localapi.Client) error {
				address, err := askAddress(ctx, c, args, test)
				if err == nil {
					err = printAddress(a, address)
				}
				switch {
				case err != nil || !tested:
					return err
				case address.Kind == "" && len(args) == 0:
					return problem.Refuse(problem.ClassNotFound, "not-found", "give one, such as lan", "this node has no public address")
				}
				return address.Err()
			})
		},
	}
	cmd.Flags().BoolVar(&test, "test", false, "test the address now")
	return cmd
}

func printAddress(a *cli.App, s *health.Address) error {
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, s)
	}
	rows := [][2]string{{"address", cmp.Or(s.URL, "none")}}
	add := func(shown bool, name, text string) {
		if shown {
			rows = append(rows, [2]string{name, text})
		}
	}
	when := func(t time.Time) string { return t.Local().Format(time.DateTime) }
	add(s.Via != "", "via", s.Via)
	add(s.Listen != "", "listens", s.Listen)
	tested := "tested by " + cmp.Or(s.TestedBy, "this node") + ", " + when(s.Tested)
	switch works, passed := reach.WorksFromOutside(s), reach.PassedFromOutside(s); {
	case works && passed:
		add(true, "works", tested)
	case works:
		add(true, "works", "opened by a visitor, "+when(s.Arrived))
	case passed:
		add(true, "checked", "not lately; "+tested+". To test it now, give --test")
	default:
		add(s.Works(), "checked", "only from this machine, "+when(s.Tested)+"; open it on a phone to test it from outside")
	}
	add(s.Pending, "waiting", "for the certificate")
	if p := s.Problem; p != nil {
		add(true, "problem", p.Message)
		add(p.Detail != "", "details", p.Detail)
	}
	add(!s.Arrived.IsZero(), "last visitor", when(s.Arrived))
	if c := s.Certificate; c != nil {
		add(true, "certificate", "valid until "+when(c.Expires))
	}
	for _, o := range s.Offers {
		add(o.URL != "", "offered", o.URL+", by "+o.Name)
	}
	if s.NoWebSockets {
		a.PrintWarning(health.NoWebSocketsWarning())
	}
	if s.Kind == health.AddressLAN {
		a.Talk("This address has no HTTPS: others on the same network could change the voting page, and so read or change votes.")
	}
	return terminal.Pairs(a.Stdout, rows...)
}

// askAddress chooses the address in args, or else tests or shows the current one.
func askAddress(ctx context.Context, c *localapi.Client, args []string, test bool) (*health.Address, error) {
	switch {
	case len(args) > 0:
		return localapi.Call(ctx, c, operations.ChooseAddress, args[0], nil)
	case test:
		return localapi.Call(ctx, c, operations.TestAddress, operations.None{}, nil)
	}
	return localapi.Call(ctx, c, operations.ShowAddress, operations.None{}, nil)
}
