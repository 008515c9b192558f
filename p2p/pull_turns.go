package p2p

import (
	"cmp"
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
)

// turns schedules pulls so that only a few run at a time. The peer with the best score goes next. A
// turn is preempted only if other peers are waiting.
type turns struct {
	length time.Duration
	scores *pullScores

	mu      sync.Mutex
	free    int
	holders map[*turn]bool
	waiting []*turnWaiter
}

type turn struct {
	stop context.CancelFunc
	over bool
}

type turnWaiter struct {
	id   peer.ID
	turn chan struct{}
}

func newTurns(places int, length time.Duration, s *pullScores) *turns {
	return &turns{length: length, scores: s, free: places, holders: map[*turn]bool{}}
}

// wait blocks until it is the peer's turn and returns a context that is cancelled when the turn
// ends. The caller must call leave.
func (t *turns) wait(ctx context.Context, id peer.ID) (_ context.Context, leave func(), err error) {
	t.mu.Lock()
	if t.free > 0 {
		t.free--
	} else {
		w := &turnWaiter{id, make(chan struct{})}
		t.waiting = append(t.waiting, w)
		for h := range t.holders {
			if h.over {
				h.stop()
			}
		}
		t.mu.Unlock()
		select {
		case <-w.turn:
		case <-ctx.Done():
			t.mu.Lock()
			defer t.mu.Unlock()
			for i := range t.waiting {
				if t.waiting[i] == w {
					t.waiting = append(t.waiting[:i], t.waiting[i+1:]...)
					return nil, nil, ctx.Err()
				}
			}
			t.next() // the turn was already granted; pass it on
			return nil, nil, ctx.Err()
		}
		t.mu.Lock()
	}
	defer t.mu.Unlock()
	ctx, stop := context.WithCancel(ctx)
	h := &turn{stop: stop}
	t.holders[h] = true
	end := time.AfterFunc(t.length, func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		if h.over = true; len(t.waiting) > 0 {
			stop()
		}
	})
	return ctx, func() {
		end.Stop()
		stop()
		t.mu.Lock()
		defer t.mu.Unlock()
		delete(t.holders, h)
		t.next()
	}, nil
}

// crowded reports whether any peer is waiting.
func (t *turns) crowded() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.waiting) > 0
}

// next hands a free slot to the next peer. The caller holds mu.
func (t *turns) next() {
	if len(t.waiting) == 0 {
		t.free++
		return
	}
	best := t.scores.best(len(t.waiting), func(i int) peer.ID { return t.waiting[i].id })
	close(t.waiting[best].turn)
	t.waiting = append(t.waiting[:best], t.waiting[best+1:]...)
}

// pullScores tracks how useful each peer's turns have been, including for disconnected peers.
type pullScores struct {
	trusted map[peer.ID]bool

	mu  sync.Mutex
	all map[peer.ID]*pullScore
}

// pullScore summarises one peer's turns.
type pullScore struct {
	fruitless int           // consecutive turns that yielded nothing
	penalty   time.Duration // time spent waiting for the peer, less a credit for new entries
}

func newPullScores(trusted map[peer.ID]bool) *pullScores {
	return &pullScores{trusted: trusted, all: map[peer.ID]*pullScore{}}
}

// of returns a peer's score. The caller holds mu.
func (s *pullScores) of(id peer.ID) *pullScore {
	p := s.all[id]
	if p == nil {
		if len(s.all) >= limitedNames {
			clear(s.all) // an attacker with this many keys can simply use another
		}
		p = new(pullScore)
		s.all[id] = p
	}
	return p
}

// best returns the index of the peer to schedule next. It prefers the fewest consecutive fruitless
// turns, then the lowest penalty, then parties and configured peers, and breaks ties randomly.
func (s *pullScores) best(count int, id func(int) peer.ID) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	best, order := 0, rand.Perm(count)
	for i, at := range order {
		a, b := s.of(id(at)), s.of(id(best))
		if i == 0 || cmp.Or(
			cmp.Compare(a.fruitless, b.fruitless),
			cmp.Compare(a.penalty/time.Second, b.penalty/time.Second),
			trust(s.trusted[id(best)])-trust(s.trusted[id(at)]),
		) < 0 {
			best = at
		}
	}
	return best
}

func trust(yes bool) int {
	if yes {
		return 1
	}
	return 0
}

// note records a turn: the time spent waiting for the peer and the bytes of new entries.
func (s *pullScores) note(id peer.ID, waited time.Duration, joined int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.of(id)
	if joined > 0 {
		p.fruitless = 0
	} else {
		p.fruitless++
	}
	p.penalty = min(max(0, p.penalty+waited-pullPatience*time.Duration(joined)/pullPace), maxPenalty)
}

// agrees records that the peer's frontier matches the local one.
func (s *pullScores) agrees(id peer.ID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p := s.all[id]; p != nil {
		p.fruitless = 0
	}
}

// pause returns the peer's backoff after fruitless turns.
func (s *pullScores) pause(id peer.ID) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.all[id]
	if p == nil || p.fruitless == 0 {
		return 0
	}
	pause := min(fruitlessMin<<min(p.fruitless-1, 20), fruitlessMax)
	if s.trusted[id] {
		pause = min(pause, haveInterval)
	}
	return pause
}
