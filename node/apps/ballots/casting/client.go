package casting

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/node/core/records"
	"pyvnode/p2p"
)

// dialTime is the timeout for connecting to a node. patience is the timeout for its answer, and
// exceeds the sum of the server's own timeouts for working and waiting.
const (
	dialTime = 15 * time.Second
	patience = requestTime + workTime + waitTime + answerTime
)

// Client is a voter's connection to a node. It is not a member of the network and stores nothing.
type Client struct {
	host host.Host
	to   peer.AddrInfo
	// here handles requests in this process. It is nil for a remote node.
	here   func(raw []byte) *Answer
	papers *paperCache                 // nil for a remote node
	proofs map[election.CardKey][]byte // see [Client.Hold]
}

// Client returns an in-process client for a voter who reaches the node other than by [ProtocolID],
// for example through a web page. The same limits apply to their address. It need not be closed.
// It bypasses the [Gate], so the caller must have admitted the voter.
func (s *Server) Client(from netip.Addr) *Client {
	return &Client{papers: &s.papers, here: func(raw []byte) (a *Answer) {
		read := func() (*Request, *Refusal) {
			q, refused := readRequest(bytes.NewReader(raw))
			if refused == nil {
				q.inProcess = true
			}
			return q, refused
		}
		_ = s.exchange(p2p.AddressGroupOf(from), read, func(answer *Answer) error { a = answer; return nil })
		return a
	}}
}

// Dial connects to a node with an ephemeral identity, so that the peer ID does not identify the
// voter. The error is a [*netstatus.UnreachableError].
func Dial(ctx context.Context, to peer.AddrInfo) (*Client, error) {
	h, err := p2p.NewClientHost()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, dialTime)
	defer cancel()
	if err := h.Connect(ctx, to); err != nil {
		return nil, errors.Join(p2p.NewUnreachableError(to, err), h.Close())
	}
	return &Client{host: h, to: to, proofs: map[election.CardKey][]byte{}}, nil
}

// Close ends the connection.
func (c *Client) Close() error { return c.host.Close() }

// request sends a request and returns the answer.
func (c *Client) request(ctx context.Context, q *Request) (*Answer, error) {
	raw, err := json.Marshal(q)
	if err != nil {
		return nil, err
	}
	if len(raw) > q.mostBytes() {
		return nil, &RefusedError{*refuse(RefusedTooLong, "the statement makes a request of %d bytes, and %d are allowed", len(raw), q.mostBytes())}
	}
	limited, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	a, err := c.exchange(limited, raw)
	var lie *LieError
	switch {
	case err == nil && a.Refused != nil:
		return nil, &RefusedError{*a.Refused}
	case err == nil || errors.As(err, &lie):
		return a, err
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	case limited.Err() != nil:
		err = fmt.Errorf("it does not answer within %v", patience)
	}
	return nil, p2p.NewUnreachableError(c.to, err)
}

func (c *Client) exchange(ctx context.Context, raw []byte) (*Answer, error) {
	if c.here != nil {
		return c.here(raw), nil
	}
	if err := c.host.Connect(ctx, c.to); err != nil { // the node may have dropped the idle connection
		return nil, err
	}
	s, err := c.host.NewStream(network.WithNoDial(ctx, "connected"), c.to.ID, ProtocolID)
	if err != nil {
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { _ = s.Reset() })
	defer stop()
	defer func() { _ = s.Reset() }() // the answer has been read by then
	if _, err = s.Write(raw); err == nil {
		err = s.CloseWrite()
	}
	a, reading := readAnswer(s)
	if reading == nil {
		return a, nil // a node may refuse without reading the request
	}
	return nil, errors.Join(err, reading)
}

// Paper is a node's answer about a ballot and a card, verified by the client as far as possible.
// Papers can share their definition and key, which must not be modified.
type Paper struct {
	Genesis    *ledger.Genesis
	Definition *election.Definition
	Open       bool
	Voters     int64         // on the roll at the opening; 0 before it
	Defined    *ledger.Entry // the entry of the definition
	Former     *ledger.Entry // the entry defining the requested ballot, if it was superseded; otherwise nil
	Key        *Key          // the encryption key of a secret ballot that has opened; otherwise nil
	// Registration is the card's registration. It is nil if no card was given or the node knows of
	// none.
	Registration *election.Registration
	Ended        RefusalReason // why the card can no longer vote, according to the node
	Deadline     time.Time     // see [Answer]
	Restored     bool          // a restore may have lost votes, according to the node
	// Vote describes how the voter's vote is counted, according to the node. It may be nil; see
	// [Answer].
	Vote *livetally.VoteState
	// Withheld means that Definition and Registration have only IDs; see [Client.ObjectionPaper].
	Withheld bool
	// Item is the latest item of a meeting, according to the node; see [Client.Item].
	Item *record.ContentID
	// Known are statements that the card signed, highest number first. The node may know others.
	Known []Known
}

