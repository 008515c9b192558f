package localapi

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// standingRequest asks for the confirmation status of entries, or waits for one to reach a state.
type standingRequest struct {
	Places []records.Place `json:"places"`
	Want   records.State   `json:"want,omitempty"` // state to wait for; needs exactly one place
}

// maxStandingRequest is the maximum size of a standingRequest in bytes.
const maxStandingRequest = records.MaxPlaces * 256

func (s *Server) standings(w http.ResponseWriter, r *http.Request) error {
	var q standingRequest
	if err := readJSON(w, r, maxStandingRequest, &q); err != nil {
		return &requestError{err}
	}
	if len(q.Places) > records.MaxPlaces {
		return &requestError{errors.New("too many places")}
	}
	standings, err := s.o.Vouching.Standings(r.Context(), q.Places)
	if err != nil {
		return err
	}
	return reply(w, standings)
}

// await serves a command that has written an entry and waits for it. It responds once the entry reaches
// the wanted state or the node stops.
func (s *Server) await(w http.ResponseWriter, r *http.Request) error {
	var q standingRequest
	if err := readJSON(w, r, maxStandingRequest, &q); err != nil {
		return &requestError{err}
	}
	if len(q.Places) != 1 {
		return &requestError{errors.New("exactly one place is required")}
	}
	stream, end, err := s.stream(w, r)
	if err != nil {
		return err
	}
	defer end()

	at := q.Places[0]
	if s.o.Ledger != nil {
		s.o.Ledger.Hurry(store.Ref{Origin: at.Origin, Seq: at.Seq})
	}
	standing, err := s.o.Vouching.Wait(stream.ctx, at, q.Want)
	if err != nil {
		return err
	}
	return stream.send(standing)
}

// Standings implements [records.Vouching].
func (c *Client) Standings(ctx context.Context, places []records.Place) (all []records.Standing, err error) {
	err = c.call(ctx, http.MethodPost, "/v1/standings", standingRequest{Places: places}, &all)
	return all, err
}

// Wait implements [records.Vouching].
func (c *Client) Wait(ctx context.Context, at records.Place, want records.State) (s records.Standing, err error) {
	q := standingRequest{Places: []records.Place{at}, Want: want}
	if s, err = c.await(ctx, q); err == nil || ctx.Err() == nil {
		return s, err
	}
	// The context is done, so fetch the current status instead.
	all, asked := c.Standings(context.WithoutCancel(ctx), q.Places)
	if asked != nil || len(all) != 1 {
		return s, ctx.Err()
	}
	if all[0].State.AtLeast(want) {
		return all[0], nil
	}
	return all[0], ctx.Err()
}

func (c *Client) await(ctx context.Context, q standingRequest) (s records.Standing, err error) {
	raw, err := json.Marshal(q)
	if err != nil {
		return s, err
	}
	answer, err := c.send(ctx, http.MethodPost, "/v1/await", bytes.NewReader(raw))
	if err != nil {
		return s, err
	}
	defer func() { _ = answer.Body.Close() }()
	if err := json.NewDecoder(answer.Body).Decode(&s); err != nil {
		return s, fmt.Errorf("%w: %w", problem.ErrConnectionLost, err)
	}
	return s, nil
}

// receiptRequest asks for the receipt of an entry.
type receiptRequest struct {
	store.Ref
	Ended    ledger.Hash `json:"ended,omitzero"`     // the entry's network, if it is an earlier one
	Earliest bool        `json:"earliest,omitempty"` // with the oldest cosignatures
}

func (s *Server) receipt(w http.ResponseWriter, r *http.Request) error {
	var q receiptRequest
	if err := readJSON(w, r, maxBody, &q); err != nil {
		return &requestError{err}
	}
	receipts := s.o.Receipts
	if q.Earliest {
		receipts = s.o.EarliestReceipts
	}
	receipt, err := receipts(q.Ended)(r.Context(), q.Ref)
	if err != nil {
		return err
	}
	return reply(w, receipt)
}

// Receipt asks the running node for a receipt. It is a [records.Receipts].
func (c *Client) Receipt(ctx context.Context, at store.Ref) ([]byte, error) {
	return ReceiptsIn(c, ledger.Hash{})(ctx, at)
}

// ReceiptsIn returns a running node's receipts of an earlier network, or of the current one if ended
// is zero.
func ReceiptsIn(c *Client, ended ledger.Hash) records.Receipts { return receiptsIn(c, ended, false) }

// EarliestReceiptsIn is like [ReceiptsIn], with the cosignatures that prove the earliest time.
func EarliestReceiptsIn(c *Client, ended ledger.Hash) records.Receipts {
	return receiptsIn(c, ended, true)
}

func receiptsIn(c *Client, ended ledger.Hash, earliest bool) records.Receipts {
	return func(ctx context.Context, at store.Ref) (receipt []byte, err error) {
		err = c.call(ctx, http.MethodPost, "/v1/receipts", receiptRequest{at, ended, earliest}, &receipt)
		return receipt, err
	}
}
