package mail

import (
	"context"
	"crypto/rand"
	"strings"
	"time"

	"pyvnode/node/problem"
)

const (
	// A failure is retried after firstRetry, and then at doubling intervals up to maxRetry.
	firstRetry = time.Minute
	maxRetry   = time.Hour
	// maxAttempts is how often a server may defer a message: for about two days.
	maxAttempts = 54
	// sweepEvery is the interval of sweeps while messages are being sent.
	sweepEvery = 15 * time.Second
	// keepAlive is how long a connection is kept open for the next message.
	keepAlive = 10 * time.Second
	// shutdownGrace lets the message in flight finish when the node stops, so that it is not repeated.
	shutdownGrace = 5 * time.Second
)

// backoff returns the delay after the given number of consecutive failures.
func backoff(failures int) time.Duration { return min(firstRetry<<min(failures-1, 16), maxRetry) }

// sendQueued sends the queued messages, one at a time, until ctx is done.
func (s *Service) sendQueued(ctx context.Context) {
	sending, abort := context.WithCancel(context.WithoutCancel(ctx))
	defer abort()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(shutdownGrace, abort) })()

	var (
		conn  transport
		setup *Setup    // that conn was made for
		last  time.Time // when the last message was started
	)
	hangUp := func() {
		if conn != nil {
			conn.close()
			conn = nil
		}
	}
	defer hangUp()
	for ctx.Err() == nil {
		if now := s.config.Load().Setup; now != setup {
			hangUp()
			setup = now
		}
		d, wait := s.next(ctx, setup, last)
		if d == nil {
			if wait > keepAlive {
				hangUp()
			}
			select {
			case <-time.After(wait):
			case <-s.wake:
			case <-ctx.Done():
			}
			continue
		}
		if conn == nil {
			conn = s.newTransport(setup)
		}
		last = time.Now()
		f := s.deliver(sending, conn, setup, d.Address, d.Message)
		if f == nil || sending.Err() == nil {
			s.record(d, f)
		}
	}
}

// next returns the delivery to attempt now, or else how long to wait. Timers stop while a laptop
// sleeps, so the wait is at most a minute.
func (s *Service) next(ctx context.Context, setup *Setup, last time.Time) (*delivery, time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	o := s.outbox
	if o == nil {
		return nil, time.Minute
	}
	defer s.settle()
	if time.Since(o.swept) >= sweepEvery {
		if err := o.sweep(ctx, s.o.Elections, nil); err != nil && ctx.Err() == nil {
			s.o.Log.Warn("cannot check waiting emails against the ledger", "error", err)
		}
	}
	if wait := time.Until(s.resumeAt); wait > 0 {
		return nil, min(wait, time.Minute)
	}
	if o.unsaved {
		if err := o.compact(); err != nil {
			s.pause(diskProblem(err))
			return nil, 0
		}
	}
	if setup == nil {
		s.pause(&problem.Problem{Reason: "no-mailbox", Message: "email is not set up", Hint: "set up the mailbox again"})
		return nil, 0
	}
	if wait := time.Minute/time.Duration(setup.PerMinute) - time.Since(last); wait > 0 {
		return nil, wait
	}
	d, due := o.next(time.Now())
	return d, min(time.Until(due), time.Minute)
}

// record stores the outcome of an attempt; f is nil if the server accepted the message.
func (s *Service) record(d *delivery, f *failure) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.outbox == nil || s.outbox.deliveries[d.deliveryKey] != d {
		return // it was cancelled or erased in the meantime
	}
	defer s.settle()
	if f != nil && f.scope == ofMailbox {
		s.outbox.set(d) // another message goes first, in case this one is the cause
		s.outbox.superseded--
		s.pause(f.problem)
		return
	}
	s.failures, s.failure, s.resumeAt = 0, nil, time.Time{}
	var next *delivery
	switch {
	case f == nil:
		next = d.ended(Accepted, "")
	case f.temporary && d.Message.Attempts+1 < maxAttempts:
		m := *d.Message
		m.Attempts++
		m.NextTry = time.Now().Round(0).Add(backoff(m.Attempts))
		next = new(*d)
		next.Message, next.Reply = &m, f.reply
	default:
		next = d.ended(Refused, f.reply)
		next.BadAddress = f.scope == ofRecipient
	}
	s.o.Log.Debug("email attempted", "kind", d.Kind, "state", next.State)
	if err := s.outbox.update(next); err != nil {
		s.pause(diskProblem(err))
	}
}

// pause stops all sending for a while. The caller must hold mu.
func (s *Service) pause(p *problem.Problem) {
	s.failures++
	s.failure, s.resumeAt = p, time.Now().Round(0).Add(backoff(s.failures))
	s.o.Log.Warn("sending email is paused", "reason", p.Message, "until", s.resumeAt.Truncate(time.Second))
}

func diskProblem(err error) *problem.Problem {
	return &problem.Problem{Reason: "disk", Message: "the outbox cannot be written: " + err.Error(), Hint: "check that the disk has room"}
}

// deliver makes one attempt to send a message.
func (s *Service) deliver(ctx context.Context, conn transport, setup *Setup, to string, m *message) *failure {
	raw, err := m.render(&setup.Mailbox, to, s.o.Branding())
	if err != nil {
		return &failure{scope: ofMessage, reply: "the message could not be composed"}
	}
	f := conn.send(ctx, setup.From, to, raw)
	if f != nil {
		f.redact(setup.Password, m.Letter)
	}
	return f
}

// sendNow sends a letter that has no secrets, without the queue and without retrying.
func (s *Service) sendNow(ctx context.Context, address string, l *Letter) error {
	setup := s.config.Load().Setup
	if setup == nil {
		return errNoMailbox
	}
	to, err := parseAddress(address)
	if err != nil {
		return err
	}
	conn := s.newTransport(setup)
	defer conn.close()
	switch f := s.deliver(ctx, conn, setup, to, &message{ID: rand.Text(), Letter: l}); {
	case f == nil:
		return nil
	case f.scope == ofMailbox:
		return f.problem
	default:
		return &problem.Problem{Reason: "mail-refused", Message: "the mail server refused the message: " + strings.ReplaceAll(f.reply, to, "[address]"), Hint: "check the address"}
	}
}
