package ballotindex

import (
	"cmp"
	"iter"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
)

// Counter counts one ballot over the causal past of an entry or, if at is nil, over the whole ledger.
type Counter func(at *election.Place) (*election.Result, error)

// ClosedResult returns the result of the valid close among a ballot's candidate closes, or nil if
// none is valid. The close need not be backed yet.
func ClosedResult(closes []election.Place, countAt Counter) (closed *election.Result, err error) {
	several := false
	for _, at := range closes {
		r, err := countAt(&at)
		if err != nil {
			return nil, err
		}
		if r.Close != nil {
			closed = cmp.Or(closed, r)
			several = several || r.Close.Hash != closed.Close.Hash
		}
	}
	if !several {
		return closed, nil
	}

	// The registrar's log forked, and the whole ledger shows which branch counts.
	whole, err := countAt(nil)
	if err != nil || whole.Close != nil {
		return whole, err
	}
	return closed, nil
}

// WithoutCosigners returns rules under which every entry counts, whether it is backed or not.
func WithoutCosigners(rules ledger.Rules) *ledger.Rules {
	rules.Cosigners = nil
	rules.Quorum = 0
	return &rules
}

// AnnouncedPhase returns a ballot's phase according to its registrar. closed is the ballot's
// [ClosedResult]. If closed is nil, unbacked must be the count under [WithoutCosigners], unless the
// registrar [Index.NeedsBacking].
func AnnouncedPhase(closed, unbacked *election.Result) election.Phase {
	switch {
	case closed != nil:
		return election.PhaseClosed
	case unbacked.Closing != nil:
		return election.PhaseClosing
	case unbacked.Opened != nil:
		return election.PhaseOpen
	}
	return election.PhaseDefined
}

// StatedResults yields the results that parties stated for r's ballot, in log order, and whether
// each one counts. Only a cosigner's first statement counts. For a closed ballot, that is its first
// statement about the close.
func StatedResults(rules *ledger.Rules, r *election.Result, stated []election.StatedResult) iter.Seq2[election.StatedResult, bool] {
	sorted := slices.SortedFunc(slices.Values(stated), func(a, b election.StatedResult) int {
		return cmp.Or(a.Entry.Origin.Compare(b.Entry.Origin), cmp.Compare(a.Entry.Seq, b.Entry.Seq), a.Entry.Hash.Compare(b.Entry.Hash))
	})

	return func(yield func(election.StatedResult, bool) bool) {
		spoken := map[ledger.Origin]bool{}
		for _, s := range sorted {
			origin := s.Entry.Origin
			relevant := r.Close == nil || s.At == r.Domain.Hash
			if !yield(s, relevant && !spoken[origin] && slices.Contains(rules.Cosigners, origin)) {
				return
			}
			spoken[origin] = spoken[origin] || relevant
		}
	}
}

// DecisionRecords returns the decisions about a closed ballot's result, whose document has the given
// digest, in log order (rule M8). Each has that result in its causal past: the close and, in a
// secret ballot, enough partial decryptions. If upTo is not nil, only the past of that entry is
// considered.
func (x *Index) DecisionRecords(g *count.Graph, r *election.Result, digest ledger.Hash, upTo *election.Place) (all []Record) {
	if r.Close == nil || (r.Sealed != nil && r.Sealed.Settled == nil) {
		return nil
	}
	b := x.ballots[r.Definition.ID]
	closed, ok := g.Find(r.Close.Origin, r.Close.Seq, r.Close.Hash)
	if b == nil || !ok {
		return nil
	}

	for _, d := range b.Decided {
		decrypted := r.Sealed == nil || d.At.Seq >= r.Sealed.Settled.Seq
		if d.Event.Decision.Digest == digest && g.Precedes(closed, d.ID) && decrypted {
			all = append(all, d)
		}
	}
	if upTo == nil {
		return oneBranch(g, all, x.backed) // so that a forked log cannot decide twice
	}

	end, ok := g.Find(upTo.Origin, upTo.Seq, upTo.Hash)
	if !ok {
		return nil
	}
	all = slices.DeleteFunc(all, func(d Record) bool { return !g.InPast(d.ID, end) })
	return oneBranch(g, all, func(id count.ID) bool { return g.Precedes(id, end) })
}

// Decisions returns the content of [Index.DecisionRecords], and the position of the last record.
func (x *Index) Decisions(g *count.Graph, r *election.Result, digest ledger.Hash, upTo *election.Place) (all []election.Decision, last uint64) {
	for _, d := range x.DecisionRecords(g, r, digest, upTo) {
		all = append(all, *d.Event.Decision)
		last = d.At.Seq
	}
	return all, last
}
