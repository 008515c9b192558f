package localapi

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"sync"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/jsonlimit"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/admission"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
)

// The paths of record streams. On conditionalPath, a condition follows each record.
const (
	recordsPath     = "/v1/records"
	conditionalPath = "/v1/conditional-records"
)

// outcomeLine is the encoding of a [records.Outcome], or the end of the stream.
type outcomeLine struct {
	Line      int              `json:"line,omitempty"`
	Kind      string           `json:"kind,omitempty"`
	Header    uuid.UUID        `json:"header"`
	ContentID record.ContentID `json:"content_id"`
	Fate      records.Fate     `json:"status,omitempty"`
	Ack       store.Ack        `json:"ack"`
	Held      store.Ref        `json:"held"`
	Ended     ledger.Hash      `json:"ended,omitzero"`
	IsPrivate bool             `json:"private,omitempty"`
	Warning   string           `json:"warning,omitempty"`
	Error     *wireError       `json:"error,omitempty"`
	End       bool             `json:"end,omitempty"`
}

func lineOf(o records.Outcome) outcomeLine {
	return outcomeLine{
		Line:      o.Line,
		Kind:      o.Kind,
		Header:    o.Header,
		ContentID: o.ContentID,
		Fate:      o.Fate,
		Ack:       o.Ack,
		Held:      o.Held,
		Ended:     o.Ended,
		IsPrivate: o.IsPrivate,
		Warning:   o.Warning,
		Error:     carry(o.Err),
	}
}

func (l *outcomeLine) outcome() records.Outcome {
	return records.Outcome{
		Line:      l.Line,
		Kind:      l.Kind,
		Header:    l.Header,
		ContentID: l.ContentID,
		Fate:      l.Fate,
		Ack:       l.Ack,
		Held:      l.Held,
		Ended:     l.Ended,
		IsPrivate: l.IsPrivate,
		Warning:   l.Warning,
		Err:       l.Error.error(),
	}
}

// putRecords stores a stream of records and sends each outcome as soon as the record is durable or
// refused.
func (s *Server) putRecords(w http.ResponseWriter, r *http.Request) error {
	out, end, err := s.stream(w, r)
	if err != nil {
		return err
	}
	defer end()

	turns := s.o.Budget.NewStream()
	defer turns.Close()
	inputs := func(yield func(records.Input, error) bool) {
		for in, err := range draftsIn(out.body, r.URL.Path == conditionalPath) {
			if err == nil {
				err = turns.AwaitTurn(out.ctx, len(in.Text))
			}
			if !yield(in, err) || err != nil {
				return
			}
		}
	}

	err = operations.PutRecords.Do(out.ctx, s.caller(r), s.o.Writer, operations.RecordStream{Inputs: inputs, Report: func(o records.Outcome) error {
		turns.EndTurn()
		return out.send(lineOf(o))
	}})
	return errors.Join(err, out.send(outcomeLine{End: true, Error: carry(err)}))
}

// Writer is an [intake.Writer] that stores records through the running node. It must be closed.
type Writer struct {
	*intake.Writer
	sink *recordStream
}

// Writer opens a record stream. Refusals by the node are reported when the caller waits for a
// record.
func (c *Client) Writer(ctx context.Context) (*Writer, error) {
	g, err := records.OwnGenesis(c.data)
	if err != nil {
		return nil, err
	}
	sink, err := c.openRecords(ctx)
	if err != nil {
		return nil, err
	}

	submitIf := func(ctx context.Context, drafts []*ledger.Draft, conditions []intake.Condition) (records.Waiter, error) {
		if err := sink.awaitSent(ctx); err != nil { // conditions must see the records sent earlier
			return nil, err
		}
		return c.submitIf(ctx, drafts, conditions)
	}
	putPrivate := func(ctx context.Context, _ *intake.Writer, requests []intake.PutRequest) ([]records.Outcome, error) {
		return c.putPrivate(ctx, requests)
	}
	w := admission.NewWriter(g, sink.submit, authority.Operator())
	return &Writer{Writer: w.WithConditions(submitIf).WithPrivate(putPrivate).ProtectingKeys(c.data), sink: sink}, nil
}

