package recount

import (
	"context"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ballotindex"
	"pyvnode/ledger/record"
)

// Ballot is a ballot or a meeting that was counted and compared with its signed results.
type Ballot struct {
	*election.Definition
	Network    ledger.Hash
	Phase      election.Phase
	Decryption election.Decryption // of a secret ballot's totals
	Skipped    string              // why there is no result to compare, if there is none
	Digest     ledger.Hash         // of the result document, or of a meeting's summary
	Void       bool                // it is an item that was stopped or is invalid, and so has no outcome

	// Totals and Outcomes are by question. Both are nil without a result, and for a meeting. Totals
	// is also nil if the chair declared the outcome without figures.
	Totals   []election.Totals
	Outcomes []election.QuestionOutcome

	Agreeing int           // signed results and summaries that match the recount
	Signed   bool          // one of those, or a signed summary of its meeting, covers Digest
	SignedAt []ledger.Hash // the entries other than its close as of which signed results were counted
	Failures []string
}

// Ballots counts the official ballots and meetings of all networks, oldest first. Unless only is zero,
// it counts just that ballot, and its meeting or its items.
func (l *Ledger) Ballots(ctx context.Context, only record.ContentID) (all []Ballot, err error) {
	for _, n := range slices.Backward(l.networks) {
		t := newTallier(ctx, n)
		var counted []Ballot
		for _, d := range n.selected(only) {
			b := Ballot{Definition: d, Network: n.genesis.Network()}
			if err := t.recount(&b); isUncountable(err) {
				b.fail("it cannot be counted: %v", err)
			} else if err != nil {
				return nil, fmt.Errorf("recount %q: %w", d.Title, err)
			}
			counted = append(counted, b)
		}

		for _, b := range counted {
			b.Signed = t.signed[b.Digest]
			all = append(all, b)
		}
	}
	return all, nil
}

// SlowChecks estimates how often [Ledger.Ballots] will call [Options.Verified].
func (l *Ledger) SlowChecks(only record.ContentID) (checks int) {
	for _, n := range l.networks {
		scope := only
		if b := n.index.Ballot(only); b != nil && b.Item != nil {
			scope = *b.Item // the meeting's summary counts all items
		}
		for _, d := range n.selected(scope) {
			if d.Sealed != nil {
				checks += n.slowChecks[d.ID]
			}
		}
	}
	return checks
}

// selected returns the newest versions of the ballots that [Ledger.Ballots] counts.
func (n *network) selected(only record.ContentID) (all []*election.Definition) {
	isItemOf := func(b *ballotindex.Ballot, meeting record.ContentID) bool {
		return b != nil && b.Item != nil && *b.Item == meeting
	}
	for _, b := range n.official {
		wanted := only == record.ContentID{} || b.ID == only || isItemOf(b, only) || isItemOf(n.index.Ballot(only), b.ID)
		if wanted && n.index.Newest(n.graph, b.ID) == b.ID {
			all = append(all, b.Definition)
		}
	}
	return all
}

func (t *tallier) recount(b *Ballot) error {
	closed, err := t.closed(b.ID)
	if err != nil {
		return err
	}
	result, unbacked := closed, closed
	if closed == nil {
		if result, err = t.brief(b.ID, t.rules); err != nil {
			return err
		}
		if t.index.NeedsBacking(t.graph, t.counter.Domain(), result.Definition.Registrar) {
			unbacked = result
		} else if unbacked, err = t.brief(b.ID, ballotindex.WithoutCosigners(*t.rules)); err != nil {
			return err
		}
	}
	b.Phase = ballotindex.AnnouncedPhase(closed, unbacked)
	b.Decryption = result.Sealed.Decryption()

	if err := t.addResult(b, unbacked); err != nil {
		return err
	}
	if err := t.compareResults(b, result); err != nil {
		return err
	}
	if err := t.compareSummaries(b); err != nil {
		return err
	}

	if b.Decryption == election.DecryptionContradicted {
		b.fail("the trustees' proofs contradict its totals")
	}
	return nil
}

// addResult adds the digest and totals of r to b, or the reason why there are none.
func (t *tallier) addResult(b *Ballot, r *election.Result) (err error) {
	item, void := new(election.Item), ""
	if b.Item != nil && r.Opened != nil {
		if item, void, err = t.itemOf(r); err != nil {
			return err
		}
	}
	b.Void = void != ""

	switch {
	case b.Item != nil && b.Phase == election.PhaseDefined:
		b.Skipped = "this version of the item was not put to the vote"
	case b.Void && (b.Phase != election.PhaseClosed || !r.Known()):
		b.Skipped = void
	case b.Phase != election.PhaseClosed:
		b.Skipped = "it is not closed"
	case b.Meeting != nil:
		b.Digest, err = summaryDigest(t.usualSummary(b.Definition))
	case !r.Known():
		b.Skipped = "its totals are not decrypted"
	default:
		err = t.addTotals(b, r, item.Tellers)
	}
	return err
}

func (t *tallier) addTotals(b *Ballot, r *election.Result, tellers *election.TellersCount) (err error) {
	if b.Digest, err = t.digest(r); err != nil || b.Void {
		return err
	}

	attested := r.Attested(tellers)
	if b.By == "" || (tellers != nil && tellers.Declared == "") {
		for _, q := range attested.Questions {
			b.Totals = append(b.Totals, q.All)
		}
	}
	decisions, _ := t.index.Decisions(t.graph, r, b.Digest, nil)
	b.Outcomes, err = attested.Outcomes(decisions)
	return err
}

func (b *Ballot) fail(format string, args ...any) {
	b.Failures = append(b.Failures, fmt.Sprintf(format, args...))
}
