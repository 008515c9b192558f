package reach

import (
	"context"
	"maps"
	"net/http"
	"strings"
	"sync"

	"pyvnode/node/frontend/web"
)

const (
	// pollParameter marks a long poll, with which phones wait for the next item of a meeting.
	pollParameter = "after"
	maxPollAnswer = 2 << 20 // bytes
)

// sharedPolls forwards identical long polls as one request. A meeting has far more phones than a
// relay has connections to the node.
type sharedPolls struct {
	next   http.Handler
	shares *visitorShares // of the forwarded polls

	mu      sync.Mutex
	flights map[string]*pollAnswer
}

// pollAnswer is a buffered response.
type pollAnswer struct {
	done   chan struct{} // closed once it is complete
	header http.Header
	status int
	body   []byte
}

func (a *pollAnswer) Header() http.Header    { return a.header }
func (a *pollAnswer) WriteHeader(status int) { a.status = status }

func (a *pollAnswer) Write(part []byte) (int, error) {
	if len(a.body)+len(part) > maxPollAnswer {
		a.header, a.status, a.body = http.Header{}, http.StatusBadGateway, nil
		return 0, http.ErrContentLength
	}
	a.body = append(a.body, part...)
	return len(part), nil
}

func isPoll(r *http.Request) bool {
	return r.Method == http.MethodGet && strings.HasPrefix(r.URL.Path, "/api/v1/meetings/") && r.URL.Query().Has(pollParameter)
}

// ServeHTTP implements [http.Handler].
func (p *sharedPolls) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	defer web.HoldPoll(r.Context())()
	p.mu.Lock()
	a := p.flights[r.URL.RequestURI()]
	p.mu.Unlock()
	if a == nil {
		release, ok := p.shares.acquire(r.Context(), r.RemoteAddr)
		if !ok {
			return
		}
		a = p.join(r, release)
	}

	select {
	case <-a.done:
		maps.Copy(w.Header(), a.header.Clone())
		w.WriteHeader(a.status)
		_, _ = w.Write(a.body) // the visitor has gone
	case <-r.Context().Done():
	}
}

// join returns the answer to a poll, and forwards the poll unless an identical one is in flight. The
// forwarded request has nothing of the visitor's but the URL and address, and outlives the visitor.
// join calls release when it no longer needs the visitor's slot.
func (p *sharedPolls) join(r *http.Request, release func()) *pollAnswer {
	key := r.URL.RequestURI()
	p.mu.Lock()
	defer p.mu.Unlock()
	if a := p.flights[key]; a != nil {
		release()
		return a
	}
	a := &pollAnswer{done: make(chan struct{}), header: http.Header{}, status: http.StatusOK}
	if p.flights == nil {
		p.flights = map[string]*pollAnswer{}
	}
	p.flights[key] = a
	ctx, cancel := context.WithTimeout(context.Background(), forwardTime)
	out := r.Clone(ctx)
	out.Header, out.Body, out.ContentLength = http.Header{}, http.NoBody, 0
	go func() {
		defer release()
		defer cancel()
		p.next.ServeHTTP(a, out)
		p.mu.Lock()
		delete(p.flights, key)
		p.mu.Unlock()
		close(a.done)
	}()
	return a
}
