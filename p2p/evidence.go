package p2p

import (
	"cmp"
	"errors"
	"fmt"
	"iter"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
)

// When a node finds that an origin's signed statements are inconsistent, it builds evidence, stores
// it and publishes it with priority. Evidence always accuses the signer, never the peer that
// relayed the entries.

// accuseFork builds evidence of equivocation from two different entries at one position. Either
// entry may lack its record. A withheld entry is no evidence; the own-head check decides on its [rival].
func (n *Network) accuseFork(held, other *ledger.Entry, from peer.ID) {
	if !n.withheld.hides(held.Header.Origin, held.Header.Seq) {
		n.accuse(from)(proof.Fork(n.genesis, held, other))
	}
}

// accuseDouble builds evidence that an origin cited both branches of a fork. It reports whether it
// succeeded.
func (n *Network) accuseDouble(double *store.DoubleCitationError, from peer.ID) bool {
	ev, err := n.store.ProveDoubleCitation(n.ctx, double)
	n.accuse(from)(ev, err)
	return err == nil
}

// accuseInvalid builds evidence from an entry that is invalid given only its bytes and the genesis
// document. Often there is none, because the bytes are not validly signed.
func (n *Network) accuseInvalid(e *ledger.Entry, why *ledger.InvalidError, from peer.ID) {
	if why.Reason == ledger.ReasonSignature || why.Reason == ledger.ReasonNetwork || !e.VerifySignature() {
		return
	}
	n.accuse(from)(proof.InvalidEntry(n.genesis, e))
}

// accuseLinked builds evidence from a signed entry that is inconsistent with the entries it builds
// on, all of which must be stored.
func (n *Network) accuseLinked(e *ledger.Entry, why *ledger.InvalidError, from peer.ID) {
	h := &e.Header
	if !e.VerifySignature() {
		return
	}
	var prev *ledger.Entry
	if h.Seq > 0 {
		held, err := n.store.Get(n.ctx, store.Ref{Origin: h.Origin, Seq: h.Seq - 1})
		if err != nil {
			n.log.Error("cannot build evidence", "origin", h.Origin, "seq", h.Seq, "error", err)
			return
		}
		prev = held.Entry
	}
	accuse := n.accuse(from)
	switch why.Reason {
	case ledger.ReasonPrev:
		if prev == nil {
			accuse(proof.BadRoot(n.genesis, nil, e, n.leaves(h.Origin)))
			return
		}
		if n.withheld.hides(h.Origin, prev.Header.Seq) { // as in accuseFork
			return
		}
		leaves := n.leaves(h.Origin)
		held, err := proof.NewClaim(prev, h.Seq-1, leaves)
		if err == nil {
			var named proof.Claim
			if named, err = proof.NewClaim(e, h.Seq-1, leaves); err == nil {
				accuse(proof.Conflict(n.genesis, h.Seq-1, held, named))
				return
			}
		}
		accuse(nil, err)
	case ledger.ReasonRoot:
		accuse(proof.BadRoot(n.genesis, prev, e, n.leaves(h.Origin)))
	case ledger.ReasonHeight:
		accuse(proof.BadHeight(n.genesis, prev, e))
	case ledger.ReasonCitation:
		for _, c := range h.Seen {
			cited, err := n.store.Get(n.ctx, store.Ref{Origin: c.Origin, Seq: c.Seq})
			if err == nil && cited.Hash == c.Hash && cited.Header.Height != c.Height {
				accuse(proof.BadCitation(n.genesis, e, cited.Entry))
				return
			}
		}
	case ledger.ReasonRepeated:
		n.accuseRepeated(e, accuse)
	default:
		accuse(proof.InvalidEntry(n.genesis, e))
	}
}

func (n *Network) accuseRepeated(e *ledger.Entry, accuse func(*proof.Evidence, error)) {
	facts, err := (&ledger.Checker{Genesis: n.genesis}).Check(e)
	if err != nil {
		accuse(nil, err)
		return
	}
	refs, err := n.store.ByContent(n.ctx, e.Header.Kind, facts.ContentID)
	for _, ref := range refs {
		if ref.Origin != e.Header.Origin || ref.Seq >= e.Header.Seq {
			continue
		}
		first, err := n.store.Get(n.ctx, ref)
		if err != nil {
			accuse(nil, err)
			return
		}
		accuse(proof.Repeated(n.genesis, first.Entry, e, n.leaves(e.Header.Origin)))
		return
	}
	accuse(nil, errors.Join(errors.New("the first copy is not stored"), err))
}

