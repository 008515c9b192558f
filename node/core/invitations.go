package core

import (
	"context"
	"crypto/ed25519"
	"errors"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/network/founding"
)

// startFounding starts the service that sends and answers invitations.
func (n *Node) startFounding() {
	var first *ledger.Hash
	if fingerprint := n.ledger.Fingerprint(); fingerprint != n.ledger.Genesis().Network() {
		first = &fingerprint
	}
	n.founding = founding.Start(founding.Options{
		First:         first,
		Dir:           n.o.Data,
		Key:           n.key,
		Host:          n.net.Host(),
		Genesis:       n.ledger.Genesis(),
		Hold:          n.ledger.Gate.Hold,
		UnlessCounted: n.parties.unlessCounted,
		Vacant:        n.Vacant,
		KeyFor:        n.keyFor,
		Addrs:         func() []string { return withoutLoopback(n.net.Overview().Listen) },
		PartyAddrs:    n.partyAddrs,
		Log:           n.log,
	})
}

// Founding returns the service that sends and answers invitations.
func (n *Node) Founding() *founding.Service { return n.founding }

// Vacant reports whether the node can still switch to another network.
func (n *Node) Vacant() bool { return datadir.Vacant(n.ledger.Store()) }

// A newcomer polls for the handover that admits it. The interval grows from admissionSoon to
// admissionLater, because the parties may take a long time to approve. A long interval does little
// harm: once the newcomer is a party, the other parties connect to it.
const (
	admissionSoon  = time.Second
	admissionLater = 20 * time.Second
)

// Invite implements [change.Service].
func (p *parties) Invite(ctx context.Context, party string) (string, error) {
	if err := p.CheckProposer(ctx); err != nil {
		return "", err
	}
	i, err := p.node.founding.InviteKey(p.node.ledger.Genesis(), party)
	if err != nil {
		return "", err
	}
	return i.String(), nil
}

// Uninvite implements [change.Service].
func (p *parties) Uninvite(ctx context.Context, party string) error {
	invited := p.Invited()
	at := slices.IndexFunc(invited, func(i change.Invited) bool { return i.Party == party })
	if at < 0 {
		return problem.Refuse(problem.ClassNotFound, "not-found", "see who is invited",
			"%q has not been invited", party).Try(problem.ShowChange)
	}

	guest := invited[at]
	remove := func() error { return p.node.founding.Uninvite(guest.ID) }
	if guest.Key == nil {
		return remove()
	}
	counted, err := p.UnlessCounted(ctx, *guest.Key, remove)
	if counted {
		return problem.Refuse(problem.ClassDenied, "proposal-pending", "withdraw the proposal first",
			"a pending proposal names the key of %s", party).Try(problem.WithdrawChange)
	}
	return err
}

// unlessCounted implements [founding.Options.UnlessCounted].
func (p *parties) unlessCounted(ctx context.Context, key ledger.Origin, drop func() error) error {
	counted, err := p.UnlessCounted(ctx, key, drop)
	if counted {
		return founding.ErrCounted
	}
	return err
}

// WithdrawAnswer implements [change.Service].
func (p *parties) WithdrawAnswer(ctx context.Context, force bool) error {
	return p.node.founding.Withdraw(ctx, force)
}

// Invited implements [change.Node].
func (p *parties) Invited() (all []change.Invited) {
	plan := p.node.founding.State().HandoverPlan(p.node.ledger.Genesis().Network())
	if plan == nil {
		return nil
	}
	for _, g := range plan.Guests {
		i := change.Invited{Party: g.Name, ID: g.ID(), Contested: g.Others}
		if g.Answer != nil {
			if key, err := ledger.ParseOrigin(g.Answer.Node.String()); err == nil {
				i.Key = &key
			}
		}
		all = append(all, i)
	}
	return all
}

// Answer implements [change.Service].
func (p *parties) Answer(ctx context.Context, text string) (*change.Answered, error) {
	i, err := founding.Parse(text)
	if err != nil {
		return nil, err
	}
	if !i.Handover {
		return nil, problem.Refuse(problem.ClassUsage, "invitation", "answer it in the console", "this invitation is not for a change of parties")
	}
	if err := p.node.founding.Answer(ctx, i, i.To); err != nil {
		return nil, err
	}
	return p.answered(), nil
}

