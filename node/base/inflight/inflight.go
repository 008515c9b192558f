// Package inflight bounds the memory that a node's requests and answers take together.
//
// This package is internal to pyvnode, and can change with every release.
//
// A request passes two limits. Its body is charged to a buffer as it arrives, so a client that sends
// little costs little, whatever length it has announced. Once the body is complete, the request waits
// for its turn to be processed, which takes several times the body's size. No turn is ever held while
// waiting for a body.
//
// The answer to a long poll passes the same two limits in reverse; see [Answer].
package inflight

import (
	"bytes"
	"context"
	"fmt"
	"io"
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

	// turnBytes limits the bodies that are being processed. No body counts for more than maxTurn, so
	// that a single long task does not stop all others.
	turnBytes = 12 << 20
	maxTurn   = 4 << 20
)

// ErrBusy means that a request was refused before it had any effect, and can be repeated.
var ErrBusy = fmt.Errorf("%w: too many large requests are in progress", problem.ErrBusy)

// Budget is the memory that all of a node's listeners share. It is safe for concurrent use.
type Budget struct {
	turns   *semaphore.Weighted
	bodies  *buffer
	answers *buffer
}

// NewBudget returns an unused budget.
func NewBudget() *Budget {
	return &Budget{
		turns:   semaphore.NewWeighted(turnBytes),
		bodies:  newBuffer(bufferBytes),
		answers: newBuffer(answerBytes),
	}
}

// Body is the body of one request. Its methods must not be called concurrently.
type Body struct {
	budget *Budget
	upload transfer
	chunks [][]byte
	size   int
	// turn is the share of turnBytes that the body holds while it is processed.
	turn int64
}

// Receive reads a body, whose length the caller must limit. It returns [ErrBusy] if there is no room.
// To evict a slow upload, it calls interrupt, which must make a blocked read of r fail.
//
// Unless there is an error, the caller must release the body.
func (b *Budget) Receive(r io.Reader, interrupt func()) (*Body, error) {
	body := &Body{budget: b, upload: transfer{started: time.Now(), interrupt: interrupt}}
	first, err := io.ReadAll(io.LimitReader(r, chunkBytes+1))
	if err != nil {
		return nil, err
	}
	body.add(first)
	if body.size <= chunkBytes {
		return body, nil
	}

	err = body.readRest(r)
	if evicted := b.bodies.finish(&body.upload); evicted {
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
	for body.budget.bodies.charge(&body.upload, body.size+chunkBytes) {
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
	body.budget.bodies.release(&body.upload)
}
