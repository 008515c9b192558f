package founding

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/p2p"
)

// enter reserves a stream slot. One address may use at most half of them.
func (s *Service) enter(from p2p.AddressGroup) (leave func(), ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ctx.Err() != nil || s.streams >= maxStreams || s.served[from] >= maxStreams/2 {
		return nil, false
	}
	s.running.Add(1)
	s.streams++
	s.served[from]++
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.streams--
		if s.served[from]--; s.served[from] == 0 {
			delete(s.served, from)
		}
		s.running.Done()
	}, true
}

// serve handles one stream.
func (s *Service) serve(stream network.Stream) {
	leave, ok := s.enter(p2p.RemoteAddressGroup(stream.Conn()))
	if !ok {
		_ = stream.SetWriteDeadline(time.Now().Add(time.Second))
		_ = send(stream, &answer{Refused: RefusedBusy}) // best effort
		_ = stream.Close()
		return
	}
	defer leave()
	ctx, cancel := context.WithTimeout(s.ctx, exchangeTime)
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = stream.Reset() })()
	err := stream.Scope().SetService("invite")
	if err == nil {
		err = s.exchange(stream)
	}
	if refused, ok := errors.AsType[refusedError](err); ok {
		err = send(stream, &answer{Refused: refused.why})
	}
	if err != nil || stream.Close() != nil {
		s.o.Log.Debug("an invitation exchange failed", "peer", stream.Conn().RemotePeer(), "error", err)
		_ = stream.Reset()
	}
}

// refusedError is the founder's rejection of a request.
type refusedError struct{ why Refusal }

func (e refusedError) Error() string { return string(e.why) }

// exchange runs the founder's side of one exchange.
func (s *Service) exchange(stream network.Stream) error {
	from, in := stream.Conn().RemotePeer(), readLines(stream, maxRequest)
	_ = stream.SetReadDeadline(time.Now().Add(exchangeTime / 4)) // a client without a token must not hold a slot for long
	first := new(request)
	if err := in.read(first); err != nil {
		return errors.Join(refusedError{RefusedMessage}, err)
	}
	if first.Withdraw {
		if err := s.dropAnswer(from, first.Token); err != nil {
			return err
		}
		return send(stream, &answer{Withdrawn: true})
	}
	if len(first.Commit) == 0 {
		a, err := s.progress(from, first.Token)
		if err == nil {
			err = send(stream, a)
		}
		return err
	}
	if err := s.try(from, first.Token); err != nil {
		return err
	}
	var own nonce
	_, _ = rand.Read(own[:]) // never fails
	if err := send(stream, &answer{Nonce: own[:]}); err != nil {
		return err
	}
	_ = stream.SetReadDeadline(time.Now().Add(exchangeTime / 2))
	second := new(request)
	if err := in.read(second); err != nil {
		return errors.Join(refusedError{RefusedMessage}, err)
	}
	if err := s.take(from, first, second, own); err != nil {
		return err
	}
	last := new(answer)
	if plan := s.State().Plan; plan != nil && plan.Handover {
		last.Peers = someAddrs(s.o.PartyAddrs())
	}
	return send(stream, last)
}

// guest returns the guest with the given token, or nil.
func (s *State) guest(token []byte) *Guest {
	if s.Plan == nil || len(token) != tokenSize {
		return nil
	}
	for _, g := range s.Plan.Guests {
		if subtle.ConstantTimeCompare(g.Token, token) == 1 {
			return g
		}
	}
	return nil
}

// knows reports whether token belongs to an invitation, without writing the state.
func (s *Service) knows(token []byte) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state.guest(token) != nil
}

// try counts an attempt before it completes, because the guest knows the phrase as soon as it has
// this node's nonce.
func (s *Service) try(from peer.ID, token []byte) error {
	if !s.knows(token) { // unknown tokens must not cause a disk write
		return refusedError{RefusedUnknown}
	}
	refused := Refusal("")
	err := s.change(func(now *State) error {
		g := now.guest(token)
		switch {
		case g == nil || now.Decided != nil:
			return refusedError{RefusedUnknown}
		case g.Tries >= maxTries:
			return refusedError{RefusedTries}
		case g.Answer != nil && (g.Answer.Node != from || g.Answer.Same):
			refused = RefusedAnswered
			if g.Answer.Node != from {
				g.Others = true
			}
		}
		g.Tries++
		return nil
	})
	if err == nil && refused != "" {
		s.o.Log.Warn("an invitation that was answered already was answered by another node; if the party that you invited has trouble, give it a new one", "peer", from)
		return refusedError{refused}
	}
	return err
}

// take verifies a guest's commitment and stores its answer.
func (s *Service) take(from peer.ID, first, second *request, own nonce) error {
	if len(second.Nonce) != len(own) {
		return refusedError{RefusedMessage}
	}
	theirs := nonce(second.Nonce)
	want := commit(s.o.Host.ID(), from, second.Party, theirs)
	if subtle.ConstantTimeCompare(want[:], first.Commit) != 1 {
		return refusedError{RefusedMessage}
	}
	if _, err := checkAddrs(from, second.Addrs); err != nil {
		return errors.Join(refusedError{RefusedMessage}, err)
	}
	return s.change(func(now *State) error {
		g := now.guest(first.Token)
		switch {
		case g == nil || now.Decided != nil:
			return refusedError{RefusedUnknown}
		case g.Answer != nil && (g.Answer.Node != from || g.Answer.Same):
			return refusedError{RefusedAnswered}
		case second.Private != now.Plan.Private:
			return refusedError{RefusedMessage}
		case checkName(second.Party, now.Plan.named(g)) != nil, now.Plan.Handover && second.Party != g.Name:
			return refusedError{RefusedName}
		case slices.ContainsFunc(now.Plan.Guests, func(one *Guest) bool { return one != g && one.Answer != nil && one.Answer.Node == from }):
			return refusedError{RefusedAnswered}
		}
		i := &Invitation{Network: now.Plan.Network, From: now.Plan.Party, Node: s.o.Host.ID()}
		g.Answer = &Answer{Node: from, Party: second.Party, Addrs: second.Addrs, Phrase: phraseOf(i, from, second.Party, theirs, own), At: time.Now().UTC().Truncate(time.Second)}
		return nil
	})
}

// progress answers a guest's poll, with the genesis document once the network is founded.
func (s *Service) progress(from peer.ID, token []byte) (*answer, error) {
	s.mu.Lock()
	g := s.state.guest(token)
	known := g != nil && g.Answer != nil && g.Answer.Node == from
	a := new(answer)
	if known && s.state.Decided != nil && sha256.Sum256(s.state.Decided) == s.o.Genesis.Network() {
		a.Genesis, a.Peers = s.state.Decided, someAddrs(s.o.Addrs())
		for _, other := range s.state.Plan.Guests {
			if other != g {
				a.Peers = append(a.Peers, other.Answer.Addrs...)
			}
		}
	}
	news := known && a.Genesis != nil && !g.Answer.Joined
	s.mu.Unlock()
	if !known {
		return nil, refusedError{RefusedUnknown}
	}
	if news {
		if err := s.change(func(now *State) error {
			if g := now.guest(token); g != nil {
				g.Answer.Joined = true
			}
			return nil
		}); err != nil {
			return nil, err
		}
	}
	return a, nil
}
