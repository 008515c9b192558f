package inflight

import (
	"context"
	"io"
	"slices"
	"time"

	"golang.org/x/sync/semaphore"
)

const (
	// answerTurns is the number of answers that one queue builds at a time. Building only uses the
	// processor, so more would take memory without being faster.
	answerTurns = 4
	// answerBytes limits the answers that are being sent.
	answerBytes = 32 << 20
	// smallAnswer is the size up to which an answer is not charged, because a socket takes it at once.
	smallAnswer = 16 << 10
	// roomPoll is how often an answer asks again for room in the buffer.
	roomPoll = 10 * time.Millisecond
)

// Queue orders the answers of one listener. Each listener has its own, so that a crowd of programs does
// not delay the phones in a meeting. It is safe for concurrent use.
type Queue struct {
	turns  *semaphore.Weighted
	buffer *buffer
	recent recentAnswers
}

// NewQueue returns a queue whose answers are charged to the budget.
func (b *Budget) NewQueue() *Queue {
	return &Queue{turns: semaphore.NewWeighted(answerTurns), buffer: b.answers}
}

// Answer is the answer to a request that may be woken together with thousands of others. It is built
// during a turn, and charged to the budget while it is sent.
//
// Its methods must not be called concurrently. A nil Answer has no limits.
type Answer struct {
	queue     *Queue
	interrupt func()
	hasTurn   bool
	turnBegun time.Time

	// See [Answer.ShareAs].
	key    requestKey
	asked  time.Time
	shared []byte
}

// NewAnswer returns an answer that has no turn yet. To evict a slow reader, it calls interrupt, which
// must make a blocked write fail. The caller must call [Answer.EndTurn] when the request ends.
func (q *Queue) NewAnswer(interrupt func()) *Answer { return &Answer{queue: q, interrupt: interrupt} }

type answerKey struct{}

// WithAnswer returns a context that carries a request's answer to the code that builds it.
func WithAnswer(ctx context.Context, a *Answer) context.Context {
	return context.WithValue(ctx, answerKey{}, a)
}

// AnswerOf returns the answer in a context, or nil.
func AnswerOf(ctx context.Context) *Answer {
	a, _ := ctx.Value(answerKey{}).(*Answer)
	return a
}

// AwaitTurn waits until the answer may be built. It reports false if it has to wait, and ctx is done first.
func (a *Answer) AwaitTurn(ctx context.Context) bool {
	if a == nil || a.hasTurn {
		return true
	}
	if !a.queue.turns.TryAcquire(1) && a.queue.turns.Acquire(ctx, 1) != nil {
		return false
	}

	a.hasTurn = true
	a.turnBegun = time.Now()
	a.shared = a.queue.recent.find(a.key, a.asked)
	return true
}

// EndTurn lets the next answer be built. It does nothing if the answer has no turn.
func (a *Answer) EndTurn() {
	if a != nil && a.hasTurn {
		a.queue.turns.Release(1)
		a.hasTurn = false
	}
}

// Send writes the encoded answer to w. If the answer has a turn, Send keeps it until there is room in the
// buffer, so that no further answers pile up meanwhile.
func (a *Answer) Send(ctx context.Context, w io.Writer, encoded []byte) error {
	if a == nil || !a.hasTurn || len(encoded) <= smallAnswer {
		a.EndTurn()
		_, err := w.Write(encoded)
		return err
	}

	a.offer(encoded)

	buffer := a.queue.buffer
	sending := &transfer{started: time.Now(), interrupt: a.interrupt}
	for !buffer.charge(sending, len(encoded)) {
		select {
		case <-time.After(roomPoll):
			sending.started = time.Now()
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	defer buffer.release(sending)
	a.EndTurn()

	for chunk := range slices.Chunk(encoded, chunkBytes) {
		if _, err := w.Write(chunk); err != nil {
			return err
		}
		// This call only records the progress. If the answer was evicted, the next write fails.
		buffer.charge(sending, len(encoded))
	}
	return nil
}
