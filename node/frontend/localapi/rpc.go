package localapi

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"pyvnode/ledger/jsonlimit"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/inflight"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/operations"
)

// progressEvery is the minimum interval between progress reports.
const progressEvery = 100 * time.Millisecond

// userHeader names the operating system user who runs the command, for the journal.
const userHeader = "Pyvnode-User"

// responseLine is one line of an RPC's response.
type responseLine[Out any] struct {
	Work  *problem.Work `json:"work,omitempty"`
	Item  *Out          `json:"item,omitempty"`  // the result, or one result of a stream
	Error *wireError    `json:"error,omitempty"` // set only in the last line
	End   bool          `json:"end,omitempty"`
}

// Service is a value on which operations run, with those operations.
type Service struct {
	value      any
	operations operations.Entries
	explains   bool // see [Service.Explaining]
}

// NewService returns the service for a table's operations on T.
func NewService[T any](table operations.Entries, value T) Service {
	return Service{value: value, operations: operations.On[T](table)}
}

// Explaining returns a service whose errors cross the socket with their reason and hint, instead of
// their type.
func (s Service) Explaining() Service {
	s.explains = true
	return s
}

// asRefusal converts an error to one that keeps its reason and hint across the socket.
func asRefusal(err error) error {
	p := explain.Error(err)
	refused := problem.Refuse(p.Class, p.Reason, p.Hint, "%s", p.Message)
	refused.ToDo = p.ToDo
	return refused
}

func (s *Server) rpcHandler(service Service, op *operations.Entry) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		in, body, err := s.readInput(w, r, op)
		defer body.Release()
		if err != nil {
			return err
		}
		if op.Effect == operations.Reads { // it may be a long poll
			body.EndTurn()
		}

		out, end, err := s.stream(w, r)
		if err != nil {
			return err
		}
		defer end()
		var last time.Time
		progress := func(work problem.Work) {
			if now := time.Now(); len(work.Awaited) > 0 || now.Sub(last) >= progressEvery {
				last = now
				_ = out.send(responseLine[any]{Work: &work}) // a disconnected client is detected at the end
			}
		}

		answer := s.answers.NewAnswer(func() { _ = out.rc.SetWriteDeadline(time.Now()) })
		defer answer.EndTurn()
		items := newEncoder(answerWriter{ctx: out.ctx, answer: answer, to: w})
		emit := func(item any) error { return items.Encode(responseLine[any]{Item: &item}) }

		err = op.Serve(inflight.WithAnswer(out.ctx, answer), s.caller(r).Showing(progress), service.value, in, emit)
		answer.EndTurn()
		if err != nil && service.explains {
			err = asRefusal(err)
		}
		return errors.Join(err, out.send(responseLine[any]{End: true, Error: carry(err)}))
	}
}

// answerWriter sends each write within the node's budget.
type answerWriter struct {
	ctx    context.Context
	answer *inflight.Answer
	to     io.Writer
}

func (w answerWriter) Write(p []byte) (int, error) {
	if err := w.answer.Send(w.ctx, w.to, p); err != nil {
		return 0, err
	}
	return len(p), nil
}

// readInput decodes an operation's input within the node's budget. The caller must release body, even
// after an error.
func (s *Server) readInput(w http.ResponseWriter, r *http.Request, op *operations.Entry) (in any, body *inflight.Body, err error) {
	control := http.NewResponseController(w)
	body, err = s.o.Budget.Receive(http.MaxBytesReader(nil, r.Body, op.MaxBody), func() { _ = control.SetReadDeadline(time.Now()) })
	if errors.Is(err, inflight.ErrBusy) {
		_, _ = io.CopyN(io.Discard, r.Body, op.MaxBody) // so that the client reads the answer
		return nil, nil, err
	}
	if err != nil {
		return nil, nil, &requestError{err}
	}

	raw, err := body.AwaitTurn(r.Context())
	if err != nil {
		return nil, body, err
	}
	_ = control.SetWriteDeadline(time.Now().Add(timeout)) // the wait may have used up the timeout

	in = op.NewInput()
	if err := op.DecodeBytes(s.caller(r), raw, in); err != nil {
		return nil, body, &requestError{err}
	}
	return in, body, nil
}

// caller returns the sender of a request. Only the operator can reach the socket.
func (s *Server) caller(r *http.Request) operations.Caller {
	return operations.Operator(cmp.Or(r.Header.Get(userHeader), "operator"), journal.Socket, s.o.Data, s.log)
}

// readJSON decodes a request's body of at most limit bytes.
func readJSON(w http.ResponseWriter, r *http.Request, limit int64, into any) error {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, limit))
	if err != nil {
		return err
	}
	return jsonlimit.Unmarshal(body, into)
}

// Call runs a unary operation on the running node.
func Call[T, In, Out any](
	ctx context.Context, c *Client, op operations.Operation[T, In, Out], in In, p problem.Progress,
) (out Out, err error) {
	err = exchange(ctx, c, op.Entry.Socket, in, p, func(item Out) error {
		out = item
		return nil
	})
	return out, err
}

// CallEach runs a streaming operation on the running node.
func CallEach[T, In, Out any](
	ctx context.Context, c *Client, op operations.Stream[T, In, Out], in In, p problem.Progress, each func(Out) error,
) error {
	return exchange(ctx, c, op.Entry.Socket, in, p, each)
}

// exchange posts an input to a path of the socket. It calls the function each for every output in
// the response.
func exchange[Out any](ctx context.Context, c *Client, path string, in any, p problem.Progress, each func(Out) error) error {
	raw, err := json.Marshal(in)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answer, err := c.send(ctx, http.MethodPost, path, bytes.NewReader(raw))
	if err != nil {
		return err
	}
	defer func() { _ = answer.Body.Close() }()
	for lines := json.NewDecoder(answer.Body); ; {
		var line responseLine[Out]
		if err := lines.Decode(&line); err != nil {
			switch {
			case ctx.Err() != nil:
				return context.Cause(ctx)
			case errors.As(err, new(*json.UnmarshalTypeError)):
				return errNotUnderstood
			}
			return fmt.Errorf("%w: %w", problem.ErrConnectionLost, err)
		}
		switch {
		case line.End:
			return line.Error.error()
		case line.Work != nil && p != nil:
			p(*line.Work)
		case line.Item != nil:
			if err := each(*line.Item); err != nil {
				return err
			}
		}
	}
}
