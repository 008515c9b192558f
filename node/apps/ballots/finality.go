package ballots

import (
	"context"
	"fmt"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/store"
)

// Settled reports whether a close needs no further confirmation, so that its result may be announced
// and acted on. An empty or unknown value is not settled.
func Settled(f Finality) bool {
	return f == Final || f == livetally.FinalLapsed || f == livetally.OnePartysWord
}

// summaryFinality returns the finality of a summary as of an entry of the office's log.
//
// That entry is often a witness entry, which is never confirmed on an idle network, because
// cosigners do not respond to witness entries. The function then returns the finality of the
// office's last ordinary record. That is enough, because the office's closes, notes and decisions
// are all ordinary records, and each signature of the summary cites the witness entry.
func (o *OfficeReader) summaryFinality(ctx context.Context, at election.Place) (Finality, error) {
	for {
		if f := o.tallies.Certainty(at); Settled(f) || at.Seq == 0 {
			return f, nil
		}

		e, err := o.reader.Store().Exact(ctx, store.Ref{Origin: at.Origin, Seq: at.Seq}, at.Hash)
		if err != nil {
			return "", fmt.Errorf("find out whether the summary is final: %w", err)
		}
		if e.Header.Kind != ledger.KindWitness {
			return Provisional, nil
		}

		at.Seq--
		at.Hash = e.Header.Prev
	}
}

// InDoubt reports whether a count cannot be trusted even if it is settled: the trustees' proofs
// contradict its totals, or both branches of a forked log are backed.
func (t *Tally) InDoubt() bool {
	return t.Decryption == election.DecryptionContradicted || (t.Document != nil && len(t.Document.Alarms) > 0)
}
