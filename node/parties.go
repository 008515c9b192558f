package node

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/ballots"
	"pyvnode/node/books"
	"pyvnode/node/network/change"
	"pyvnode/node/problem"
	"pyvnode/p2p"
)

// sealGrace is how long the assembler waits for the last signers, which collect checkpoints before
// they seal.
const sealGrace = checkpointsTime + 5*time.Second

// parties connects a running node to package change. It implements [change.Node], and
// [change.Service] for commands and pages.
type parties struct {
	*change.Party
	r        *Running
	chain    *handover.Chain // ends with the node's network
	exchange *change.Exchange
	ready    chan struct{} // closed once the node has started
	stop     context.CancelFunc
	running  sync.WaitGroup
	joining  sync.Mutex // serialises a newcomer's adoption of chains
}

// newParties reads the node's chain. It does not use the network yet.
func (r *Running) newParties(key ed25519.PrivateKey) (*parties, error) {
	chain, err := completeChain(r.o.Data)
	if err != nil {
		return nil, err
	}
	p := &parties{r: r, chain: chain, ready: make(chan struct{}), stop: func() {}}
	p.Party = change.New(change.Options{
		Data: r.o.Data, Store: r.node.store, Gate: r.node.gate, Node: p, Key: key, Chain: chain,
		Restored: restored(r.o.Data), MinFree: r.o.MinFree, Grace: sealGrace, Log: r.log,
		NextKey: func() (ledger.Origin, bool) {
			next, err := readKey(r.o.Data, NextIdentityFile)
			if err != nil {
				return ledger.Origin{}, false
			}
			return ledger.OriginOf(next), true
		},
	})
	return p, nil
}

// Parties returns the service that changes the network's parties.
func (r *Running) Parties() change.Service { return r.parties }

func (n consoleNode) Parties() change.Service { return n.r.parties }

func (n consoleNode) CreateNextKey() error {
	_, _, err := CreateNextIdentity(n.r.o.Data)
	return err
}

// start begins the automatic steps.
func (p *parties) start() {
	p.exchange = change.NewExchange(p.Party, p.r.net.Host(), p.adopt)
	close(p.ready)
	var ctx context.Context
	ctx, p.stop = context.WithCancel(context.Background())
	p.running.Go(func() { p.Run(ctx) })
	p.running.Go(func() { p.exchange.Run(ctx, func() []peer.ID { return p.r.neighbours(p2p.HandoverProtocolID) }) })
	p.running.Go(func() { p.awaitAdmission(ctx) })
}

func (p *parties) close() {
	p.stop()
	p.running.Wait()
	if p.r.runs {
		p.r.retireKey()
	}
}

// otherNetwork implements [p2p.Options.OtherNetwork].
func (p *parties) otherNetwork(ctx context.Context, id peer.ID, theirs ledger.Hash) bool {
	select {
	case <-p.ready:
		return p.exchange.OtherNetwork(ctx, id, theirs)
	case <-ctx.Done():
		return false
	}
}

// earlierNetworks returns the IDs of the networks before the node's own.
func (p *parties) earlierNetworks() (all []ledger.Hash) {
	for i := range p.chain.Links {
		all = append(all, p.chain.At(i).Network())
	}
	return all
}

// neighbours returns the connected peers that support a protocol, parties first.
func (r *Running) neighbours(name protocol.ID) []peer.ID {
	var named, others []peer.ID
	for _, id := range r.net.Host().Network().Peers() {
		if !r.speaks(id, name) {
			continue
		}
		if o, err := ledger.ParseOrigin(id.String()); err == nil && r.node.Genesis().Names(o) {
			named = append(named, id)
		} else {
			others = append(others, id)
		}
	}
	return append(named, others...)
}

func (r *Running) speaks(id peer.ID, name protocol.ID) bool {
	supported, _ := r.net.Host().Peerstore().SupportsProtocols(id, name) // an unknown peer supports none
	return len(supported) > 0
}

func (p *parties) Submit(ctx context.Context, drafts ...*ledger.Draft) (store.Pending, error) {
	if err := p.r.awaitHeadCheck(ctx); err != nil {
		return store.Pending{}, err
	}
	return p.r.net.Submit(ctx, drafts...)
}

func (p *parties) MaySign() error                 { return p.r.net.MaySign() }
func (p *parties) BeforeSeal(ctx context.Context) { p.r.keepCheckpoints(ctx) }
func (p *parties) Restart()                       { p.r.restart() }

func (p *parties) FetchCut(ctx context.Context, digest ledger.Hash, take func(context.Context, io.Reader) error) error {
	return p.r.handing.Fetch(ctx, digest, take)
}

func (p *parties) Present(o ledger.Origin) bool {
	supports, _ := p.r.net.Counts(o, p2p.HandoverProtocolID)
	return supports && !slices.ContainsFunc(p.r.net.Overview().Away, func(a p2p.Away) bool { return a.ID == o.PeerID() })
}

func (p *parties) SupportsPrivate(o ledger.Origin) bool {
	supports, _ := p.r.net.Counts(o, p2p.PrivateProtocolID)
	return supports
}