func (p *parties) answered() *change.Answered {
	j := p.node.founding.State().HandoverAnswer()
	if j == nil {
		return nil
	}
	i := j.Invitation
	return &change.Answered{
		Network:     i.Network,
		ID:          *i.Succeeds,
		Fingerprint: *i.Fingerprint(),
		From:        i.From,
		Party:       j.Party,
		Key:         j.Key,
		Expired:     j.Withdrawn,
	}
}

// keyFor returns the key with which to answer an invitation. A node that is already a party answers
// with a new key, which replaces its current key after the handover; see [identity.NextFile].
func (n *Node) keyFor(i *founding.Invitation) (ed25519.PrivateKey, error) {
	if g := n.ledger.Genesis(); *i.Succeeds == g.Network() && g.Names(n.own) {
		if party := g.Parties.Of(n.own); party != i.To {
			return nil, problem.Refuse(problem.ClassUsage, "invitation", "pass it on to them", "this invitation is for %s, but this node is %s", i.To, party)
		}
		key, _, err := identity.CreateNext(n.o.Data)
		return key, err
	}
	key, err := identity.ReadNext(n.o.Data)
	if errors.Is(err, identity.ErrMissing) {
		return identity.Read(n.o.Data)
	}
	return key, err
}

// partyAddrs returns an address of each connected party.
func (n *Node) partyAddrs() (all []string) {
	for _, o := range n.ledger.Genesis().Named() {
		if info := n.net.Host().Peerstore().PeerInfo(o.PeerID()); o != n.own {
			addrs := withoutLoopback(addrsOf(info))
			all = append(all, addrs[:min(len(addrs), 2)]...)
		}
	}
	return all
}

func addrsOf(peers ...peer.AddrInfo) (all []string) {
	for _, p := range peers {
		for _, addr := range p.Addrs {
			all = append(all, addr.String()+"/p2p/"+p.ID.String())
		}
	}
	return all
}

// awaited returns the invitation to a handover that this node has answered from outside the network, or nil.
func (p *parties) awaited() *founding.Joining {
	if j := p.node.founding.Awaited(); j != nil && j.Invitation.Handover {
		return j
	}
	return nil
}

// awaitAdmission runs until ctx is done. While this node has answered an invitation and waits to be
// admitted, it polls the invitation's contacts for their chain of handovers.
func (p *parties) awaitAdmission(ctx context.Context) {
	for pause := admissionSoon; ; {
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
		j := p.awaited()
		if j == nil {
			pause = admissionSoon
			continue
		}
		pause = min(pause+pause/10, admissionLater)
		for _, contact := range j.Contacts() {
			if _, err := p.exchange.Ask(ctx, contact); err != nil {
				p.node.log.Debug("cannot ask for the change of parties", "peer", contact.ID, "error", err)
			}
		}
	}
}

// adopt handles the chain of handovers that a peer has sent. If this node is waiting to be
// admitted, it joins once the certified handovers lead from the network that invited it to a
// network that names its key.
func (p *parties) adopt(theirs *handover.Chain) error {
	p.joining.Lock()
	defer p.joining.Unlock()
	j := p.awaited()
	if j == nil {
		return p.Adopt(theirs)
	}
	inviting := theirs.Find(*j.Invitation.Succeeds)
	if inviting == nil {
		return nil
	}
	c := handover.NewChain(inviting).Merge(theirs)
	later := c.Links[c.Index(inviting.Network()):]
	if len(later) == 0 || !j.Invitation.MatchesChain(c) {
		return nil
	}
	if !slices.ContainsFunc(later, func(l handover.Link) bool { return l.Genesis.Names(j.Key) }) {
		return p.node.founding.Expire()
	}
	if err := settings.AddPeers(p.node.o.Data, addrsOf(j.Contacts()...)...); err != nil {
		return err
	}
	if err := change.WriteChain(p.node.o.Data, c); err != nil {
		return err
	}
	// Stop accepting records. A newcomer can leave its provisional network only while that
	// network's ledger is empty.
	p.node.ledger.Gate.End()
	p.node.Restart()
	return nil
}

// withoutLoopback removes loopback addresses, unless there are no others.
func withoutLoopback(addrs []string) []string {
	others := slices.DeleteFunc(slices.Clone(addrs), func(text string) bool {
		addr, err := multiaddr.NewMultiaddr(text)
		return err != nil || manet.IsIPLoopback(addr)
	})
	if len(others) == 0 {
		return addrs
	}
	return others
}
