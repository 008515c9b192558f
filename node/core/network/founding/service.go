package founding

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"

	"github.com/libp2p/go-libp2p/core/host"

	"pyvnode/ledger"
	"pyvnode/node/base/problem"
	"pyvnode/p2p"
)

// Options configures a [Service].
type Options struct {
	Dir   string // the data directory, which contains [File]
	Key   ed25519.PrivateKey
	Host  host.Host
	Addrs func() []string // returns this node's addresses
	// Genesis is the node's current network. Guests receive a genesis document only once the node
	// runs in it.
	Genesis *ledger.Genesis
	// First is the network's fingerprint, or nil if that is its own ID.
	First *ledger.Hash
	// Vacant reports whether any network can replace the current one. Otherwise only its successor
	// can.
	Vacant func() bool
	// Hold makes the node refuse writes with the given error, or accept them again if that is nil. It
	// returns once earlier writes are stored.
	Hold func(error)
	// UnlessCounted returns [ErrCounted] if the current network or a pending proposal names a key. Otherwise
	// it calls drop, and lets no proposal begin meanwhile.
	UnlessCounted func(ctx context.Context, key ledger.Origin, drop func() error) error
	// KeyFor returns the key with which this node answers an invitation to a handover.
	KeyFor func(*Invitation) (ed25519.PrivateKey, error)
	// PartyAddrs returns the addresses of the other parties, at which a guest learns of the handover.
	PartyAddrs func() []string
	Log        *slog.Logger
}

// Service runs the founding protocol for a node, as founder or guest.
type Service struct {
	o       Options
	ctx     context.Context
	stop    context.CancelFunc
	running sync.WaitGroup
	// wake tells [Service.follow] that the state has changed.
	wake    chan struct{}
	decided chan struct{} // closed once a network is chosen

	answering sync.Mutex // serialises answers and withdrawals

	mu      sync.Mutex
	state   *State
	sending *Joining                 // the answer that is on its way, or nil
	served  map[p2p.AddressGroup]int // open streams by address
	streams int
}

// Start loads the state and resumes the protocol.
func Start(o Options) *Service {
	state, err := Read(o.Dir)
	if err != nil {
		// An unreadable state must not stop the node from running.
		o.Log.Error("the list of parties invited to a new network cannot be read; continuing without it", "error", err)
		state = Recover(o.Dir)
	}
	if err := state.copyAnswer(o.Dir); err != nil {
		o.Log.Warn("backups may lack this node's answer to an invitation", "error", err)
	}
	s := &Service{o: o, wake: make(chan struct{}, 1), decided: make(chan struct{}), state: state, served: map[p2p.AddressGroup]int{}}
	s.ctx, s.stop = context.WithCancel(context.Background())
	o.Host.SetStreamHandler(ProtocolID, s.serve)
	s.running.Go(s.follow)
	return s
}

// Close stops the service and waits for its goroutines.
func (s *Service) Close() {
	s.o.Host.RemoveStreamHandler(ProtocolID)
	s.mu.Lock()
	s.stop()
	s.mu.Unlock()
	s.running.Wait()
}

// State returns a copy of the current state.
func (s *Service) State() *State {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state.clone()
}

// Decided returns a channel that is closed when the node must restart in another network.
func (s *Service) Decided() <-chan struct{} { return s.decided }

// change applies do to a copy of the state, and persists the result.
func (s *Service) change(do func(*State) error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	next := s.state.clone()
	if err := do(next); err != nil {
		return err
	}
	if err := next.Write(s.o.Dir); err != nil {
		return err
	}
	had := s.state.Decided != nil
	s.state = next
	s.holdWrites()
	if !had && next.Decided != nil {
		close(s.decided)
	}
	select {
	case s.wake <- struct{}{}:
	default:
	}
	return nil
}

func usage(hint, format string, args ...any) error {
	return &problem.Problem{Class: problem.ClassUsage, Reason: "founding", Message: fmt.Sprintf(format, args...), Hint: hint}
}

// errDecided means that the network is already chosen, so the plan cannot change.
var errDecided = usage("load the page again", "this node has its network already")