func (p *parties) Outdated() (names []string) {
	g := p.r.node.Genesis()
	for _, o := range g.Named() {
		if supports, _ := p.r.net.Counts(o, p2p.HandoverProtocolID); !supports {
			names = append(names, g.Parties.Of(o))
		}
	}
	for _, id := range p.r.neighbours(p2p.ProtocolID) {
		if o, err := ledger.ParseOrigin(id.String()); err == nil && !p.r.speaks(id, p2p.HandoverProtocolID) {
			names = append(names, g.Parties.Of(o))
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func (p *parties) OpenBallots(ctx context.Context, except []ledger.Origin) (titles []string, err error) {
	s, err := p.r.node.succession(ctx, p.r.office(nil))
	if err != nil {
		return nil, err
	}
	for _, b := range s.Unfinished {
		if !slices.Contains(except, b.Registrar) {
			titles = append(titles, b.Title)
		}
	}
	return titles, nil
}

func (p *parties) LooseEnds(ctx context.Context) ([]string, error) {
	results, err := p.uncertifiedResults(ctx)
	if err != nil {
		return nil, err
	}
	payments, err := p.pendingPayments(ctx)
	return append(results, payments...), err
}

func (p *parties) uncertifiedResults(ctx context.Context) (loose []string, err error) {
	if len(p.r.node.Genesis().Cosigners) == 0 {
		return nil, nil // see UnsignedMinutes
	}
	office := p.r.office(nil)
	all, err := office.List(ctx, ballots.ListBallots{}, nil)
	for _, b := range all {
		if b.Official && b.Phase == election.PhaseClosed && lacksCertificate(ctx, office, b.ID) {
			loose = append(loose, fmt.Sprintf("the result of %q has no certificate", b.Title))
		}
	}
	return loose, err
}

// UnsignedMinutes are not loose ends, because scripts rely on a sole party's change completing by itself.
func (p *parties) UnsignedMinutes(ctx context.Context) (warnings []string, err error) {
	if g := p.r.node.Genesis(); len(g.Cosigners) > 0 || !ballots.OneParty(&g.Rules) {
		return nil, nil
	}
	office := p.r.office(nil)
	all, err := office.List(ctx, ballots.ListBallots{}, nil)
	for _, b := range all {
		switch {
		case !b.Official || !b.IsMeeting || b.Phase == election.PhaseDefined:
		case b.Phase != election.PhaseClosed:
			warnings = append(warnings, fmt.Sprintf("the change will not wait for the minutes of %q, and nobody can sign them afterwards", b.Title))
		case lacksCertificate(ctx, office, b.ID):
			warnings = append(warnings, fmt.Sprintf("the minutes of %q are not signed, and nobody can sign them after the change", b.Title))
		}
	}
	return warnings, err
}

func lacksCertificate(ctx context.Context, office ballots.Elections, ballot record.ContentID) bool {
	_, err := office.Certificate(ctx, ballots.BallotQuestion{Ballot: ballot.String()}, nil)
	refused, ok := errors.AsType[*problem.RefusedError](err)
	return ok && refused.Reason == "no-certificate"
}

func (p *parties) books() books.Books { return books.NewBooks(p.r.node.Reader, nil, p.r.books, nil) }

func (p *parties) pendingPayments(ctx context.Context) (loose []string, err error) {
	all, err := p.books().List(ctx, books.ListBooks{}, nil)
	for _, b := range all {
		if !b.Official || b.Continued {
			continue
		}
		for _, proposal := range b.Proposals {
			if proposal.State != books.ProposalRejected && !proposal.Opening {
				loose = append(loose, fmt.Sprintf("in the book %q, a proposal is not booked yet: %s", b.Title, proposal.What))
			}
		}
		incoming, err := p.books().Inbox(ctx, books.BookQuestion{Book: b.ID.String()}, nil)
		if err != nil {
			return nil, err
		}
		if n := len(slices.DeleteFunc(incoming, func(i books.BookIncoming) bool { return len(i.Paid) == 0 })); n > 0 {
			loose = append(loose, fmt.Sprintf("the book %q has not accepted %s", b.Title, problem.Plural(n, "payment", "payments")))
		}
	}
	return loose, err
}

func (p *parties) FindBook(ctx context.Context, name string, above []string) (id record.ContentID, thresholds []handover.Amount, err error) {
	b, err := awaitCarried(ctx, p.books(), name)
	if err != nil {
		return id, nil, err
	}
	amounts, err := books.ParseAmounts(above)
	for _, a := range amounts {
		thresholds = append(thresholds, handover.Amount{Asset: string(a.Asset), Units: a.Units})
	}
	return b.ID, thresholds, err
}

func (p *parties) BookChanges(ctx context.Context, t *handover.Terms, next *ledger.Genesis) (all []change.BookChange, err error) {
	planned, err := books.PlanRoles(ctx, p.r.node.Reader, p.r.books, t, next)
	for _, b := range planned {
		c := change.BookChange{Book: b.ID, Title: b.Title, Ignored: b.Ignored}
		for _, role := range b.Changes {
			c.Roles = append(c.Roles, fmt.Sprintf("%s %s (before: %s)", role.Role, cmp.Or(role.After, "none"), cmp.Or(role.Before, "none")))
		}
		all = append(all, c)
	}
	return all, err
}

// Status adds the state that package change cannot see.
func (p *parties) Status(ctx context.Context) (*change.Status, error) {
	s, err := p.Party.Status(ctx)
	if err != nil {
		return nil, err
	}
	if s.State == change.Active && p.r.missingEarlier {
		s.State = change.Carrying
	}
	s.Answered, s.Warnings = p.answered(), p.Warnings(ctx)
	return s, nil
}
