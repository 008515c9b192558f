package intake

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"runtime"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"pyvnode/p2p/netstatus"
)

// [Writer.Write] processes records in runs of up to writeRun. A run takes the records that are
// available, and never waits for more. At most writeRuns runs are being validated and as many are
// being stored, which is enough for effective group commit and still bounds memory.
const (
	writeRun  = 64
	writeRuns = 16
)

// run is a batch of records in input order.
type run struct {
	records []pendingRecord
	drafts  []*ledger.Draft // drafts of the admitted records
	wait    records.Waiter  // nil if there is nothing to wait for
	checked chan struct{}   // closed when the drafts are set
}

// Write appends records to the node's own log. It reads them sequentially, validates them in
// parallel and pipelines their storage. report receives each outcome in input order, on the calling
// goroutine, as soon as the record is durable or refused.
//
// A failed record does not stop the others unless failFast is set, and even then the records in
// flight are stored and reported. An error from inputs, report, the store or ctx ends the call.
// Records already reported as stored remain stored.
func (w *Writer) Write(ctx context.Context, inputs iter.Seq2[records.Input, error], failFast bool, report func(records.Outcome) error) (records.Summary, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	read := make(chan records.Input, writeRun)
	unchecked := make(chan *run)
	inOrder := make(chan *run, writeRuns)
	submitted := make(chan *run, writeRuns)
	readError := make(chan error, 1)

	go func() { // not waited for: it may be blocked in a read that cannot be cancelled
		readError <- readInputs(ctx, inputs, read)
		close(read)
	}()
	go formRuns(ctx, read, inOrder, unchecked)
	for range runtime.GOMAXPROCS(0) {
		go w.admitRuns(ctx, unchecked)
	}
	go w.submitRuns(ctx, failFast, inOrder, submitted)

	var sum records.Summary
	var failed error
	stopped := false
	for r := range submitted {
		if r.wait != nil {
			// Submitted records are stored regardless, so report their outcomes even if ctx is
			// done.
			r.setOutcomes(r.wait(context.WithoutCancel(ctx)))
		}
		for i := range r.records {
			out := &r.records[i].out
			sum.Count(out.Fate)
			noting := w.noteInJournal(ctx, &r.records[i])
			err := cmp.Or(report(*out), noting)
			if err == nil && endsWriting(out.Err) {
				err = out.Err
			}
			if err != nil && failed == nil {
				failed = err
				cancel(err)
			}
			if failFast && out.Fate != records.Stored && out.Fate != records.Duplicate {
				stopped = true
				cancel(nil)
			}
		}
	}
	switch {
	case failed != nil:
		return sum, failed
	case stopped:
		return sum, nil
	case ctx.Err() != nil:
		return sum, context.Cause(ctx)
	}
	return sum, <-readError // everything was submitted, so reading has ended
}

// endsWriting reports whether err would also fail all later records.
func endsWriting(err error) bool {
	if err == nil {
		return false
	}
	for _, end := range []error{store.ErrFailed, store.ErrClosed, store.ErrReadOnly, problem.ErrStopping, problem.ErrConnectionLost} {
		if errors.Is(err, end) {
			return true
		}
	}
	return errors.As(err, new(*netstatus.NotReadyError)) || errors.As(err, new(*store.SpaceError))
}

// readInputs sends the inputs to read until they are exhausted.
func readInputs(ctx context.Context, inputs iter.Seq2[records.Input, error], read chan<- records.Input) error {
	for in, err := range inputs {
		if err != nil {
			return err
		}
		select {
		case read <- in:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}

// formRuns groups inputs into runs.
func formRuns(ctx context.Context, read <-chan records.Input, inOrder, unchecked chan<- *run) {
	defer close(inOrder)
	defer close(unchecked)
	for in := range read {
		r := &run{records: append(make([]pendingRecord, 0, 1+len(read)), pendingRecord{in: in}), checked: make(chan struct{})}
	more:
		for len(r.records) < writeRun {
			select {
			case in, ok := <-read:
				if !ok {
					break more
				}
				r.records = append(r.records, pendingRecord{in: in})
			default:
				break more
			}
		}
		for _, to := range []chan<- *run{inOrder, unchecked} {
			select {
			case to <- r:
			case <-ctx.Done():
				return
			}
		}
	}
}

// admitRuns runs admission on each run until the channel is closed.
func (w *Writer) admitRuns(ctx context.Context, unchecked <-chan *run) {
	checker := ledger.Checker{Genesis: w.genesis}
	for {
		select {
		case r, ok := <-unchecked:
			if !ok {
				return
			}
			r.drafts = make([]*ledger.Draft, 0, len(r.records))
			for i := range r.records {
				one := &r.records[i]
				w.admit(ctx, &checker, one)
				one.in = records.Input{} // release the text, which may be large
				if one.draft != nil {
					r.drafts = append(r.drafts, one.draft)
				}
			}
			close(r.checked)
		case <-ctx.Done():
			return
		}
	}
}

// submitRuns submits admitted records to the store, in order.
func (w *Writer) submitRuns(ctx context.Context, failFast bool, inOrder <-chan *run, submitted chan<- *run) {
	defer close(submitted)
	for {
		var r *run
		var ok bool
		select {
		case r, ok = <-inOrder:
		case <-ctx.Done():
		}
		if !ok {
			return
		}
		select {
		case <-r.checked:
		case <-ctx.Done():
			return
		}
		last := failFast && len(r.drafts) < len(r.records)
		if last {
			r.cutAfterRefused()
		}
		for _, part := range r.split() {
			if len(part.drafts) > 0 {
				var err error
				if part.wait, err = w.enqueue(ctx, part.records, part.drafts...); err != nil {
					if ctx.Err() != nil {
						return
					}
					part.setOutcomes(slices.Repeat([]store.Appended{{Err: err}}, len(part.drafts)))
				}
			}
			submitted <- part
		}
		if last {
			return
		}
	}
}

// split divides a run after each serve or open record, which can change the role that later votes need.
// A withdrawal that the count must check gets a part of its own.
func (r *run) split() (parts []*run) {
	var start, firstDraft, drafts int
	for i := range r.records {
		if r.records[i].draft != nil {
			drafts++
		}
		last := i == len(r.records)-1
		if last || r.records[i].changesDesk || r.records[i].withdrawal != nil || r.records[i+1].withdrawal != nil {
			parts = append(parts, &run{records: r.records[start : i+1], drafts: r.drafts[firstDraft:drafts]})
			start, firstDraft = i+1, drafts
		}
	}
	return parts
}

// cutAfterRefused drops everything after the first record that was refused.
func (r *run) cutAfterRefused() {
	first := slices.IndexFunc(r.records, func(w pendingRecord) bool { return w.draft == nil })
	r.records, r.drafts = r.records[:first+1], r.drafts[:first]
}

// setOutcomes records the store's results for the submitted records.
func (r *run) setOutcomes(appended []store.Appended) {
	for i := range r.records {
		if w := &r.records[i]; w.draft != nil {
			w.setOutcome(appended[0])
			appended = appended[1:]
		}
	}
}
