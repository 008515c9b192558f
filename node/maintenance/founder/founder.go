// Package founder drafts the genesis document of a network that this node founds, and checks what would
// be lost with the network that it replaces.
//
// This package is internal to pyvnode, and can change with every release.
package founder

import (
	"context"
	"maps"
	"slices"

	"pyvnode/ledger"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/core"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/network/founding"
)

// Founder founds the network that an administrator has planned in the console. The node switches to it
// when it restarts.
type Founder struct {
	node    *core.Node
	host    *core.Host
	ballots ballots.Reader
}

// New returns the founder for a running node and its ballots.
func New(n *core.Node, b ballots.Reader) *Founder {
	return &Founder{node: n, host: n.Host(), ballots: b}
}

// Found commits to the planned network. With force, it abandons unfinished ballots.
func (f *Founder) Found(ctx context.Context, force bool) error {
	doc, peers, s, err := f.plannedGenesis(ctx)
	if s != nil && !force {
		err = s.CheckBallots(f.host.Own, &doc)
	}
	if err != nil {
		return err
	}
	if s != nil {
		f.node.SaveCheckpoints(ctx)
	}
	return f.decide(doc, peers...)
}

// FoundAlone commits to a network with this node as its only member.
func (f *Founder) FoundAlone(network, party string, public bool) error {
	if !f.node.Vacant() {
		return founding.ErrInUse
	}
	doc := datadir.DefaultGenesis()
	doc.Name, doc.Parties = network, ledger.Parties{f.host.Own: party}
	doc.Private = !public
	return f.decide(doc)
}

// FoundingWarnings lists what would be lost by founding the planned network.
func (f *Founder) FoundingWarnings(ctx context.Context) ([]string, error) {
	doc, _, s, err := f.plannedGenesis(ctx)
	if s == nil {
		return nil, err
	}
	return s.Warnings(f.host.Own, &doc), nil
}

// mayReplaceNetwork reports whether a planned network may take the place of the node's current one.
// Any network may replace a vacant one, but only its successor may replace one that is in use.
func (f *Founder) mayReplaceNetwork(plan *founding.Plan) bool {
	if f.node.Vacant() {
		return true
	}
	return plan.Succeeds != nil && *plan.Succeeds == f.host.Genesis().Network()
}

// plannedGenesis drafts the genesis document of the planned network, once all parties have answered.
// The succession is nil if the network is the node's first.
func (f *Founder) plannedGenesis(ctx context.Context) (doc ledger.GenesisDoc, peers []string, s *Succession, err error) {
	plan := f.node.Founding().State().Plan
	if plan == nil || plan.Handover || !f.mayReplaceNetwork(plan) {
		return doc, nil, nil, founding.ErrInUse
	}
	doc = datadir.DefaultGenesis()
	if doc.Parties, peers, err = plan.Members(); err != nil {
		return doc, nil, nil, err
	}
	doc.Name, doc.Members = plan.Network, slices.SortedFunc(maps.Keys(doc.Parties), ledger.Origin.Compare)
	doc.Parties[f.host.Own] = plan.Party
	doc.Private = plan.Private
	if plan.Succeeds != nil {
		if s, err = successionOf(ctx, f.host.Reader, f.ballots); err != nil {
			return doc, nil, nil, err
		}
		s.Inherit(&doc) // the digest is updated once the ledger is closed
	}
	return doc, peers, s, nil
}

func (f *Founder) decide(doc ledger.GenesisDoc, peers ...string) error {
	g, err := datadir.NewGenesis(f.host.Own, doc)
	if err != nil {
		return err
	}
	return f.node.Founding().Decide(g, peers...)
}
