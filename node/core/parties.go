package core

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/base/chores"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/network/survey"
	"pyvnode/node/core/records"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
)

// sealGrace is how long the party that assembles a handover's final ledger waits for the remaining
// signers to seal their logs. It allows for the time in which they first collect checkpoints.
const sealGrace = checkpointsTime + 5*time.Second

// BookRoles resolves the roles of books in a change of parties. They are part of the signed terms, so
// the core must be able to name them, although it reads no books. See [change.Node].
type BookRoles interface {
	FindBook(ctx context.Context, name string, above []string) (record.ContentID, []handover.Amount, error)
	BookChanges(ctx context.Context, t *handover.Terms, next *ledger.Genesis) ([]change.BookChange, error)
}

// SetBookRoles lets changes of parties name books. Call it before [Node.Parties] is used.
func (n *Node) SetBookRoles(b BookRoles) { n.parties.BookRoles = b }

// noBooks implements [BookRoles] for a node that keeps no books.
type noBooks struct{}

func (noBooks) FindBook(_ context.Context, name string, _ []string) (id record.ContentID, _ []handover.Amount, _ error) {
	return id, nil, fmt.Errorf("find the book %q: %w", name, errors.ErrUnsupported)
}

func (noBooks) BookChanges(context.Context, *handover.Terms, *ledger.Genesis) ([]change.BookChange, error) {
	return nil, nil
}

// parties connects a running node to package change. It implements [change.Node], and
// [change.Service] for commands and pages.
type parties struct {
	*change.Party
	BookRoles

	node     *Node
	chain    *handover.Chain // ends with the node's network
	exchange *change.Exchange
	survey   func() *survey.Survey // built on first use, because it needs the network
	ready    chan struct{}         // closed once the node has started
	tasks    *chores.Runner        // nil until the node has started
	joining  sync.Mutex            // serialises a newcomer's adoption of chains
}

// newParties reads the node's chain. It does not use the network yet.
func (n *Node) newParties() (*parties, error) {
	chain, err := datadir.CompleteChain(n.o.Data)
	if err != nil {
		return nil, err
	}
	p := &parties{BookRoles: noBooks{}, node: n, chain: chain, ready: make(chan struct{})}
	p.survey = sync.OnceValue(n.newSurvey)
	p.Party = change.New(change.Options{
		Data:     n.o.Data,
		Store:    n.ledger.Store(),
		Gate:     n.ledger.Gate,
		Node:     p,
		Key:      n.key,
		Chain:    chain,
		Restored: datadir.ExpectsOwnEntries(n.o.Data, n.own),
		MinFree:  n.o.MinFree,
		Grace:    sealGrace,
		Log:      n.log,
		NextKey: func() (ledger.Origin, bool) {
			next, err := identity.ReadNext(n.o.Data)
			if err != nil {
				return ledger.Origin{}, false
			}
			return ledger.OriginOf(next), true
		},
	})
	return p, nil
}

// Parties returns the service that changes the network's parties.
func (n *Node) Parties() change.Service { return n.parties }

// Chain returns the handovers that lead to the node's network.
func (n *Node) Chain() *handover.Chain { return n.parties.chain }

// start begins the background work for changes of parties: taking this node's steps in a handover,
// exchanging handovers with peers, awaiting admission, and comparing ledgers with the parties.
func (p *parties) start() {
	p.exchange = change.NewExchange(p.Party, p.node.net.Host(), p.adopt, p.survey().CompareEarlier)
	close(p.ready)

	neighbours := func() []peer.ID { return p.node.neighbours(p2p.HandoverProtocolID) }
	p.tasks = chores.New(context.Background())
	p.tasks.Go(p.Run)
	p.tasks.Go(func(ctx context.Context) { p.exchange.Run(ctx, neighbours) })
	p.tasks.Go(p.awaitAdmission)
	p.tasks.Go(p.survey().Run)
}

func (p *parties) close() {
	if p.tasks != nil {
		p.tasks.Stop()
		p.node.signLastCheckpoints()
		p.node.retireKey()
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

func (p *parties) Submit(ctx context.Context, drafts ...*ledger.Draft) (store.Pending, error) {
	if err := p.node.writes.awaitHeadCheck(ctx); err != nil {
		return store.Pending{}, err
	}
	return p.node.net.Submit(ctx, drafts...)
}

func (p *parties) MaySign() error { return p.node.net.MaySign() }

func (p *parties) BeforeSeal(ctx context.Context) { p.node.SaveCheckpoints(ctx) }

func (p *parties) Restart() { p.node.Restart() }

func (p *parties) FetchCut(ctx context.Context, digest ledger.Hash, take func(context.Context, io.Reader) error) error {
	return p.node.history.service.Fetch(ctx, digest, take)
}

func (p *parties) Present(o ledger.Origin) bool {
	supports, _ := p.node.net.Supports(o, p2p.HandoverProtocolID)
	return supports && !slices.ContainsFunc(p.node.net.Overview().Away, func(a netstatus.OfflineParty) bool { return a.ID == o.PeerID() })
}

func (p *parties) ReplacedKeys(ctx context.Context) map[ledger.Hash]map[ledger.Origin]ledger.Origin {
	return p.node.ledger.Reader.ReplacedKeys(ctx)
}

func (p *parties) PartyNames(ctx context.Context) *records.PartyNames {
	return p.node.ledger.PartyNames(ctx)
}

func (p *parties) Unfinished(ctx context.Context, kind change.WorkKind) ([]change.Unfinished, error) {
	return p.node.apps.unfinished(ctx, kind)
}

// Status adds the state that package change cannot see.
func (p *parties) Status(ctx context.Context) (*change.Status, error) {
	s, err := p.Party.Status(ctx)
	if err != nil {
		return nil, err
	}
	if s.State == change.Active && p.node.history.missing {
		s.State = change.Carrying
	}
	s.Answered = p.answered()
	s.Warnings = append(p.Warnings(ctx), datadir.AnswerWarnings(p.node.founding.State(), p.node.ledger.Store())...)
	return s, nil
}
