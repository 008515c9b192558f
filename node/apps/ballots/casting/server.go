package casting

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"pyvnode/p2p"
)

// Options configures a [Server].
type Options struct {
	Host     host.Host
	Genesis  *ledger.Genesis
	Counts   Counts
	Gate     Gate // nil in a public network
	Vouching records.Vouching
	Entry    func(context.Context, store.Ref, ledger.Hash) (*ledger.Entry, error)
	Writer   records.Writer // appends to the node's own log
	// Earlier has the Genesis, Counts, Gate, Vouching and Entry of each earlier network, newest first.
	Earlier []Options
	// Forward, if not nil, returns the parties that store statements for this node. It returns none
	// if the node may write them itself.
	Forward func() []peer.ID
	// Crowd, if not nil, describes the open meetings, for which the limits are raised.
	Crowd func() ballots.Crowd
	Log   *slog.Logger
	// Count, if not nil, is called for each submitted statement, with the reason for any refusal
	// and whether this request stored it.
	Count func(refused RefusalReason, stored bool)
}

// Counts looks up a node's state of a ballot and a card.
type Counts interface {
	// Held returns nil unless a registrar named in the genesis document defined the ballot. The
	// card may be nil. The result must not be modified.
	Held(ctx context.Context, ballot record.ContentID, card *election.CardKey) (*Held, error)
	// ProofsHold checks the proofs of a sealed vote, which takes milliseconds.
	ProofsHold(in *sealed.Election, s *election.Statement, card election.CardKey) bool
	// Safety says whether the statement that an entry carries is safe.
	Safety(ctx context.Context, ballot record.ContentID, at election.Place) (livetally.Safety, error)
}

// Held is a node's state of a ballot and a card. All entries are from the registrar's log.
type Held struct {
	Definition *ledger.Entry
	Open       *ledger.Entry // nil until the ballot is opened
	// Registration is the newest registration that names the card, or nil.
	Registration *ledger.Entry
	Key          *Key // set once a secret ballot has opened
	// AmendedBy is the ballot that superseded this one, if any. Only Definition is set in that
	// case.
	AmendedBy *record.ContentID
	// Item is the latest valid item of a meeting, or nil.
	Item *record.ContentID
	// Ended is the reason why the card can no longer vote, or empty if it can.
	Ended RefusalReason
	// Deadline is the planned end of voting. It is set if the passing of that time is the only reason
	// why Ended is [RefusedClosed].
	Deadline time.Time
	// Vote is the state of the card's voter. It is nil unless the card is on the roll.
	Vote *livetally.VoteState
	// Statements holds up to [MaxStatements] of the card's statements, highest number first, with
	// verified signatures. Place is nil if no carrier of a statement has the opening in its causal
	// past. Such a statement does not count yet and can be stored again.
	Statements []Known
	// Restored is set if a restore from a backup may have lost votes; see [Answer].
	Restored bool
}

// Server serves [ProtocolID] on a host.
type Server struct {
	opts    Options
	ctx     context.Context
	stop    context.CancelFunc
	limits  *limiter
	storing *statementQueue
	events  ballotCache[election.Event]
	// papers caches the ballots that in-process clients have read.
	papers paperCache
	// earlier holds the servers of earlier networks. They only look things up, and are never
	// started.
	earlier []*Server

	mu      sync.Mutex // prevents starting work after Close
	running sync.WaitGroup
}

// Serve starts a server.
func Serve(o Options) *Server {
	s := &Server{opts: o, limits: newLimiter()}
	if o.Crowd != nil {
		s.limits.crowd = o.Crowd
	}
	for _, earlier := range o.Earlier {
		s.earlier = append(s.earlier, &Server{opts: earlier})
	}
	s.ctx, s.stop = context.WithCancel(context.Background())
	s.storing = newStatementQueue(s)
	o.Host.SetStreamHandler(ProtocolID, s.serve)
	return s
}

// Close resets all streams and waits for the server's goroutines to exit.
func (s *Server) Close() {
	s.opts.Host.RemoveStreamHandler(ProtocolID)
	s.mu.Lock()
	s.stop()
	s.mu.Unlock()
	s.running.Wait()
}

// start registers work for Close to wait for. It returns false if the server is closing.
func (s *Server) start() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ctx.Err() != nil {
		return false
	}
	s.running.Add(1)
	return true
}

// serve answers one stream.
func (s *Server) serve(stream network.Stream) {
	if !s.start() {
		_ = stream.Reset()
		return
	}
	defer s.running.Done()
	stop := context.AfterFunc(s.ctx, func() { _ = stream.Reset() })
	defer stop()
	if err := s.serveStream(stream); err != nil {
		s.opts.Log.Debug("a voter's stream ended early", "peer", stream.Conn().RemotePeer(), "error", err)
		_ = stream.Reset()
	}
}

