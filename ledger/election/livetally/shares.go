package livetally

import (
	"maps"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/store"
)

// shared processes a partial decryption, and reports whether this node must cite it.
//
// A ballot's summary uses only the partial decryptions in the causal past of the registrar's log, so
// the registrar must cite them. A registrar that is a cosigner cites every record anyway, but any
// other registrar might never write again after the close. Origins that the genesis document does not
// name are ignored, so that they cannot make the registrar write.
func (b *board) shared(f fact) bool {
	of := b.ballots[f.event.Ballot]
	if of == nil || of.Registrar != b.own || slices.Contains(b.rules.Cosigners, b.own) {
		return false
	}
	if f.at.Origin == b.own || !b.rules.Names(f.at.Origin) {
		return false
	}

	b.shares[f.at.Origin] = f
	return true
}

// uncitedShares returns the citations that this node's next entry needs to have the other parties'
// partial decryptions in its causal past. It deletes from b.shares those that are already in the
// causal past of this node's log.
func (b *board) uncitedShares(g *count.Graph, held *store.Held) map[ledger.Origin]uint64 {
	log, ok := g.LogOf(b.own)
	if !ok || len(b.shares) == 0 {
		return nil
	}

	head := g.Tail(g.Chains(log)[0])
	maps.DeleteFunc(b.shares, func(_ ledger.Origin, f fact) bool { return g.InPast(f.id, head) })

	cite := map[ledger.Origin]uint64{}
	for origin, f := range b.shares {
		disputed := held.Disputed(store.Ref{Origin: origin, Seq: f.at.Seq})
		if !disputed && len(cite) < ledger.MaxSeen {
			cite[origin] = f.at.Seq
		}
	}
	return cite
}
