package intake

import (
	"cmp"
	"context"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
)

// PutBatch stores records in order, and returns the outcome of each. It submits them together, so that
// they share one fsync. An error concerns the whole batch, such as a node that cannot write now.
func (w *Writer) PutBatch(ctx context.Context, requests []PutRequest) ([]records.Outcome, error) {
	if w.putPrivate != nil && slices.ContainsFunc(requests, PutRequest.IsPrivate) {
		return w.putPrivate(ctx, w, requests)
	}

	minting, cancel := context.WithTimeout(ctx, mintTimeout)
	defer cancel()
	checker := ledger.Checker{Genesis: w.genesis}
	batch := run{records: make([]pendingRecord, len(requests))}
	for i := range requests {
		one := &batch.records[i]
		one.in = w.inputOf(minting, &requests[i])
		w.admit(ctx, &checker, one)
		if one.draft != nil {
			batch.drafts = append(batch.drafts, one.draft)
		}
	}
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}

	for i, part := range batch.split() {
		if len(part.drafts) == 0 {
			continue
		}
		wait, err := w.enqueue(ctx, part.records, part.drafts...)
		switch {
		case err == nil:
			part.setOutcomes(wait(context.WithoutCancel(ctx))) // submitted records are stored regardless
		case i == 0 && part.records[0].withdrawal == nil:
			return nil, err
		default:
			part.setOutcomes(slices.Repeat([]store.Appended{{Err: err}}, len(part.drafts)))
		}
	}

	var journalErr error
	outcomes := make([]records.Outcome, len(requests))
	for i := range batch.records {
		journalErr = cmp.Or(journalErr, w.noteInJournal(ctx, &batch.records[i]))
		outcomes[i] = batch.records[i].out
	}
	return outcomes, journalErr
}