// submitIf is an [intake.ConditionalSubmitter]. It returns once the node has answered.
func (c *Client) submitIf(ctx context.Context, drafts []*ledger.Draft, conditions []intake.Condition) (records.Waiter, error) {
	var sent []byte
	for i, d := range drafts {
		sent = appendCondition(appendDraft(sent, d), conditions[i])
	}
	// The outcomes of sent records are always awaited.
	answer, err := c.send(context.WithoutCancel(ctx), http.MethodPost, conditionalPath, bytes.NewReader(sent))
	if err != nil {
		return nil, err
	}
	defer func() { _ = answer.Body.Close() }()

	var results []store.Appended
	var failed error
	err = readLines(answer.Body, func(line *outcomeLine) bool {
		if line.End {
			failed = line.Error.error()
			return true
		}
		if i := len(results); i < len(drafts) && conditions[i].Replacing != "" {
			drafts[i].Facts.Header = line.Header
			drafts[i].Facts.ContentID = line.ContentID
		}
		results = append(results, store.Appended{Ack: line.Ack, Err: line.Error.error()})
		return false
	})
	for len(results) < len(drafts) {
		results = append(results, store.Appended{Err: cmp.Or(failed, err, error(problem.ErrConnectionLost))})
	}
	return func(context.Context) []store.Appended { return results }, nil
}

// Close ends the stream and waits for the outcomes of all records sent.
func (w *Writer) Close() error { return w.sink.close() }

// recordStream sends records over one request and receives their outcomes.
type recordStream struct {
	body   *io.PipeWriter // the request body
	cancel context.CancelFunc
	done   chan struct{} // closed after the last outcome

	sending sync.Mutex // held while sending, to keep waiting in the order of the records

	mu      sync.Mutex
	waiting []*remoteResult // records awaiting their outcomes, in order
	err     error           // set once the stream can no longer send
}

// remoteResult is a record's result. It is valid once done is closed.
type remoteResult struct {
	done chan struct{}
	store.Appended
}

func (r *remoteResult) wait(ctx context.Context) store.Appended {
	select {
	case <-r.done:
		return r.Appended
	case <-ctx.Done():
		return store.Appended{Err: ctx.Err()}
	}
}

// openRecords opens a stream. ctx applies only to opening it, so that the outcomes of sent records
// are always awaited.
func (c *Client) openRecords(ctx context.Context) (*recordStream, error) {
	reader, writer := io.Pipe()
	streaming, cancel := context.WithCancel(context.WithoutCancel(ctx))
	unlink := context.AfterFunc(ctx, cancel)
	answer, err := c.send(streaming, http.MethodPost, recordsPath, reader)
	if !unlink() && err == nil {
		err = context.Cause(ctx)
		_ = answer.Body.Close()
	}
	if err != nil {
		cancel()
		return nil, err
	}
	s := &recordStream{body: writer, cancel: cancel, done: make(chan struct{})}
	go s.receive(answer.Body)
	return s, nil
}

func (s *recordStream) submit(_ context.Context, drafts ...*ledger.Draft) (records.Waiter, error) {
	var sent []byte
	results := make([]*remoteResult, len(drafts))
	for i, d := range drafts {
		sent = appendDraft(sent, d)
		results[i] = &remoteResult{done: make(chan struct{})}
	}
	s.sending.Lock()
	defer s.sending.Unlock()
	s.mu.Lock()
	err := s.err
	if err == nil {
		s.waiting = append(s.waiting, results...)
	}
	s.mu.Unlock()
	if err != nil {
		return nil, err
	}
	_, _ = s.body.Write(sent) // if this fails, receive fails too and reports the cause
	return func(ctx context.Context) []store.Appended {
		appended := make([]store.Appended, len(results))
		for i, r := range results {
			appended[i] = r.wait(ctx)
		}
		return appended
	}, nil
}

