package intake

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger/record"
	"pyvnode/node/access/authority"
	"pyvnode/node/problem"
	"pyvnode/node/records"
)

// PutRequest asks to store a record, either an existing one or one minted from a payload.
type PutRequest struct {
	Kind string `json:"kind"`
	// Record is a complete record, including its proof of work.
	Record json.RawMessage `json:"record,omitempty"`
	// Payload is a JSON object from which the node mints a record with its proof of work.
	Payload json.RawMessage `json:"payload,omitempty"`
	// Header is the header of the record to mint; see [record.Make]. It makes the request
	// idempotent. If omitted, a header is generated.
	Header *uuid.UUID `json:"header,omitempty"`
}

// mintTimeout limits the proof of work that a node computes on behalf of a client.
const mintTimeout = 20 * time.Second

// Put stores the requested record, minting it first if necessary. A duplicate is not an error.
func (w *Writer) Put(ctx context.Context, req PutRequest) (records.Outcome, error) {
	in := records.Input{Kind: req.Kind, Text: req.Record}
	if req.Payload != nil || req.Record == nil {
		if req.Record != nil {
			return records.Outcome{}, &problem.Problem{Class: problem.ClassUsage, Reason: "usage", Message: "the request has both a record and a payload", Hint: "give one of them"}
		}
		if err := w.CheckWritable(req.Kind); err != nil {
			return records.Outcome{}, err
		}
		if in = w.mint(ctx, &req); in.Err != nil {
			return records.Outcome{}, in.Err
		}
	} else if req.Header != nil {
		return records.Outcome{}, &problem.Problem{Class: problem.ClassUsage, Reason: "usage", Message: "the record has a header already", Hint: "leave header out"}
	}
	out, err := w.WriteOne(ctx, in)
	if out.Fate == records.Duplicate {
		err = nil
	}
	return out, err
}

// mint builds a record from a JSON payload.
func (w *Writer) mint(ctx context.Context, req *PutRequest) records.Input {
	value, err := record.ParseJSONValue(req.Payload)
	if err != nil {
		return records.Input{Err: err}
	}
	payload, ok := value.(*record.Dict)
	if !ok {
		return records.Input{Err: &problem.Problem{Class: problem.ClassUsage, Reason: "usage", Message: "the payload is not a JSON object", Hint: `such as {"name": "Ana"}`}}
	}

	claims := authority.ReadClaims(req.Kind, payload, w.rules)
	if _, err := w.authorize(ctx, &claims); err != nil { // before the costly proof of work
		return records.Input{Err: err}
	}

	ctx, cancel := context.WithTimeout(ctx, mintTimeout)
	defer cancel()
	in := records.Make(ctx, w.genesis, records.ToMake{Kind: req.Kind, Payload: payload, Header: req.Header})
	if errors.Is(in.Err, context.DeadlineExceeded) {
		in.Err = &problem.Problem{Class: problem.ClassFailure, Reason: "proof-too-long", Message: "the proof of work that this network requires takes too long on this node",
			Hint: "make the record on your own computer, and send it as \"record\"", ToDo: problem.Do(problem.MakeRecord)}
	}
	return in
}
