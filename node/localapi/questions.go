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

// maxQuestion bounds most questions in bytes: a draft of a ballot is the longest.
const maxQuestion = 2 << 20

// progressEvery is how often a client hears at most how far something is.
const progressEvery = 100 * time.Millisecond

// question is something that can be asked of T, which is the elections or the books of a node. Server and client
// share it, so that neither has a route or a type that the other has not.
type question[T, In, Out any] struct {
	route  string
	most   int64 // bytes of In
	answer func(T, context.Context, In, problem.Progress, func(Out) error) error
}

// oneAnswer is a question that has one answer.
func oneAnswer[T, In, Out any](route string, answer func(T, context.Context, In, problem.Progress) (Out, error)) question[T, In, Out] {
	return manyAnswers(route, func(of T, ctx context.Context, in In, p problem.Progress, each func(Out) error) error {
		out, err := answer(of, ctx, in, p)
		if err != nil {
			return err
		}
		return each(out)
	})
}

// manyAnswers is a question that is answered with a list.
func manyAnswers[T, In, Out any](route string, answer func(T, context.Context, In, problem.Progress, func(Out) error) error) question[T, In, Out] {
	return question[T, In, Out]{route, maxQuestion, answer}
}

// upTo returns the question with another bound.
func (q question[T, In, Out]) upTo(most int64) question[T, In, Out] {
	q.most = most
	return q
}

// answerLine is a line of the answer to a question.
type answerLine[Out any] struct {
	Work  *problem.Work `json:"work,omitempty"`
	Item  *Out          `json:"item,omitempty"`  // the answer, or one of a list of them
	Error *carriedError `json:"error,omitempty"` // at the end
	End   bool          `json:"end,omitempty"`
}

// servable is a question, whatever is asked and answered.
type servable[T any] interface {
	serve(s *Server, of T) (pattern string, handler func(http.ResponseWriter, *http.Request) error)
}

// serveQuestions serves all questions about the elections or the books of a node; of is nil if it has none.
func serveQuestions[T any](s *Server, handle func(string, func(http.ResponseWriter, *http.Request) error), of T, questions []servable[T]) {
	for _, q := range questions {
		handle(q.serve(s, of))
	}
}

func (q question[T, In, Out]) serve(s *Server, of T) (string, func(http.ResponseWriter, *http.Request) error) {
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
				_ = out.send(answerLine[Out]{Work: &work}) // who does not listen is noticed at the end
			}
		}
		err = q.answer(of, out.ctx, in, progress, func(item Out) error { return out.enc.Encode(answerLine[Out]{Item: &item}) })
		return errors.Join(err, out.send(answerLine[Out]{End: true, Error: carry(err)}))
	}
}

// ask asks the running node a question that has one answer.
func (q question[T, In, Out]) ask(ctx context.Context, c *Client, in In, p problem.Progress) (out Out, err error) {
	err = q.askEach(ctx, c, in, p, func(item Out) error {
		out = item
		return nil
	})
	return out, err
}

// askEach asks the running node a question that is answered with a list.
func (q question[T, In, Out]) askEach(ctx context.Context, c *Client, in In, p problem.Progress, each func(Out) error) error {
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
		var line answerLine[Out]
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