var errNotReady = usage("wait for them, or take them off the list", "not all parties have answered, or some words are not compared yet")

// Active reports whether this node is in the process of founding or joining a network.
func (s *Service) Active() bool {
	state := s.State()
	isFounding := state.Plan != nil && !state.Plan.Handover
	isJoining := state.Joining != nil && !state.Joining.Invitation.Handover
	return state.Decided == nil && (isFounding || isJoining)
}

// settled reports whether the node already runs in the chosen network, so that a new plan can
// begin.
func (s *Service) settled(state *State) bool {
	return state.Decided != nil && sha256.Sum256(state.Decided) == s.o.Genesis.Network()
}

// begin replaces any earlier plan or answer.
func (s *Service) begin(now *State, plan *Plan, joining *Joining) error {
	if s.settled(now) {
		*now = State{}
	}
	if now.Decided != nil {
		return errDecided
	}
	if plan != nil {
		if err := s.checkNotWaiting(now); err != nil {
			return err
		}
	}
	now.Plan, now.Joining = plan, joining
	return nil
}

// Begin plans a network of this party and others. Unless the current network is vacant, the new one
// succeeds it, and has the same readers whatever public says.
func (s *Service) Begin(network, party string, others []string, public bool) error {
	p := &Plan{Network: strings.TrimSpace(network), Party: strings.TrimSpace(party), Private: !public}
	if !s.o.Vacant() {
		p.Succeeds = new(s.o.Genesis.Network())
		p.Private = s.o.Genesis.Private
	}
	if p.Network == "" || len(p.Network) > ledger.MaxName {
		return usage("give it a name of up to 128 letters", "the network has no name, or one that is too long")
	}
	if err := checkName(p.Party, nil); err != nil {
		return err
	}
	for _, name := range others {
		if name = strings.TrimSpace(name); name == "" {
			continue
		}
		if err := p.invite(name); err != nil {
			return err
		}
	}
	if len(p.Guests) == 0 {
		return usage("write one name in each line", "no other party is named")
	}
	return s.change(func(now *State) error { return s.begin(now, p, nil) })
}

func checkName(name string, taken []string) error {
	if err := ledger.CheckParty(name); err != nil {
		return usage("use a name of up to 128 letters", "the name of a party %v", err)
	}
	if slices.Contains(taken, name) {
		return usage("give each party a name of its own", "two parties are called %q", name)
	}
	return nil
}

// invite adds a guest.
func (p *Plan) invite(name string) error {
	if err := checkName(name, p.named(nil)); err != nil {
		return err
	}
	if len(p.Guests) >= MaxParties {
		return usage("", "a network can be founded with %d others at most", MaxParties)
	}
	p.Guests = append(p.Guests, &Guest{Name: name, Token: newToken()})
	return nil
}

func newToken() []byte {
	token := make([]byte, tokenSize)
	_, _ = rand.Read(token) // never fails
	return token
}

// ID names an invitation without revealing its token.
func (g *Guest) ID() string {
	sum := sha256.Sum256(g.Token)
	return hex.EncodeToString(sum[:6])
}

// changeGuest applies do to the guest with the given ID. It fails once the network is founded.
func (s *Service) changeGuest(id string, do func(*Plan, *Guest) error) error {
	return s.change(func(now *State) error {
		if now.Plan == nil || now.Decided != nil {
			return errDecided
		}
		for _, g := range now.Plan.Guests {
			if g.ID() == id {
				return do(now.Plan, g)
			}
		}
		return usage("load the page again", "there is no such invitation any more")
	})
}

// Invite invites one more party.
func (s *Service) Invite(name string) error {
	return s.change(func(now *State) error {
		if now.Plan == nil || now.Decided != nil {
			return errDecided
		}
		return now.Plan.invite(strings.TrimSpace(name))
	})
}

// Uninvite removes a party from the plan.
func (s *Service) Uninvite(id string) error {
	return s.changeGuest(id, func(p *Plan, g *Guest) error {
		p.Guests = slices.DeleteFunc(p.Guests, func(one *Guest) bool { return one == g })
		return nil
	})
}

