package intake

import (
	"context"

	"pyvnode/ledger"
	"pyvnode/ledger/gather"
	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
)

// combiner submits concurrent single records together. The store commits whatever has arrived, which is only
// a few records if its disk is fast, and a commit costs as much processor time as several records.
type combiner struct {
	submit records.Submitter
	puts   gather.Gatherer[*combinedPut]
}

// combinedPut is an admitted record in a group.
type combinedPut struct {
	draft  *ledger.Draft
	result []store.Appended // nil unless it was submitted
	err    error
}

// PutCombined is like [Writer.Put], but may wait for [gather.MaxDelay] to share a commit with concurrent calls.
// The record may be submitted under another call's context.
func (w *Writer) PutCombined(ctx context.Context, req PutRequest) (records.Outcome, error) {
	if req.IsPrivate() { // Its batch holds a lock, so no other can join it.
		return w.Put(ctx, req)
	}
	combining := *w
	combining.submit = w.combiner.submitOne
	return combining.Put(ctx, req)
}

// submitOne is a [records.Submitter] for exactly one draft. It returns once that is durable or refused.
func (c *combiner) submitOne(ctx context.Context, drafts ...*ledger.Draft) (records.Waiter, error) {
	put := &combinedPut{draft: drafts[0]}
	alone := func() { put.err = c.store(ctx, put) }
	together := func(puts []*combinedPut) { _ = c.store(ctx, puts...) } // Each put gets its own error below.
	if err := c.puts.Do(context.WithoutCancel(ctx), put, alone, together); err != nil {
		return nil, err
	}

	if put.result == nil && put.err == nil { // No put may fail because another was cancelled.
		alone()
	}
	return func(context.Context) []store.Appended { return put.result }, put.err
}

// store submits some puts, and sets their results. If it returns an error, none was submitted.
func (c *combiner) store(ctx context.Context, puts ...*combinedPut) error {
	drafts := make([]*ledger.Draft, len(puts))
	for i, put := range puts {
		drafts[i] = put.draft
	}
	wait, err := c.submit(ctx, drafts...)
	if err != nil {
		return err
	}

	results := wait(context.WithoutCancel(ctx)) // Submitted records are stored regardless.
	for i, put := range puts {
		put.result = results[i : i+1]
	}
	return nil
}
