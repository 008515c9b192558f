package cosign

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

const (
	maxAsked  = 16              // connected peers that are asked when somebody wants a receipt
	fetchTime = 8 * time.Second // for each of them, so that one that hangs leaves time for others
)

// Checkpoints provides the cosigned checkpoints of one network, the current or an earlier one.
type Checkpoints struct {
	service   *Service
	store     *store.Store
	genesis   *ledger.Genesis
	live      *livecount.Ledger // nil if the network has ended
	certified bool              // it has ended, and a quorum signed its final ledger

	finalSizes atomic.Pointer[map[ledger.Origin]uint64] // set by [Service.Finalize]

	kept      *kept
	last      *signedSizes
	gathering chan struct{} // held while collecting cosignatures
}

// Files names the files of one network. If a name is empty, that state is only kept in memory.
type Files struct {
	Signed  string // the sizes of the checkpoints that this node has cosigned
	Kept    string // the newest checkpoints that a quorum has signed
	History string // the directory of earlier ones
}

func (s *Service) newCheckpoints(in *store.Store, files Files) *Checkpoints {
	n := &Checkpoints{
		service:   s,
		store:     in,
		genesis:   in.Genesis(),
		kept:      newKept(in, files.Kept),
		last:      &signedSizes{file: files.Signed, rules: &in.Genesis().Rules},
		gathering: make(chan struct{}, 1),
	}
	n.kept.history = history{files.History}
	if err := n.kept.load(); err != nil {
		s.o.Log.Warn("saved checkpoints are unreadable, and will be requested from peers", "error", err)
	}
	return n
}

func (n *Checkpoints) ended() bool { return n.live == nil }

// Covered returns the number of entries of a log that a new checkpoint can cover: the confirmed ones.
// In a final ledger, and without cosigners, it covers all undisputed entries.
func (n *Checkpoints) Covered(o ledger.Origin) uint64 {
	if sizes := n.finalSizes.Load(); sizes != nil {
		return (*sizes)[o]
	}
	if n.genesis.Quorum > 0 && !n.ended() {
		return n.live.Log(o).Confirmed
	}
	info, _ := n.store.LogInfo(o)
	return info.Undisputed
}

// Checkpoint returns a checkpoint that covers an entry and is signed by a quorum of cosigners. If this
// node has none, it asks the log's origin and then other peers. The error may be an
// [*records.UnconfirmedError] or a [*proof.CosignersError], in which case waiting can help.
func (n *Checkpoints) Checkpoint(ctx context.Context, o ledger.Origin, seq uint64) (*proof.Signed, error) {
	if c := n.kept.covering(ctx, o, seq); c != nil {
		return c, nil
	}
	at := store.Ref{Origin: o, Seq: seq}
	if !n.ended() && livecount.Counting(ctx, n.live) {
		return nil, &records.UnconfirmedError{Origin: o, Seq: seq, Counting: true}
	}
	if !n.ended() && seq >= n.Covered(o) && !n.store.Disputed(at) {
		return nil, &records.UnconfirmedError{Origin: o, Seq: seq}
	}

	sources := n.connectedSources(o, maxAsked)
	if !n.ended() {
		for _, party := range append([]ledger.Origin{o}, n.genesis.Cosigners...) {
			if party != n.service.o.Own && !slices.Contains(sources, party.PeerID()) {
				sources = append(sources, party.PeerID())
			}
		}
	}

	c, err := n.obtain(ctx, at, sources)
	switch {
	case err == nil:
		return c, nil
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	}
	return nil, n.explainMissing(at, err)
}

// connectedSources returns the peers to ask for a log's checkpoint: its origin if that is connected,
// and some others at random, parties first.
func (n *Checkpoints) connectedSources(o ledger.Origin, limit int) []peer.ID {
	connected := n.service.o.Host.Network().Peers()
	var origin, parties, others []peer.ID
	for _, i := range rand.Perm(len(connected)) {
		id := connected[i]
		switch key, err := ledger.ParseOrigin(id.String()); {
		case err != nil: // not a node
		case key == o:
			origin = append(origin, id)
		case n.genesis.Names(key):
			parties = append(parties, id)
		default:
			others = append(others, id)
		}
	}
	all := slices.Concat(origin, parties, others)
	return all[:min(len(all), limit)]
}

// obtain is like local, and then tries peers in order. If all fail, it returns the local error.
func (n *Checkpoints) obtain(ctx context.Context, at store.Ref, sources []peer.ID) (*proof.Signed, error) {
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	c, localErr := n.local(ctx, at)
	if localErr == nil {
		return c, nil
	}

	select {
	case n.service.asking <- struct{}{}:
		defer func() { <-n.service.asking }()
	case <-ctx.Done():
		return nil, localErr
	}
	for _, id := range sources {
		c, err := n.fetch(ctx, id, at)
		if err == nil {
			return c, nil
		}
		n.service.o.Log.Debug("a peer sent no checkpoint", "peer", id, "origin", at.Origin, "seq", at.Seq, "error", err)
	}
	return nil, localErr
}

