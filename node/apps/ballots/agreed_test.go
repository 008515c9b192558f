package ballots

import (
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
)

// TestAgreed: without the registrar a result takes the same word of enough cosigners, about one entry.
func TestAgreed(t *testing.T) {
	t.Parallel()
	said := func(who string, of, digest byte, counts bool) StatedResult {
		return StatedResult{Origin: ledgertest.Origin(who), Of: ledger.Hash{of}, Digest: ledger.Hash{digest}, Counts: counts}
	}
	for _, c := range []struct {
		name string
		said []StatedResult
		want int // warnings
	}{
		{"one is too few", []StatedResult{said("a", 1, 1, true)}, 0},
		{"two agree", []StatedResult{said("c", 2, 2, true), said("a", 1, 1, true), said("b", 1, 1, true)}, 1},
		{"other results", []StatedResult{said("a", 1, 1, true), said("b", 1, 2, true)}, 0},
		{"other entries", []StatedResult{said("a", 1, 1, true), said("b", 2, 1, true)}, 0},
		{"a stranger agrees", []StatedResult{said("a", 1, 1, true), said("b", 1, 1, false)}, 0},
	} {
		b := &BallotStatus{Quorum: 2, Results: c.said}
		if b.warn(); len(b.Warnings) != c.want {
			t.Errorf("%s: %q", c.name, b.Warnings)
		}
		b = &BallotStatus{Quorum: 2, Results: c.said, Close: &Step{}}
		if b.warn(); len(b.Warnings) != 0 {
			t.Errorf("%s, and the ballot was closed: %q", c.name, b.Warnings)
		}
	}
}