// MayBeTruncated reports whether a card's statements fill an answer, so that older ones may be left out.
func MayBeTruncated(known []Known) bool {
	room := maxKnown
	for i := range known {
		room -= len(known[i].Statement.Sealed)
	}
	return len(known) >= MaxStatements || room < sealed.MaxVote
}

// Ballot requests a ballot. If it was superseded before opening, Ballot returns the successor,
// after checking that this names the original and has the same registrar. A non-zero network must
// match the node's. The error is a [*RefusedError], a [*LieError] or a [*netstatus.UnreachableError].
func (c *Client) Ballot(ctx context.Context, network ledger.Hash, id record.ContentID) (*Paper, error) {
	return c.paper(ctx, network, id, nil)
}

// Card asks for a ballot and a card in it; see [Client.Ballot].
func (c *Client) Card(ctx context.Context, network ledger.Hash, id record.ContentID, card election.CardKey) (*Paper, error) {
	return c.paper(ctx, network, id, &card)
}

// CardOf requests a ballot and the card with the given code, and returns the card's key. Cards
// printed for a superseded ballot stay valid, and a code does not identify its ballot, so CardOf
// tries each version.
func (c *Client) CardOf(ctx context.Context, network ledger.Hash, id record.ContentID, code election.Code) (*Paper, ed25519.PrivateKey, error) {
	key := code.CardKey(network, id)
	c.Hold(key)
	p, err := c.Card(ctx, network, id, election.CardKeyOf(key))
	var versions []record.ContentID
	switch private := refusedAs(err, RefusedNotRegistered); {
	case private != nil:
		versions = private.Versions
	case err != nil || p.Registration != nil:
		return p, key, err
	default:
		versions = append(slices.Clone(p.Definition.Amends), p.Definition.ID)
	}
	for _, other := range versions {
		if other == id {
			continue
		}
		older := code.CardKey(network, other)
		c.Hold(older)
		// Start from the ballot that the key derives from: its secrecy is the one to keep.
		q, err := c.Card(ctx, network, other, election.CardKeyOf(older))
		if refusedAs(err, RefusedNotRegistered) != nil {
			continue
		}
		if err != nil {
			return nil, older, err
		}
		if q.Registration == nil {
			continue
		}
		d := q.Definition
		isNewest := d.ID == versions[len(versions)-1]
		isRequestedBallot := d.ID == id || slices.Contains(d.Amends, id)
		if isNewest && isRequestedBallot {
			return q, older, nil
		}
	}
	return p, key, err
}

// Item requests the latest item of a meeting, and the same card in it. It verifies that the item is as
// secret as the meeting promises. The errors are those of [Client.Ballot].
func (c *Client) Item(ctx context.Context, meeting *Paper, card election.CardKey) (*Paper, error) {
	if meeting.Item == nil {
		return nil, &RefusedError{*refuse(RefusedBeforeOpen, "no item of the meeting has been opened yet")}
	}
	p, err := c.Card(ctx, meeting.Genesis.Network(), *meeting.Item, card)
	if err != nil {
		return nil, err
	}
	if err := meeting.Definition.CheckItem(p.Definition); err != nil {
		return nil, &LieError{fmt.Sprintf("it offers ballot %v as an item of the meeting, but %v", p.Definition.ID, err)}
	}
	return p, nil
}

func (c *Client) paper(ctx context.Context, network ledger.Hash, id record.ContentID, card *election.CardKey) (*Paper, error) {
	var first *Paper
	for asked := id; ; {
		q := &Request{Ballot: asked, Card: card, Rules: election.ProofRulesVersion}
		if card != nil {
			q.Proof = c.proofs[*card]
		}
		a, err := c.request(ctx, q)
		if err != nil {
			return nil, err
		}
		p, err := c.papers.read(a, network, asked, card)
		if err != nil {
			return nil, &LieError{err.Error()}
		}
		if first != nil {
			if !p.Definition.KeepsSecrecy(first.Definition) {
				return nil, &LieError{fmt.Sprintf("the card is for the secret ballot %v, and it offers ballot %v, whose votes are less secret", id, asked)}
			}
			if !p.Definition.Replaces(first.Definition) {
				return nil, &LieError{fmt.Sprintf("it says that ballot %v took the place of %v, and its definition does not", asked, id)}
			}
			p.Former = first.Defined
		}
		if a.AmendedBy == nil || first != nil { // follow only one amendment; a newer one is found by the next request
			return p, nil
		}
		first, asked = p, *a.AmendedBy
	}
}

