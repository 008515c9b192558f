package relay

import (
	"context"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
)

// ProtocolID is the protocol by which a node tells a relay the members of its network.
const ProtocolID = "/pyvnode/relay/1"

const (
	maxEnrolment = 32 << 10 // bytes
	// maxChain is the largest chain of handovers, in bytes. It fits in a stream's window, so a
	// relay that does not read it does not block the sender.
	maxChain     = 192 << 10
	maxLinks     = 64
	maxEnrollers = 16
	enrolTimeout = 10 * time.Second
)

type enrolRequest struct {
	Token   string      `json:"token"`
	Members []peer.ID   `json:"members"`
	Network ledger.Hash `json:"network,omitzero"`
	// Chain is the size of the handovers, which directly follow the request.
	Chain int `json:"chain,omitempty"`
}

type enrolResponse struct {
	Error string `json:"error,omitempty"`
}

// Enrol tells a connected relay to serve the parties of a chain's last network, and the caller unless
// its key is retired. That replaces the caller's earlier enrolment. Without a token, it only lets a
// relay that serves an earlier network follow the handovers. The observers of a private network are
// served too, as far as there is room.
func Enrol(ctx context.Context, h host.Host, relay peer.ID, token string, c *handover.Chain, observers ...peer.ID) error {
	c = certifiedEnd(c)
	var chain []byte
	if len(c.Links) > 0 {
		chain = c.Bytes()
	} else if token == "" {
		return nil
	}
	members := membersAfter(c, h.ID())
	for _, id := range observers {
		if len(members) < MaxMembers && !slices.Contains(members, id) {
			members = append(members, id)
		}
	}
	return send(ctx, h, relay, enrolRequest{token, members, c.Last().Network(), len(chain)}, chain)
}

func send(ctx context.Context, h host.Host, relay peer.ID, request enrolRequest, chain []byte) error {
	raw, err := json.Marshal(request)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, enrolTimeout)
	defer cancel()
	stream, err := h.NewStream(network.WithNoDial(ctx, "connected"), relay, ProtocolID)
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { _ = stream.Reset() })
	_, _ = stream.Write(append(raw, chain...)) // the relay may answer early; any other failure also fails the read
	var response enrolResponse
	if err := json.NewDecoder(io.LimitReader(stream, maxEnrolment)).Decode(&response); err != nil {
		return err
	}
	if response.Error != "" {
		return fmt.Errorf("the relay refused: %.200q", response.Error)
	}
	return nil
}

func (s *Service) serveEnrolment(stream network.Stream) {
	_ = stream.SetDeadline(time.Now().Add(enrolTimeout))
	var request enrolRequest
	decoder := json.NewDecoder(io.LimitReader(stream, maxEnrolment))
	if err := decoder.Decode(&request); err != nil {
		_ = stream.Reset()
		return
	}
	var response enrolResponse
	if err := s.enrol(stream.Conn().RemotePeer(), request, io.MultiReader(decoder.Buffered(), stream)); err != nil {
		response.Error = err.Error()
	}
	_ = json.NewEncoder(stream).Encode(response) // the caller retries
	_ = stream.Close()
}

func (s *Service) enrol(from peer.ID, request enrolRequest, rest io.Reader) error {
	token := s.o.Token()
	trusted := token != "" && subtle.ConstantTimeCompare([]byte(token), []byte(request.Token)) == 1

	// A node without the relay code may still report handovers, if the relay accepts enrolments.
	onlyReportsHandovers := token != "" && request.Token == "" && request.Chain != 0
	if !trusted && !onlyReportsHandovers {
		return errors.New("wrong relay code")
	}
	if !trusted && !s.strangers.Allow() {
		return errors.New("too many requests")
	}
	chain, err := readChain(rest, request.Chain)
	if err != nil {
		return err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	next := maps.Clone(s.enrolled)
	if chain != nil {
		next.follow(chain)
	}
	// Ignore a network that has ended, or a node that is behind would bring retired keys back.
	if trusted && !next.hasEnded(request.Network) {
		next.dropRetired(request.Network)
		if _, known := next[from.String()]; !known && len(next) >= maxEnrollers {
			return fmt.Errorf("%d other nodes already use this relay code", maxEnrollers)
		}
		next[from.String()] = enrolment{Members: request.Members, Network: request.Network}
		if chain != nil {
			next.follow(chain)
		}
	}
	return s.saveLocked(from, next)
}

// readChain reads a chain of the given size, and returns its certified end. It returns nil for size 0.
func readChain(in io.Reader, size int) (*handover.Chain, error) {
	if size == 0 {
		return nil, nil
	}
	if size < 0 || size > maxChain {
		return nil, fmt.Errorf("the handovers can have at most %d bytes", maxChain)
	}
	raw, err := io.ReadAll(io.LimitReader(in, int64(size)))
	if err != nil {
		return nil, err
	}
	c, err := handover.ParseChain(raw)
	if err != nil {
		return nil, err
	}
	return certifiedEnd(c), nil
}

// certifiedEnd returns the certified links at the end of c, as many as a relay accepts.
func certifiedEnd(c *handover.Chain) *handover.Chain {
	for i := max(c.Index(c.Root(len(c.Links)).Network()), len(c.Links)-maxLinks); ; i++ {
		if end := (&handover.Chain{First: c.At(i), Links: c.Links[i:]}); len(end.Links) == 0 || len(end.Bytes()) <= maxChain {
			return end
		}
	}
}

func (s *Service) saveLocked(from peer.ID, next enrolments) error {
	for key, e := range next {
		if len(e.Members) > max(MaxMembers, len(s.enrolled[key].Members)) {
			return fmt.Errorf("a relay serves at most %d nodes", MaxMembers)
		}
	}
	if reflect.DeepEqual(next, s.enrolled) {
		return nil
	}
	if err := next.write(s.o.File); err != nil {
		s.o.Logger.Error("cannot save the relay's members", "error", err)
		return errors.New("cannot save the members")
	}
	s.enrolled = next
	s.o.Logger.Info("a node named the members of its network", "peer", from)
	return nil
}