// awaitSent waits for the outcomes of the records sent so far.
func (s *recordStream) awaitSent(ctx context.Context) error {
	s.mu.Lock()
	waiting := s.waiting
	s.mu.Unlock()

	if len(waiting) > 0 {
		waiting[len(waiting)-1].wait(ctx)
	}
	return context.Cause(ctx)
}

// appendDraft encodes a record for sending: its kind and packed form, each length-prefixed.
func appendDraft(dst []byte, d *ledger.Draft) []byte {
	return appendText(appendText(dst, []byte(d.Kind)), d.Record)
}

// appendCondition encodes a condition as length-prefixed JSON.
func appendCondition(dst []byte, c intake.Condition) []byte {
	text, _ := json.Marshal(c) // booleans and strings always encode
	return appendText(dst, text)
}

// readCondition reads what appendCondition wrote.
func readCondition(in *bufio.Reader) (c intake.Condition, err error) {
	text, err := readText(in, maxBody)
	if err != nil {
		return c, err
	}
	err = jsonlimit.UnmarshalStrict(text, &c)
	return c, err
}

// draftsIn decodes the records in a request body, numbered from 1.
func draftsIn(body io.Reader, conditional bool) iter.Seq2[records.Input, error] {
	return func(yield func(records.Input, error) bool) {
		in := bufio.NewReaderSize(body, 64<<10)
		for n := 1; ; n++ {
			if _, err := in.Peek(1); err == io.EOF {
				return
			}
			kind, err := readText(in, ledger.MaxKind)
			var packed []byte
			if err == nil {
				packed, err = readText(in, record.MaxRecord)
			}
			var condition intake.Condition
			if err == nil && conditional {
				condition, err = readCondition(in)
			}
			if err != nil {
				yield(records.Input{}, &requestError{fmt.Errorf("record %d: %w", n, err)})
				return
			}

			input := records.Input{
				Line:         n,
				Kind:         string(kind),
				Packed:       true,
				Text:         packed,
				IfAbsent:     condition.Absent,
				IfNewest:     condition.Newest,
				Replacing:    condition.Replacing,
				Public:       condition.Public,
				ProtectedKey: condition.ProtectedKey,
			}
			if !yield(input, nil) {
				return
			}
		}
	}
}

// readText reads a length-prefixed value of up to most bytes.
func readText(in *bufio.Reader, most uint64) ([]byte, error) {
	n, err := binary.ReadUvarint(in)
	if err != nil || n > most {
		return nil, errTruncated
	}
	text := make([]byte, n)
	if _, err := io.ReadFull(in, text); err != nil {
		return nil, errTruncated
	}
	return text, nil
}

// receive dispatches outcomes until the stream ends.
func (s *recordStream) receive(body io.ReadCloser) {
	defer close(s.done)
	defer s.cancel()
	var failed error
	err := readLines(body, func(line *outcomeLine) bool {
		if line.End {
			failed = line.Error.error()
			return true
		}
		s.deliver(store.Appended{Ack: line.Ack, Err: line.Error.error()})
		return false
	})
	if failed == nil {
		failed = err
	}
	s.mu.Lock()
	if s.err == nil {
		s.err = failed
	}
	if s.err == nil {
		s.err = store.ErrClosed
	}
	if failed == nil && len(s.waiting) > 0 {
		failed = problem.ErrConnectionLost
	}
	waiting := s.waiting
	s.waiting = nil
	s.mu.Unlock()
	for _, r := range waiting {
		r.Err = failed
		close(r.done)
	}
	_ = s.body.CloseWithError(problem.ErrConnectionLost) // unblock any pending write
	_ = body.Close()
}

// deliver passes an outcome to the oldest waiting record.
func (s *recordStream) deliver(a store.Appended) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.waiting) == 0 {
		return // ignore a surplus outcome
	}
	r := s.waiting[0]
	s.waiting = s.waiting[1:]
	r.Appended = a
	close(r.done)
}

func (s *recordStream) close() error {
	s.sending.Lock()
	defer s.sending.Unlock()
	s.mu.Lock()
	if s.err == nil {
		s.err = store.ErrClosed
	}
	s.mu.Unlock()
	_ = s.body.Close() // closing a pipe never fails
	<-s.done
	return nil
}
