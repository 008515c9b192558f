package packed

import "pyvnode/ledger"

// Limits on one run. A run has at least one entry, and the largest entry fits.
const (
	// MaxEntries is the maximum number of entries.
	MaxEntries = 256
	// MaxBytes is the maximum length of the packed run, and also that of its texts after decompression.
	MaxBytes = 128 << 10
	// MaxExpanded is the maximum length of all entries in their canonical encoding.
	MaxExpanded = 384 << 10
)

// The bits of an entry's first byte, each of which announces some of its fields.
const (
	hasOrigin    = 1 << iota // The entry is the first, or is in another log than the one before it.
	hasPosition              // It does not continue a log of this run, or has an unexpected height.
	hasKind                  // Its kind differs from that of the entry before it.
	hasCitations             // It cites other logs.
	hasProof                 // It has an origin proof.
	hasRecord                // Its text is a whole record instead of a payload.

	knownFlags = 1<<iota - 1
)

// The values of the byte that precedes a run's texts.
const (
	plainTexts      = 0
	compressedTexts = 1
)

// namedOrigins returns the origins that a run refers to by their positions in the genesis document.
func namedOrigins(g *ledger.Genesis) []ledger.Origin {
	if g.Open {
		return g.Cosigners
	}
	return g.Members
}

// logHead is the newest entry of a log in a run.
type logHead struct {
	seq, height uint64
	hash        ledger.Hash
}

func headOf(e *ledger.Entry) logHead { return logHead{e.Header.Seq, e.Header.Height, e.Hash} }

// continueIn sets a header's position to follow the head. The header must have its citations.
func (head logHead) continueIn(h *ledger.Header) {
	h.Seq = head.seq + 1
	h.Prev = head.hash
	h.Height = ledger.NextHeight(head.height, h.Seen)
}
