package intake

import (
	"bytes"
	"context"
	"iter"

	"pyvnode/node/client"
	"pyvnode/node/core/records"
)

// requestLine is a line that is to hold a [PutRequest].
type requestLine struct {
	records.Input
	request PutRequest
	failure error // of the whole input
}

func (l *requestLine) isPrivate() bool {
	return l.failure == nil && l.Err == nil && l.request.IsPrivate()
}

// WriteRequests is like [Writer.Write], but reads each line as a [PutRequest]. A line's kind is the default for
// its request.
func (w *Writer) WriteRequests(
	ctx context.Context, inputs iter.Seq2[records.Input, error], failFast bool, report func(records.Outcome) error,
) (sum records.Summary, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	lines := readRequests(ctx, inputs)

	// Private records do not pass through the pipeline of Write, so the two take turns, which keeps the order.
	for {
		var part records.Summary
		first := lines.peek(true)
		switch {
		case first == nil:
			return sum, context.Cause(ctx)
		case first.isPrivate():
			part, err = w.writePrivate(ctx, lines, failFast, report)
		default:
			part, err = w.Write(ctx, w.ordinaryInputs(ctx, lines), failFast, report)
		}
		if sum.Add(part); err != nil || (failFast && sum.Bad() > 0) {
			return sum, err
		}
	}
}

// ordinaryInputs yields the records of the lines before the next private one.
func (w *Writer) ordinaryInputs(ctx context.Context, lines *lineQueue) iter.Seq2[records.Input, error] {
	return func(yield func(records.Input, error) bool) {
		for next := lines.peek(true); next != nil && !next.isPrivate(); next = lines.peek(true) {
			line := lines.take()
			in := line.Input
			if line.failure == nil && line.Err == nil {
				in = w.inputOf(ctx, &line.request)
				in.Line = line.Line
			}
			if !yield(in, line.failure) {
				return
			}
		}
	}
}

// writePrivate stores the private lines that have been read already, as one batch.
func (w *Writer) writePrivate(ctx context.Context, lines *lineQueue, failFast bool, report func(records.Outcome) error) (sum records.Summary, _ error) {
	limit := client.MaxBatch
	if failFast {
		limit = 1
	}
	var requests []PutRequest
	var numbers []int
	for next := lines.peek(false); next != nil && next.isPrivate() && len(requests) < limit; next = lines.peek(false) {
		line := lines.take()
		requests = append(requests, line.request)
		numbers = append(numbers, line.Line)
	}

	outcomes, err := w.PutBatch(ctx, requests)
	for i, out := range outcomes {
		out.Line = numbers[i]
		sum.Count(out.Fate)
		if err := report(out); err != nil {
			return sum, err
		}
	}
	return sum, err
}

// lineQueue holds the lines that have been read ahead.
type lineQueue struct {
	lines <-chan *requestLine
	done  <-chan struct{}
	next  *requestLine
}

// readRequests reads and decodes lines in the background, until ctx is done.
func readRequests(ctx context.Context, inputs iter.Seq2[records.Input, error]) *lineQueue {
	lines := make(chan *requestLine, client.MaxBatch)
	go func() { // not waited for: it may be blocked in a read that cannot be cancelled
		defer close(lines)
		for in, err := range inputs {
			select {
			case lines <- decodeLine(in, err):
			case <-ctx.Done():
				return
			}
		}
	}()
	return &lineQueue{lines: lines, done: ctx.Done()}
}

func decodeLine(in records.Input, failure error) *requestLine {
	in.Text = bytes.Clone(in.Text)
	line := &requestLine{Input: in, request: PutRequest{Kind: in.Kind}, failure: failure}
	if failure != nil || in.Err != nil {
		return line
	}
	if err := DecodeRequest(in.Text, &line.request); err != nil {
		line.Err = &records.InputError{Reason: records.BadLine, Detail: err.Error(), Hint: `a line is like {"kind": "note", "json": true}`}
	}
	return line
}

// peek returns the next line without taking it. It returns nil at the end, or if it would have to wait but may not.
func (q *lineQueue) peek(mayWait bool) *requestLine {
	if q.next == nil && (mayWait || len(q.lines) > 0) {
		select {
		case q.next = <-q.lines:
		case <-q.done:
		}
	}
	return q.next
}

// take returns the line that peek has returned, and advances.
func (q *lineQueue) take() *requestLine {
	line := q.next
	q.next = nil
	return line
}
