package localapi

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"sync"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/access/authority"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/records/intake"
)

// outcomeLine is a [records.Outcome] on its way, or the end of them.
type outcomeLine struct {
	Line      int              `json:"line,omitempty"`
	Kind      string           `json:"kind,omitempty"`
	Header    uuid.UUID        `json:"header"`
	ContentID record.ContentID `json:"content_id"`
	Fate      records.Fate     `json:"status,omitempty"`
	Ack       store.Ack        `json:"ack"`
	Held      store.Ref        `json:"held"`
	Error     *carriedError    `json:"error,omitempty"`
	End       bool             `json:"end,omitempty"`
}

// putRecords answers to each record that comes, as soon as it is durable or refused.
func (s *Server) putRecords(w http.ResponseWriter, r *http.Request) error {
	out, end, err := s.stream(w, r)
	if err != nil {
		return err
	}
	defer end()
	_, err = s.o.Writer.Write(out.ctx, draftsIn(out.body), false, func(o records.Outcome) error {
		return out.send(outcomeLine{
			Line: o.Line, Kind: o.Kind, Header: o.Header, ContentID: o.ContentID,
			Fate: o.Fate, Ack: o.Ack, Held: o.Held, Error: carry(o.Err),
		})
	})
	return errors.Join(err, out.send(outcomeLine{End: true, Error: carry(err)}))
}

// Writer is a [intake.Writer] that stores through the running node. It must be closed.
type Writer struct {
	*intake.Writer
	sink *recordStream
}

// Writer begins to store records. What the node refuses is found when a record is waited for.
func (c *Client) Writer(ctx context.Context) (*Writer, error) {
	g, err := records.OwnGenesis(c.data)
	if err != nil {
		return nil, err
	}
	sink, err := c.openRecords(ctx)
	if err != nil {
		return nil, err
	}
	return &Writer{Writer: intake.NewWriter(g, sink.submit, authority.Operator()), sink: sink}, nil
}

// Close ends storing when the node has answered to every record that was sent.
func (w *Writer) Close() error { return w.sink.close() }

// recordStream sends records over one request and receives their outcomes.
type recordStream struct {
	body   *io.PipeWriter // of the request
	cancel context.CancelFunc
	done   chan struct{} // closed when the last outcome has come

	sending sync.Mutex // held while a record is sent, so that records and waiting are in the same order

	mu      sync.Mutex
	waiting []*remoteResult // for their outcomes, in order
	err     error           // why nothing can be sent any more
}

// remoteResult is what became of a record, once done is closed.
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

// openRecords begins a stream. The context is for its beginning only: outcomes of what was sent are
// waited for.
func (c *Client) openRecords(ctx context.Context) (*recordStream, error) {
	reader, writer := io.Pipe()
	streaming, cancel := context.WithCancel(context.WithoutCancel(ctx))
	unlink := context.AfterFunc(ctx, cancel)
	answer, err := c.send(streaming, http.MethodPost, "/v1/records", reader)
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
	_, _ = s.body.Write(sent) // when it fails, receive ends too, and says why
	return func(ctx context.Context) []store.Appended {
		appended := make([]store.Appended, len(results))
		for i, r := range results {
			appended[i] = r.wait(ctx)
		}
		return appended
	}, nil
}

// appendDraft appends a record as a client sends it: kind and packed record as texts, see appendText.
func appendDraft(dst []byte, d *ledger.Draft) []byte {
	return appendText(appendText(dst, []byte(d.Kind)), d.Record)
}

// draftsIn yields the records that a client sends, numbered from 1.
func draftsIn(body io.Reader) iter.Seq2[records.Input, error] {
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
			if err != nil {
				yield(records.Input{}, &requestError{fmt.Errorf("record %d: %w", n, err)})
				return
			}
			if !yield(records.Input{Line: n, Kind: string(kind), Packed: true, Text: packed}, nil) {
				return
			}
		}
	}
}

// readText reads what appendText appended, of so many bytes at most.
func readText(in *bufio.Reader, most uint64) ([]byte, error) {
	n, err := binary.ReadUvarint(in)
	if err != nil || n > most {
		return nil, errCutShort
	}
	text := make([]byte, n)
	if _, err := io.ReadFull(in, text); err != nil {
		return nil, errCutShort
	}
	return text, nil
}

// receive hands out outcomes until the stream ends.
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
	_ = s.body.CloseWithError(problem.ErrConnectionLost) // who is still writing has no reader any more
	_ = body.Close()
}

// deliver hands an outcome to the first record that waits.
func (s *recordStream) deliver(a store.Appended) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.waiting) == 0 {
		return // more outcomes than records: the count says it at the end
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
	_ = s.body.Close() // a pipe's Close returns nil
	<-s.done
	return nil
}
