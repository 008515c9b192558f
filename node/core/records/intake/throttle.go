package intake

import (
	"context"
	"fmt"
	"sync"

	"golang.org/x/time/rate"

	"pyvnode/ledger"
	"pyvnode/node/base/access/authority"
)

// burstSeconds is how many seconds' worth of records a user may write at once.
const burstSeconds = 10

// throttle slows users without a role, where no proof of work does.
type throttle struct {
	perSecond int

	mu    sync.Mutex
	users map[string]*rate.Limiter // bounded, because only administrators create users
}

func (t *throttle) limiterOf(user string) *rate.Limiter {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.users[user] == nil {
		t.users[user] = rate.NewLimiter(rate.Limit(t.perSecond), burstSeconds*t.perSecond)
	}
	return t.users[user]
}

// Throttling returns a writer that limits each user without a role to so many records a second; see
// [Writer.ByUser]. Zero means no limit.
func (w *Writer) Throttling(perSecond int) *Writer {
	throttling := *w
	if perSecond > 0 {
		throttling.throttle = &throttle{perSecond: perSecond, users: map[string]*rate.Limiter{}}
	}
	return &throttling
}

// ByUser is like [Writer.By], but slows the user down if they have no role. All of a user's
// connections share one limit.
func (w *Writer) ByUser(user authority.Author) *Writer {
	by := w.By(user)
	if w.throttle != nil && user.Roles == 0 {
		by.limiter = w.throttle.limiterOf(user.Who)
	}
	return by
}

// awaitTurn waits until the writer's author may store the drafts.
func (w *Writer) awaitTurn(ctx context.Context, drafts []*ledger.Draft) error {
	if w.limiter == nil {
		return nil
	}
	for _, d := range drafts {
		if w.genesis.StrengthOf(d.Kind) > 0 {
			continue
		}
		if err := w.limiter.Wait(ctx); err != nil {
			return fmt.Errorf("a user without a role may write %v records a second: %w", w.limiter.Limit(), err)
		}
	}
	return nil
}
