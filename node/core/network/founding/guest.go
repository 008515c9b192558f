package founding

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/network/bootstrap"
	"pyvnode/p2p"
)

// ErrInUse means that the node cannot switch networks, except to a successor of its own.
var ErrInUse = problem.New(problem.ClassDenied, "network-chosen", "this node has a network already, or has written records",
	"a node stays in its network or joins the one that succeeds it; for another one, run another node")

// ErrPublicSuccessor means that a node would publish its private ledger by joining a successor.
var ErrPublicSuccessor = problem.New(problem.ClassDenied, "public-successor", "this network is private, so its successor must be private too",
	"ask its founder for a private one")

// ask opens a stream to the inviting node. It connects as a client, not as a peer, because the two
// are in different networks.
func (s *Service) ask(ctx context.Context, i *Invitation, key ed25519.PrivateKey, exchange func(network.Stream) error) (err error) {
	ctx, cancel := context.WithTimeout(ctx, exchangeTime)
	defer cancel()
	h, to := s.o.Host, i.info()
	to.Addrs = append(to.Addrs, h.Peerstore().Addrs(to.ID)...) // an observer may know the inviting node's tunnel

	// A founder that cannot be dialled connects to this node instead, and uses it as its relay.
	if !s.o.Vacant() || !key.Equal(s.o.Key) || h.Network().Connectedness(to.ID) != network.Connected {
		if h, err = p2p.NewClientHostWithKey(key); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, h.Close()) }()
		if err := h.Connect(ctx, to); err != nil {
			return p2p.NewUnreachableError(to, err)
		}
	}
	stream, err := h.NewStream(network.WithNoDial(ctx, "connected"), to.ID, ProtocolID)
	if err != nil {
		return p2p.NewUnreachableError(to, err)
	}
	defer context.AfterFunc(ctx, func() { _ = stream.Reset() })()
	defer func() { _ = stream.Reset() }() // the response has been read by then
	return exchange(stream)
}

// readAnswer reads an answer, and returns a refusal as an error.
func readAnswer(in *lines) (*answer, error) {
	a := new(answer)
	if err := in.read(a); err != nil {
		return nil, err
	}
	if a.Refused != "" {
		return nil, refusedError{a.Refused}
	}
	return a, nil
}

// Answer answers an invitation under a party's name. The phrase can then be compared.
func (s *Service) Answer(ctx context.Context, i *Invitation, party string) error {
	if party = strings.TrimSpace(party); i.Handover {
		party = i.To // the proposer and the approvers know the party by this name
	}
	if err := checkName(party, []string{i.From}); err != nil {
		return err
	}
	if i.Node == s.o.Host.ID() {
		return badInvitation("this invitation came from this node", "give it to the other party")
	}

	s.answering.Lock()
	defer s.answering.Unlock()
	// Only one node may hold this node's answer, because a withdrawal tells only one.
	earlier := s.Awaited()
	if earlier != nil && earlier.Invitation.Node != i.Node {
		return earlier.FoundingRefusal()
	}
	// Hold writes first, or one could arrive between the check and the answer.
	s.setSending(&Joining{Invitation: i})
	defer s.setSending(nil)
	if !s.o.Vacant() && !i.continues(s.o.Genesis.Network()) {
		return ErrInUse
	}
	if state := s.State(); state.Restored || (state.Decided != nil && !s.settled(state)) {
		return errDecided
	}
	if s.mustStayPrivate() && !i.Private {
		return ErrPublicSuccessor
	}
	key, err := s.keyFor(i)
	if err != nil {
		return err
	}

	// The founder disconnects a peer of another network. If this node has the founder in its peer list,
	// that can happen in the middle of the exchange.
	ctx, cancel := context.WithTimeout(ctx, exchangeTime)
	defer cancel()
	for attempt := 1; ; attempt++ {
		joining, err := s.sendAnswer(ctx, i, party, key)
		switch {
		case err == nil:
			return s.change(func(now *State) error { return s.begin(now, nil, joining) })
		case earlier != nil && errors.Is(err, refusedError{RefusedAnswered}): // under another name
			return earlier.FoundingRefusal()
		case errors.As(err, new(refusedError)), ctx.Err() != nil, attempt == answerAttempts:
			return s.explain(i, err)
		}
	}
}