func (s *Server) serveStream(stream network.Stream) error {
	if err := stream.Scope().SetService("cast"); err != nil {
		return err
	}
	read := func() (*Request, *Refusal) {
		_ = stream.SetReadDeadline(time.Now().Add(requestTime))
		defer func() { _ = stream.CloseRead() }()
		q, refused := readRequest(stream)
		if refused == nil {
			q.client = stream.Conn().RemotePeer()
		}
		return q, refused
	}
	return s.exchange(p2p.RemoteAddressGroup(stream.Conn()), read, func(a *Answer) error { return s.send(stream, a) })
}

// exchange reads a request and sends the answer, subject to the limits on concurrent streams.
func (s *Server) exchange(from p2p.AddressGroup, read func() (*Request, *Refusal), send func(*Answer) error) error {
	leave, ok := s.limits.enter(&s.limits.open, from)
	if !ok {
		return send(&Answer{Refused: refuse(RefusedBusy, "the node is too busy at the moment")})
	}
	defer func() { leave() }()
	q, refused := read()
	if refused != nil {
		return send(&Answer{Refused: refused})
	}
	// A stream needs a waiting slot to wait for cosigners. Without one it is answered at once, and
	// the client asks again.
	waits := func() bool {
		done, ok := s.limits.enter(&s.limits.waiting, from)
		if ok {
			leave()
			leave = done
		}
		return ok
	}
	return send(s.answer(q, from, waits))
}

func (s *Server) send(stream network.Stream, a *Answer) error {
	_ = stream.SetWriteDeadline(time.Now().Add(answerTime))
	raw, err := json.Marshal(a)
	if err == nil {
		_, err = stream.Write(raw)
	}
	if err == nil {
		err = stream.Close()
	}
	return err
}

// answer handles a request. It calls waits to reserve a slot before waiting for cosigners.
func (s *Server) answer(q *Request, from p2p.AddressGroup, waits func() bool) *Answer {
	if !s.limits.asks(from) {
		return s.statementAnswer(q, nil, refuse(RefusedTooMany, "this address has sent too many requests in a short time"))
	}
	ctx, cancel := context.WithTimeout(s.ctx, workTime)
	defer cancel()
	if refused := s.admit(ctx, q); refused != nil {
		return &Answer{Refused: refused}
	}
	held, err := s.opts.Counts.Held(ctx, q.Ballot, q.Card)
	var busy *livetally.BusyError
	switch {
	case errors.As(err, &busy):
		return s.statementAnswer(q, nil, refuse(RefusedBusy, "%v", busy))
	case err != nil:
		s.opts.Log.Warn("a ballot cannot be looked up", "ballot", q.Ballot, "error", err)
		return s.statementAnswer(q, nil, refuse(RefusedCannot, "the node cannot look it up: %s", problem.MessageOf(err)))
	case held == nil:
		return s.earlierAnswer(ctx, q)
	case q.Statement == nil:
		return s.ballotAnswer(q, held)
	}
	if s.opts.Forward != nil {
		if parties := s.opts.Forward(); len(parties) > 0 {
			return s.forward(q, held, parties, waits)
		}
	}
	stored, refused := s.storeStatement(ctx, q, held)
	if refused == nil && !stored.Level().AtLeast(q.Wait) && waits() {
		refused = s.wait(stored, q.Wait)
	}
	return s.statementAnswer(q, stored, refused)
}

// statementAnswer builds the answer to a statement, or a refusal, and updates the metrics.
func (s *Server) statementAnswer(q *Request, stored *stored, refused *Refusal) *Answer {
	a := &Answer{Refused: refused}
	if refused == nil {
		a.Stored = &stored.Stored
	}
	if q.Statement != nil && s.opts.Count != nil {
		switch {
		case refused != nil:
			s.opts.Count(refused.Reason, false)
		default:
			s.opts.Count("", stored.New)
		}
	}
	return a
}

// ballotAnswer builds the answer to a query about a ballot.
func (s *Server) ballotAnswer(q *Request, h *Held) *Answer {
	if ev, err := s.eventOf(h.Definition); err == nil && ev.Definition != nil && ev.Definition.Rules() > max(q.Rules, election.RulesVersion) {
		return &Answer{Refused: refuse(RefusedRules, "your program is too old to vote in this ballot: get the newest one, or vote in a browser")}
	}
	// A client that does not know amendments would report that the ballot is not open.
	if h.AmendedBy != nil && q.Rules < election.StatutesRulesVersion {
		return &Answer{Refused: refuse(RefusedRules, "the ballot was amended, and your program is too old to find the new version: get the newest one, or vote in a browser")}
	}
	a := &Answer{Genesis: s.opts.Genesis.Bytes(), AmendedBy: h.AmendedBy, Item: h.Item, Ended: h.Ended, Statements: h.Statements}
	a.Restored = h.Restored
	a.Deadline = h.Deadline
	a.Vote = h.Vote
	for _, e := range []struct {
		to *[]byte
		of *ledger.Entry
	}{{&a.Definition, h.Definition}, {&a.Open, h.Open}, {&a.Registration, h.Registration}} {
		if e.of != nil {
			*e.to = e.of.Append(nil)
		}
	}
	h.Key.answer(a)
	return a
}

