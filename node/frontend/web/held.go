package web

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"sync/atomic"
	"time"
)

// A node accepts no records while its parties change, and then restarts. A request that is refused
// for that reason before it has written anything is held, and answered by the next server.

const (
	holdTimeout = time.Minute
	drainPoll   = 20 * time.Millisecond
)

// holding is a server's state for such requests.
type holding struct {
	active, held atomic.Int32 // the requests that are being answered, and those that wait
	next         *Server      // set before replaced is closed
	replaced     chan struct{}
}

// attempt discards the response to a request that is to be held.
type attempt struct {
	http.ResponseWriter
	final   atomic.Bool // a record was submitted, or the response has begun
	refusal atomic.Pointer[error]
}

type attemptKey struct{}

// NoteWrite records that the request of ctx, if there is one, may have written a record. It is then
// never repeated.
func NoteWrite(ctx context.Context) {
	if a, ok := ctx.Value(attemptKey{}).(*attempt); ok {
		a.final.Store(true)
	}
}

// NoteSwitch records that a record for the request of ctx was refused because the parties are changing.
func NoteSwitch(ctx context.Context, refusal error) {
	if a, ok := ctx.Value(attemptKey{}).(*attempt); ok {
		a.refusal.Store(&refusal)
	}
}

func (a *attempt) repeatable() bool { return a.refusal.Load() != nil && !a.final.Load() }

// WriteHeader implements [http.ResponseWriter].
func (a *attempt) WriteHeader(status int) {
	if !a.repeatable() {
		a.final.Store(true)
		a.ResponseWriter.WriteHeader(status)
	}
}

func (a *attempt) Write(p []byte) (int, error) {
	if a.repeatable() {
		return len(p), nil
	}
	a.final.Store(true)
	return a.ResponseWriter.Write(p)
}

// Unwrap is for [http.ResponseController].
func (a *attempt) Unwrap() http.ResponseWriter { return a.ResponseWriter }

// handle calls the route's handler, and sets x.repeat if the request is to be held.
func (x *Exchange) handle() error {
	// A streamed body cannot be read again, and a TOTP code works only once.
	if x.Method != http.MethodPost || x.server.site.Public || x.route.Streamed || x.route.Reauth {
		return x.route.Handle(x)
	}
	a := &attempt{ResponseWriter: x.Answer}
	x.Request, x.Answer = x.WithContext(context.WithValue(x.Context(), attemptKey{}, a)), a
	err := x.route.Handle(x)
	if x.Answer, x.repeat = a.ResponseWriter, a.repeatable(); x.repeat {
		return *a.refusal.Load()
	}
	return err
}

// hold passes a request to the next server. It reports false if there is none in time.
func (s *Server) hold(w http.ResponseWriter, r *http.Request, x *Exchange) bool {
	x.received.EndTurn()
	defer KeepConnection(r.Context())()
	s.holding.held.Add(1)
	s.holding.active.Add(-1)
	defer s.holding.held.Add(-1)
	defer s.holding.active.Add(1)
	const maxHeld = 16 // each keeps its body in memory
	if s.holding.held.Load() > maxHeld {
		return false
	}

	deadline, control := time.Now().Add(holdTimeout+writeTimeout), http.NewResponseController(w)
	_ = control.SetReadDeadline(deadline) // on failure the shorter deadlines stay
	_ = control.SetWriteDeadline(deadline)
	select {
	case <-s.holding.replaced:
	case <-time.After(holdTimeout):
		return false
	case <-r.Context().Done():
		return false
	}
	x.received.Release() // the next server charges the body to the budget again
	clear(w.Header())
	r = r.Clone(r.Context())
	r.Body, r.Form, r.PostForm, r.MultipartForm = io.NopCloser(bytes.NewReader(x.body)), nil, nil, nil
	s.holding.next.ServeHTTP(w, r)
	return true
}

// drain waits for the requests under way. It leaves held ones open if another server will follow.
func (s *Server) drain(ctx context.Context) error {
	for ctx.Err() == nil {
		step, cancel := context.WithTimeout(ctx, drainPoll)
		idle := s.http.Shutdown(step) == nil || (s.lasting.kept.Load() && s.holding.held.Load() > 0)
		if idle && s.holding.active.Load() == 0 {
			cancel()
			return nil
		}
		<-step.Done()
		cancel()
	}
	return s.http.Close() // browsers can retry
}
