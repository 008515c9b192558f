package networkcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/network/bootstrap"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/compare"
)

// joinFlags identifies the network to join and the source of its genesis document.
type joinFlags struct {
	file  string // a peer list, or a file that contains the document
	from  string // or the address of a node that serves it
	trust cli.TrustFlags
	peers []string
}

// setArguments sorts the command's arguments into the file and the peers.
func (j *joinFlags) setArguments(cmd *cobra.Command, args []string) error {
	j.peers = args
	switch {
	case j.from == "" && len(args) == 0:
		return terminal.UsageError("a peer list, a genesis document or --from is required", terminal.HelpHint(cmd))
	case j.from == "":
		j.file = args[0]
		j.peers = args[1:]
	case settings.IsPeerList(j.from):
		j.file = j.from
		j.from = ""
	}
	return nil
}

// joinNetwork creates a data directory for an existing network.
func joinNetwork(a *cli.App, cmd *cobra.Command, j joinFlags) error {
	if _, err := settings.ParsePeers([]string{j.file}); err == nil {
		return terminal.UsageError("this is the address of a node, and not the file of a genesis document: "+j.file, "give the address with --from, and the network's hash with --network")
	}
	if j.from != "" {
		j.peers = append([]string{j.from}, j.peers...)
	}
	if _, err := settings.ParsePeers(j.peers); err != nil {
		return terminal.UsageError(err.Error(), "a running node prints its addresses, and so does its \"pyvnode status\"")
	}
	chain, listed, err := readOrFetchChain(a, cmd, j)
	if err != nil {
		return err
	}

	g := chain.Last()
	ended, err := localSuccession(cmd.Context(), a, g.Predecessor)
	if err != nil {
		return err
	}
	if ended != nil && datadir.Extension(a.Config.Data(), chain) == nil {
		warnings := ended.Warnings(ledger.Origin{}, &g.GenesisDoc)
		if proceed, err := confirmSuccession(cmd.Context(), a, ended, warnings, false); err != nil || !proceed {
			return err
		}
	}

	own, err := a.JoinChain(cmd.Context(), chain, append(listed, j.peers...))
	if err != nil {
		return err
	}
	if j.from != "" && j.trust.Peer {
		a.Talk("Only the node at %s says that this is the network. Compare the hash with other parties, by phone for example.", j.from)
	}
	return printInitialised(a, g, own)
}

// readOrFetchChain returns the verified chain of networks and, for a peer list, its addresses.
func readOrFetchChain(a *cli.App, cmd *cobra.Command, j joinFlags) (chain *handover.Chain, listed []string, err error) {
	network, err := j.trust.Expected(nil)
	switch {
	case err != nil:
	case j.from != "" && !j.trust.Given():
		err = terminal.UsageError("cannot verify which network the node at --from belongs to", cli.TrustHint)
	case j.from != "":
		chain, err = bootstrap.FetchChain(cmd.Context(), *compare.PeerOf(j.from), network)
	case settings.IsPeerList(j.file):
		list, err := settings.ReadPeerList(j.file)
		if err == nil {
			chain, err = a.FetchChain(cmd.Context(), list, j.trust)
		}
		return chain, list.Addrs, err
	case j.trust.Peer:
		err = terminal.UsageError("--trust-peer requires --from or a peer list", terminal.HelpHint(cmd))
	default:
		chain, err = records.ReadChain(j.file)
		if err == nil && network != nil && !chain.Continues(*network) {
			err = &records.WrongGenesisError{Where: j.file, Is: chain.Last().Network(), Want: *network}
		}
	}
	return chain, nil, err
}

func newNetworkJoinCmd(a *cli.App) *cobra.Command {
	var j joinFlags
	cmd := &cobra.Command{
		Use:   "join {FILE | --from ADDR} [PEER …]",
		Short: "Join an existing network",
		Long: `Sets up the data directory for an existing network, without starting the node. "pyvnode run --peers FILE" does both.

FILE is a peer list, a genesis document, an entry file or handovers.json. With a peer list or --from, the genesis
document and any handovers are fetched from running nodes. Their addresses, and each PEER, are saved for "pyvnode run".

The genesis document defines who may write, so it is checked against the network ID from --network or the peer list.
"pyvnode network show" prints the ID; get it from somebody you trust. An ID from before an approved change of parties
works too. Without an ID, --trust-peer accepts the network that the peers report. A peer list can also be confirmed on
a terminal.

A directory that was initialised but never written to leaves its old network and keeps its key. If the new network
succeeds the old one, the old ledger is moved to earlier/; on a terminal the command asks first.

If a new node fails to join, "pyvnode run" and "pyvnode open" keep trying, and create no network. To give up, run
"pyvnode init" or "pyvnode network create".`,
		Example: `  pyvnode network join bootstrap.json
  pyvnode network join genesis.json /ip4/192.0.2.1/tcp/4711/p2p/12D3KooW...
  pyvnode network join --from /ip4/192.0.2.1/tcp/4711/p2p/12D3KooW... --network dcd60b6d335c759f...`,
		Args:    cobra.ArbitraryArgs,
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, args []string) error {
			err := j.setArguments(cmd, args)
			if err == nil {
				err = joinNetwork(a, cmd, j)
			}
			if err != nil {
				keepFailedJoin(cmd.Context(), a, j, err)
			}
			return err
		},
	}
	cmd.Flags().StringVar(&j.from, "from", "", "address of a node that sends the genesis document, or a peer list")
	j.trust.AddFlags(cmd.Flags())
	return cmd
}