// accuseSignature builds evidence from an entry with a bad signature that was accepted as part of a
// hash-chained range. A later signed entry commits to it.
func (n *Network) accuseSignature(bad *ledger.InvalidError) {
	e, err := n.store.Get(n.ctx, store.Ref{Origin: bad.Origin, Seq: bad.Seq})
	if err != nil {
		n.log.Error("cannot build evidence", "origin", bad.Origin, "seq", bad.Seq, "error", err)
		return
	}
	for head, err := range n.store.Log(n.ctx, bad.Origin, bad.Seq+1, ^uint64(0)) {
		if err != nil {
			n.log.Error("cannot build evidence", "origin", bad.Origin, "seq", bad.Seq, "error", err)
			return
		}
		if head.VerifySignature() {
			n.accuse("")(proof.BadSignature(n.genesis, bad.Seq, e.Entry, head, n.leaves(bad.Origin)))
			return
		}
	}
}

// leaves yields the entry hashes of a log, which are the leaves of its Merkle tree.
func (n *Network) leaves(o ledger.Origin) proof.Leaves {
	return func(from, to uint64) iter.Seq2[ledger.Hash, error] {
		return func(yield func(ledger.Hash, error) bool) {
			for e, err := range n.store.Log(n.ctx, o, from, to) {
				if err != nil {
					yield(ledger.Hash{}, err)
					return
				}
				if !yield(e.Hash, nil) {
					return
				}
			}
		}
	}
}

// accuse returns a function that handles the result of building evidence.
func (n *Network) accuse(from peer.ID) func(*proof.Evidence, error) {
	return func(ev *proof.Evidence, err error) {
		if err != nil {
			n.log.Debug("cannot build evidence from the peer's data", "peer", from, "error", err)
			return
		}
		if n.accusable(ev.Origin()) {
			n.storeEvidence(ev, from)
		}
	}
}

// storeEvidence stores verified evidence and publishes it if it is new.
func (n *Network) storeEvidence(ev *proof.Evidence, from peer.ID) {
	held := n.store.EvidenceOf(ev.Origin())
	again := held != nil
	added, err := n.store.AddEvidence(n.ctx, ev)
	if err != nil {
		if n.ctx.Err() == nil {
			n.log.Error("cannot store evidence", "origin", ev.Origin(), "error", err)
		}
		return
	}
	if !added {
		return
	}
	if more, ok := n.faultLog.mayLog(); ok || n.genesis.Names(ev.Origin()) {
		n.log.Warn("an origin broke the rules; its log is frozen", "origin", ev.Origin(), "seq", ev.Seq(), "evidence", ev.ID(), "what", ev.String(), "peer", from, "others", more)
	}
	if ev.Origin() == n.own {
		n.log.Error("this node's own log is frozen; signing has stopped", "seq", ev.Seq(), "what", ev.String())
	}
	if (again && held.Seq() == ev.Seq()) || len(ev.Bytes()) > MaxGossipBytes {
		// Do not gossip evidence that is too large, or that leaves the freeze where it was: nodes
		// that have the earlier evidence gain nothing from it. Sync delivers it instead.
		return
	}
	select {
	case n.gossip.accuse <- ev:
	default: // peers get it by sync
	}
}

// accusable reports whether evidence against an origin is accepted from any peer, which is the case
// if the genesis document names the origin or the store knows it. Keys are free, so in an open
// network anyone could otherwise produce evidence against unlimited new origins. Evidence against
// other origins is accepted only if an entry cites an entry it disputes ([neighbour.disputes]).
func (n *Network) accusable(o ledger.Origin) bool {
	return n.store.Accusable(o)
}

// blame handles an error from a pull. It builds evidence of a fork or a double citation, and drops
// a peer that sent data it must have known to be invalid.
func (n *Network) blame(id peer.ID, err error) {
	var fork *store.ForkError
	var double *store.DoubleCitationError
	var invalid *ledger.InvalidError
	switch {
	case errors.As(err, &fork):
		n.accuseFork(fork.Held, fork.Other, id)
	case errors.As(err, &double):
		if !n.accuseDouble(double, id) {
			n.drop(id, err)
		}
	case errors.As(err, &invalid):
		n.drop(id, err) // honest nodes forward only validated entries
	}
}

// readEvidence parses and verifies evidence that a peer sent.
func (n *Network) readEvidence(body []byte) (*proof.Evidence, error) {
	ev, err := proof.ParseEvidence(body)
	if err == nil {
		err = ev.Verify(n.genesis)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errFrame, err)
	}
	return ev, nil
}