// keyFor returns the key with which this node answers an invitation.
func (s *Service) keyFor(i *Invitation) (ed25519.PrivateKey, error) {
	if i.Handover {
		return s.o.KeyFor(i)
	}
	return s.o.Key, nil
}

// sendAnswer runs one exchange with the founder. Each needs a new nonce, because it reveals its own.
func (s *Service) sendAnswer(ctx context.Context, i *Invitation, party string, key ed25519.PrivateKey) (*Joining, error) {
	var own nonce
	_, _ = rand.Read(own[:]) // never fails

	joining := &Joining{Invitation: i, Party: party, Key: ledger.OriginOf(key)}
	self := joining.Key.PeerID()
	addrs := someAddrs(s.o.Addrs())
	for n, addr := range addrs {
		addrs[n] = strings.TrimSuffix(addr, s.o.Host.ID().String()) + self.String()
	}
	sealed := commit(i.Node, self, party, own)
	err := s.ask(ctx, i, key, func(stream network.Stream) error {
		in := readLines(stream, maxRequest)
		if err := send(stream, &request{Token: i.Token, Commit: sealed[:]}); err != nil {
			return err
		}
		a, err := readAnswer(in)
		if err != nil {
			return err
		}
		if len(a.Nonce) != len(own) {
			return errors.New("invalid nonce in the founder's answer")
		}
		joining.Phrase = phraseOf(i, self, party, own, nonce(a.Nonce))
		if err := send(stream, &request{Nonce: own[:], Party: party, Addrs: addrs, Private: i.Private}); err != nil {
			return err
		}
		if a, err = readAnswer(in); err == nil {
			joining.Peers = a.Peers
		}
		return err
	})
	return joining, err
}

// explain converts a failure to answer an invitation into a problem for the user.
func (s *Service) explain(i *Invitation, err error) error {
	var refused refusedError
	if !errors.As(err, &refused) {
		s.o.Log.Info("an invitation could not be answered", "error", err)
		return &problem.Problem{Class: problem.ClassUnreachable, Reason: "unreachable", Message: fmt.Sprintf("the node of %s does not answer", i.From),
			Hint: fmt.Sprintf("ask %s whether it runs, and whether other machines can reach it; then try again", i.From)}
	}
	p := &problem.Problem{Class: problem.ClassDenied, Reason: "invitation-" + string(refused.why), Hint: fmt.Sprintf("ask %s for a new one", i.From)}
	switch refused.why {
	case RefusedUnknown:
		p.Message = "this invitation is not valid any more"
	case RefusedAnswered:
		p.Message = "another node has answered this invitation already"
		p.Hint = fmt.Sprintf("if that was not you, somebody else has read it: tell %s, and ask for a new one", i.From)
	case RefusedTries:
		p.Message = "this invitation was tried too often"
	case RefusedName:
		p.Message, p.Hint = "another party has this name", "choose another one"
	default:
		p.Message, p.Hint = fmt.Sprintf("the node of %s is busy, or has another release of this program", i.From), "try again in a minute"
	}
	return p
}

// Compared records whether both sides saw the same phrase. If not, it discards the answer.
func (s *Service) Compared(same bool) error {
	return s.change(func(now *State) error {
		if now.Joining == nil || now.Joining.Invitation.Handover || now.Decided != nil {
			return errDecided
		}
		if now.Joining.Same && !same { // the founder may count on the answer by now
			return usage("withdraw the answer instead", "the words have been confirmed already")
		}
		if now.Joining.Same = same; !same {
			now.Joining = nil
		}
		return nil
	})
}

// follow polls the founder for the genesis document, once the phrase has been compared.
func (s *Service) follow() {
	pause, failed := askSoon, 0
	for {
		state := s.State()
		var again <-chan time.Time
		if j := state.Joining; j != nil && !j.Invitation.Handover && j.Same && !j.Withdrawn && state.Decided == nil {
			err := s.fetch(j)
			if failed++; err == nil {
				failed = 0
			}
			pause = min(askSoon<<min(failed, 8), askLater)
			if err != nil && s.ctx.Err() == nil {
				s.o.Log.Info("the founder's node does not answer; it is asked again", "error", err, "next", pause)
			}
			again = time.After(pause)
		}
		select {
		case <-s.wake:
		case <-again:
		case <-s.ctx.Done():
			return
		}
	}
}