// Renew discards a guest's answer, and replaces its invitation with a new one.
func (s *Service) Renew(id string) error {
	return s.changeGuest(id, func(_ *Plan, g *Guest) error {
		*g = Guest{Name: g.Name, Token: newToken()}
		return nil
	})
}

// Confirm records that both sides saw the same phrase.
func (s *Service) Confirm(id string, phrase Phrase) error {
	return s.changeGuest(id, func(_ *Plan, g *Guest) error {
		if g.Answer == nil || g.Answer.Phrase != phrase {
			return usage("compare the words that the page shows now", "the party has answered again meanwhile, so the words have changed")
		}
		g.Answer.Same = true
		return nil
	})
}

// Invitation returns the invitation with the given ID, or nil.
func (s *Service) Invitation(id string) *Invitation {
	state := s.State()
	if state.Plan == nil {
		return nil
	}
	for _, g := range state.Plan.Guests {
		if g.ID() == id {
			return &Invitation{Network: state.Plan.Network, From: state.Plan.Party, To: g.Name, Node: s.o.Host.ID(), Addrs: someAddrs(s.o.Addrs()), Token: g.Token, Succeeds: state.Plan.Succeeds,
				First: s.o.First, Handover: state.Plan.Handover, Private: state.Plan.Private}
		}
	}
	return nil
}

// ToRead returns an invitation to join this node's network read-only.
// extra are addresses of this node that only observers can use.
func (s *Service) ToRead(g *ledger.Genesis, extra ...string) *Invitation {
	network := g.Network()
	return &Invitation{Network: g.Name, From: g.Parties[ledger.OriginOf(s.o.Key)], Node: s.o.Host.ID(), Addrs: someAddrs(slices.Concat(extra, s.o.Addrs())), Founded: &network,
		First: s.o.First, Private: g.Private}
}

// Decide commits the node to a network, from its next start on. peers are addresses of that
// network's nodes. It fails if the node waits for another network, or g names a guest that has withdrawn.
func (s *Service) Decide(g *ledger.Genesis, peers ...string) error {
	return s.change(func(now *State) error {
		if now.Decided != nil {
			return errDecided
		}
		if err := s.checkDecision(now, g); err != nil {
			return err
		}
		now.Decided, now.Peers = g.Bytes(), peers
		return nil
	})
}

func (s *Service) checkDecision(now *State, g *ledger.Genesis) error {
	if j := s.promised(now); j != nil {
		return j.CheckNetwork(g)
	}
	foundsWithGuests := now.Plan != nil && !now.Plan.Handover && len(g.Members) > 1 && g.Names(ledger.OriginOf(s.o.Key))
	if foundsWithGuests && !now.Plan.Ready() {
		return errNotReady
	}
	return nil
}

// Restored records that a restored backup replaces this node at its next start.
func (s *Service) Restored() error {
	return s.change(func(now *State) error {
		if now.Decided != nil {
			return errDecided
		}
		if err := s.checkNotWaiting(now); err != nil {
			return err
		}
		now.Restored = true
		now.Joining = nil // the backup may have an answer of its own
		return nil
	})
}

// Members returns the guests' origins, names and addresses. It fails until the plan is ready.
func (p *Plan) Members() (parties ledger.Parties, peers []string, err error) {
	if !p.Ready() {
		return nil, nil, errNotReady
	}
	parties = ledger.Parties{}
	for _, g := range p.Guests {
		o, err := ledger.ParseOrigin(g.Answer.Node.String())
		if err != nil {
			return nil, nil, err
		}
		parties[o] = g.Answer.Party
		peers = append(peers, g.Answer.Addrs...)
	}
	return parties, peers, nil
}

// Abandon discards any plan, and any answer for which the node does not wait; see [Service.Withdraw].
func (s *Service) Abandon() error {
	return s.change(func(now *State) error {
		if now.Decided != nil {
			return errDecided
		}
		if err := s.checkNotWaiting(now); err != nil {
			return err
		}
		now.Plan, now.Joining = nil, nil
		return nil
	})
}
