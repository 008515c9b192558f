package localapi

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"pyvnode/node/problem"
)

// maxRequest is the default size limit of a request in bytes. A ballot draft is the largest.
const maxRequest = 2 << 20

// progressEvery is the minimum interval between progress reports.
const progressEvery = 100 * time.Millisecond

// rpc describes a method of the service T, a node's elections or books. Server and client share the
// description, so their routes and types cannot diverge.
type rpc[T, In, Out any] struct {
	route  string
	most   int64 // maximum encoded size of In, in bytes
	answer func(T, context.Context, In, problem.Progress, func(Out) error) error
}

// unaryRPC returns an RPC with a single result.
func unaryRPC[T, In, Out any](route string, answer func(T, context.Context, In, problem.Progress) (Out, error)) rpc[T, In, Out] {
	return streamRPC(route, func(of T, ctx context.Context, in In, p problem.Progress, each func(Out) error) error {
		out, err := answer(of, ctx, in, p)
		if err != nil {
			return err
		}
		return each(out)
	})
}

// streamRPC returns an RPC with a stream of results.
func streamRPC[T, In, Out any](route string, answer func(T, context.Context, In, problem.Progress, func(Out) error) error) rpc[T, In, Out] {
	return rpc[T, In, Out]{route, maxRequest, answer}
}

// upTo returns the RPC with a different request size limit.
func (q rpc[T, In, Out]) upTo(most int64) rpc[T, In, Out] {
	q.most = most
	return q
}

// responseLine is one line of an RPC's response.
type responseLine[Out any] struct {
	Work  *problem.Work `json:"work,omitempty"`
	Item  *Out          `json:"item,omitempty"`  // the result, or one result of a stream
	Error *wireError    `json:"error,omitempty"` // set only in the last line
	End   bool          `json:"end,omitempty"`
}

// servable is an RPC with any request and result types.
type servable[T any] interface {
	serve(s *Server, of T) (pattern string, handler func(http.ResponseWriter, *http.Request) error)
}

// serveRPCs registers all RPCs of a service. of is nil if the node does not offer the service.
func serveRPCs[T any](s *Server, handle func(string, func(http.ResponseWriter, *http.Request) error), of T, questions []servable[T]) {
	for _, q := range questions {
		handle(q.serve(s, of))
	}
}

func (q rpc[T, In, Out]) serve(s *Server, of T) (string, func(http.ResponseWriter, *http.Request) error) {
	return "POST " + q.route, func(w http.ResponseWriter, r *http.Request) error {
		if any(of) == nil {
			return errors.ErrUnsupported
		}
		var in In
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, q.most)).Decode(&in); err != nil {
			return &requestError{err}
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
				_ = out.send(responseLine[Out]{Work: &work}) // a disconnected client is detected at the end
			}
		}
		err = q.answer(of, out.ctx, in, progress, func(item Out) error { return out.enc.Encode(responseLine[Out]{Item: &item}) })
		return errors.Join(err, out.send(responseLine[Out]{End: true, Error: carry(err)}))
	}
}

// ask calls a unary RPC on the running node.
func (q rpc[T, In, Out]) ask(ctx context.Context, c *Client, in In, p problem.Progress) (out Out, err error) {
	err = q.askEach(ctx, c, in, p, func(item Out) error {
		out = item
		return nil
	})
	return out, err
}

// askEach calls a streaming RPC on the running node.
func (q rpc[T, In, Out]) askEach(ctx context.Context, c *Client, in In, p problem.Progress, each func(Out) error) error {
	raw, err := json.Marshal(in)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answer, err := c.send(ctx, http.MethodPost, q.route, bytes.NewReader(raw))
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
