package web

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"
)

// EventStream is a response of server-sent events. It is not safe for concurrent use.
type EventStream struct {
	context.Context // done when the client disconnects or the node stops
	x               *Exchange
	rc              *http.ResponseController
	stop            func()
}

// errStreams says that too many streams are open. Pages then poll instead.
var errStreams = &Refusal{Status: http.StatusServiceUnavailable, Reason: "too-many-streams", Text: "error.streams"}

// OpenStream starts a stream, which the caller must close. Streams are limited to maxStreams in
// total and sessionStreams per session or token.
func (x *Exchange) OpenStream() (*EventStream, error) {
	free, ok := x.server.streams.Take(x.SessionID)
	if !ok {
		return nil, errStreams
	}
	ctx, cancel := x.UntilStop()
	s := &EventStream{Context: ctx, x: x, rc: http.NewResponseController(x.Answer), stop: func() { cancel(); free() }}
	h := x.Answer.Header()
	h.Set("Content-Type", "text/event-stream")
	h.Set("X-Accel-Buffering", "no") // nginx would delay events
	err := s.rc.SetReadDeadline(time.Time{})
	if err == nil {
		err = s.write([]byte(":\n\n"))
	}
	if err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

func (s *EventStream) Close() { s.stop() }

// Send sends an event. id and event may be empty, and must have no line breaks. An error means that the client is gone,
// too slow or logged out: end the stream.
func (s *EventStream) Send(id, event, data string) error {
	var b bytes.Buffer
	if id != "" {
		fmt.Fprintf(&b, "id: %s\n", id)
	}
	if event != "" {
		fmt.Fprintf(&b, "event: %s\n", event)
	}
	for line := range strings.SplitSeq(strings.ReplaceAll(data, "\r", ""), "\n") {
		fmt.Fprintf(&b, "data: %s\n", line)
	}
	b.WriteByte('\n')
	return s.write(b.Bytes())
}

// KeepAlive shows that the stream is alive. Call it after each [Heartbeat] without an event.
func (s *EventStream) KeepAlive() error { return s.write([]byte(":\n\n")) }

// KeepPageAlive is KeepAlive for a page. Browsers hide comments from scripts, so a page needs an event
// to tell a quiet connection from one that hangs.
func (s *EventStream) KeepPageAlive() error { return s.Send("", "alive", "{}") }

func (s *EventStream) write(raw []byte) error {
	if err := s.x.authorize(); err != nil { // a session can end at any time
		return err
	}
	if err := s.rc.SetWriteDeadline(time.Now().Add(readerTimeout)); err != nil {
		return err
	}
	if _, err := s.x.Answer.Write(raw); err != nil {
		return err
	}
	return s.rc.Flush()
}

// Slots limits concurrency, in total and per session, token or address.
type Slots struct {
	most, mostOf int // in total, and per key
	mu           sync.Mutex
	all          int
	by           map[string]int // by session, token or address
}

// NewSlots returns slots with a limit in total and for each key.
func NewSlots(most, mostOf int) *Slots {
	return &Slots{most: most, mostOf: mostOf, by: map[string]int{}}
}

// Take takes a slot. Call free to return it.
func (p *Slots) Take(session string) (free func(), ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.all >= p.most || p.by[session] >= p.mostOf {
		return nil, false
	}
	p.all++
	p.by[session]++
	return sync.OnceFunc(func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.all--
		if p.by[session]--; p.by[session] == 0 {
			delete(p.by, session)
		}
	}), true
}
