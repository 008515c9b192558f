package ledgerapi

import (
	"context"
	"slices"
	"time"

	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
)

// proofsPerPart is the number of proofs of work that are computed before their records are stored.
const proofsPerPart = 4

var errBatchTimeout = problem.Refuse(problem.ClassPending, "batch-timeout", "send it again",
	"the record is not stored: the proofs of work for the records before it used up the timeout")

// storeBatch stores records in order. Proofs of work can take longer than the caller waits, so a batch
// that needs them is stored in parts, and only the first part may start after the deadline. Every retry
// then makes progress.
func (s *Service) storeBatch(ctx context.Context, batch Batch, deadline time.Time) ([]records.Outcome, error) {
	if slices.ContainsFunc(batch, intake.PutRequest.IsPrivate) { // The node divides it by itself.
		ctx, cancel := context.WithDeadlineCause(ctx, deadline, errBatchTimeout)
		defer cancel()
		return s.Writer.PutBatch(ctx, batch)
	}

	outcomes, err := s.Writer.PutBatch(ctx, s.nextPart(ctx, batch))
	if err != nil {
		return nil, err
	}

	failRest := func(cause error) []records.Outcome {
		failed := []records.Outcome{{Fate: records.Failed, Err: cause}}
		return append(outcomes, slices.Repeat(failed, len(batch)-len(outcomes))...)
	}
	for len(outcomes) < len(batch) {
		if !time.Now().Before(deadline) {
			return failRest(errBatchTimeout), nil
		}
		part, err := s.Writer.PutBatch(ctx, s.nextPart(ctx, batch[len(outcomes):]))
		switch {
		case err == nil:
			outcomes = append(outcomes, part...)
		case part == nil && ctx.Err() == nil: // the node cannot write now
			return failRest(err), nil
		default:
			return nil, err
		}
	}
	return outcomes, nil
}

// nextPart returns the longest prefix of a batch that needs at most proofsPerPart proofs of work. It
// replaces each retried request with the stored record, which has its proof already.
func (s *Service) nextPart(ctx context.Context, batch Batch) Batch {
	part := slices.Clone(batch)
	proofs := 0
	for i, req := range batch {
		if req.Record != nil || s.Reader.Genesis().StrengthOf(req.Kind) == 0 {
			continue
		}

		stored, needsWork := s.findProof(ctx, &req)
		switch {
		case stored != nil:
			part[i] = intake.PutRequest{Kind: req.Kind, Record: stored.Record, IfAbsent: req.IfAbsent, IfNewest: req.IfNewest}
		case needsWork && proofs == proofsPerPart:
			return part[:i]
		case needsWork:
			proofs++
		}
	}
	return part
}

// findProof returns a stored copy of a request's record whose proof of work is strong enough, or nil.
// An invalid request needs no work; the write path reports its error.
func (s *Service) findProof(ctx context.Context, req *intake.PutRequest) (stored *records.Found, needsWork bool) {
	id, err := intake.ContentID(req)
	if err != nil {
		return nil, false
	}
	if req.Replaces != nil {
		var isRetry bool
		if id, isRetry = intake.StoredID(ctx, s.Keys, req); !isRetry {
			return nil, true
		}
	}

	found, _ := s.Reader.Find(ctx, records.Reference{Content: &id}, req.Kind) // at worst, the work is repeated
	required := s.Reader.Genesis().StrengthOf(req.Kind)
	for _, f := range found {
		if s.Reader.InNetwork(ctx, f.Ended).Genesis().StrengthOf(req.Kind) >= required {
			return &f, false
		}
	}
	return nil, true
}
