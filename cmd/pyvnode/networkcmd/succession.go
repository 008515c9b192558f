package networkcmd

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/network/founding"
	"pyvnode/node/core/records"
	"pyvnode/node/maintenance/founder"
)

// planSuccessor makes f.doc the successor of the network that --successor-of names, and reports
// whether to go ahead.
func planSuccessor(a *cli.App, cmd *cobra.Command, f *networkFlags) (proceed bool, err error) {
	ctx := cmd.Context()
	named, s, err := readPredecessor(ctx, a, f.successorOf)
	if err != nil {
		return false, err
	}

	a.Talk("Nothing proves which earlier party a new key belongs to. If a party has a new key, keep its name: " +
		"otherwise --if-absent and --if-newest do not see its earlier records. " +
		"Its new records then name it with a suffix, as in Mill#2, so tell those who run programs.")
	if s == nil {
		if !f.private && !f.choosesPublic() {
			return false, terminal.UsageError("the old ledger is not in this data directory, so it is unknown who could read it",
				"give --public or --private, whichever the old network was")
		}
		f.doc.Predecessor = named
		a.Talk("The old ledger is not in this data directory, so its ballots cannot be checked and its rules are not inherited. " +
			"Repeat its --private-kind and --strength.")
		return true, nil
	}
	if s.Old.Private && f.choosesPublic() {
		return false, founding.ErrPublicSuccessor
	}
	f.doc.Private = f.private // a public network has a private successor only on request
	given := f.doc
	s.Inherit(&f.doc)
	f.doc.Predecessor = named
	opensUp := f.doc.Open && !s.Old.Open && f.doc.Strength == 0 // strangers must not inherit the members' trust
	if opensUp || cmd.Flags().Changed("strength") {
		f.doc.Strength = given.Strength
	}
	if cmd.Flags().Changed("max-hops") {
		f.doc.MaxHops = given.MaxHops
	}

	var own ledger.Origin
	if key, err := identity.Read(a.Config.Data()); err == nil { // founding creates a missing key, and reports a bad one
		own = ledger.OriginOf(key)
	}
	return confirmSuccession(ctx, a, s, s.Warnings(own, &f.doc), f.force)
}

// readPredecessor parses the value of --successor-of. The succession is nil if the old ledger is
// not available locally.
func readPredecessor(ctx context.Context, a *cli.App, text string) (*ledger.Predecessor, *founder.Succession, error) {
	usage := func(err error) error {
		return terminal.UsageError(fmt.Sprintf("--successor-of: %v", err),
			`give the old network's data directory, or NETWORK:DIGEST as "pyvnode frontier" prints them there`)
	}
	network, digest, _ := strings.Cut(text, ":")
	if n, err := ledger.ParseHash(network); err == nil {
		d, err := ledger.ParseHash(digest)
		if err != nil {
			return nil, nil, usage(err)
		}
		named := &ledger.Predecessor{Network: n, Digest: d}
		s, err := localSuccession(ctx, a, named)
		return named, s, err
	}
	o := a.NodeOptions()
	o.Data = text
	s, err := founder.ReadSuccession(ctx, o)
	if errors.As(err, new(*records.NoLedgerError)) {
		err = usage(err)
	}
	if err != nil {
		return nil, nil, err
	}
	return &s.Predecessor, s, nil
}

// localSuccession describes the network in the data directory if it is the named predecessor, and
// returns nil otherwise.
func localSuccession(ctx context.Context, a *cli.App, named *ledger.Predecessor) (*founder.Succession, error) {
	g, err := a.OwnGenesis()
	if err != nil || named == nil || g.Network() != named.Network {
		return nil, nil
	}
	s, err := founder.ReadSuccession(ctx, a.NodeOptions())
	if err != nil && ctx.Err() == nil {
		// A damaged ledger is one reason to start a successor, so it must not prevent one.
		a.Talk("The old ledger cannot be read, so its ballots are not checked: %v", err)
		return &founder.Succession{Old: g, Predecessor: *named}, nil
	}
	return s, err
}

// confirmSuccession names the network that ends and, on a terminal, asks whether to go ahead.
func confirmSuccession(ctx context.Context, a *cli.App, s *founder.Succession, warnings []string, force bool) (bool, error) {
	a.Talk("This ends the network %q (%s).", s.Old.Name, s.Old.Network().Short())
	a.Talk("Its parties did not approve the successor: nobody signs it, and other nodes do not follow by themselves.")
	for _, warning := range warnings {
		a.Talk("Warning: %s.", warning)
	}
	if force || !a.CanAsk() {
		return true, nil
	}
	sure, err := a.Asker().Yes(ctx, fmt.Sprintf("End %q for good?", s.Old.Name))
	if err == nil && !sure {
		a.Talk("Nothing was changed.")
	}
	return sure, err
}
