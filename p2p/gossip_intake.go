package p2p

import (
	"container/list"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// intake is the single path into the ledger for entries that peers push. Entries from gossip and
// from links go through the same steps:
//
//	admit    applies the peer's rate limit
//	prepare  validates the entries in isolation and skips known ones
//	submit   passes them to the store in log order, parking any that arrive early
//	finish   counts new entries, parks those with missing dependencies, builds evidence, replies
//
// Each transport only translates the outcome: GossipSub accepts, ignores or rejects the message,
// and a link replies with done or refused. Pulled entries take a different path ([neighbour.pull]).
type intake struct {
	n         *Network
	turn      chan struct{} // semaphore held while arrivals are passed to the store
	submitted chan submitted

	// newest is the last entry of each log passed to the store. It is bounded in size and guarded
	// by turn.
	newest map[ledger.Origin]ledger.Citation
}

// submitted is an arrival that is waiting to become durable.
type submitted struct {
	*arrival
	pending store.Pending
}

func newIntake(n *Network) *intake {
	return &intake{
		n:         n,
		turn:      make(chan struct{}, 1),
		newest:    map[ledger.Origin]ledger.Citation{},
		submitted: make(chan submitted, queueLength),
	}
}

// outcome is the intake's verdict on an arrival.
type outcome byte

const (
	outcomeTaken   outcome = iota // accepted for storage
	outcomeHeld                   // already in the ledger
	outcomeRefused                // declined for now; sync may deliver it later
	outcomeInvalid                // never sent by an honest node
)

// Reasons for refusing a valid arrival. They are sent to peers.
var (
	errOverLimit = errors.New("entry rate limit exceeded; the entry will be fetched by sync")
	errDisputed  = errors.New("the entry is disputed; it will be fetched if an undisputed entry cites it")
)

// arrival is a run of one or more consecutive entries of one log that a peer pushed.
type arrival struct {
	run    []*ledger.Entry
	from   peer.ID
	route  store.Route
	hops   []uint8        // see [store.Delivery]
	counts *entryCounters // counters of the transport that delivered it
	answer func(error)    // called once, with nil if all entries are durable; may be nil; must not block
	excess bool           // over a rate limit: it is stored only if it is a party's own, and never forwarded

	prepared *store.Prepared
	counted  int // entries already added to counts

	// The remaining fields are owned by parked.
	parked time.Time // when it was parked; zero if never
	need   need      // the entry it is waiting for
	place  *list.Element
}

func (a *arrival) origin() ledger.Origin { return a.run[0].Header.Origin }

func (a *arrival) len() (bytes int) {
	for _, e := range a.run {
		bytes += e.Len()
	}
	return bytes
}

// at returns the entry that the error refers to, or nil.
func (a *arrival) at(invalid *ledger.InvalidError) *ledger.Entry {
	for _, e := range a.run {
		if e.Header.Origin == invalid.Origin && e.Header.Seq == invalid.Seq {
			return e
		}
	}
	return nil
}

// count adds a store result to the counters. Entries counted before the arrival was parked are
// reported as held on resubmission and are not counted twice.
func (a *arrival) count(r store.Result) {
	r.Held -= min(r.Held, a.counted)
	a.counted += r.Joined + r.Held
	a.counts.add(r)
}

// admit applies the peer's rate limit to a message of the given size. It must be called before any
// work is done on the message. A party may exceed the limit, which excess reports.
func (in *intake) admit(from peer.ID, bytes int) (excess bool, err error) {
	cost := 1 + bytes/entryBytes
	switch n := in.n; {
	case n.limits.allowPeer(from, cost):
		return false, nil
	case n.genesis.Names(originOf(from)) && n.limits.allowExcess(cost):
		return true, nil
	}
	return false, errOverLimit
}

// prepare validates an arrival in isolation. An arrival is invalid only if its bytes and the
// genesis document prove it so. Its dependencies may be missing, because a peer need not resend
// refused entries. The error explains a refused or invalid outcome.
func (in *intake) prepare(a *arrival) (outcome, error) {
	n := in.n
	first, last := a.run[0], a.run[len(a.run)-1]
	if first.Header.Network != n.genesis.Network() {
		return outcomeInvalid, fmt.Errorf("%w: entry belongs to another network", errFrame)
	}
	partysOwn := originOf(a.from) == a.origin() && n.genesis.Names(a.origin())
	row, known := n.store.Row(a.origin())
	switch {
	case a.excess && (!partysOwn || first.Header.Seq > row.Size()+parkedEntries): // it could not even be parked
		return outcomeRefused, errOverLimit
	case known && last.Header.Seq < row.Size() && n.holds(last.Citation()):
		a.count(store.Result{Held: len(a.run)})
		return outcomeHeld, nil
	case n.store.Disputed(store.Ref{Origin: a.origin(), Seq: last.Header.Seq}):
		return outcomeRefused, errDisputed
	}
	var err error
	a.prepared, err = n.store.Prepare(a.run, store.EverySignature)
	var invalid *ledger.InvalidError
	switch {
	case errors.As(err, &invalid):
		if e := a.at(invalid); e != nil {
			n.accuseInvalid(e, invalid, a.from)
		}
		return outcomeInvalid, err
	case err != nil:
		return outcomeRefused, err
	case !n.limits.allowOrigin(a.origin(), weigh(a.run)):
		if !partysOwn {
			return outcomeRefused, errOverLimit
		}
		a.excess = true
	}
	a.prepared.SetDelivery(store.Delivery{Route: a.route, From: originOf(a.from), Hops: a.hops})
	return outcomeTaken, nil
}

// submit passes arrivals to the store, followed by any parked arrivals that were waiting for them.
// Arrivals are prepared concurrently and so can be reordered: a run that starts beyond the end of
// its log is parked until its predecessor arrives.
func (in *intake) submit(ctx context.Context, arrivals ...*arrival) {
	select {
	case in.turn <- struct{}{}:
	case <-ctx.Done():
		return
	}
	defer func() { <-in.turn }()
	for len(arrivals) > 0 {
		a := arrivals[0]
		arrivals = arrivals[1:]
		if before, beyond := in.beyond(a.run[0]); beyond {
			in.finishArrival(a, store.Result{}, &store.MissingError{Entry: a.run[0].Citation(), Missing: []ledger.Citation{before}})
			continue
		}
		pending, err := in.n.store.SubmitPrepared(ctx, a.prepared)
		if err != nil {
			h := &a.run[0].Header
			in.n.log.Debug("cannot store entries", "origin", h.Origin, "seq", h.Seq, "entries", len(a.run), "error", err)
			in.finishArrival(a, store.Result{}, err)
			continue
		}
		if len(in.newest) >= limitedNames {
			clear(in.newest)
		}
		in.newest[a.origin()] = a.run[len(a.run)-1].Citation()
		select {
		case in.submitted <- submitted{a, pending}:
		case <-ctx.Done():
			return
		}
		arrivals = append(arrivals, in.n.parked.after(a.run)...)
	}
}

// beyond reports whether e lies beyond the end of its log and does not follow the last submitted
// entry. The store can decide on any other entry immediately: it either extends the log or
// conflicts with it. Entries of this node's own log always go to the store, because they show that
// the log was continued elsewhere. The caller holds turn.
func (in *intake) beyond(e *ledger.Entry) (before ledger.Citation, beyond bool) {
	before, ok := predecessor(e)
	if !ok || before.Origin == in.n.own {
		return before, false
	}
	if row, _ := in.n.store.Row(before.Origin); e.Header.Seq <= row.Size() {
		return before, false
	}
	last := in.newest[before.Origin]
	return before, (last.Seq != before.Seq || last.Hash != before.Hash) && !in.n.holds(before)
}

// run finishes submitted arrivals in order until ctx is done.
func (in *intake) run(ctx context.Context) {
	for {
		select {
		case s := <-in.submitted:
			result, err := s.pending.Wait(ctx)
			in.finishArrival(s.arrival, result, err)
		case <-ctx.Done():
			return
		}
	}
}

// finishArrival handles the store's result for an arrival. If err is nil, all its entries are
// durable.
func (in *intake) finishArrival(a *arrival, result store.Result, err error) {
	answer := a.answer
	a.answer = nil // a parked arrival passes through here again
	a.count(result)
	var missing *store.MissingError
	var fork *store.ForkError
	var double *store.DoubleCitationError
	var invalid *ledger.InvalidError
	switch {
	case errors.As(err, &missing):
		in.park(a, missing.Missing[0])
	case errors.As(err, &fork):
		in.n.accuseFork(fork.Held, fork.Other, a.from)
	case errors.As(err, &double):
		in.n.accuseDouble(double, a.from)
	case errors.As(err, &invalid):
		if e := a.at(invalid); e != nil {
			in.n.accuseLinked(e, invalid, a.from)
		}
	}
	if answer != nil {
		answer(err)
	}
}

// park holds an arrival until a missing dependency is stored. If gossip does not deliver the
// dependency soon, the node syncs with the peer that sent the arrival.
func (in *intake) park(a *arrival, missing ledger.Citation) {
	n := in.n
	if !n.parked.add(a, missing) {
		n.log.Debug("no room to park entries", "origin", a.origin(), "seq", a.run[0].Header.Seq, "entries", len(a.run))
	} else if n.holds(missing) { // stored in the meantime; the next change may be a long way off
		select {
		case n.retry <- struct{}{}:
		default:
		}
	}
	if n.asking.CompareAndSwap(false, true) {
		time.AfterFunc(pullDelay, func() {
			n.asking.Store(false)
			if entries, _ := n.parked.size(); entries > 0 {
				if b := n.neighbour(a.from); b != nil {
					b.kick()
				}
			}
		})
	}
}

// unpark resubmits the parked arrivals whose known missing dependency has been stored.
func (in *intake) unpark(ctx context.Context) {
	if entries, _ := in.n.parked.size(); entries > 0 {
		in.submit(ctx, in.n.parked.ready(in.n.store.Row, in.n.holds)...)
	}
}

// predecessor returns a citation, without height, of the entry before e. ok is false for the first
// entry of a log.
func predecessor(e *ledger.Entry) (c ledger.Citation, ok bool) {
	if e.Header.Seq == 0 {
		return c, false
	}
	return ledger.Citation{Origin: e.Header.Origin, Seq: e.Header.Seq - 1, Hash: e.Header.Prev}, true
}
