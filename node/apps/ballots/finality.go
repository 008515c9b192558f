package ballots

import (
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
)

// Settled reports whether a close needs no further confirmation, so that its result may be announced
// and acted on. An empty or unknown value is not settled.
func Settled(f Finality) bool {
	return f == Final || f == livetally.FinalLapsed || f == livetally.OnePartysWord
}

// InDoubt reports whether a count cannot be trusted even if it is settled: the trustees' proofs
// contradict its totals, or both branches of a forked log are backed.
func InDoubt(t *Tally) bool {
	return t.Decryption == election.DecryptionContradicted || t.Document != nil && len(t.Document.Alarms) > 0
}