// paperCache keeps the verified parts of answers that are the same for every card. In a meeting, all
// phones ask for one ballot at once, and verifying its key for each would delay the last by seconds.
// A nil cache keeps nothing.
type paperCache struct{ papers ballotCache[*Paper] }

// read verifies an answer as far as possible.
func (c *paperCache) read(a *Answer, network ledger.Hash, id record.ContentID, card *election.CardKey) (*Paper, error) {
	shared, err := c.shared(a, network, id)
	if err != nil {
		return nil, err
	}
	p := *shared
	p.Ended, p.Item, p.Restored = a.Ended, a.Item, a.Restored
	p.Deadline = a.Deadline
	p.Vote = a.Vote
	if err := p.addCard(a, card); err != nil {
		return nil, err
	}
	return &p, nil
}

// shared is [readShared] with the cache.
func (c *paperCache) shared(a *Answer, network ledger.Hash, id record.ContentID) (*Paper, error) {
	if c == nil {
		return readShared(a, network, id)
	}
	h := sha256.New()
	for _, part := range append([][]byte{network[:], id[:], a.Genesis, a.Definition, a.Open, []byte(a.Election)}, a.Ready...) {
		h.Write(binary.AppendUvarint(nil, uint64(len(part))))
		h.Write(part)
	}
	return c.papers.get(ledger.Hash(h.Sum(nil)), func() (*Paper, error) { return readShared(a, network, id) })
}

// readShared verifies the parts of an answer that do not depend on the card.
func readShared(a *Answer, network ledger.Hash, id record.ContentID) (*Paper, error) {
	g, err := ledger.ParseGenesis(a.Genesis)
	if err != nil {
		return nil, fmt.Errorf("the genesis document: %w", err)
	}
	if own := g.Network(); !network.IsZero() && own != network {
		return nil, fmt.Errorf("its network is %s (%q), and not %s", own.Beside(network), g.Name, network.Beside(own))
	}
	checker := &ledger.Checker{Genesis: g}
	entry := func(what, kind string, raw []byte) (e *ledger.Entry) {
		if err == nil && len(raw) > 0 {
			if e, err = decodeEntry(checker, raw, kind); err != nil {
				err = fmt.Errorf("the %s: %w", what, err)
			}
		}
		return e
	}
	definition := entry("definition", election.KindBallot, a.Definition)
	open := entry("opening", election.KindBallot, a.Open)
	if err != nil {
		return nil, err
	}
	if definition == nil {
		return nil, errors.New("it sends no definition")
	}
	b, err := readBallot(definition, open, nil, eventOf)
	if err != nil {
		return nil, err
	}
	p := &Paper{Genesis: g, Definition: b.definition, Defined: definition, Open: b.open != nil}
	switch registrar := b.definition.Registrar; {
	case b.definition.ID != id:
		return nil, fmt.Errorf("it was asked for ballot %v, but sent the definition of %v", id, b.definition.ID)
	case definition.Header.Origin != registrar:
		return nil, fmt.Errorf("the definition is in the log of %v, not in that of its registrar %v", definition.Header.Origin, registrar)
	case !g.Names(registrar):
		return nil, fmt.Errorf("the registrar %v is not named in the genesis document", registrar)
	}
	if p.Open {
		p.Voters = b.open.Registered
	}
	if p.Open && p.Definition.Sealed != nil {
		if p.Key, err = readKey(a, b, checker); err != nil {
			return nil, err
		}
	}
	return p, nil
}

// addCard verifies and adds the registration and the statements in an answer.
func (p *Paper) addCard(a *Answer, card *election.CardKey) error {
	if len(a.Registration) > 0 {
		registration, err := decodeEntry(&ledger.Checker{Genesis: p.Genesis}, a.Registration, election.KindVote)
		if err != nil {
			return fmt.Errorf("the registration: %w", err)
		}
		b, err := readBallot(p.Defined, nil, registration, func(e *ledger.Entry) (election.Event, error) {
			if e == p.Defined {
				return election.Event{Definition: p.Definition}, nil
			}
			return eventOf(e)
		})
		if err != nil {
			return err
		}
		if p.Registration = b.registration; card == nil || p.Registration.Card != *card {
			return fmt.Errorf("the registration names the card %v, which was not asked for", p.Registration.Card)
		}
	}
	for _, k := range a.Statements {
		s := &k.Statement
		if card == nil || s.Network != p.Genesis.Network() || s.Ballot != p.Definition.ID || !s.Check(*card) {
			return fmt.Errorf("a statement with number %d is not one that the card signed for this ballot", s.N)
		}
		p.Known = append(p.Known, k)
	}
	sortKnown(p.Known)
	return nil
}

