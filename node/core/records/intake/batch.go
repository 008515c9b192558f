package intake

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
)

// PutBatch stores records in order, and returns the outcome of each. It submits them together, so that
// they share one fsync. An error concerns the whole batch, such as a node that cannot write now.
func (w *Writer) PutBatch(ctx context.Context, requests []PutRequest) ([]records.Outcome, error) {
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

// Requests reads each line as a [PutRequest], and yields its record for [Writer.Write]. A line's kind
// is the default for its request.
func Requests(ctx context.Context, w *Writer, lines iter.Seq2[records.Input, error]) iter.Seq2[records.Input, error] {
	return func(yield func(records.Input, error) bool) {
		for in, err := range lines {
			if err == nil && in.Err == nil {
				in = w.readRequest(ctx, in)
			}
			if !yield(in, err) {
				return
			}
		}
	}
}

func (w *Writer) readRequest(ctx context.Context, line records.Input) records.Input {
	req := PutRequest{Kind: line.Kind}
	if err := DecodeRequest(line.Text, &req); err != nil {
		line.Err = &records.InputError{Reason: records.BadLine, Detail: err.Error(), Hint: `a line is like {"kind": "note", "json": true}`}
		return line
	}
	in := w.inputOf(ctx, &req)
	in.Line = line.Line
	return in
}
