package reach

import (
	"context"
	"maps"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
)

const (
	// pollParameter marks a long poll, with which phones wait for the next item of a meeting.
	pollParameter = "after"
	maxPollAnswer = 2 << 20 // bytes
	// maxPolls limits the waiting polls that raise a relay's limit on connections.
	maxPolls = 4096
)

// sharedPolls forwards identical long polls as one request. Otherwise the phones of one meeting would
// hold all of a relay's connections to the node, and leave none for votes.
type sharedPolls struct {
	next    http.Handler
	waiting atomic.Int64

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

// extraConnections returns the number of connections that waiting phones hold, or need to vote.
func (p *sharedPolls) extraConnections() int { return 2 * int(min(p.waiting.Load(), maxPolls)) }

// ServeHTTP implements [http.Handler].
func (p *sharedPolls) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodGet || !strings.HasPrefix(r.URL.Path, "/api/v1/meetings/") || !r.URL.Query().Has(pollParameter) {
		p.next.ServeHTTP(w, r)
		return
	}
	p.waiting.Add(1)
	defer p.waiting.Add(-1)
	a := p.join(r)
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
func (p *sharedPolls) join(r *http.Request) *pollAnswer {
	key := r.URL.RequestURI()
	p.mu.Lock()
	defer p.mu.Unlock()
	if a := p.flights[key]; a != nil {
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
		defer cancel()
		p.next.ServeHTTP(a, out)
		p.mu.Lock()
		delete(p.flights, key)
		p.mu.Unlock()
		close(a.done)
	}()
	return a
}
