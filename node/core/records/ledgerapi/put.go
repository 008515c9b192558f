package ledgerapi

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/jsonscan"
	"pyvnode/ledger/store"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
)

// MaxBatchBytes limits the size of an encoded [BatchRequest].
const MaxBatchBytes = 4 << 20

// BatchRequest asks to store records in order.
type BatchRequest struct {
	Records Batch        `json:"records"`           // up to 256
	Wait    client.State `json:"wait,omitempty"`    // recorded (the default), confirmed, receipt, or received by the recipients
	Timeout *float64     `json:"timeout,omitempty"` // seconds to wait for that: 30 by default, and at most 50
}

// Batch is a list of at most [client.MaxBatch] records.
type Batch []intake.PutRequest

// DecodeJSON decodes a request in one pass, and rejects unknown fields.
func (req *BatchRequest) DecodeJSON(text []byte) error {
	s := jsonscan.New(text)
	err := s.Fields([]jsonscan.Field{
		{Name: "records", Into: jsonscan.Reader(req.Records.scan)},
		{Name: "wait", Into: &req.Wait},
		{Name: "timeout", Into: &req.Timeout},
	})
	if err != nil {
		return err
	}
	return s.End()
}

// scan reads a batch. It refuses a list that is too long without allocating it.
func (b *Batch) scan(s *jsonscan.Scanner) error {
	if s.Peek() != '[' {
		text, err := s.Value()
		if err == nil && string(text) != "null" {
			err = problem.Refuse(problem.ClassUsage, "usage", "", "records is not a list of objects")
		}
		return err
	}

	count := 0
	err := s.Array(func() error {
		count++
		if count > client.MaxBatch {
			_, err := s.Value()
			return err
		}

		*b = append(*b, intake.PutRequest{})
		if err := intake.ScanRequest(s, &(*b)[len(*b)-1]); err != nil {
			return fmt.Errorf("record %d: %w", count, err)
		}
		return nil
	})
	if err == nil && count > client.MaxBatch {
		return problem.Refuse(problem.ClassUsage, "batch-too-large", "split it; nothing was stored",
			"the batch has %d records, and the limit is %d", count, client.MaxBatch)
	}
	return err
}

// BatchResponse has one result for each record, in order.
type BatchResponse struct {
	Complete bool            `json:"complete"` // every record is stored, and has reached the wanted state
	Results  []client.Result `json:"results"`
}

// Put stores a batch and waits for it. If the timeout expires or ctx is done, it returns the states
// reached so far. It clears req.Records, so that a long wait does not keep them in memory.
func (s *Service) Put(ctx context.Context, req BatchRequest) (*BatchResponse, error) {
	want := cmp.Or(req.Wait, client.Recorded)
	if !slices.Contains([]client.State{client.Recorded, client.Confirmed, client.Provable, client.Received}, want) {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "use recorded, confirmed, receipt or received", "cannot wait for %.40q", want)
	}
	if len(req.Records) == 0 {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "", "the batch has no records")
	}
	if err := records.MayWrite(s.Reader); err != nil {
		return nil, err
	}
	waiting, cancel, err := withTimeout(ctx, req.Timeout)
	if err != nil {
		return nil, err
	}
	defer cancel()

	deadline, _ := waiting.Deadline()
	outcomes, err := s.storeBatch(ctx, req.Records, deadline)
	if err != nil {
		return nil, err
	}

	clear(req.Records)
	s.startWaiting()
	if want != client.Recorded {
		s.hurryAll(outcomes)
	}

	if s.NoWait {
		cancel()
	}

	w := waiter{Service: s, want: want, provable: map[logID]uint64{}}
	response := &BatchResponse{Complete: true, Results: make([]client.Result, len(outcomes))}
	for i, out := range slices.Backward(outcomes) { // the newest entry's checkpoint covers the others
		result, err := w.result(waiting, &out)
		if err != nil {
			p := explain.Error(err)
			result.Error = &client.Error{Reason: p.Reason, Message: p.Message, Hint: p.Hint}
			response.Complete = false
		}
		response.Results[i] = result
	}
	return response, nil
}