// fetch requests the genesis document, and commits to it if it matches the invitation.
func (s *Service) fetch(j *Joining) error {
	var a *answer
	err := s.ask(s.ctx, j.Invitation, s.o.Key, func(stream network.Stream) error {
		err := send(stream, &request{Token: j.Invitation.Token})
		if err == nil {
			a, err = readAnswer(readLines(stream, maxMessage))
		}
		return err
	})
	var refused refusedError
	if errors.As(err, &refused) && refused.why == RefusedUnknown {
		return s.Expire()
	}
	if err != nil || a.Genesis == nil {
		return err
	}
	g, err := j.check(ledger.OriginOf(s.o.Key), a.Genesis)
	if err != nil {
		return err
	}
	// The founder has just restarted, and may not list the address at which it was reached yet.
	peers := slices.Concat(j.Invitation.Addrs, peersOf(g, a.Peers))
	slices.Sort(peers)
	return s.Decide(g, slices.Compact(peers)...)
}

// Expire records that the invitation that this node answered can no longer lead anywhere.
func (s *Service) Expire() error {
	return s.change(func(now *State) error {
		if now.Joining != nil {
			now.Joining.Withdrawn = true
		}
		return nil
	})
}

// check parses a genesis document and verifies that it matches the invitation.
func (j *Joining) check(own ledger.Origin, raw []byte) (*ledger.Genesis, error) {
	g, err := ledger.ParseGenesis(raw)
	if err != nil {
		return nil, err
	}
	founder := slices.ContainsFunc(g.Members, func(o ledger.Origin) bool {
		return o.PeerID() == j.Invitation.Node && g.Parties[o] == j.Invitation.From
	})
	if next := j.Invitation.Succeeds; next != nil && (g.Predecessor == nil || g.Predecessor.Network != *next) {
		return nil, errors.New("the founder sends a network that does not continue the one that the invitation names")
	}
	if g.Private != j.Invitation.Private {
		return nil, errors.New("the founder sends a network with other readers than the invitation names")
	}
	if g.Name != j.Invitation.Network || !founder || !g.MayWrite(own) || g.Parties[own] != j.Party {
		return nil, fmt.Errorf("the founder sends another network, %q, or names the parties in another way", g.Name)
	}
	return g, nil
}

// peersOf returns the addresses in texts that belong to nodes named in g.
func peersOf(g *ledger.Genesis, texts []string) (all []string) {
	named := map[peer.ID]bool{}
	for _, o := range g.Named() {
		named[o.PeerID()] = true
	}
	for _, text := range texts[:min(len(texts), maxAddrs*(MaxParties+1))] {
		if info, err := peer.AddrInfoFromString(text); err == nil && named[info.ID] && len(text) <= maxAddr {
			all = append(all, text)
		}
	}
	return all
}

// JoinFounded commits to an existing network, fetching its genesis document from the inviting node.
func (s *Service) JoinFounded(ctx context.Context, i *Invitation) error {
	raw, err := p2p.FetchGenesis(ctx, i.info())
	if err != nil {
		return s.explain(i, err)
	}
	g, err := ledger.ParseGenesis(raw)
	if err == nil && g.Network() != *i.Founded {
		err = errors.New("the genesis document is of another network")
	}
	if err != nil {
		return badInvitation("the inviting node sends a different network from the one in the invitation", "ask for a new invitation")
	}
	if err := s.checkFingerprint(ctx, i); err != nil {
		return err
	}
	if s.mustStayPrivate() && !g.Private {
		return ErrPublicSuccessor
	}
	return s.Decide(g, i.Addrs...)
}

// checkFingerprint fetches the handovers of the inviting node, and verifies the invitation against them.
func (s *Service) checkFingerprint(ctx context.Context, i *Invitation) error {
	if i.First == nil {
		return nil
	}
	chain, err := bootstrap.FetchChain(ctx, i.info(), nil)
	if err != nil {
		return s.explain(i, err)
	}
	if !i.MatchesChain(chain) {
		return badInvitation("the invitation's fingerprint is not that of its network", "ask for a new invitation")
	}
	return nil
}

// mustStayPrivate reports whether the node has a private ledger that a public network would publish.
func (s *Service) mustStayPrivate() bool { return s.o.Genesis.Private && !s.o.Vacant() }
