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
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/p2p"
)

// Records of one [Writer.Write] go their way in runs of up to writeRun: those that have come by the
// time the ones before are on their way, so that nothing waits for what is not there yet. At most
// writeRuns runs are being checked, and as many are being stored: enough that group commit has
// something to group, and little enough to bound memory.
const (
	writeRun  = 64
	writeRuns = 16
)

// run is some records on their way, in the order of the inputs.
type run struct {
	records []writing
	drafts  []*ledger.Draft // of those records that have one
	wait    records.Waiter  // nil if there is nothing to wait for
	checked chan struct{}   // closed when the drafts are set
}

// Write puts records into the node's own log. They are read one after the other, checked on all
// cores, and stored with many under way; report gets every outcome in the order of the inputs, from
// the calling goroutine, as soon as it is durable or refused. A record that cannot be stored does
// not stop the others unless failFast; those under way by then are still stored and reported. An
// error of inputs, of report, of the store or of ctx ends it all; what was reported as stored stays
// stored.
func (w *Writer) Write(ctx context.Context, inputs iter.Seq2[records.Input, error], failFast bool, report func(records.Outcome) error) (records.Summary, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	read := make(chan records.Input, writeRun)
	unchecked := make(chan *run)
	inOrder := make(chan *run, writeRuns)
	submitted := make(chan *run, writeRuns)
	readError := make(chan error, 1)

	go func() { // not waited for: it may hang in a read that only its source can end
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
			// What is on its way gets stored, so its outcome is told even when ctx has ended.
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

// endsWriting reports whether all records that follow would fail in the same way.
func endsWriting(err error) bool {
	if err == nil {
		return false
	}
	for _, end := range []error{store.ErrFailed, store.ErrClosed, store.ErrReadOnly, problem.ErrStopping, problem.ErrConnectionLost} {
		if errors.Is(err, end) {
			return true
		}
	}
	return errors.As(err, new(*p2p.NotReadyError)) || errors.As(err, new(*store.SpaceError))
}

// readInputs hands on what somebody brings, until there is no more.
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

// formRuns makes runs of what was read.
func formRuns(ctx context.Context, read <-chan records.Input, inOrder, unchecked chan<- *run) {
	defer close(inOrder)
	defer close(unchecked)
	for in := range read {
		r := &run{records: append(make([]writing, 0, 1+len(read)), writing{in: in}), checked: make(chan struct{})}
	more:
		for len(r.records) < writeRun {
			select {
			case in, ok := <-read:
				if !ok {
					break more
				}
				r.records = append(r.records, writing{in: in})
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

// admitRuns takes runs through the door until there are no more.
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
				one.in = records.Input{} // its text may be large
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

// submitRuns sends admitted records on their way, in order.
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
		if len(r.drafts) > 0 {
			var err error
			if r.wait, err = w.submit(ctx, r.drafts...); err != nil {
				if ctx.Err() != nil {
					return
				}
				r.setOutcomes(slices.Repeat([]store.Appended{{Err: err}}, len(r.drafts)))
			}
		}
		submitted <- r
		if last {
			return
		}
	}
}

// cutAfterRefused drops everything after the first record that was refused.
func (r *run) cutAfterRefused() {
	first := slices.IndexFunc(r.records, func(w writing) bool { return w.draft == nil })
	r.records, r.drafts = r.records[:first+1], r.drafts[:first]
}

// setOutcomes says what became of the records that were submitted.
func (r *run) setOutcomes(appended []store.Appended) {
	for i := range r.records {
		if w := &r.records[i]; w.draft != nil {
			w.setOutcome(appended[0])
			appended = appended[1:]
		}
	}
}