// Next returns the card's next statement, unsigned, with its choices in canonical form. Its number
// exceeds every known number of the card and is at least the current Unix time. As long as the
// clock advances, a dishonest or lagging node therefore cannot make the card reuse a number or
// exhaust them. The error describes invalid choices.
//
// In a secret ballot, a cast is encrypted with fresh randomness each time, so a retry must resend
// the same statement. The returned opening reveals the vote. It may be shown only to a voter
// performing a cast-or-audit (Benaloh) challenge, and that statement must then not be sent. For
// other statements the opening is nil.
func (p *Paper) Next(
	key ed25519.PrivateKey, action election.Action, choices election.Choices, text string, now time.Time,
) (*election.Statement, *sealed.Opening, error) {
	s, opening, refused := p.next(key, action, choices, text, now)
	if refused != nil {
		return nil, nil, &RefusedError{*refused}
	}
	return s, opening, nil
}

func (p *Paper) next(
	key ed25519.PrivateKey, action election.Action, choices election.Choices, text string, now time.Time,
) (s *election.Statement, opening *sealed.Opening, refused *Refusal) {
	card := election.CardKeyOf(key)
	switch {
	case p.Registration == nil || p.Registration.Card != card:
		return nil, nil, refuse(RefusedNotRegistered, "no registration of this ballot that it knows names the card %v", card)
	case len(p.Known) > 0 && p.Known[0].Statement.N >= election.MaxN:
		return nil, nil, refuse(RefusedNumber, "the numbers of the card are used up")
	}
	n := uint64(max(now.Unix(), 1))
	if len(p.Known) > 0 {
		n = max(n, p.Known[0].Statement.N+1)
	}
	s = &election.Statement{
		Network: p.Genesis.Network(), Ballot: p.Definition.ID, Reg: p.Registration.ID,
		Action: action, N: min(n, election.MaxN), Text: text,
	}
	switch {
	case action != election.ActionCast:
	case p.Definition.Sealed != nil:
		opening, refused = p.seal(s, key, choices)
	default:
		s.Choices = choices.Canonical()
		if err := p.Definition.CheckChoices(s.Choices); err != nil {
			refused = refuse(RefusedBadChoice, "%v", err)
		}
	}
	if err := s.Validate(); err != nil && refused == nil {
		refused = refuse(RefusedMalformed, "%v", err)
	}
	return s, opening, refused
}

// Votes returns the number of the card's known votes, including retractions. All count towards the
// ballot's limit, except the first and any that the count refuses.
func (p *Paper) Votes() (votes int) {
	for i := range p.Known {
		if a := p.Known[i].Statement.Action; a == election.ActionCast || a == election.ActionUncast {
			votes++
		}
	}
	return votes
}

// Receipt proves that a node accepted a statement: it holds a signed entry that carries it.
type Receipt struct {
	Entry    *ledger.Entry
	Standing records.Standing // as reported by the node
	Level    Level            // as reported by the node
	New      bool             // this request stored it
}

// Send submits a statement. The node waits a limited time for it to reach the given level. Sending
// it again, to any node, is idempotent. The errors are those of [Client.Ballot].
func (c *Client) Send(ctx context.Context, g *ledger.Genesis, s *election.Statement, card election.CardKey, wait Level) (*Receipt, error) {
	a, err := c.request(ctx, &Request{Ballot: s.Ballot, Card: &card, Statement: s, Wait: wait})
	if err != nil {
		return nil, err
	}
	if a.Stored == nil {
		return nil, &LieError{"it does not say where the statement is stored"}
	}
	e := a.Stored.own // this node has checked it already
	if e == nil {
		if e, err = readCarrier(g, a.Stored.Entry, s, card); err != nil {
			return nil, err
		}
	}
	return &Receipt{Entry: e, Standing: a.Stored.Standing, Level: a.Stored.Level(), New: a.Stored.New}, nil
}

// readCarrier verifies an entry from another node, which must carry the card's statement.
func readCarrier(g *ledger.Genesis, raw []byte, s *election.Statement, card election.CardKey) (*ledger.Entry, error) {
	e, err := decodeEntry(&ledger.Checker{Genesis: g}, raw, election.KindVote)
	if err != nil {
		return nil, &LieError{fmt.Sprintf("the entry that it names for the statement: %v", err)}
	}
	ev, err := eventOf(e)
	if err == nil && ev.Statement != nil {
		ev.Statement.Network = g.Network()
	}
	if err != nil || ev.Statement == nil || ev.Statement.ID() != s.ID() || !ev.Statement.Check(card) {
		return nil, &LieError{"the entry that it names does not contain the statement"}
	}
	return e, nil
}
