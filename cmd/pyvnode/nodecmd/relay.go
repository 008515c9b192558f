package nodecmd

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/reach"
	"pyvnode/p2p"
)

func newRelayCmd(a *cli.App) *cobra.Command {
	var o p2p.RelayOptions
	cmd := &cobra.Command{
		Use:   "relay [GENESIS]",
		Short: "Run a relay that connects parties behind routers",
		Long: `Runs a relay on a server with a public address, until it is stopped. Parties that cannot reach each other connect
through it. It has no ledger, no vote and no key share, and cannot read what it forwards.

It prints a relay code. One party enters the code in its console, or in the setting "relays", and the relay then serves
that party's network. Share the code only with the parties. With GENESIS, the relay serves that network from the start.

Only the network's parties can be reached through the relay. Anybody else, such as a voter, can connect to a party for
two minutes and 16 MiB at a time. Up to 128 such visitors share 1 MiB a second.

With --public-address, the relay also obtains a certificate, and serves the voting page and public pages of the party
that chooses it ("pyvnode address via:relay"). It can then see and change those pages, so voters must trust its operator.`,
		Example: `  pyvnode relay
  pyvnode relay genesis.json --announce /dns/relay.example.org/tcp/4711`,
		Args:    terminal.Arguments(cobra.MaximumNArgs(1)),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if len(args) > 0 {
				if o.Genesis, err = records.ReadGenesis(args[0]); err != nil {
					return err
				}
			}
			// Only the flags count: a node on the same server needs the configured addresses for itself.
			o.Listen = strings.Split(settings.ListenEverywhere, ",")
			if cmd.Flags().Changed(settings.Listen) {
				o.Listen = a.Config.List(settings.Listen)
			}
			if cmd.Flags().Changed(settings.Announce) {
				o.Announce = a.Config.List(settings.Announce)
			}
			o.Logger = a.Log
			address, err := reach.ConfigOf(a.Config)
			if err != nil {
				return err
			}
			if !cmd.Flags().Changed("public-address") {
				address.Address = settings.Address{}
			}
			r, err := node.StartRelay(cmd.Context(), a.Config.Data(), o, address)
			if err != nil {
				return err
			}
			if err = printRelay(a, r); err == nil {
				<-cmd.Context().Done()
			}
			return errors.Join(err, r.Close())
		},
	}
	usage := map[string]string{
		settings.Listen:        "multiaddrs to listen on (default: port 4711 of all addresses)",
		settings.Announce:      "the server's public multiaddr, if it is not one of its own addresses",
		settings.PublicAddress: "domain name or public IP address at which the relay serves a party's pages; this accepts the CA's terms",
		settings.PublicListen:  "where to listen for the public address (default: its port)",
		settings.ACMEDirectory: "URL of the certificate authority's ACME directory (default: Let's Encrypt)",
		settings.ACMERoots:     "PEM file with more root certificates",
	}
	terminal.AddSettings(cmd.Flags(), func(s settings.Setting) bool { return usage[s.Name] != "" })
	for name, text := range usage {
		cmd.Flags().Lookup(settings.Setting{Name: name}.Flag()).Usage = text
	}
	return cmd
}

func printRelay(a *cli.App, r *node.Relay) error {
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, struct {
			Code   string   `json:"code"`
			Listen []string `json:"listen"`
		}{r.Code(), r.Addrs()})
	}
	a.Talk("The relay is running. Open its port in the firewall, for TCP and UDP. If the code does not begin with the server's public address, use --announce. The relay code is:")
	return terminal.PrintLine(a.Stdout, "%s", r.Code())
}
