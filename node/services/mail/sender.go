package mail

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
)

const (
	// A failure is retried after firstRetry, and then at doubling intervals up to maxRetry.
	firstRetry = time.Minute
	maxRetry   = time.Hour
	// maxAttempts is how often a server may defer a message: for about two days.
	maxAttempts = 54
	// sweepEvery is the interval of sweeps while the ledger does not change.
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
		conn transport
		// setup is the mailbox that conn was made for.
		setup *Setup
		last  time.Time // when the last message was started
	)
	proofs := attacher{o: &s.o}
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
		a, wait := s.next(ctx, setup, last)
		if a == nil {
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
		proofs.attach(sending, a)
		if conn == nil {
			conn = s.newTransport(setup)
		}
		last = time.Now()
		f := s.deliver(sending, conn, setup, a.Address, &a.email, func() bool { return s.proceed(a) })
		if f != nil && f.scope == unclear && f.atAddress {
			f.mailboxWorks = conn.probe(sending) == nil
		}
		if f == nil || sending.Err() == nil {
			s.record(a, f)
		}
	}
}

// attempt is a message in flight.
type attempt struct {
	*delivery
	email email
	setup *Setup
	// first is set if this is the first attempt in which the card's code leaves the node.
	first bool
	tied  bool // see [delivery.Tied]
}

// next returns the delivery to attempt now, or else how long to wait. Timers stop while a laptop
// sleeps, so the wait is at most a minute.
func (s *Service) next(ctx context.Context, setup *Setup, last time.Time) (*attempt, time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	o := s.outbox
	if o == nil {
		return nil, time.Minute
	}
	defer s.settle()
	if entries := s.o.Entries(); entries != o.entries || time.Since(o.swept) >= sweepEvery {
		o.entries = entries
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
	if d == nil {
		return nil, min(time.Until(due), time.Minute)
	}

	letter, err := s.compose(ctx, o, d)
	if err == nil && d.Kind == Result {
		letter, err = s.addResultSecret(ctx, letter, d.Subject)
	}
	if err == nil && d.Message.MemberLink {
		letter, err = s.addMemberLink(ctx, letter)
	}
	switch {
	case err == nil:
		a := &attempt{delivery: d, email: email{ID: d.Message.ID, Name: d.Message.Name, Letter: letter}, setup: setup}
		if view := o.ballots[d.Subject]; d.Kind == Result && view != nil {
			a.tied = view.results.tied()
		}
		return a, 0
	case errors.As(err, new(outdatedError)):
		s.store(d.ended(Cancelled, err.Error()))
	case ctx.Err() == nil:
		o.set(d) // other mailings go first
		s.pause(explain.Error(err))
	}
	return nil, 0
}

// proceed reports whether a message is still wanted. It durably records that the code may arrive,
// because after a crash nobody can tell whether it did.
func (s *Service) proceed(a *attempt) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	d := s.outbox.current(a.delivery)
	if d == nil || !d.Undelivered {
		return d != nil
	}

	leaving := *d
	leaving.Undelivered = false
	if err := s.outbox.file.Append(encode(&leaving)); err != nil {
		s.pause(diskProblem(err))
		return false
	}
	s.outbox.amend(&leaving)
	a.first = true
	return true
}

// record stores the outcome of an attempt; f is nil if the server accepted the message.
func (s *Service) record(a *attempt, f *failure) {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer s.settle()
	d := s.outbox.current(a.delivery)
	if d == nil || (f != nil && f.scope == withdrawn) {
		return
	}
	if a.first && f != nil && !f.mayHaveArrived {
		d = new(*d)
		d.Undelivered = true
	}
	if f != nil && f.scope == unclear && s.blameMailbox(d, f) {
		f = causeRepeated.failure(f.reply)
	}
	if f != nil && f.scope == ofMailbox {
		if a.setup == s.config.Load().Setup { // otherwise the mailbox has been changed meanwhile
			s.pause(f.problem)
		}
		if f.mayHaveArrived {
			d = new(*d)
			d.Reply = "it may have arrived, but the mail server did not confirm that, so it is sent again"
		}
		s.store(d) // another message goes first, in case this one is the cause
		return
	}

	s.failures, s.failure, s.resumeAt = 0, nil, time.Time{}
	var next *delivery
	switch {
	case f == nil:
		s.outbox.streak.succeeded()
		s.notePage(d.Kind, d.Subject, false)
		next = d.ended(Accepted, "")
		next.Tied = a.tied
	case f.temporary && d.Message.Attempts+1 < maxAttempts:
		m := *d.Message
		m.Attempts++
		m.NextTry = time.Now().Round(0).Add(backoff(m.Attempts))
		next = new(*d)
		next.Message, next.Reply = &m, f.reply
	default:
		next = d.ended(Refused, f.reply)
		next.Unclear = f.scope == unclear
	}
	s.o.Log.Debug("email attempted", "kind", d.Kind, "state", next.State)
	s.store(next)
}

// blameMailbox reports whether an unclear refusal is one of a streak, which points at the mailbox.
// If so, it queues the earlier refused messages again. The caller must hold mu.
func (s *Service) blameMailbox(d *delivery, f *failure) bool {
	o := s.outbox
	again := o.streak.add(d, f)
	for _, queued := range again {
		if now := o.deliveries[queued.deliveryKey]; now != nil && now.Unclear && now.Card == queued.Card {
			s.store(queued)
			o.swept = time.Time{} // sweeps skipped it while it was refused
		}
	}
	return len(again) > 0
}

// store updates a delivery, and pauses if the disk fails. The caller must hold mu.
func (s *Service) store(d *delivery) {
	if err := s.outbox.update(d); err != nil {
		s.pause(diskProblem(err))
	}
}

// pause stops all sending for a while. The caller must hold mu.
func (s *Service) pause(p *problem.Problem) {
	s.failures++
	s.failure, s.resumeAt = p, time.Now().Round(0).Add(backoff(s.failures))
	s.o.Log.Warn("sending email is paused", "reason", p.Message, "until", s.resumeAt.Truncate(time.Second))
}

// reasonDisk is the problem reason when sending is paused because the outbox cannot be written.
const reasonDisk = "disk"

func diskProblem(err error) *problem.Problem {
	return &problem.Problem{Reason: reasonDisk, Message: "the outbox cannot be written: " + err.Error(), Hint: "check that the disk has room"}
}

// deliver makes one attempt to send a message.
func (s *Service) deliver(ctx context.Context, conn transport, setup *Setup, to string, m *email, proceed func() bool) *failure {
	raw, err := m.render(&setup.Mailbox, to, s.o.Branding())
	if err != nil {
		return &failure{scope: unclear, reply: "the message could not be composed"}
	}
	f := conn.send(ctx, setup.From, to, raw, proceed)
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
	switch f := s.deliver(ctx, conn, setup, to, &email{ID: rand.Text(), Letter: l}, func() bool { return true }); {
	case f == nil:
		return nil
	case f.scope == ofMailbox:
		return f.problem
	default:
		hint := "check the address"
		if f.scope == unclear {
			hint += ", and the provider's limits and spam rules"
		}
		return &problem.Problem{Reason: "mail-refused", Message: "the mail server refused the message: " + anonymous(f.reply), Hint: hint}
	}
}
