package proof

import (
	"fmt"

	"pyvnode/ledger"
)

// Claim is a signed header read as a statement about the leaf hash at some index of its log.
// Without an Inclusion it is a direct claim: the entry's own hash for its own index, or Prev for
// the index before. With an Inclusion it is a claim through the header's Merkle root about any
// earlier index. Only the entry's header and signature matter.
type Claim struct {
	Entry     *ledger.Entry
	Inclusion *Inclusion // nil for a direct claim
}

// NewClaim returns e's claim about an index at or below its own. It is a direct claim if possible.
// Otherwise NewClaim builds an inclusion proof from leaves, which must be those of e's branch.
func NewClaim(e *ledger.Entry, index uint64, leaves Leaves) (Claim, error) {
	c := Claim{Entry: e}
	if _, err := c.stated(index); err == nil {
		return c, nil
	}
	var err error
	if c.Inclusion, err = NewInclusion(index, e.Header.Seq, leaves); err != nil {
		return Claim{}, fmt.Errorf("claim of entry %d about index %d: %w", e.Header.Seq, index, err)
	}
	_, err = c.Leaf(index)
	return c, err
}

// Leaf returns the leaf hash that the header claims for an index, or an error if it claims none.
// The signature is not checked.
func (c Claim) Leaf(index uint64) (ledger.Hash, error) {
	leaf, err := c.stated(index)
	if err == nil && c.Inclusion != nil {
		err = c.Inclusion.Verify(index, c.Entry.Header.Seq, c.Entry.Header.Root)
	}
	return leaf, err
}

// stated is Leaf without verifying the inclusion.
func (c Claim) stated(index uint64) (ledger.Hash, error) {
	h := &c.Entry.Header
	switch {
	case c.Inclusion != nil:
		return c.Inclusion.Leaf, nil
	case h.Seq == index:
		return c.Entry.Hash, nil
	case h.Seq > 0 && h.Seq-1 == index:
		return h.Prev, nil
	}
	return ledger.Hash{}, fmt.Errorf("entry %d makes no direct claim about index %d", h.Seq, index)
}