// waiter waits for the records of one batch.
type waiter struct {
	*Service
	want     client.State
	provable map[logID]uint64 // number of entries that a checkpoint is known to cover
}

type logID struct {
	ended  ledger.Hash // zero in the current network
	origin ledger.Origin
}

// result waits for one record. It returns the state reached even with an error.
func (w *waiter) result(ctx context.Context, out *records.Outcome) (client.Result, error) {
	at := out.Ack.Ref
	if out.Fate == records.Duplicate {
		at = out.Held
	} else if out.Fate != records.Stored {
		return client.Result{Newest: intake.NewestOf(out.Err), Current: intake.CurrentOf(out.Err)}, out.Err
	}
	r := client.Result{
		Ref:       records.PlaceRef(cmp.Or(out.Ended, w.Reader.Genesis().Network()), at),
		ID:        out.ContentID.String(),
		Header:    out.Header.String(),
		State:     client.Recorded,
		Duplicate: out.Fate == records.Duplicate,
		Warning:   out.Warning,
	}

	confirmed, err := w.awaitConfirmed(ctx, out, at)
	switch {
	case confirmed:
		r.State = client.Confirmed
	case err != nil || w.want == client.Recorded:
		return r, err
	case !out.Ended.IsZero():
		return r, problem.Refuse(problem.ClassFailure, "network-ended", "write it again with the same key and a new time",
			"the record is stored in a network that ended before it was confirmed")
	default:
		return r, problem.Refuse(problem.ClassPending, "not-confirmed", "if it has a key, repeat the request to go on waiting",
			"the record is stored, but not confirmed yet")
	}
	if w.want == client.Received && out.IsPrivate {
		if err = w.AwaitReceived(ctx, ledger.Hash(out.ContentID)); err == nil {
			r.State = client.Received
		}
		return r, err
	}
	if w.want != client.Provable {
		return r, nil
	}

	if log := (logID{out.Ended, at.Origin}); at.Seq >= w.provable[log] {
		if err := records.AwaitReceipt(ctx, w.Receipts(out.Ended), at); err != nil {
			return r, err
		}
		w.provable[log] = at.Seq + 1
	}
	r.State = client.Provable
	return r, nil
}

// awaitConfirmed reports whether a record is confirmed, after waiting if the caller wants that.
func (w *waiter) awaitConfirmed(ctx context.Context, out *records.Outcome, at store.Ref) (bool, error) {
	hash := out.Ack.Hash
	if out.Fate == records.Duplicate {
		found, err := w.Reader.Find(context.WithoutCancel(ctx), records.Reference{Content: &out.ContentID}, out.Kind)
		if err != nil {
			return false, err
		}
		for _, f := range found {
			switch {
			case f.Ended != out.Ended || f.Origin != at.Origin || f.Seq != at.Seq: // another copy
			case !f.Ended.IsZero():
				return f.Final || f.Standing == nil || f.Standing.State == records.Confirmed, nil
			default:
				hash = f.Hash
			}
		}
	}

	confirmed := func() bool {
		return w.Reader.Genesis().Quorum == 0 || w.Live.Standing(at.Origin, at.Seq, hash).Confirmed
	}
	return confirmed() || (w.want != client.Recorded && w.Live.Await(ctx, confirmed)), nil
}

// hurryAll asks the cosigners to confirm a whole batch at once. It runs before any record is awaited,
// because a wait for another party's duplicate would delay the rest.
func (s *Service) hurryAll(outcomes []records.Outcome) {
	for _, out := range slices.Backward(outcomes) {
		switch {
		case !out.Ended.IsZero():
		case out.Fate == records.Stored:
			s.Hurry(out.Ack.Ref)
			return // the newest entry of this node's log covers all others
		case out.Fate == records.Duplicate:
			s.Hurry(out.Held)
		}
	}
}

// Hurry asks the cosigners to confirm an entry of the current network at once. The extra witness
// entries make every copy of the ledger larger, so Hurry does nothing for a user without a role.
func (s *Service) Hurry(at store.Ref) {
	if s.Writer.HasRole() {
		s.HurryCosigners(at)
	}
}
