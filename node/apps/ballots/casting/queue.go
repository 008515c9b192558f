package casting

import (
	"cmp"
	"context"
	"sync"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// ended holds the messages for cards that can no longer vote.
var ended = map[RefusalReason]string{
	RefusedClosed:    "the ballot is closed",
	RefusedWithdrawn: "the registration was withdrawn",
	RefusedReplaced:  "the voter has another card now, or votes at a desk",
	RefusedCounting:  "voting has ended, because the trustees have started the count",
	RefusedSecrecy:   "the card is for a secret ballot, and an amendment has made the votes less secret",
}

// RefuseEnded explains why a card can no longer vote in a ballot. The deadline may be zero; see [Answer].
func RefuseEnded(d *election.Definition, reason RefusalReason, deadline time.Time) *Refusal {
	if reason == RefusedClosed && !deadline.IsZero() {
		return refuse(reason, "%s. The organiser may still extend it, and you can then vote", ballots.DescribePassedDeadline(deadline, d.Zone))
	}
	if reason == RefusedClosed && d.Item != nil {
		return refuse(reason, "voting on this item was closed or stopped; keep the card for any further vote of the meeting")
	}
	return refuse(reason, "%s", cmp.Or(ended[reason], "this card can no longer vote"))
}

// refuseUseless refuses a new statement that could not count and would only fill the ledger. This
// includes a reused number, because two votes with one number annul each other.
func (b *ballot) refuseUseless(st *election.Statement, h *Held) *Refusal {
	votes := st.Action == election.ActionCast || st.Action == election.ActionUncast
	switch {
	case st.Action == election.ActionChallenge:
		return nil // always allowed, even for a replaced card
	case st.Action == election.ActionWithdraw && b.definition.InMeeting():
		return refuse(RefusedMalformed, "a card cannot be withdrawn in a meeting: take the vote back, or leave")
	case h.Ended != "":
		return RefuseEnded(b.definition, h.Ended, h.Deadline)
	case votes && b.open == nil:
		return refuse(RefusedBeforeOpen, "the ballot is not open yet")
	}
	if refused := refuseIneffective(b.definition, h.Vote, st.Action); refused != nil {
		return refused
	}
	if refused := b.refuseForm(st); refused != nil {
		return refused
	}
	if b.definition.Sealed == nil {
		if err := b.definition.CheckChoices(st.Choices); err != nil {
			return refuse(RefusedBadChoice, "%v", err)
		}
	}
	if votes && len(h.Statements) > 0 {
		if last := &h.Statements[0].Statement; st.N <= last.N && st.ID() != last.ID() {
			return refuse(RefusedNumber, "the card has signed number %d already, and this one is %d: the highest holds", last.N, st.N)
		}
	}
	return nil
}

// refuseUncounted says why a stored statement does not count. It returns nil if it does, or still can.
func (b *ballot) refuseUncounted(o livetally.Outlook) *Refusal {
	const prefix = "it is recorded, but does not count: "
	switch {
	case o.LeftOut && b.definition.Sealed == nil:
		return refuse(RefusedCounting, prefix+"the cosigners' officers have signed a result without it")
	case o.LeftOut:
		return refuse(RefusedCounting, prefix+"the trustees have started the count without it")
	case o.Refused == "":
		return nil
	case o.Refused == election.ReasonNotInTime:
		return refuse(RefusedClosed, prefix+"the ballot was closed without it")
	case o.Refused == election.ReasonOverwriteLimit:
		return refuse(RefusedLimit, prefix+"the card has voted before, and in this ballot %s", ballots.Replaceable(b.definition.Overwrite))
	}
	reason := map[count.Reason]RefusalReason{
		election.ReasonEquivocation: RefusedNumber,
		election.ReasonWithdrawn:    RefusedWithdrawn,
		election.ReasonBadProof:     RefusedProof,
		election.ReasonBadChoice:    RefusedBadChoice,
		election.ReasonBeforeOpen:   RefusedBeforeOpen,
	}[o.Refused]
	return refuse(cmp.Or(reason, RefusedClosed), prefix+"%s", election.Explain(election.Refused, o.Refused))
}

// statementQueue puts statements into the node's log, one at a time.
type statementQueue struct {
	s     *Server
	prove chan struct{} // semaphore for verifying proofs
	mint  chan struct{} // semaphore for the proof-of-work search

	mu      sync.Mutex
	flights map[ledger.Hash]*flight // by event ID: in progress or recently stored
	done    []ledger.Hash           // stored statements, oldest first
	waiting int                     // the number of flights in progress
}

// flight is a statement that is being stored.
type flight struct {
	landed  chan struct{} // closed once the other fields are set
	at      time.Time
	place   records.Place
	refused *Refusal
}

func newStatementQueue(s *Server) *statementQueue {
	return &statementQueue{s: s, prove: make(chan struct{}, atOnce()), mint: make(chan struct{}, 1), flights: map[ledger.Hash]*flight{}}
}

// store appends the statement with the given ID to the node's log. Clients retry when they get no
// answer, so a statement that is in progress or was recently stored is deduplicated.
func (w *statementQueue) store(
	ctx context.Context, id ledger.Hash, st *election.Statement, b *ballot, h *Held,
) (at records.Place, isNew bool, refused *Refusal) {
	f, mine, refused := w.begin(id, st, b, h)
	if refused != nil {
		return at, false, refused
	}
	if mine {
		if f.refused = w.checkProofs(ctx, st, b, h.Key); f.refused == nil {
			f.place, f.refused = w.storeCarrier(ctx, st, b)
		}
		w.finish(id, f)
		return f.place, f.refused == nil, f.refused
	}
	select {
	case <-f.landed:
		return f.place, false, f.refused
	case <-ctx.Done():
		return at, false, refuse(RefusedBusy, "the statement is still being stored")
	}
}

// begin returns a statement's flight and reports whether the caller must carry it out.
func (w *statementQueue) begin(id ledger.Hash, st *election.Statement, b *ballot, h *Held) (f *flight, mine bool, refused *Refusal) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.forgetOld()
	if f := w.flights[id]; f != nil {
		return f, false, nil
	}
	if refused := b.refuseUseless(st, h); refused != nil {
		return nil, false, refused
	}
	switch {
	case w.waiting >= queue+w.s.limits.crowd().Present:
		return nil, false, refuse(RefusedBusy, "%d others wait to be stored", w.waiting)
	case !w.s.limits.stores(b.registration.ID):
		return nil, false, refuse(RefusedTooMany, "this card was used too often in a short time")
	}
	f = &flight{landed: make(chan struct{})}
	w.flights[id] = f
	w.waiting++
	return f, true, nil
}