// exchangeEvidence fetches the evidence that the peer's rows mention and this node lacks. It also
// sends evidence that the peer lacks and cannot know to request. Each piece that the peer claims
// but does not deliver decrements *claims. At zero, requests stop and the peer is penalised.
func (b *neighbour) exchangeEvidence(s *session, theirs ledger.Frontier, claims *int) error {
	n := b.n
	for i := range theirs {
		row := &theirs[i]
		if err := b.tellEvidence(s, row); err != nil {
			return err
		}
		if row.Frozen == nil || *claims == 0 || !n.accusable(row.Origin) || !n.betterEvidence(row.Origin, row.Frozen) {
			continue
		}
		has, err := b.askEvidence(s, row.Origin)
		if err != nil {
			return err
		}
		if !has {
			if *claims--; *claims == 0 {
				n.scores.note(b.id, 0, 0)
			}
		}
	}
	return nil
}

// betterEvidence reports whether f takes precedence over the locally known evidence.
func (n *Network) betterEvidence(o ledger.Origin, f *ledger.Freeze) bool {
	ev := n.store.EvidenceOf(o)
	return ev == nil || cmp.Or(cmp.Compare(f.Seq, ev.Seq()), f.Evidence.Compare(ev.ID())) < 0
}

// askEvidence fetches the peer's evidence against an origin and stores it, subject to rate limits.
// It reports whether the peer has any.
func (b *neighbour) askEvidence(s *session, o ledger.Origin) (has bool, err error) {
	n := b.n
	if !n.limits.allowEvidence(o, false) {
		return true, nil
	}
	p := entryRef{origin: o}
	kind, body, err := s.ask(frameEvidence, p.append(nil))
	if err != nil || kind != frameEvidence {
		return false, err
	}
	ev, err := n.readEvidence(body)
	if err == nil && ev.Origin() != o {
		err = fmt.Errorf("%w: unsolicited evidence against %v", errFrame, ev.Origin())
	}
	if err != nil {
		n.drop(b.id, err)
		return false, err
	}
	if n.limits.allowEvidence(o, true) {
		n.storeEvidence(ev, b.id)
	}
	return true, nil
}

// tellEvidence sends the peer evidence that disputes entries its row shows as good. This is needed
// only when nothing undisputed remains of the log, so that the local frontier omits it.
func (b *neighbour) tellEvidence(s *session, row *ledger.Row) error {
	n := b.n
	ev := n.store.EvidenceOf(row.Origin)
	if ev == nil || (row.Frozen != nil && cmp.Or(cmp.Compare(ev.Seq(), row.Frozen.Seq), ev.ID().Compare(row.Frozen.Evidence)) >= 0) {
		return nil
	}
	if _, shown := n.store.Row(row.Origin); shown {
		return nil
	}
	kind, _, err := s.ask(frameAccuse, ev.Bytes())
	if err == nil && kind != frameNone {
		err = unexpected(kind)
	}
	return err
}

func (n *Network) answerAccuse(f *framer, from peer.ID, body []byte) error {
	ev, err := proof.ParseEvidence(body)
	if err != nil {
		return fmt.Errorf("%w: %w", errFrame, err)
	}
	o := ev.Origin()
	held := n.store.EvidenceOf(o)
	isBetter := held == nil || held.Compare(ev) > 0
	if isBetter && n.accusable(o) && n.limits.allowEvidence(o, false) {
		if err := ev.Verify(n.genesis); err != nil {
			return fmt.Errorf("%w: %w", errFrame, err)
		}
		if n.limits.allowEvidence(o, true) {
			n.storeEvidence(ev, from)
		}
	}
	return f.send(frameNone, nil)
}

// disputes reports whether a cited entry is in the disputed part of its log. If the cited origin is
// unknown here, it first asks the peer for evidence against that origin. The peer must hold
// everything that its entries cite, so it must be able to supply the evidence. An attacker cannot
// invent such origins for free: each must be cited by an entry, which costs a proof of work.
func (b *neighbour) disputes(s *session, c ledger.Citation) (bool, error) {
	if !b.n.accusable(c.Origin) {
		if _, err := b.askEvidence(s, c.Origin); err != nil {
			return false, err
		}
	}
	return b.n.store.Disputed(store.Ref{Origin: c.Origin, Seq: c.Seq}), nil
}

func (n *Network) answerEvidence(f *framer, o ledger.Origin) error {
	if ev := n.store.EvidenceOf(o); ev != nil {
		return f.send(frameEvidence, ev.Bytes())
	}
	return f.send(frameNone, nil)
}