// stored is a stored statement, with the entries that its confirmation level depends on.
type stored struct {
	Stored
	at     records.Place
	ballot *ballot
	action election.Action
}

// storeStatement stores a statement, unless it is already stored or cannot count.
func (s *Server) storeStatement(ctx context.Context, q *Request, h *Held) (*stored, *Refusal) {
	b, refused := s.check(q, h)
	if refused != nil {
		return nil, refused
	}
	id := q.Statement.ID()
	out := &stored{ballot: b, action: q.Statement.Action}
	if i := slices.IndexFunc(h.Statements, func(k Known) bool { return k.Place != nil && k.Statement.ID() == id }); i >= 0 {
		out.at = *h.Statements[i].Place
	} else if out.at, out.New, refused = s.storing.store(ctx, id, q.Statement, b, h); refused != nil {
		return nil, refused
	}
	entry, err := s.opts.Entry(ctx, store.Ref{Origin: out.at.Origin, Seq: out.at.Seq}, out.at.Hash)
	if err != nil {
		return nil, out.cannotDescribe(err)
	}
	out.Entry = entry.Append(nil)
	out.own = entry
	return out, s.addStandings(ctx, out)
}

// cannotDescribe returns the refusal for a statement that was stored but whose status cannot be
// read.
func (st *stored) cannotDescribe(err error) *Refusal {
	return refuse(RefusedCannot, "the statement is stored as entry %v/%d, but the node cannot read its status: %s", st.at.Origin, st.at.Seq, problem.MessageOf(err))
}

// check verifies that a statement is for this network, refers to a known registration and is signed
// by its card.
func (s *Server) check(q *Request, h *Held) (*ballot, *Refusal) {
	st := q.Statement
	if own := s.opts.Genesis.Network(); st.Network != own {
		return nil, refuse(RefusedNetwork, "the statement is for network %s, and this is %s (%q)", st.Network.Beside(own), own.Beside(st.Network), s.opts.Genesis.Name)
	}
	signed := sync.OnceValue(func() bool { return st.Check(*q.Card) })
	forged := &Refusal{Reason: RefusedSignature, Message: "the statement's signature does not match the card"}
	// In a private network, only the card's holder may learn about its registration.
	if s.opts.Gate != nil && !signed() {
		return nil, forged
	}
	b, err := readBallot(h.Definition, h.Open, h.Registration, s.eventOf)
	switch {
	case err != nil:
		return nil, refuse(RefusedCannot, "%v", err)
	case b.registration == nil:
		return nil, refuse(RefusedNotRegistered, "no registration of this ballot that the node holds names the card %v", q.Card)
	case b.registration.ID != st.Reg:
		return nil, refuse(RefusedOtherReg, "the statement is for registration %v, and the card's newest is %v", st.Reg, b.registration.ID)
	case !signed():
		return nil, forged
	}
	return b, nil
}

// addStandings adds a stored statement's confirmation level. Cosigners confirm entries whether or
// not they count, so the tally is consulted too before a statement is reported as safe.
func (s *Server) addStandings(ctx context.Context, st *stored) *Refusal {
	standings, err := s.opts.Vouching.Standings(ctx, append(st.ballot.places(), st.at))
	if err != nil {
		return st.cannotDescribe(err)
	}
	st.Standing = standings[len(standings)-1]
	confirmed := !slices.ContainsFunc(standings, func(one records.Standing) bool { return one.State != records.Confirmed })
	switch {
	case st.action == election.ActionChallenge:
		// A challenge is a voter's objection. It does not change the count, and is shown beside the
		// result in any case. So there is no need to ask the tally whether it is safe.
		st.Safe = confirmed && st.ballot.open != nil
		return nil
	case st.New && !confirmed:
		// A new statement has just passed the count's checks, so the tally is not needed until the
		// statement is confirmed.
		return nil
	}

	safety, err := s.opts.Counts.Safety(ctx, st.ballot.definition.ID, election.Place(st.at))
	if err != nil {
		return st.cannotDescribe(err)
	}
	st.Safe = safety.Safe()
	return st.ballot.refuseUncounted(safety.Outlook)
}

// wait blocks until a statement reaches the wanted level, or for [waitTime].
func (s *Server) wait(st *stored, want Level) *Refusal {
	ctx, cancel := context.WithTimeout(s.ctx, waitTime)
	defer cancel()
	state, places := records.State(want), []records.Place{st.at}
	if want == Safe {
		state, places = records.Confirmed, append(places, st.ballot.places()...)
	}
	for _, p := range places {
		if _, err := s.opts.Vouching.Wait(ctx, p, state); err != nil {
			break // timed out; the answer reports the level reached
		}
	}
	return s.addStandings(s.ctx, st)
}
