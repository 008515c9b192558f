// Package inflight bounds the memory that the bodies of a node's requests take together.
//
// This package is internal to pyvnode, and can change with every release.
//
// A request passes two limits. Its body is charged to a buffer as it arrives, so a client that sends
// little costs little, whatever length it has announced. Once the body is complete, the request waits
// for its turn to be processed, which takes several times the body's size. No turn is ever held while
// waiting for a body.
package inflight

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"pyvnode/node/base/problem"
)

const (
	// chunkBytes is the unit in which bodies are read. A body that fits into one chunk is not
	// charged: the limits on connections bound such bodies, and small requests must get through
	// however busy the node is.
	chunkBytes = 64 << 10

	// bufferBytes limits the bodies that are arriving, waiting or being processed.
	bufferBytes = 96 << 20
	// slowBytes is the part of a full buffer that slow uploads may keep. No body is charged more than
	// slowBytes, so that a body of any permitted size can succeed.
	slowBytes = bufferBytes / 2
	// slowAfter is the time after which an unfinished upload counts as slow.
	slowAfter = 2 * time.Second

	// turnBytes limits the bodies that are being processed. No body counts for more than maxTurn, so
	// that a single long task does not stop all others.
	turnBytes = 12 << 20
	maxTurn   = 4 << 20
)

// ErrBusy means that a request was refused before it had any effect, and can be repeated.
var ErrBusy = fmt.Errorf("%w: too many large requests are in progress", problem.ErrBusy)

// Budget is the memory that all of a node's listeners share. It is safe for concurrent use.
type Budget struct {
	turns *semaphore.Weighted

	mu       sync.Mutex
	buffered int
	arriving map[*Body]bool
}

// NewBudget returns an unused budget.
func NewBudget() *Budget {
	return &Budget{turns: semaphore.NewWeighted(turnBytes), arriving: map[*Body]bool{}}
}

// Body is the body of one request. Its methods must not be called concurrently.
type Body struct {
	budget    *Budget
	interrupt func()
	started   time.Time
	chunks    [][]byte
	size      int
	turn      int64 // its weight, while it has a turn

	// These are guarded by budget.mu.
	charged    int
	progressed time.Time
	evicted    bool
}

// Receive reads a body, whose length the caller must limit. It returns [ErrBusy] if there is no room.
// To evict a slow upload, it calls interrupt, which must make a blocked read of r fail.
//
// Unless there is an error, the caller must release the body.
func (b *Budget) Receive(r io.Reader, interrupt func()) (*Body, error) {
	body := &Body{budget: b, interrupt: interrupt, started: time.Now()}
	first, err := io.ReadAll(io.LimitReader(r, chunkBytes+1))
	if err != nil {
		return nil, err
	}
	body.add(first)
	if body.size <= chunkBytes {
		return body, nil
	}

	err = body.readRest(r)
	if evicted := b.endArrival(body); evicted {
		err = ErrBusy
	}
	if err != nil {
		body.Release()
		return nil, err
	}
	return body, nil
}

func (body *Body) add(chunk []byte) {
	body.chunks = append(body.chunks, chunk)
	body.size += len(chunk)
}

func (body *Body) readRest(r io.Reader) error {
	for body.budget.charge(body, min(body.size+chunkBytes, slowBytes)) {
		chunk := make([]byte, chunkBytes)
		filled := 0

		// io.ReadFull would report a complete body and a truncated one with the same error.
		var err error
		for filled < len(chunk) && err == nil {
			var n int
			n, err = r.Read(chunk[filled:])
			filled += n
		}
		body.add(chunk[:filled])

		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
	}
	return ErrBusy
}

// charge raises the charge for an arriving body to a total, and reports whether there was room.
func (b *Budget) charge(body *Body, total int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()

	now := time.Now()
	body.progressed = now
	for !body.evicted && b.buffered-body.charged+total > bufferBytes {
		if !b.evictSlowest(now) {
			return false
		}
	}
	if body.evicted {
		return false
	}

	b.buffered += total - body.charged
	body.charged = total
	b.arriving[body] = true
	return true
}

// evictSlowest ends the slow upload that has been idle for longest. It reports false if slow uploads
// are within their share of the buffer.
func (b *Budget) evictSlowest(now time.Time) bool {
	var slowest *Body
	total := 0
	for body := range b.arriving {
		if now.Sub(body.started) < slowAfter {
			continue
		}
		total += body.charged
		if slowest == nil || body.progressed.Before(slowest.progressed) {
			slowest = body
		}
	}
	if total <= slowBytes {
		return false
	}

	b.buffered -= slowest.charged
	slowest.charged = 0
	slowest.evicted = true
	delete(b.arriving, slowest)
	slowest.interrupt()
	return true
}

// endArrival protects a body from eviction, and reports whether it has been evicted already.
func (b *Budget) endArrival(body *Body) (evicted bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.arriving, body)
	return body.evicted
}

// AwaitTurn waits until the body may be processed, and returns its bytes. It returns [ErrBusy] if ctx is
// done first. Call it only once.
func (body *Body) AwaitTurn(ctx context.Context) ([]byte, error) {
	if body.size <= chunkBytes {
		return body.chunks[0], nil
	}

	weight := int64(min(body.size, maxTurn))
	if body.budget.turns.Acquire(ctx, weight) != nil {
		return nil, ErrBusy
	}
	body.turn = weight

	whole := bytes.Join(body.chunks, nil)
	body.chunks = nil
	return whole, nil
}

// EndTurn lets the next request be processed. A request calls it before a long wait, for which it
// keeps no more memory than its body takes.
func (body *Body) EndTurn() {
	if body.turn > 0 {
		body.budget.turns.Release(body.turn)
		body.turn = 0
	}
}

// Release returns the body's share of the budget. Further calls, and calls on nil, do nothing.
func (body *Body) Release() {
	if body == nil || body.size <= chunkBytes {
		return
	}
	body.EndTurn()
	body.chunks = nil

	b := body.budget
	b.mu.Lock()
	defer b.mu.Unlock()
	b.buffered -= body.charged
	body.charged = 0
}
