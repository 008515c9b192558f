package intake

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger/record"
	"pyvnode/node/problem"
	"pyvnode/node/records"
)

// Wanted is a record that a program wants to be stored: one that exists, or one to be made.
type Wanted struct {
	Kind string `json:"kind"`
	// Record is a whole record, with its proof of work.
	Record json.RawMessage `json:"record,omitempty"`
	// Payload is an object of which a record is made, with its proof of work.
	Payload json.RawMessage `json:"payload,omitempty"`
	// Header is that of the record to be made, see [record.Make]: sent twice it is one record. Without
	// it one is made.
	Header *uuid.UUID `json:"header,omitempty"`
}

// makingPatience is how long a record's proof of work may take that a node makes for others.
const makingPatience = 20 * time.Second

// Put makes a record if that is wanted, and stores it. A duplicate is no error.
func (w *Writer) Put(ctx context.Context, wanted Wanted) (records.Outcome, error) {
	in := records.Input{Kind: wanted.Kind, Text: wanted.Record}
	if wanted.Payload != nil || wanted.Record == nil {
		if wanted.Record != nil {
			return records.Outcome{}, &problem.Problem{Class: problem.ClassUsage, Reason: "usage", Message: "there is both a record and a payload to make one of", Hint: "give one of them"}
		}
		if err := w.CheckWritable(wanted.Kind); err != nil {
			return records.Outcome{}, err
		}
		if in = w.makeWanted(ctx, &wanted); in.Err != nil {
			return records.Outcome{}, in.Err
		}
	} else if wanted.Header != nil {
		return records.Outcome{}, &problem.Problem{Class: problem.ClassUsage, Reason: "usage", Message: "the record has a header already", Hint: "leave header out"}
	}
	out, err := w.WriteOne(ctx, in)
	if out.Fate == records.Duplicate {
		err = nil
	}
	return out, err
}

// makeWanted makes a record of a payload in JSON.
func (w *Writer) makeWanted(ctx context.Context, wanted *Wanted) records.Input {
	value, err := record.ParseJSONValue(wanted.Payload)
	if err != nil {
		return records.Input{Err: err}
	}
	payload, ok := value.(*record.Dict)
	if !ok {
		return records.Input{Err: &problem.Problem{Class: problem.ClassUsage, Reason: "usage", Message: "the payload is not a JSON object", Hint: `such as {"name": "Ana"}`}}
	}
	ctx, cancel := context.WithTimeout(ctx, makingPatience)
	defer cancel()
	in := records.Make(ctx, w.genesis, records.ToMake{Kind: wanted.Kind, Payload: payload, Header: wanted.Header})
	if errors.Is(in.Err, context.DeadlineExceeded) {
		in.Err = &problem.Problem{Class: problem.ClassFailure, Reason: "proof-too-long", Message: "the proof of work that this network asks for takes too long here",
			Hint: "make the record on your own computer, and send it as \"record\"", ToDo: problem.Do(problem.MakeRecord)}
	}
	return in
}
