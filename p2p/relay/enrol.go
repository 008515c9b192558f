package relay

import (
	"context"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger/durable"
)

// ProtocolID is the protocol by which a node tells a relay the members of its network.
const ProtocolID = "/pyvnode/relay/1"

const (
	maxEnrolment = 32 << 10 // bytes
	maxEnrollers = 16
	enrolTimeout = 10 * time.Second
)

type enrolRequest struct {
	Token   string    `json:"token"`
	Members []peer.ID `json:"members"`
}

type enrolResponse struct {
	Error string `json:"error,omitempty"`
}

// enrolments maps each node that has presented the token to the members that it named last.
type enrolments map[string][]peer.ID

// Enrol tells a connected relay which nodes to serve. The list replaces the caller's earlier one.
func Enrol(ctx context.Context, h host.Host, relay peer.ID, token string, members []peer.ID) error {
	stream, err := h.NewStream(network.WithNoDial(ctx, "connected"), relay, ProtocolID)
	if err != nil {
		return err
	}
	defer func() { _ = stream.Reset() }() // the response has been read by then
	_ = stream.SetDeadline(time.Now().Add(enrolTimeout))
	if err := json.NewEncoder(stream).Encode(enrolRequest{token, members}); err != nil {
		return err
	}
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
	if err := json.NewDecoder(io.LimitReader(stream, maxEnrolment)).Decode(&request); err != nil {
		_ = stream.Reset()
		return
	}
	var response enrolResponse
	if err := s.enrol(stream.Conn().RemotePeer(), request); err != nil {
		response.Error = err.Error()
	}
	_ = json.NewEncoder(stream).Encode(response) // the caller retries
	_ = stream.Close()
}

func (s *Service) enrol(from peer.ID, request enrolRequest) error {
	if token := s.o.Token(); token == "" || subtle.ConstantTimeCompare([]byte(token), []byte(request.Token)) != 1 {
		return errors.New("wrong relay code")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	old, known := s.enrolled[from.String()]
	switch {
	case len(request.Members) > MaxMembers:
		return fmt.Errorf("a relay serves at most %d nodes", MaxMembers)
	case !known && len(s.enrolled) >= maxEnrollers:
		return fmt.Errorf("%d other nodes already use this relay code", maxEnrollers)
	case slices.Equal(old, request.Members):
		return nil
	}
	next := maps.Clone(s.enrolled)
	next[from.String()] = request.Members
	if err := next.write(s.o.File); err != nil {
		s.o.Logger.Error("cannot save the relay's members", "error", err)
		return errors.New("cannot save the members")
	}
	s.enrolled = next
	s.o.Logger.Info("a node named the members of its network", "peer", from, "members", len(request.Members))
	return nil
}

func readEnrolments(file string) (enrolments, error) {
	all := enrolments{}
	if file == "" {
		return all, nil
	}
	raw, err := durable.ReadFile(file, maxEnrollers*maxEnrolment)
	if errors.Is(err, fs.ErrNotExist) {
		return all, nil
	}
	var saved enrolments
	if err == nil {
		err = json.Unmarshal(raw, &saved)
	}
	if err != nil {
		return nil, fmt.Errorf("read the relay's members from %s: %w", file, err)
	}
	maps.Copy(all, saved)
	return all, nil
}

func (e enrolments) write(file string) error {
	if file == "" {
		return nil
	}
	raw, err := json.MarshalIndent(e, "", "  ")
	if err != nil {
		return err
	}
	return durable.WriteFile(file, append(raw, '\n'), 0o600)
}
