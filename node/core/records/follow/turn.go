package follow

import (
	"context"
	"errors"
	"time"

	"pyvnode/node/base/inflight"
)

// turnPatience is how long a request waits for its turn even if it does not want to wait for records.
const turnPatience = 10 * time.Second

// turn makes a request queue before it fills a page. One batch can wake thousands of followers, and their
// pages would not fit into memory together.
type turn struct {
	answer *inflight.Answer
	wait   context.Context // done when the follower wants an answer
	// Until atLeast, the request waits for its turn even if wait is done.
	atLeast time.Time
}

// fill fills a page during the request's turn. Without a turn, it leaves the cursor where it is, and
// tells the follower to ask again.
func (t turn) fill(ctx context.Context, p *pager) (*Page, error) {
	if !t.await(ctx) {
		p.page.More = true
		return &p.page, nil
	}
	if t.answer.Shared() != nil {
		return nil, inflight.ErrShared
	}
	return p.fill(ctx)
}

func (t turn) await(ctx context.Context) bool {
	if t.answer.AwaitTurn(t.wait) {
		return true
	}
	if errors.Is(t.wait.Err(), context.Canceled) { // the follower has left, or the node is stopping
		return false
	}

	ctx, cancel := context.WithDeadline(ctx, t.atLeast)
	defer cancel()
	return t.answer.AwaitTurn(ctx)
}
