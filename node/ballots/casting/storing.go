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
	"pyvnode/node/ballots"
	"pyvnode/node/problem"
	"pyvnode/node/records"
)

// ended says in words why votes of a card have ended.
var ended = map[RefusalReason]string{
	RefusedClosed:    "the ballot is closed",
	RefusedWithdrawn: "the registration was withdrawn",
	RefusedReplaced:  "the voter has another card now, or votes at a desk",
	RefusedCounting:  "voting has ended, because the trustees have started the count",
	RefusedSecrecy:   "the card is for a secret ballot, and an amendment has made the votes less secret",
}

// refuseUseless refuses a new statement that would count for nothing: its record would only fill the
// ledger. Two votes with one number would annul each other.
func (b *ballot) refuseUseless(st *election.Statement, h *Held) *Refusal {
	votes := st.Action == election.ActionCast || st.Action == election.ActionUncast
	switch {
	case st.Action == election.ActionChallenge:
		return nil // at any time, also of a card that was replaced
	case h.Ended != "":
		return refuse(h.Ended, "%s", cmp.Or(ended[h.Ended], string(h.Ended)))
	case votes && b.open == nil:
		return refuse(RefusedBeforeOpen, "the ballot is not open yet")
	case votes && h.Spent:
		return refuse(RefusedLimit, "the card's vote cannot be changed any more: in this ballot %s", ballots.Replaceable(b.definition.Overwrite))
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
	case o.LeftOut:
		return refuse(RefusedCounting, prefix+"the trustees have started the count without it")
	case o.Refused == "":
		return nil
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
	prove chan struct{} // has room for those whose proofs are checked
	mint  chan struct{} // has room for those whose proof of work is sought

	mu      sync.Mutex
	flights map[ledger.Hash]*flight // by event ID: those under way, and those stored lately
	done    []ledger.Hash           // that were stored, oldest first
	waiting int                     // flights under way
}

// flight is a statement on its way.
type flight struct {
	landed  chan struct{} // closed when the rest is set
	at      time.Time
	place   records.Place
	refused *Refusal
}

func newStatementQueue(s *Server) *statementQueue {
	return &statementQueue{s: s, prove: make(chan struct{}, atOnce()), mint: make(chan struct{}, 1), flights: map[ledger.Hash]*flight{}}
}

// store puts a statement into the node's log. If it is on its way already, or was stored lately, it
// becomes no second record: a voter's program that got no answer asks again.
func (w *statementQueue) store(ctx context.Context, st *election.Statement, b *ballot, h *Held) (at records.Place, isNew bool, refused *Refusal) {
	id := st.ID()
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
		return at, false, refuse(RefusedBusy, "the statement is still on its way")
	}
}

// begin returns the flight of a statement, and whether the caller has to make it.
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
	case w.waiting == queue:
		return nil, false, refuse(RefusedBusy, "%d others wait to be stored", queue)
	case !w.s.limits.stores(b.registration.ID):
		return nil, false, refuse(RefusedTooMany, "this card was used too often in a short time")
	}
	f = &flight{landed: make(chan struct{})}
	w.flights[id] = f
	w.waiting++
	return f, true, nil
}

// forgetOld forgets what was stored a while ago: the counts have it by now.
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

// checkProofs refuses a sealed vote whose proofs do not hold. That takes longer than all other checks, so it comes
// after them. The refusal does not say which proof it is, because that could tell something of the vote.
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
	if key == nil || !w.s.o.Counts.ProofsHold(key.Election, st, b.registration.Card) {
		return refuse(RefusedProof, "the encrypted vote does not prove that it keeps the rules of the ballot, so it would not count")
	}
	return nil
}

// storeCarrier makes the carrier of a statement and stores it.
func (w *statementQueue) storeCarrier(ctx context.Context, st *election.Statement, b *ballot) (records.Place, *Refusal) {
	select {
	case w.mint <- struct{}{}:
	case <-ctx.Done():
		return records.Place{}, refuse(RefusedBusy, "too many other votes are waiting to be stored")
	}
	payload, err := st.Payload(b.definition, b.registration)
	var carrier records.Input
	if err == nil {
		carrier = records.Make(ctx, w.s.o.Genesis, records.ToMake{Kind: election.KindVote, Payload: payload, MustCite: b.cite()})
	}
	<-w.mint
	if err == nil {
		var out records.Outcome
		if out, err = w.s.o.Writer.WriteOne(ctx, carrier); err == nil {
			return records.Place{Origin: out.Ack.Origin, Seq: out.Ack.Seq, Hash: out.Ack.Hash}, nil
		}
	}
	w.s.o.Log.Warn("a vote was not stored", "event", st.ID(), "error", err)
	return records.Place{}, refuse(RefusedCannot, "the node cannot store it: %s", problem.MessageOf(err))
}
