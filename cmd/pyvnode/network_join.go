package main

import (
	"errors"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/node"
	"pyvnode/node/records"
	"pyvnode/node/records/compare"
	"pyvnode/node/settings"
)

// joinFlags identifies the network to join and the source of its genesis document.
type joinFlags struct {
	file    string // file that contains the document
	from    string // or the address of a node that serves it
	network string // expected hash of the document in hex, or empty
	trust   bool   // accept the node's document without a hash
	peers   []string
}

// joinNetwork creates a data directory for an existing network.
func (a *app) joinNetwork(cmd *cobra.Command, j joinFlags) error {
	if _, err := settings.ParsePeers([]string{j.file}); err == nil {
		return terminal.UsageError("this is the address of a node, and not the file of a genesis document: "+j.file, "give the address with --from, and the network's hash with --network")
	}
	if j.from != "" {
		j.peers = append([]string{j.from}, j.peers...)
	}
	if _, err := settings.ParsePeers(j.peers); err != nil {
		return terminal.UsageError(err.Error(), "a running node prints its addresses, and so does its \"pyvnode status\"")
	}
	var network *ledger.Hash
	if j.network != "" {
		var err error
		if network, err = parseNetwork(j.network); err != nil {
			return err
		}
	}
	var chain *handover.Chain
	var err error
	switch {
	case j.from == "":
		if chain, err = records.ReadChain(j.file); err == nil && network != nil && !chain.Continues(*network) {
			err = &records.WrongGenesisError{Where: j.file, Is: chain.Last().Network(), Want: *network}
		}
	case network == nil && !j.trust:
		return terminal.UsageError("cannot verify which network the node at --from belongs to",
			"give the network's hash with --network, as somebody you trust reads it out from \"pyvnode network show\"; or trust the node, with --trust-peer")
	default:
		chain, err = records.FetchChain(cmd.Context(), *compare.PeerOf(j.from), network)
	}
	if err != nil {
		return err
	}
	g := chain.Last()
	ended, err := a.localSuccession(cmd.Context(), g.Predecessor)
	if err != nil {
		return err
	}
	if ended != nil && node.Extension(a.cfg.Data(), chain) == nil {
		if proceed, err := a.confirmSuccession(cmd.Context(), ended, &g.GenesisDoc, false); err != nil || !proceed {
			return err
		}
	}
	own, err := node.JoinChain(cmd.Context(), a.cfg.Data(), chain, j.peers...)
	if err != nil {
		return err
	}
	if j.from != "" && network == nil {
		a.Talk("Only the node at %s says that this is the network. Compare the hash with other members, by telephone for example.", j.from)
	}
	noted := a.noteInJournalAfter(cmd.Context(), "network joined", g.Name, g.Network().String())
	return errors.Join(a.printInitialised(g, own), noted)
}

func newNetworkJoinCmd(a *app) *cobra.Command {
	var j joinFlags
	cmd := &cobra.Command{
		Use:   "join {FILE | --from ADDR} [PEER …]",
		Short: "Join an existing network",
		Long: `Creates the data directory for a network: that of the genesis document in FILE, which may also be an entry file or
handovers.json; or, with --from, that of a running node, which sends the document.

The document says who may write, so it must be the right one. With --network, it is refused unless it has this hash, 64
hex digits, which "pyvnode network show" prints on every node: have somebody you trust read it out to you. A node of
which you know only the address could send any document; --trust-peer accepts it. The hash from before an
approved change of the parties works too.

Each PEER is the address of a node of that network, as that node prints it when it starts. They are added, with the one
of --from, to the list of peers to which this node connects when it runs.

If the network succeeds the one in the data directory, the old ledger is moved to earlier/. On a terminal the command
asks first.`,
		Example: `  pyvnode network join genesis.json /ip4/192.0.2.1/tcp/4711/p2p/12D3KooW...
  pyvnode network join --from /ip4/192.0.2.1/tcp/4711/p2p/12D3KooW... --network dcd60b6d335c759f...`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case j.from == "" && len(args) == 0:
				return terminal.UsageError("name a genesis document, or a node that has it", terminal.HelpHint(cmd))
			case j.from == "" && j.trust:
				return terminal.UsageError("--trust-peer requires --from", terminal.HelpHint(cmd))
			case j.network != "" && j.trust:
				return terminal.UsageError("--trust-peer cannot be used with --network: the hash already identifies the document", terminal.HelpHint(cmd))
			case j.from == "":
				j.file, j.peers = args[0], args[1:]
			default:
				j.peers = args
			}
			return a.joinNetwork(cmd, j)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&j.from, "from", "", "address of a node that sends the genesis document")
	flags.StringVar(&j.network, "network", "", "hash that the genesis document must have")
	flags.BoolVar(&j.trust, "trust-peer", false, "trust the node of --from")
	return cmd
}
