package networkcmd

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/operations"
)

// networkFlags holds the flags that describe a new network.
type networkFlags struct {
	doc         ledger.GenesisDoc
	party       string // name of this node's party
	public      bool
	private     bool
	members     []string
	cosigners   []string
	noCosigners bool
	successorOf string
	force       bool
}

func (f *networkFlags) addFlags(flags *pflag.FlagSet) {
	f.doc = datadir.DefaultGenesis()
	flags.StringVar(&f.doc.Name, "name", "", "display name of the new network")
	flags.StringVar(&f.party, "party", "", "display name of this node's party")
	flags.BoolVar(&f.doc.Open, "open", false, "let everyone read and write in the new network")
	flags.BoolVar(&f.public, "public", false, "let anybody copy and verify the new network")
	flags.BoolVar(&f.private, "private", false, "let only parties, admitted observers and members read the new network, which is the default")
	flags.IntVar(&f.doc.OriginBits, "origin-bits", 0, "proof of work that each node of an open network needs, in zero bits")
	flags.StringArrayVar(&f.members, "member", nil, "another party, which may write: its node's peer ID, or PARTY=ID to name it; repeat for more")
	flags.StringArrayVar(&f.cosigners, "cosigner", nil, "node that vouches for the ledger entries of others, given as for --member; repeat for more (default: all parties, if there are several)")
	flags.IntVar(&f.doc.Quorum, "quorum", 0, "how many cosigners confirm an entry (default: the fewest that are safe if under a third are dishonest)")
	flags.BoolVar(&f.noCosigners, "no-cosigners", false, "create the network without cosigners")
	flags.StringVar(&f.successorOf, "successor-of", "", "network that the new one succeeds: its data directory, or NETWORK:DIGEST")
	flags.BoolVar(&f.force, "force", false, "with --successor-of: do not ask")
	flags.IntVar(&f.doc.Strength, "strength", f.doc.Strength, "proof of work that each record needs, in zero hex digits (default: none, or 4 with --open)")
	flags.IntVar(&f.doc.MaxHops, "max-hops", f.doc.MaxHops, "how many replication links a record may cross, 0 to 16")
	flags.StringArrayVar(&f.doc.PrivateKinds, "private-kind", f.doc.PrivateKinds, "kind of records that must never be published; repeat for more")
}

// choosesPublic reports whether the flags let anybody read.
func (f *networkFlags) choosesPublic() bool { return f.public || f.doc.Open }

// foundNetwork creates a network and its data directory.
func foundNetwork(a *cli.App, cmd *cobra.Command, f *networkFlags) error {
	if f.doc.Open && len(f.members) > 0 {
		return terminal.UsageError("--member cannot be used with --open: in an open network everyone may write", terminal.HelpHint(cmd))
	}
	if f.private && f.choosesPublic() {
		return terminal.UsageError("--private cannot be used with --public or --open, which let anybody read", terminal.HelpHint(cmd))
	}
	if f.noCosigners && (len(f.cosigners) > 0 || f.doc.Quorum != 0) {
		return terminal.UsageError("--no-cosigners cannot be used with --cosigner or --quorum", terminal.HelpHint(cmd))
	}
	if f.choosesPublic() {
		f.doc.Private = false
	}
	var err error
	f.doc.Parties = ledger.Parties{}
	if f.party != "" {
		f.doc.Parties[ledger.Origin{}] = f.party
	}
	if f.doc.Members, err = originsOf("member", f.members, f.doc.Parties); err != nil {
		return err
	}
	if f.doc.Cosigners, err = originsOf("cosigner", f.cosigners, f.doc.Parties); err != nil {
		return err
	}
	if len(f.cosigners) == 1 && f.doc.Quorum == 0 {
		return terminal.UsageError("one cosigner alone confirms everything", "give --quorum 1 to accept that, or name more with --cosigner")
	}
	if f.noCosigners {
		f.doc.Cosigners = []ledger.Origin{}
	}
	if !cmd.Flags().Changed("strength") && (f.doc.Open || f.successorOf != "") {
		f.doc.Strength = ledger.DefaultStrength // a successor inherits instead, if its predecessor is here
	}
	if f.successorOf != "" {
		if proceed, err := planSuccessor(a, cmd, f); err != nil || !proceed {
			return err
		}
	}
	var g *ledger.Genesis
	var own ledger.Origin
	err = operations.CreateNetwork.Do(cmd.Context(), a.Caller(), f.doc.Name, func(n *operations.Note) (err error) {
		if g, own, err = node.FoundNetwork(cmd.Context(), a.Config.Data(), f.doc); err == nil {
			n.Detail = g.Network().String()
		}
		return err
	})
	if g == nil {
		return err
	}
	return errors.Join(printInitialised(a, g, own), err)
}

// originsOf parses flag values of the form ID or PARTY=ID, and adds the names to parties. It
// returns nil if texts is empty.
func originsOf(flag string, texts []string, parties ledger.Parties) (all []ledger.Origin, err error) {
	for _, text := range texts {
		party, id, named := cutLast(text, "=")
		o, err := ledger.ParseOrigin(id)
		if err != nil {
			return nil, terminal.UsageError(fmt.Sprintf("--%s: %v", flag, err), "give NAME=PEERID; the other node's peer ID is what its \"pyvnode identity\" prints")
		}
		if named {
			parties[o] = party
		}
		all = append(all, o)
	}
	return all, nil
}

// cutLast is like [strings.Cut] at the last separator. Without one, it returns all of text as
// after.
func cutLast(text, separator string) (before, after string, found bool) {
	if i := strings.LastIndex(text, separator); i >= 0 {
		return text[:i], text[i+len(separator):], true
	}
	return "", text, false
}

func newNetworkCreateCmd(a *cli.App) *cobra.Command {
	var f networkFlags
	cmd := &cobra.Command{
		Use:   "create",
		Short: "Create a network",
		Long: `Creates a network, and a data directory with this node's key, the genesis document and an empty ledger. This node and
every party given with --member may write. An existing key is reused; an existing ledger is never replaced.

The network is private: only its parties, the observers that they admit, and members with a link can read it. With
--public, anybody who reaches a node can copy and verify the whole ledger. A private network can never become public.

Cosigners confirm ledger entries: once a quorum of them has seen one, its writer can no longer take it back. If there are
several parties, all are cosigners by default; --cosigner chooses them, also in an open network. The command prints how
many cosigners may be dishonest, and how many may be offline.

Named writers need no proof of work. Choose --strength 4 if the network replaces a PyvServer or runs beside one.

--max-hops limits forwarding over replication links and to original servers. It does not limit gossip and sync, which
bring every entry to every node.

With --successor-of, the new network replaces an old one and inherits its readers, private kinds and proof-of-work
strength. The command warns of open or uncounted ballots, which can never be finished, and on a terminal it asks first.`,
		Example: `  pyvnode network create --name "City election 2026" --public --party "Electoral office" --member "Oak Party=12D3KooW..."
  pyvnode network create --name forum --open --cosigner 12D3KooW... --cosigner 12D3KooW... --quorum 2`,
		Args:    terminal.Arguments(cobra.NoArgs),
		PreRunE: a.RequireData,
		RunE:    func(cmd *cobra.Command, _ []string) error { return foundNetwork(a, cmd, &f) },
	}
	f.addFlags(cmd.Flags())
	return cmd
}
