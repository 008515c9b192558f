package casting

import (
	"context"
	"crypto/ed25519"
	"errors"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/network/bootstrap"
)

// Gate restricts the queries in a private network.
type Gate interface {
	// AdmitCard returns a [*RefusedError] unless the holder of a card may read a ballot. The card is
	// nil if the client has not proved that it holds one.
	AdmitCard(ctx context.Context, ballot record.ContentID, card *election.CardKey) error
}

// proofText returns the text that a card signs in a query. libp2p authenticates both peer IDs, so
// nobody else can replay the signature, at this node or another.
func proofText(node, client peer.ID) []byte {
	return []byte("pyvnode/cast-query/1\n" + node.String() + "\n" + client.String())
}

// Hold lets the client prove that it holds a card, which private networks require. It must not be
// called during a request.
func (c *Client) Hold(key ed25519.PrivateKey) {
	if c.host != nil {
		c.proofs[election.CardKeyOf(key)] = ed25519.Sign(key, proofText(c.to.ID, c.host.ID()))
	}
}

// Genesis returns the genesis document of a node that knows a ballot, even if the ballot is private.
func (c *Client) Genesis(ctx context.Context, ballot record.ContentID) (*ledger.Genesis, error) {
	p, err := c.Ballot(ctx, ledger.Hash{}, ballot)
	if refusedAs(err, RefusedPrivate) != nil {
		return bootstrap.FetchGenesis(ctx, c.to, nil)
	}
	if err != nil {
		return nil, err
	}
	return p.Genesis, nil
}

// Objection holds the IDs that a card needs to sign a challenge in a ballot that it may not read.
type Objection struct {
	Ballot record.ContentID `json:"ballot"`
	Reg    record.ContentID `json:"reg"`
	// OffRoll is set if the card was cancelled before the opening. The count ignores its challenges.
	OffRoll bool `json:"-"`
}

// ObjectionPaper returns a paper that is good only for a challenge, if the error from [Client.CardOf]
// has an [Objection]. Otherwise it returns that error.
func (c *Client) ObjectionPaper(ctx context.Context, network ledger.Hash, card election.CardKey, cause error) (*Paper, error) {
	refused, ok := errors.AsType[*RefusedError](cause)
	if !ok || refused.Refusal.Objection == nil {
		return nil, cause
	}
	g, err := bootstrap.FetchGenesis(ctx, c.to, &network)
	if err != nil {
		return nil, err
	}
	o := refused.Refusal.Objection
	return &Paper{
		Genesis: g, Withheld: true, Ended: refused.Refusal.Reason,
		Definition: &election.Definition{ID: o.Ballot}, Registration: &election.Registration{ID: o.Reg, Card: card},
	}, nil
}

// refusedAs returns the refusal in err if it has the given reason, and otherwise nil.
func refusedAs(err error, reason RefusalReason) *Refusal {
	if refused, ok := errors.AsType[*RefusedError](err); ok && refused.Refusal.Reason == reason {
		return &refused.Refusal
	}
	return nil
}

// admit refuses a query whose answer the client may not read. Statements carry their own proof.
func (s *Server) admit(ctx context.Context, q *Request) *Refusal {
	if s.opts.Gate == nil || q.inProcess || q.Statement != nil {
		return nil
	}
	card := q.Card
	if card != nil && !ed25519.Verify(card[:], proofText(s.opts.Host.ID(), q.client), q.Proof) {
		card = nil
	}
	err := s.opts.Gate.AdmitCard(ctx, q.Ballot, card)
	if refused, ok := errors.AsType[*RefusedError](err); ok {
		return &refused.Refusal
	}
	if err != nil {
		return refuse(RefusedCannot, "the node cannot look it up: %s", problem.MessageOf(err))
	}
	return nil
}