// forgetOld drops old flights, which the tally has seen by now.
func (w *statementQueue) forgetOld() {
	for len(w.done) > 0 && (len(w.done) > recent || time.Since(w.flights[w.done[0]].at) > recentTime) {
		delete(w.flights, w.done[0])
		w.done = w.done[1:]
	}
}

func (w *statementQueue) finish(id ledger.Hash, f *flight) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f.at = time.Now()
	w.waiting--
	if f.refused != nil {
		delete(w.flights, id)
	} else {
		w.done = append(w.done, id)
	}
	close(f.landed)
}

// checkProofs refuses an encrypted vote with invalid zero-knowledge proofs. It is the slowest
// check, so it runs last. The refusal does not say which proof failed, because that could leak the
// vote.
func (w *statementQueue) checkProofs(ctx context.Context, st *election.Statement, b *ballot, key *Key) *Refusal {
	if st.Sealed == nil {
		return nil
	}
	select {
	case w.prove <- struct{}{}:
		defer func() { <-w.prove }()
	case <-ctx.Done():
		return refuse(RefusedBusy, "too many other votes are waiting to be checked")
	}
	if key == nil || !w.s.opts.Counts.ProofsHold(key.Election, st, b.registration.Card) {
		return refuse(RefusedProof, "the encrypted vote does not prove that it keeps the rules of the ballot, so it would not count")
	}
	return nil
}

// storeCarrier builds the record that carries a statement and stores it.
func (w *statementQueue) storeCarrier(ctx context.Context, st *election.Statement, b *ballot) (records.Place, *Refusal) {
	select {
	case w.mint <- struct{}{}:
	case <-ctx.Done():
		return records.Place{}, refuse(RefusedBusy, "too many other votes are waiting to be stored")
	}
	payload, err := st.Payload(b.definition, b.registration)
	var carrier records.Input
	if err == nil {
		carrier = records.Make(ctx, w.s.opts.Genesis, records.ToMake{Kind: election.KindVote, Payload: payload, MustCite: b.cite()})
	}
	<-w.mint
	if err == nil {
		var out records.Outcome
		if out, err = w.s.opts.Writer.WriteOne(ctx, carrier); err == nil {
			return records.Place{Origin: out.Ack.Origin, Seq: out.Ack.Seq, Hash: out.Ack.Hash}, nil
		}
	}
	w.s.opts.Log.Warn("a vote was not stored", "event", st.ID(), "error", err)
	return records.Place{}, refuse(RefusedCannot, "the node cannot store it: %s", problem.MessageOf(err))
}