// local returns the kept checkpoint or, for this node's own log, collects a new one.
func (n *Checkpoints) local(ctx context.Context, at store.Ref) (*proof.Signed, error) {
	if c := n.kept.covering(ctx, at.Origin, at.Seq); c != nil {
		return c, nil
	}
	if at.Origin == n.service.o.Own {
		return n.gather(ctx, at.Seq)
	}
	return nil, errors.New("this node has no checkpoint that covers the entry")
}

// fetch gets a checkpoint from one peer, and keeps it.
func (n *Checkpoints) fetch(ctx context.Context, id peer.ID, at store.Ref) (*proof.Signed, error) {
	ctx, cancel := context.WithTimeout(ctx, fetchTime)
	defer cancel()
	q := &request{Of: new(entry(at))}
	if n.ended() {
		q = &request{Ended: &endedEntry{n.genesis.Network(), entry(at)}}
	}
	c, err := n.service.ask(ctx, id, n.genesis, q)
	if err != nil {
		return nil, err
	}
	if c.Origin != at.Origin || c.Size <= at.Seq {
		return nil, errors.New("it sent a different checkpoint from the one requested")
	}

	n.awaitBriefly(ctx, func() bool { // a checkpoint can overtake its newest entries
		info, _ := n.store.LogInfo(c.Origin)
		return c.Size <= info.Undisputed || n.store.EvidenceOf(c.Origin) != nil
	})
	return c, n.keep(ctx, c)
}

// awaitBriefly gives replication and counting a moment to meet a condition, and reports whether they did.
func (n *Checkpoints) awaitBriefly(ctx context.Context, met func() bool) bool {
	if n.ended() {
		return met()
	}
	ctx, cancel := context.WithTimeout(ctx, seenTime)
	defer cancel()
	return records.Await(ctx, n.store, n.live, met) || met() // [Service.Finalize] does not end the wait
}

// keep verifies a checkpoint and saves it. A full disk does not prevent receipts.
func (n *Checkpoints) keep(ctx context.Context, c *proof.Signed) error {
	warn := func(err error) { n.service.o.Log.Warn("cannot save a checkpoint as proof of time", "error", err) }
	if err := n.kept.add(ctx, c, warn); err != nil {
		return err
	}
	n.save()
	return nil
}

func (n *Checkpoints) save() {
	if err := n.kept.save(); err != nil {
		n.service.o.Log.Warn("cannot save the checkpoints for later receipts", "error", err)
	}
}

// explainMissing says why an entry has no checkpoint, and how else to prove it.
func (n *Checkpoints) explainMissing(at store.Ref, cause error) error {
	const (
		export = "an export of the ledger lets anyone verify the record"
		forked = "%s forked its log or revoked its key, and no reachable node has a checkpoint that covers entry %d"
	)
	writer := n.genesis.Parties.Of(at.Origin)
	switch {
	case n.store.Disputed(at) && store.KeepsDisputed(n.genesis, at.Origin):
		const hint = "keep this data directory, and any export from before the fork: they have the signed entry"
		return problem.Refuse(problem.ClassNotFound, records.NoCheckpoint, hint, forked, writer, at.Seq)
	case n.store.EvidenceOf(at.Origin) != nil:
		return problem.Refuse(problem.ClassNotFound, records.NoCheckpoint, export, forked, writer, at.Seq).Try(problem.ExportEntries)
	case n.ended() && !n.canBeSigned(at.Origin):
		return problem.Refuse(problem.ClassNotFound, records.NoCheckpoint, export,
			"this entry's network has ended, no reachable node has a checkpoint that covers it, and none can be signed any more",
		).Try(problem.ExportEntries)
	case n.ended():
		return problem.Refuse(problem.ClassNotFound, "network-ended", "try again while its parties are online; otherwise "+export,
			"this entry's network has ended, and no cosigned checkpoint covers it").Try(problem.ExportEntries)
	case at.Origin == n.service.o.Own:
		return cause
	}
	return &writerNeededError{writer, proof.CosignersError{Quorum: n.genesis.Quorum}}
}

// canBeSigned reports whether a log of an ended network can still get a new checkpoint. That needs the
// keys of its writer and of a quorum, and a party's key is gone if the current network has dropped it.
func (n *Checkpoints) canBeSigned(writer ledger.Origin) bool {
	dropped := func(o ledger.Origin) bool { return n.genesis.Names(o) && !n.service.genesis.Names(o) }
	if dropped(writer) || (n.genesis.Quorum > 0 && !n.certified) {
		return false
	}
	remaining := slices.DeleteFunc(slices.Clone(n.genesis.Cosigners), dropped)
	return len(remaining) >= n.genesis.Quorum
}

// writerNeededError reports that a confirmed entry has no checkpoint, which only its writer can start.
type writerNeededError struct {
	writer string
	cause  proof.CosignersError
}

func (e *writerNeededError) Error() string {
	return fmt.Sprintf("no reachable node has a checkpoint that covers this record, and its writer %s did not provide one", e.writer)
}

func (e *writerNeededError) Unwrap() error { return &e.cause }
